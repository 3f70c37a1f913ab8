/** A SnapshotResponse as Quoin's own tools read it. etcd's message stays as it is in proto/, and its clients skip our field. */
import { bytes, uint64 } from './field.ts';
import { MessageType } from './message.ts';

export interface SnapshotPiece {
  readonly remainingBytes: number;
  readonly blob: Uint8Array;
  /** In the last message of a serializable snapshot from a member without a majority: the writes in its log that the file lacks. */
  readonly writesLeftOut: number;
}
export const SnapshotPiece: MessageType<SnapshotPiece> = new MessageType('etcdserverpb.SnapshotResponse', {
  remainingBytes: uint64(2, 'remaining_bytes'),
  blob: bytes(3),
  writesLeftOut: uint64(100, 'writes_left_out'),
});
