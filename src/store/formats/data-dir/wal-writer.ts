/** Writes the log with which an etcd member starts from a given state. It begins after that state's last entry. */

import { ByteWriter, crc32c, EMPTY_BYTES, encodeUtf8 } from '../../../base/stdx/index.ts';
import { type ConfState, type Entry, type HardState, NOBODY } from '../../../raft/index.ts';
import type { Cluster } from '../../membership/index.ts';
import type { Identity, StatePoint } from '../../state-machine/index.ts';
import { v2StoreOf } from '../entry/v2-store.ts';
import { snapFileName } from './snap-file.ts';
import { WalFileWriter, WalRecordType } from './wal-records.ts';

/** The name of a log's first file. */
export const FIRST_LOG_FILE = '0000000000000000-0000000000000000.wal';

/** What a member must preserve for the peers that keep running: its vote, and the entries after its state. */
export interface Promises {
  readonly hardState: HardState;
  readonly entries: readonly Entry[];
}

/** Returns the log's first file. Without `promises` it belongs to a new cluster that begins at this state. */
export function newEtcdLog(
  { memberId, clusterId }: Identity,
  point: StatePoint,
  promises?: Promises,
): Uint8Array {
  const file = new WalFileWriter();
  const metadata = new ByteWriter(32);
  metadata.int64Field(1, memberId);
  metadata.int64Field(2, clusterId);
  file.add(WalRecordType.METADATA, metadata.finish());
  // Every log begins with an empty snapshot record.
  file.add(WalRecordType.SNAPSHOT, EMPTY_BYTES);
  file.add(
    WalRecordType.HARD_STATE,
    encodeHardState({ term: point.term, vote: NOBODY, commit: point.index }),
  );
  const snapshot = new ByteWriter(128);
  snapshot.intField(1, point.index);
  snapshot.intField(2, point.term);
  snapshot.bytesField(3, encodeConfState(point.confState));
  file.add(WalRecordType.SNAPSHOT, snapshot.finish());
  for (const entry of promises?.entries ?? []) file.add(WalRecordType.ENTRY, encodeEntry(entry));
  if (promises !== undefined) file.add(WalRecordType.HARD_STATE, encodeHardState(promises.hardState));
  return file.finish();
}

function encodeHardState({ term, vote, commit }: HardState): Uint8Array {
  const out = new ByteWriter(32);
  out.intField(1, term);
  out.int64Field(2, vote);
  out.intField(3, commit);
  return out.finish();
}

function encodeEntry({ kind, term, index, data }: Entry): Uint8Array {
  const out = new ByteWriter(data.length + 32);
  out.intField(1, kind);
  out.intField(2, term);
  out.intField(3, index);
  out.bytesField(4, data);
  return out.finish();
}

/** The snapshot that the log begins with: its name in `member/snap`, and its content. */
export function newEtcdSnapshot(
  point: StatePoint,
  cluster: Cluster,
  clusterVersion: string,
): { name: string; content: Uint8Array } {
  const metadata = new ByteWriter(128);
  metadata.bytesField(1, encodeConfState(point.confState));
  metadata.intField(2, point.index);
  metadata.intField(3, point.term);
  const snapshot = new ByteWriter(16 * 1024);
  snapshot.bytesField(1, encodeUtf8(v2StoreOf(cluster, clusterVersion)));
  snapshot.bytesField(2, metadata.finish());
  const data = snapshot.finish();
  const content = new ByteWriter(data.length + 16);
  content.intField(1, crc32c(data));
  content.bytesField(2, data);
  return { name: snapFileName(point), content: content.finish() };
}

function encodeConfState({ voters, learners }: ConfState): Uint8Array {
  const out = new ByteWriter(64);
  for (const id of voters) out.int64Field(1, id);
  for (const id of learners) out.int64Field(2, id);
  return out.finish();
}
