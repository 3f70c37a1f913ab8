/** Decodes the protobuf messages in etcd's log and snapshot files. */
import { type Disk, DiskError, type DiskFile } from '../../../base/platform/index.ts';
import { ByteReader, EMPTY_BYTES, MalformedError } from '../../../base/stdx/index.ts';
import { type ConfState, EMPTY_CONF_STATE, type Entry, type HardState } from '../../../raft/index.ts';
import { EtcdDataError } from './errors.ts';

/** A snapshot that is recorded in the log. */
export interface LoggedSnapshot {
  readonly index: number;
  readonly term: number;
  readonly confState: ConfState;
}

export async function contentOf(disk: Disk, path: string): Promise<Uint8Array> {
  let file: DiskFile | undefined;
  try {
    file = await disk.open(path, 'read');
    const bytes = new Uint8Array(await file.size());
    return bytes.subarray(0, await file.read(bytes, 0));
  } catch (error) {
    if (error instanceof DiskError) throw new EtcdDataError(path, error.message);
    throw error;
  } finally {
    await file?.close();
  }
}

/** The first `count` fields, which are numbers. */
export function numbersOf(data: Uint8Array, count: number): bigint[] {
  const reader = new ByteReader(data);
  const numbers: bigint[] = Array.from({ length: count }, () => 0n);
  while (!reader.done) {
    const tag = reader.tag();
    if ((tag & 7) === 0 && tag >>> 3 <= count) numbers[(tag >>> 3) - 1] = reader.uvarint64();
    else reader.skip(tag);
  }
  return numbers;
}

export function decodeHardState(data: Uint8Array): HardState {
  const [term = 0n, vote = 0n, commit = 0n] = numbersOf(data, 3);
  return { term: Number(term), vote, commit: Number(commit) };
}

export function decodeEntry(data: Uint8Array): Entry {
  const reader = new ByteReader(data);
  let [kind, term, index] = [0, 0, 0];
  let content = EMPTY_BYTES;
  while (!reader.done) {
    const tag = reader.tag();
    if (tag === 0x08) kind = reader.uvarint();
    else if (tag === 0x10) term = reader.uvarint();
    else if (tag === 0x18) index = reader.uvarint();
    else if (tag === 0x22) content = reader.bytes();
    else reader.skip(tag);
  }
  if (kind !== 0 && kind !== 1)
    throw new MalformedError(`entry ${index} is of kind ${kind}, which etcd does not write`);
  return { index, term, kind, data: content };
}

export function decodeSnapshot(data: Uint8Array): LoggedSnapshot {
  const [index = 0n, term = 0n] = numbersOf(data, 2);
  const reader = new ByteReader(data);
  let confState = EMPTY_CONF_STATE;
  while (!reader.done) {
    const tag = reader.tag();
    if (tag === 0x1a) confState = decodeConfState(reader.bytes());
    else reader.skip(tag);
  }
  return { index: Number(index), term: Number(term), confState };
}

/** Members change one at a time in etcd: there are voters and learners only. */
export function decodeConfState(data: Uint8Array): ConfState {
  const reader = new ByteReader(data);
  const lists: Record<number, bigint[]> = { 1: [], 2: [] };
  while (!reader.done) {
    const tag = reader.tag();
    const list = lists[tag >>> 3];
    if (list === undefined) reader.skip(tag);
    else if ((tag & 7) === 0) list.push(reader.uvarint64());
    else for (const packed = new ByteReader(reader.bytes()); !packed.done;) list.push(packed.uvarint64());
  }
  return { ...EMPTY_CONF_STATE, voters: lists[1]!, learners: lists[2]! };
}
