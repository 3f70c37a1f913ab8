/** `history`: the changes of keys. The store has the recent ones, and the archive adds older ones, times and users. */

import { type KeyChange, type KeyRange, storedHistory, UndoError } from '../../../admin/undo/index.ts';
import { timeText } from '../../../base/platform/index.ts';
import type { Rpcs } from '../../../clients/client/index.ts';
import { systemClock } from '../../../host/node/clock.ts';
import { type ArchivedChange, archivedHistory, choose, pointText } from '../../../member/backup/index.ts';
import { ARCHIVE_FLAGS, archiveUrlOf, timeOf, withArchive } from '../../tool/archive-flags.ts';
import { CommandError } from '../../tool/command-error.ts';
import { StepProgress } from '../../tool/step-progress.ts';
import { clusterTimelines } from '../cluster-archive.ts';
import { badArguments, type Call, type Command, option } from '../command.ts';
import { isEtcdError } from '../failures.ts';
import { checkOneRange, keyRange } from '../key-range.ts';
import { shownBytes } from '../print/shown-bytes.ts';
import type { View } from '../print/view.ts';

const VALUE_BYTES_SHOWN = 80;

type Change = KeyChange & Partial<Omit<ArchivedChange, 'time'>> & { readonly time?: number | undefined };

export const history: Command = {
  operands: '<key> [range_end]',
  example: 'history config/limit --from s3://backups/prod',
  flags: [
    option('prefix', 'bool', false, 'Show the changes of all keys with this prefix'),
    option('from-key', 'bool', false, 'Show the changes of all keys greater than or equal to this key'),
    option(
      'since',
      'string',
      '',
      'Show only the changes after this time, such as "2h ago"; requires the backup archive',
    ),
    ...ARCHIVE_FLAGS,
  ],
  async run(call) {
    if (call.args.length === 0 || call.args.length > 2)
      throw badArguments('history needs a key, and optionally a range_end');
    checkOneRange(call);
    const range = keyRange(call);
    const hasArchive = archiveUrlOf(call, call.terminal.environment) !== '';
    const since = call.isGiven('since') ? timeOf(call, 'since') : 0;
    if (since > 0 && !hasArchive) throw badArguments('--since needs the archive: name it with --from');
    const { rpc } = await call.connect();
    const stored = await storedHistory(rpc, systemClock, range).catch((error: unknown) => {
      throw error instanceof UndoError ? new CommandError(error.message) : error;
    });
    if (hasArchive) return call.print(viewOf(await withArchived(call, rpc, range, stored.changes, since)));
    const times = await memberTimes(rpc, range);
    const changes = stored.changes.map((change) => ({ ...change, time: times.get(change.kv.modRevision) }));
    call.print(viewOf(changes));
    const known = changes.some(({ time }) => time !== undefined)
      ? 'Times are approximate, and users are'
      : 'Times and users are';
    const compacted =
      stored.compactRevision > 0 ? ` Changes before revision ${stored.compactRevision} are compacted.` : '';
    call.terminal.note(`${known} unknown.${compacted} For the full history, name the archive with --from.`);
  },
};

/** A Quoin member knows about when it applied each revision since its start. An etcd member does not. */
async function memberTimes(rpc: Rpcs, range: KeyRange): Promise<Map<number, number>> {
  const times = new Map<number, number>();
  try {
    let before = 0;
    do {
      const page = await rpc.inspection.history({ ...range, before, changesLimit: 1 });
      for (const { revision, wallTimeMs } of page.revisions)
        if (wallTimeMs > 0) times.set(revision, wallTimeMs);
      before = page.next;
    } while (before > 0);
  } catch (error) {
    if (!isEtcdError(error) || error.reason !== 'UNIMPLEMENTED') throw error;
  }
  return times;
}

async function withArchived(
  call: Call,
  rpc: Rpcs,
  range: KeyRange,
  stored: readonly KeyChange[],
  since: number,
): Promise<Change[]> {
  const { withWorkspace } = await import('../../../host/node/backup/workspace.ts');
  const progress = new StepProgress();
  return withArchive(call, call.terminal.environment, async (archive) => {
    const readAt = Date.now();
    const { header } = await rpc.kv.range({ ...range, countOnly: true });
    const { related, own } = await clusterTimelines(archive, header!, readAt, progress.warn);
    const id = call.text('timeline');
    // The cluster that this one was restored from may still be writing to its own timeline.
    const summary = await choose(
      archive,
      id === '' ? own : related,
      { kind: 'latest' },
      id,
      readAt,
      progress.warn,
    );
    const parent = related.find(({ timeline }) => timeline.id === summary.timeline.parent?.timeline);
    if (parent !== undefined && since < summary.first.time) {
      call.terminal.note(
        `The timeline begins at ${pointText(summary.first)}. For earlier changes, add --timeline ${parent.timeline.id}.`,
      );
    }
    const parts = { archive, onProgress: progress.show, warn: progress.warn };
    const archived = await withWorkspace((workspace) =>
      archivedHistory({ ...parts, workspace }, summary, range, since),
    );
    const revisions = new Set(archived.map(({ kv }) => kv.modRevision));
    const isWanted = ({ kv: { modRevision } }: KeyChange): boolean =>
      !revisions.has(modRevision) && (since === 0 || modRevision > summary.last.revision);
    const changes: Change[] = [...archived, ...stored.filter(isWanted)];
    return changes.sort((a, b) => a.kv.modRevision - b.kv.modRevision);
  }).finally(() => progress.clear());
}

function cellsOf({ isDelete, isLeaseEnd, kv, time, user }: Change): string[] {
  return [
    String(kv.modRevision),
    time === undefined ? '-' : timeText(time),
    user ? shownBytes(Buffer.from(user)).slice(1, -1) : '-',
    isLeaseEnd ? 'lease-end' : isDelete ? 'delete' : 'put',
    shownBytes(kv.key),
    isDelete ? '' : shownBytes(kv.value, VALUE_BYTES_SHOWN),
  ];
}

function viewOf(changes: readonly Change[]): View {
  const base64 = (bytes: Uint8Array): string => Buffer.from(bytes).toString('base64');
  return {
    simple(out) {
      for (const change of changes) out.line(cellsOf(change).join(' ').trimEnd());
    },
    table: () => ({
      headers: ['REVISION', 'TIME', 'USER', 'CHANGE', 'KEY', 'VALUE'],
      rows: changes.map(cellsOf),
    }),
    json: () =>
      JSON.stringify(
        changes.map(({ isDelete, isLeaseEnd, kv, time, user }) => ({
          revision: kv.modRevision,
          time: time === undefined ? undefined : timeText(time),
          user: user || undefined,
          change: isLeaseEnd ? 'lease-end' : isDelete ? 'delete' : 'put',
          key: base64(kv.key),
          value: isDelete ? undefined : base64(kv.value),
          lease: kv.lease === 0n ? undefined : kv.lease.toString(16),
        })),
      ),
  };
}
