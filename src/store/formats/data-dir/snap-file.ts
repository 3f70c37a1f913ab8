/** Reads etcd's `.snap` files: the Raft configuration and the v2 store as of one log index. */
import type { Disk } from '../../../base/platform/index.ts';
import { ByteReader, crc32c, EMPTY_BYTES, MalformedError } from '../../../base/stdx/index.ts';
import { readV2Store, type V2Store } from '../entry/v2-store-reader.ts';
import { contentOf, decodeConfState, type LoggedSnapshot, numbersOf } from './wal-fields.ts';

export interface SnapFile extends LoggedSnapshot {
  /** Undefined if the file has no v2 store. */
  readonly store: V2Store | undefined;
}

export function snapFileName({ term, index }: Pick<LoggedSnapshot, 'term' | 'index'>): string {
  const hex = (value: number): string => value.toString(16).padStart(16, '0');
  return `${hex(term)}-${hex(index)}.snap`;
}

/** The newest intact file that the log has a record of. etcd skips damaged and unrecorded files in the same way. */
export async function readNewestSnapFile(
  disk: Disk,
  dir: string,
  recorded: readonly LoggedSnapshot[],
): Promise<SnapFile | undefined> {
  const names = new Set(await disk.list(dir));
  for (const snapshot of recorded.toSorted((a, b) => b.index - a.index)) {
    const name = snapFileName(snapshot);
    if (!names.has(name)) continue;
    try {
      const file = decodeSnapFile(await contentOf(disk, `${dir}/${name}`));
      if (file.index === snapshot.index && file.term === snapshot.term) return file;
    } catch (error) {
      if (!(error instanceof MalformedError)) throw error;
    }
  }
  return undefined;
}

/** {1 checksum, 2 {1 v2 store, 2 {1 configuration, 2 index, 3 term}}} */
function decodeSnapFile(bytes: Uint8Array): SnapFile {
  const snapshot = bytesField(bytes, 2);
  if (BigInt(crc32c(snapshot)) !== numbersOf(bytes, 1)[0])
    throw new MalformedError('the checksum does not match');
  const metadata = bytesField(snapshot, 2);
  const [, index, term] = numbersOf(metadata, 3);
  return {
    index: Number(index),
    term: Number(term),
    confState: decodeConfState(bytesField(metadata, 1)),
    store: readV2Store(bytesField(snapshot, 1)),
  };
}

function bytesField(message: Uint8Array, field: number): Uint8Array {
  for (const reader = new ByteReader(message); !reader.done;) {
    const tag = reader.tag();
    if (tag === ((field << 3) | 2)) return reader.bytes();
    reader.skip(tag);
  }
  return EMPTY_BYTES;
}
