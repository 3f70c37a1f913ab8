/** `undo`: brings keys back to an earlier state in the running cluster, after showing what it would change. */
import { chooseTimeline, keysOf, locate, replayTo, type Target } from '../../backup/index.js';
import type { Rpcs } from '../../client/index.js';
import {
  ARCHIVE_FLAGS,
  archiveUrlOf,
  TARGET_FLAGS,
  targetOf,
  withArchive,
} from '../../tool/archive-flags.js';
import { CommandError } from '../../tool/command-error.js';
import { StepProgress } from '../../tool/step-progress.js';
import {
  applyUndo,
  type KeyRange,
  type Past,
  planUndo,
  storedPast,
  type UndoChange,
  UndoError,
  type UndoOptions,
  type UndoPlan,
  type UndoResult,
} from '../../undo/index.js';
import { clusterTimelines } from '../cluster-archive.js';
import { badArguments, type Call, type Command, option } from '../command.js';
import { isEtcdError, messageOf } from '../failures.js';
import { checkOneRange, keyRange } from '../key-range.js';
import { shownBytes } from '../print/shown-bytes.js';

/** Without `--dry-run`, the preview lists only this many keys. */
const PREVIEW_KEYS = 50;
const PREVIEW_VALUE_BYTES = 40;

export const undo: Command = {
  operands: '<key> [range_end]',
  example: 'undo --prefix config/ --to-time "10m ago" --from s3://backups/prod',
  flags: [
    option('prefix', 'bool', false, 'Undo the changes of all keys with this prefix'),
    option('from-key', 'bool', false, 'Undo the changes of all keys greater than or equal to this key'),
    ...TARGET_FLAGS,
    ...ARCHIVE_FLAGS,
    option('dry-run', 'bool', false, 'List every change, and make none'),
    option('yes', 'bool', false, 'Make the changes without asking', 'y'),
    option(
      'gone-leases',
      'string',
      'skip',
      'For keys whose lease has ended: skip them, or detach them from the lease',
    ),
    option('max-txn-ops', 'uint', 128, "Most keys per transaction; at most the server's --max-txn-ops"),
  ],
  async run(call) {
    if (call.args.length === 0 || call.args.length > 2)
      throw badArguments('undo needs a key, and optionally a range_end');
    if (call.format !== 'simple') throw new CommandError(`${call.format} not supported as output format`, 4);
    checkOneRange(call);
    const range = keyRange(call);
    const target = targetOf(call);
    if (target.kind === 'latest') throw badArguments('undo needs --to-time or --to-revision');
    const options = optionsOf(call);
    const { rpc } = await call.connect();
    const progress = new StepProgress();
    const plan = await planFor(call, rpc, range, target, options, progress)
      .catch((error: unknown) =>
        Promise.reject(error instanceof UndoError ? new CommandError(error.message) : error),
      )
      .finally(() => progress.clear());
    preview(call, plan);
    if (plan.changes.length === 0 || call.is('dry-run')) return;
    if (!call.is('yes')) {
      call.terminal.note('Make these changes? [y/N]');
      if (!/^\s*y(es)?\s*$/i.test((await call.terminal.readLine()) ?? '')) {
        throw new CommandError('nothing was changed: answer y, or use --yes');
      }
    }
    const result = await applyUndo(rpc, plan, {
      onProgress: (applied) => progress.show('undoing', applied / plan.changes.length),
    });
    progress.clear();
    report(call, plan, result);
  },
};

function optionsOf(call: Call): UndoOptions {
  const goneLeases = call.text('gone-leases');
  if (goneLeases !== 'skip' && goneLeases !== 'detach')
    throw badArguments('--gone-leases must be skip or detach');
  if (call.number('max-txn-ops') === 0) throw badArguments('--max-txn-ops must be at least 1');
  return { goneLeases, operationsMax: call.number('max-txn-ops') };
}

/** Uses the store's own history while it has the revision, because that needs no download. */
async function planFor(
  call: Call,
  rpc: Rpcs,
  range: KeyRange,
  target: Exclude<Target, { kind: 'latest' }>,
  options: UndoOptions,
  progress: StepProgress,
): Promise<UndoPlan> {
  const { environment } = call.terminal;
  const fromStore = (revision: number): Promise<UndoPlan | undefined> =>
    planUndo(rpc, range, storedPast(rpc, revision), options).catch((error: unknown) =>
      isEtcdError(error) && error.reason === 'COMPACTED' ? undefined : Promise.reject(error),
    );
  if (archiveUrlOf(call, environment) === '') {
    if (target.kind === 'time') {
      throw badArguments(
        'only the archive has exact times: name it with --from, or use --to-revision (see `history`)',
      );
    }
    const plan = await fromStore(target.revision);
    if (plan !== undefined) return plan;
    throw new CommandError(`revision ${target.revision} has been compacted: name the archive with --from`);
  }
  // An archive that only the environment names is not read unless it is needed.
  const stored =
    target.kind === 'revision' && !call.isGiven('from') ? await fromStore(target.revision) : undefined;
  if (stored !== undefined) return stored;
  return withArchive(call, environment, async (archive) => {
    const readAt = Date.now();
    const { header } = await rpc.kv.range({ ...range, countOnly: true });
    const timelines = await clusterTimelines(archive, header!, readAt);
    const recent =
      target.kind === 'revision' && !call.isGiven('timeline') ? await fromStore(target.revision) : undefined;
    if (recent !== undefined) return recent;
    const summary = chooseTimeline(timelines, target, call.text('timeline'), Date.now());
    const parts = { archive, onProgress: progress.show, warn: progress.warn };
    const revision =
      target.kind === 'revision' ? target.revision : (await locate(parts, summary, target)).revision;
    const plan = summary === timelines.at(-1) ? await fromStore(revision) : undefined;
    if (plan !== undefined) return plan;
    const { withWorkspace } = await import('../../node/backup/workspace.js');
    return withWorkspace(async (workspace) => {
      const replica = await replayTo({ ...parts, workspace }, summary, { kind: 'revision', revision });
      const past: Past = {
        revision,
        async *keys(wanted) {
          yield* keysOf(replica.machine.store, wanted);
        },
      };
      return planUndo(rpc, range, past, options).finally(() => replica.remove());
    });
  });
}

function lineOf({ kind, key, current, past, isLeaseGone }: UndoChange): string {
  const [from, to] = [current, past].map((kv) => kv && shownBytes(kv.value, PREVIEW_VALUE_BYTES));
  const values = kind === 'change' ? `${from} -> ${to}` : (to ?? from);
  return `${kind} ${shownBytes(key)}: ${values}${isLeaseGone ? ' (without its lease, which has ended)' : ''}`;
}

function preview(call: Call, { pastRevision, changes, skipped, transactions }: UndoPlan): void {
  const lines = [
    ...changes.map(lineOf),
    ...skipped.map(({ key }) => `skip ${shownBytes(key)}: its lease has ended`),
  ];
  const shown = call.is('dry-run') ? lines : lines.slice(0, PREVIEW_KEYS);
  for (const line of shown) call.output.line(line);
  if (shown.length < lines.length)
    call.say(`... and ${lines.length - shown.length} more, which --dry-run lists`);
  const counts = (['create', 'change', 'delete'] as const).map(
    (kind) => `${changes.filter((change) => change.kind === kind).length} to ${kind}`,
  );
  call.say(
    `Back to revision ${pastRevision}: ${changes.length === 0 ? 'nothing to change' : counts.join(', ')}.`,
  );
  if (skipped.length > 0)
    call.say(`Skipped: ${skipped.length}. --gone-leases=detach restores such keys without a lease.`);
  if (transactions.length > 1) {
    call.say(`This needs ${transactions.length} transactions, so clients can see it half done.`);
  }
}

function report(call: Call, plan: UndoPlan, result: UndoResult): void {
  if (result.outcome === 'done') {
    return call.say(
      `Done at revision ${result.revision}. To take it back, undo to revision ${plan.currentRevision}.`,
    );
  }
  const done = `${result.applied} of ${plan.changes.length} changes were made`;
  if (result.outcome === 'conflict') {
    const keys = result.keys.map((key) => shownBytes(key)).join(', ') || 'a key';
    throw new CommandError(
      `${keys} changed after the preview. ${done}; run the command again to see the rest`,
    );
  }
  const { error } = result;
  if (!isEtcdError(error)) throw error;
  const doubt = error.mayHaveBeenDone ? ', and perhaps those of the next transaction' : '';
  throw new CommandError(
    `${messageOf(error)}. ${done}${doubt}; run the command again to see the rest`,
    1,
    error,
  );
}
