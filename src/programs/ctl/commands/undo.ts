/** `undo`: brings keys back to an earlier state in the running cluster, after showing what it would change. */

import {
  applyUndo,
  CHECK_TIMEOUT_MS,
  findLeftOut,
  planRevert,
  planUndo,
  UndoError,
} from '../../../admin/undo/index.ts';
import { systemClock } from '../../../host/node/clock.ts';
import { ARCHIVE_FLAGS, TARGET_FLAGS } from '../../tool/archive-flags.ts';
import { CommandError } from '../../tool/command-error.ts';
import { StepProgress } from '../../tool/step-progress.ts';
import { type Command, option } from '../command.ts';
import { openInspector } from '../inspection.ts';
import { allKeysFlag } from '../key-range.ts';
import { type Sources, withPast } from '../undo/pasts.ts';
import { type DatedPlan, noteLeftOut, preview, report } from '../undo/report.ts';
import { requestOf, type UndoRequest } from '../undo/request.ts';

export const undo: Command = {
  operands: '<key> [range_end]',
  example: 'undo --prefix config/ --to-time "10m ago" --from s3://backups/prod',
  flags: [
    option('prefix', 'bool', false, 'Undo the changes of all keys with this prefix'),
    option('from-key', 'bool', false, 'Undo the changes of all keys greater than or equal to this key'),
    allKeysFlag('undo the changes of'),
    ...TARGET_FLAGS,
    option(
      'revision',
      'strings',
      [],
      'Undo only this revision, or a range of revisions such as 42-45; the key is then optional',
    ),
    option('only-deleted', 'bool', false, 'Only recreate deleted keys, and leave every existing key alone'),
    option(
      'skip-changed',
      'bool',
      false,
      'Skip keys that changed after the preview or after --revision, instead of stopping',
    ),
    ...ARCHIVE_FLAGS,
    option('dry-run', 'bool', false, 'List every change, and make none'),
    option('yes', 'bool', false, 'Make the changes without asking for confirmation', 'y'),
    option(
      'gone-leases',
      'string',
      'skip',
      'What to do with keys whose lease has ended: skip them, or detach them from the lease',
    ),
    option(
      'max-txn-ops',
      'uint',
      128,
      "Maximum number of keys per transaction; must not exceed the server's --max-txn-ops",
    ),
  ],
  async run(call) {
    const request = requestOf(call);
    const { rpc } = await call.connect();
    const progress = new StepProgress(call.terminal.errors);
    const plan = await planFor({ call, rpc, range: request.range, progress }, request)
      .catch((error: unknown) =>
        Promise.reject(error instanceof UndoError ? new CommandError(error.message) : error),
      )
      .finally(() => progress.clear());
    preview(call, request, plan);
    if (plan.changes.length === 0) return;
    const { range, goal } = request;
    const undone = goal.kind === 'span' ? goal : { first: plan.pastRevision + 1, last: plan.currentRevision };
    const signal = AbortSignal.timeout(CHECK_TIMEOUT_MS);
    noteLeftOut(call, request, await findLeftOut(await openInspector(call), range, undone, { signal }));
    if (call.is('dry-run')) return;
    if (!call.is('yes')) {
      call.terminal.note('Make these changes? [y/N]');
      if (!/^\s*y(es)?\s*$/i.test((await call.terminal.readLine()) ?? '')) {
        throw new CommandError('nothing was changed: answer y, or use --yes');
      }
    }
    const onProgress = (applied: number): void => progress.show('undoing', applied / plan.changes.length);
    const result = await applyUndo(rpc, plan, { ...request, onProgress });
    progress.clear();
    report(call, request, plan, result);
  },
};

/** The plan holds every value that it writes, so a compaction at the prompt does not harm it. */
function planFor(sources: Sources, request: UndoRequest): Promise<DatedPlan> {
  const { rpc, progress } = sources;
  const { range, goal } = request;
  const options = { ...request, onCompared: (keys: number) => progress.show('comparing', `${keys} keys`) };
  if (goal.kind !== 'span') {
    return withPast(sources, goal, async (past) => ({
      time: await past.time(),
      ...(await planUndo(rpc, range, past, options)),
    }));
  }
  // Revision 1 is the empty store, and revision 0 would select the present.
  const revision = Math.max(goal.first - 1, 1);
  return withPast(sources, { kind: 'revision', revision: goal.last }, (after) =>
    withPast(sources, { kind: 'revision', revision }, async (before) => ({
      time: await before.time(),
      ...(await planRevert(rpc, systemClock, range, { before, after }, options)),
    })),
  );
}
