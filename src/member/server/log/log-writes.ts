/** Tells the writes in a log from the entries that change no data. */
import { type Entry, EntryKind } from '../../../raft/index.ts';
import { ReplicatedRequestView, RequestKind } from '../../../rpc/wire/index.ts';
import type { EntryFormat } from '../protocol.ts';

/** An idle cluster logs these too. No client's data depends on them. */
const BOOKKEEPING: readonly RequestKind[] = [
  RequestKind.LEASE_CHECKPOINT,
  RequestKind.ALARM,
  RequestKind.MEMBER_ATTRIBUTES,
  RequestKind.CLUSTER_VERSION,
  RequestKind.STATE_HASH,
  RequestKind.AUTHENTICATE,
];

export function countWrites(entries: Iterable<Entry>, format: EntryFormat): number {
  const request = new ReplicatedRequestView();
  let count = 0;
  for (const entry of entries) {
    if (entry.kind !== EntryKind.NORMAL || entry.data.length === 0) continue;
    if (format.decodeRequest(entry, request) && !BOOKKEEPING.includes(request.kind)) count++;
  }
  return count;
}
