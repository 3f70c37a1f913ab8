/** Encodes Raft snapshots as etcd does: `Snapshot {1 data, 2 metadata {1 configuration, 2 index, 3 term}}`. */

import { assert, ByteReader, type ByteWriter, EMPTY_BYTES } from '../../../base/stdx/index.ts';
import { type ConfState, EMPTY_CONF_STATE, type Snapshot } from '../../../raft/index.ts';
import { beginLength, endLength } from '../../../rpc/wire/index.ts';
import { readNumber } from './entry-codec.ts';

function writeIds(out: ByteWriter, field: number, ids: readonly bigint[]): void {
  for (const id of ids) {
    out.tag(field, 0);
    out.varint64(id);
  }
}

/** A joint configuration is not allowed, because etcd members never have one. */
export function writeSnapshot(out: ByteWriter, { data, confState, index, term }: Snapshot): void {
  assert(
    confState.votersOutgoing.length === 0 && confState.learnersNext.length === 0,
    'etcd members do not support joint configurations',
  );
  out.bytesField(1, data);
  out.tag(2, 2);
  const metadata = beginLength(out);
  out.tag(1, 2);
  const configuration = beginLength(out);
  writeIds(out, 1, confState.voters);
  writeIds(out, 2, confState.learners);
  endLength(out, configuration);
  out.intField(2, index);
  out.intField(3, term);
  endLength(out, metadata);
}

/** Reads the whole of `bytes`. The data is a view. */
export function readSnapshot(bytes: Uint8Array): Snapshot {
  const reader = new ByteReader(bytes);
  let data = EMPTY_BYTES;
  let metadata = { confState: EMPTY_CONF_STATE, index: 0, term: 0 };
  while (!reader.done) {
    const tag = reader.tag();
    if (tag === 0x0a) data = reader.bytes();
    else if (tag === 0x12) metadata = readMetadata(reader.bytes());
    else reader.skip(tag);
  }
  return { ...metadata, data };
}

function readMetadata(bytes: Uint8Array): Pick<Snapshot, 'confState' | 'index' | 'term'> {
  const reader = new ByteReader(bytes);
  let confState = EMPTY_CONF_STATE;
  let index = 0;
  let term = 0;
  while (!reader.done) {
    const tag = reader.tag();
    if (tag === 0x0a) confState = readConfState(reader.bytes());
    else if (tag === 0x10) index = readNumber(reader);
    else if (tag === 0x18) term = readNumber(reader);
    else reader.skip(tag);
  }
  return { confState, index, term };
}

function readConfState(bytes: Uint8Array): ConfState {
  const reader = new ByteReader(bytes);
  const voters: bigint[] = [];
  const learners: bigint[] = [];
  const votersOutgoing: bigint[] = [];
  const learnersNext: bigint[] = [];
  const lists = [voters, learners, votersOutgoing, learnersNext];
  let autoLeave = false;
  while (!reader.done) {
    const tag = reader.tag();
    const ids = lists[(tag >>> 3) - 1];
    if (ids !== undefined && (tag & 7) === 0) ids.push(reader.uvarint64());
    else if (ids !== undefined && (tag & 7) === 2) readPackedIds(reader.bytes(), ids);
    else if (tag === 0x28) autoLeave = reader.bool();
    else reader.skip(tag);
  }
  return { voters, learners, votersOutgoing, learnersNext, autoLeave };
}

function readPackedIds(bytes: Uint8Array, ids: bigint[]): void {
  const reader = new ByteReader(bytes);
  while (!reader.done) ids.push(reader.uvarint64());
}
