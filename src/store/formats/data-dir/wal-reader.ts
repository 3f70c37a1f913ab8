/** Reads etcd's write-ahead log: files named by sequence and first index, read in order and checked as etcd does it. */
import type { Disk } from '../../../base/platform/index.ts';
import { copyOf, crc32c, MalformedError } from '../../../base/stdx/index.ts';
import { EMPTY_CONF_STATE, EMPTY_HARD_STATE, type Entry, type HardState } from '../../../raft/index.ts';
import { isClusterEntry } from '../entry/cluster-entries.ts';
import { EtcdDataError } from './errors.ts';
import { readNewestSnapFile, type SnapFile } from './snap-file.ts';
import {
  contentOf,
  decodeEntry,
  decodeHardState,
  decodeSnapshot,
  type LoggedSnapshot,
  numbersOf,
} from './wal-fields.ts';
import {
  decodeWalRecord,
  frameAt,
  hasRecordsAfter,
  isTorn,
  type WalRecord,
  WalRecordType,
} from './wal-records.ts';

const FILE_NAME = /^([0-9a-f]{16})-([0-9a-f]{16})\.wal$/;

export interface EtcdLog {
  readonly clusterId: bigint;
  readonly memberId: bigint;
  readonly hardState: HardState;
  /** The consecutive entries after `after`, with etcd's original bytes. */
  readonly entries: readonly Entry[];
  /** The newest committed snapshot. */
  readonly snapshot: LoggedSnapshot;
  readonly lastIndex: number;
  /** The snapshot file that etcd would start from. */
  readonly snapFile: SnapFile | undefined;
  /** The log has every entry from this index on. */
  readonly firstIndex: number;
  /** The entries from {@link firstIndex} on that change the members, the cluster version or the v2 store. */
  readonly clusterEntries: readonly Entry[];
}

export function isEtcdLogFile(name: string): boolean {
  return FILE_NAME.test(name);
}

/** Reads the log in `dir` and the snapshot files in `snapDir`. Throws {@link EtcdDataError} or DiskError. */
export async function readEtcdLog(disk: Disk, dir: string, after: number, snapDir: string): Promise<EtcdLog> {
  const names = (await disk.list(dir)).filter(isEtcdLogFile);
  if (names.length === 0) throw new EtcdDataError(dir, 'there is no log');
  const reader = new LogReader(after);
  for (const [i, name] of names.entries()) {
    const path = `${dir}/${name}`;
    const sequence = Number.parseInt(name.slice(0, 16), 16);
    const first = Number.parseInt(names[0]!.slice(0, 16), 16);
    if (sequence !== first + i) throw new EtcdDataError(path, 'the log file before it is missing');
    reader.readFile(path, await contentOf(disk, path), i === names.length - 1);
  }
  const log = reader.finish(`${dir}/${names.at(-1)!}`);
  return { ...log, snapFile: await readNewestSnapFile(disk, snapDir, reader.committedSnapshots()) };
}

class LogReader {
  readonly #after: number;
  #crc = 0;
  #metadata: { readonly memberId: bigint; readonly clusterId: bigint } | undefined;
  #hardState: HardState = EMPTY_HARD_STATE;
  #snapshots: LoggedSnapshot[] = [];
  #entries: Entry[] = [];
  #clusterEntries: Entry[] = [];
  #firstIndex = 0;
  #lastIndex = 0;

  constructor(after: number) {
    this.#after = after;
  }

  readFile(path: string, bytes: Uint8Array, isLast: boolean): void {
    for (let at = 0; ;) {
      const frame = frameAt(bytes, at);
      if (frame === undefined) {
        if (!isLast || !hasRecordsAfter(bytes, at)) return;
        throw new EtcdDataError(path, `offset ${at}: a record is missing, but later records exist`);
      }
      let problem: string | undefined;
      try {
        problem =
          frame.end > bytes.length ? 'the record is truncated' : this.#take(decodeWalRecord(bytes, frame));
      } catch (error) {
        if (!(error instanceof MalformedError)) throw error;
        problem = error.message;
      }
      if (problem !== undefined) {
        // An unfinished write was never acknowledged, and etcd truncates it too.
        if (isLast && isTorn(bytes, frame) && !hasRecordsAfter(bytes, at)) return;
        throw new EtcdDataError(path, `offset ${at}: ${problem}`);
      }
      at = frame.next;
    }
  }

  committedSnapshots(): LoggedSnapshot[] {
    return this.#snapshots.filter(({ index }) => index <= this.#hardState.commit);
  }

  finish(path: string): Omit<EtcdLog, 'snapFile'> {
    if (this.#metadata === undefined) throw new EtcdDataError(path, 'the log has no member and cluster IDs');
    const { commit } = this.#hardState;
    const snapshot = this.committedSnapshots().at(-1);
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
      firstIndex: this.#firstIndex || lastIndex + 1,
      clusterEntries: this.#clusterEntries,
    };
  }

  /** Returns what is wrong with the record, if anything. */
  #take(record: WalRecord): string | undefined {
    const { type, crc, data } = record;
    if (type === WalRecordType.CRC) {
      if (this.#crc !== 0 && crc !== this.#crc)
        return 'the checksum does not continue from the previous file';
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
        return `unknown record type ${type}`;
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

  /** An entry from a later leader replaces the one at its index and all that follow it. */
  #takeEntry(entry: Entry): string | undefined {
    const { index } = entry;
    const entries = this.#entries;
    this.#noteClusterEntry(entry);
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
      // A gap is valid only if a snapshot from the leader covers it.
      const isCovered = this.#snapshots.some((snapshot) => snapshot.index >= index - 1);
      if (!isCovered) return `entry ${index} follows entry ${first + entries.length - 1}`;
      this.#entries = [entry];
      return undefined;
    }
    entries.length = index - first;
    entries.push(entry);
    return undefined;
  }

  #noteClusterEntry(entry: Entry): void {
    const { index } = entry;
    if (this.#firstIndex === 0 || index < this.#firstIndex || index > this.#lastIndex + 1) {
      this.#firstIndex = index;
      this.#clusterEntries = [];
    }
    while ((this.#clusterEntries.at(-1)?.index ?? 0) >= index) this.#clusterEntries.pop();
    // A copy, because a view would keep the whole file in memory.
    if (isClusterEntry(entry)) this.#clusterEntries.push({ ...entry, data: copyOf(entry.data) });
  }
}
