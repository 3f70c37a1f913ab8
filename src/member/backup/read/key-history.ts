/** Keys and their changes from the archive, for undo and for the history of a key. */

import { compareSlices, copyOf } from '../../../base/stdx/index.ts';
import { KeyValue, RequestKind } from '../../../rpc/wire/index.ts';
import type { Store } from '../../../store/mvcc/index.ts';
import type { Archive } from '../archive.ts';
import { ColdObjectError } from '../errors.ts';
import type { Chain } from './chain.ts';
import { applyChain, type ReplayParts } from './replay.ts';
import { Replica } from './replica.ts';
import { pointText, runsOf, type Summary } from './summary.ts';
import { entryAtTime, locateTime } from './times.ts';

const PAGE_KEYS = 1024;

/** As in a range request. */
interface KeyRange {
  readonly key: Uint8Array;
  readonly rangeEnd: Uint8Array;
}

export interface ArchivedChange {
  readonly isDelete: boolean;
  readonly kv: KeyValue;
  readonly time: number;
  /** Empty if auth was off. */
  readonly user: string;
  /** True if the key was deleted because its lease expired or was revoked. */
  readonly isLeaseEnd: boolean;
}

/** Yields the current keys of a range in key order. */
export function* keysOf(store: Store, { key, rangeEnd }: KeyRange): Generator<KeyValue> {
  const end = rangeEnd.length > 0 ? rangeEnd : Uint8Array.from([...key, 0]);
  for (let from: Uint8Array | undefined = key; from !== undefined;) {
    const page: KeyValue[] = [];
    from = store.visitRange(from, end, 0, PAGE_KEYS, (kv) => {
      page.push(KeyValue.decode(copyOf(kv.buf, kv.start, kv.end)));
      return true;
    });
    yield* page;
  }
}

function contains({ key, rangeEnd }: KeyRange, buf: Uint8Array, start: number, end: number): boolean {
  const order = compareSlices(buf, start, end, key, 0, key.length);
  if (rangeEnd.length === 0) return order === 0;
  const isOpen = rangeEnd.length === 1 && rangeEnd[0] === 0;
  return order >= 0 && (isOpen || compareSlices(buf, start, end, rangeEnd, 0, rangeEnd.length) < 0);
}

/** Returns the changes of a range after the time `since`, oldest first. If that is 0, it replays the whole timeline. */
export async function archivedHistory(
  { archive, workspace, onProgress, warn }: ReplayParts,
  summary: Summary,
  range: KeyRange,
  since: number,
): Promise<ArchivedChange[]> {
  const { timeline, bases, last } = summary;
  const changes: ArchivedChange[] = [];
  const afterIndex = since === 0 ? 0 : await entryBefore(archive, summary, since, warn);
  const first = bases.findLast(({ index }) => index <= afterIndex) ?? bases[0]!;
  const chain = (await runsOf(archive, summary, first)).flatMap((run) => run.chain);
  let base: (typeof bases)[number] | undefined = first;
  while (base !== undefined) {
    const replica: Replica = await Replica.load(archive, workspace, timeline, base);
    try {
      const rest = (): Chain => chain.filter(({ index }) => index > replica.point.index);
      const report = (): void =>
        onProgress?.('replaying the log', (replica.point.index - first.index) / (last.index - first.index));
      const earlier = rest().filter(({ firstIndex }) => firstIndex <= afterIndex);
      await applyChain(archive, replica, earlier, ({ index }) => index > afterIndex, report);
      listen(replica, range, changes);
      const isBeyond = ({ index }: { index: number }): boolean =>
        summary.split !== undefined && index > last.index;
      const { damage } = await applyChain(archive, replica, rest(), isBeyond, report);
      if (replica.point.index < last.index) {
        if (damage instanceof ColdObjectError) throw damage;
        warn(
          `the archive lacks changes after ${pointText(replica.point)}${damage ? `: ${damage.message}` : ''}`,
        );
      }
      base = bases.find(({ index }) => index > replica.point.index);
    } finally {
      await replica.remove();
    }
  }
  return changes;
}

/** If the clock was wrong around that time, it is better to show too much. */
async function entryBefore(
  archive: Archive,
  summary: Summary,
  time: number,
  warn: ReplayParts['warn'],
): Promise<number> {
  const { place } = await locateTime(archive, summary, time - 1);
  if (place.kind === 'found') return (await entryAtTime(archive, summary, time - 1, warn)).index;
  if (place.kind === 'outside') return time > summary.last.time ? summary.last.index : 0;
  warn(
    'the clock of the uploading member was stepped around that time, so the list may begin too early or too late',
  );
  const [period, next] = place.periods;
  return place.kind === 'skipped' && next !== undefined && period!.clock === 'right'
    ? period!.index
    : period!.afterIndex;
}

function listen(replica: Replica, range: KeyRange, changes: ArchivedChange[]): void {
  const { request } = replica;
  replica.machine.store.listenToCommits({
    onCommit(committed) {
      for (let i = 0; i < committed.count; i++) {
        const { buf, start, end, keyStart, keyEnd, isDelete } = committed.at(i);
        if (!contains(range, buf, keyStart, keyEnd)) continue;
        const kv = { ...KeyValue.decode(copyOf(buf, start, end)), modRevision: committed.revision };
        const isLeaseEnd =
          request.kind === RequestKind.LEASE_REVOKE || request.kind === RequestKind.LEASE_EXPIRE;
        // An expiry is proposed in the name of root, although no user asked for it.
        changes.push({
          isDelete,
          kv,
          time: replica.time,
          user: isLeaseEnd ? '' : request.username(),
          isLeaseEnd,
        });
      }
    },
  });
}
