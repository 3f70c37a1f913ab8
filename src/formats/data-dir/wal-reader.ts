/** Reads etcd's write-ahead log: files named by sequence and first index, read in order and checked as etcd does it. */
import { type Disk, DiskError, type DiskFile } from '../../platform/index.js';
import {
  type ConfState,
  EMPTY_CONF_STATE,
  EMPTY_HARD_STATE,
  type Entry,
  type HardState,
} from '../../raft/index.js';
import { ByteReader, crc32c, EMPTY_BYTES, MalformedError } from '../../stdx/index.js';
import { EtcdDataError } from './errors.js';
import {
  decodeWalRecord,
  frameAt,
  hasRecordsBehind,
  isTorn,
  type WalRecord,
  WalRecordType,
} from './wal-records.js';

const FILE_NAME = /^([0-9a-f]{16})-([0-9a-f]{16})\.wal$/;

/** A snapshot that the log knows of. */
export interface LoggedSnapshot {
  readonly index: number;
  readonly term: number;
  readonly confState: ConfState;
}

export interface EtcdLog {
  readonly clusterId: bigint;
  readonly memberId: bigint;
  readonly hardState: HardState;
  /** Consecutive, with etcd's own bytes; those up to `after` are left out. */
  readonly entries: readonly Entry[];
  /** The newest that is committed. */
  readonly snapshot: LoggedSnapshot;
  readonly lastIndex: number;
}

export function isEtcdLogFile(name: string): boolean {
  return FILE_NAME.test(name);
}

/** Throws {@link EtcdDataError} or DiskError. Entries up to `after` are not kept, and files of nothing else not read. */
export async function readEtcdLog(disk: Disk, dir: string, after: number): Promise<EtcdLog> {
  const all = (await disk.list(dir)).filter(isEtcdLogFile);
  if (all.length === 0) throw new EtcdDataError(dir, 'there is no log');
  const names = all.slice(
    Math.max(
      0,
      all.findLastIndex((name) => firstIndexOf(name) <= after + 1),
    ),
  );
  const reader = new LogReader(after);
  for (const [i, name] of names.entries()) {
    const path = `${dir}/${name}`;
    const sequence = Number.parseInt(name.slice(0, 16), 16);
    const first = Number.parseInt(names[0]!.slice(0, 16), 16);
    if (sequence !== first + i) throw new EtcdDataError(path, 'the log file before it is missing');
    reader.readFile(path, await contentOf(disk, path), i === names.length - 1);
  }
  return reader.finish(`${dir}/${names.at(-1)!}`);
}

function firstIndexOf(name: string): number {
  return Number.parseInt(FILE_NAME.exec(name)![2]!, 16);
}

async function contentOf(disk: Disk, path: string): Promise<Uint8Array> {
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

class LogReader {
  readonly #after: number;
  #crc = 0;
  #metadata: { readonly memberId: bigint; readonly clusterId: bigint } | undefined;
  #hardState: HardState = EMPTY_HARD_STATE;
  #snapshots: LoggedSnapshot[] = [];
  #entries: Entry[] = [];
  #lastIndex = 0;

  constructor(after: number) {
    this.#after = after;
  }

  readFile(path: string, bytes: Uint8Array, isLast: boolean): void {
    for (let at = 0; ; ) {
      const frame = frameAt(bytes, at);
      if (frame === undefined) {
        if (!isLast || !hasRecordsBehind(bytes, at)) return;
        throw new EtcdDataError(path, `offset ${at}: there is no record, but others follow`);
      }
      let problem: string | undefined;
      try {
        problem =
          frame.end > bytes.length ? 'the record is cut off' : this.#take(decodeWalRecord(bytes, frame));
      } catch (error) {
        if (!(error instanceof MalformedError)) throw error;
        problem = error.message;
      }
      if (problem !== undefined) {
        // An unfinished write was never acknowledged: etcd cuts it off, too.
        if (isLast && isTorn(bytes, frame) && !hasRecordsBehind(bytes, at)) return;
        throw new EtcdDataError(path, `offset ${at}: ${problem}`);
      }
      at = frame.next;
    }
  }

  finish(path: string): EtcdLog {
    if (this.#metadata === undefined) throw new EtcdDataError(path, 'the log does not say whose it is');
    const { commit } = this.#hardState;
    const snapshot = this.#snapshots.findLast(({ index }) => index <= commit);
    const lastIndex = Math.max(this.#lastIndex, snapshot?.index ?? 0);
    if (commit > lastIndex) {
      throw new EtcdDataError(
        path,
        `entries up to ${commit} were committed, but the log ends at ${lastIndex}`,
      );
    }
    return {
      ...this.#metadata,
      hardState: this.#hardState,
      entries: this.#entries,
      snapshot: snapshot ?? { index: 0, term: 0, confState: EMPTY_CONF_STATE },
      lastIndex,
    };
  }

  /** Returns what is wrong with the record, if anything. */
  #take(record: WalRecord): string | undefined {
    const { type, crc, data } = record;
    if (type === WalRecordType.CRC) {
      if (this.#crc !== 0 && crc !== this.#crc) return 'the checksum differs from that of the file before';
      this.#crc = crc;
      return undefined;
    }
    const expected = crc32c(data, this.#crc);
    if (crc !== expected) return 'the checksum does not match';
    this.#crc = expected;
    switch (type) {
      case WalRecordType.METADATA:
        return this.#takeMetadata(data);
      case WalRecordType.ENTRY:
        return this.#takeEntry(decodeEntry(data));
      case WalRecordType.HARD_STATE:
        this.#hardState = decodeHardState(data);
        return undefined;
      case WalRecordType.SNAPSHOT:
        this.#snapshots.push(decodeSnapshot(data));
        return undefined;
      default:
        return `unknown type ${type} of record`;
    }
  }

  #takeMetadata(data: Uint8Array): string | undefined {
    const [memberId = 0n, clusterId = 0n] = numbersOf(data, 2);
    const known = this.#metadata;
    if (known !== undefined && (known.memberId !== memberId || known.clusterId !== clusterId)) {
      return 'the file belongs to another log';
    }
    this.#metadata = { memberId, clusterId };
    return undefined;
  }

  /** The entry of a later leader in the same place counts, and ends the log that was behind it. */
  #takeEntry(entry: Entry): string | undefined {
    const { index } = entry;
    const entries = this.#entries;
    this.#lastIndex = index;
    if (index <= this.#after) {
      this.#entries = [];
      return undefined;
    }
    const first = entries[0]?.index;
    if (first === undefined || index <= first) {
      this.#entries = [entry];
      return undefined;
    }
    if (index > first + entries.length) {
      // A snapshot from the leader stands between them.
      const isCovered = this.#snapshots.some((snapshot) => snapshot.index >= index - 1);
      if (!isCovered) return `entry ${index} follows entry ${first + entries.length - 1}`;
      this.#entries = [entry];
      return undefined;
    }
    entries.length = index - first;
    entries.push(entry);
    return undefined;
  }
}

/** The first `count` fields, which are numbers. */
function numbersOf(data: Uint8Array, count: number): bigint[] {
  const reader = new ByteReader(data);
  const numbers: bigint[] = Array.from({ length: count }, () => 0n);
  while (!reader.done) {
    const tag = reader.tag();
    if ((tag & 7) === 0 && tag >>> 3 <= count) numbers[(tag >>> 3) - 1] = reader.uvarint64();
    else reader.skip(tag);
  }
  return numbers;
}

function decodeHardState(data: Uint8Array): HardState {
  const [term = 0n, vote = 0n, commit = 0n] = numbersOf(data, 3);
  return { term: Number(term), vote, commit: Number(commit) };
}

function decodeEntry(data: Uint8Array): Entry {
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

function decodeSnapshot(data: Uint8Array): LoggedSnapshot {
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
function decodeConfState(data: Uint8Array): ConfState {
  const reader = new ByteReader(data);
  const lists: Record<number, bigint[]> = { 1: [], 2: [] };
  while (!reader.done) {
    const tag = reader.tag();
    const list = lists[tag >>> 3];
    if (list === undefined) reader.skip(tag);
    else if ((tag & 7) === 0) list.push(reader.uvarint64());
    else for (const packed = new ByteReader(reader.bytes()); !packed.done; ) list.push(packed.uvarint64());
  }
  return { ...EMPTY_CONF_STATE, voters: lists[1]!, learners: lists[2]! };
}
