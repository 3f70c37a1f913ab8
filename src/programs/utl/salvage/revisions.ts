/** The records of the `key` table, unpacked. Their values stay in the file. */

import { ByteReader, decodeLatin1, MalformedError } from '../../../base/stdx/index.ts';
import {
  isRevisionKey,
  KeyValueFields,
  mainOfRevisionKey,
  putRevisionKey,
  REVISION_KEY_BYTES,
  revisionHash,
  subOfRevisionKey,
  Tally,
  TOMBSTONE_KEY_BYTES,
} from '../../../store/mvcc/index.ts';
import { isPackKey, PackCursor } from '../../../store/storage/backend/packs/pack.ts';
import type { CheckedRecord } from './checksums.ts';

export interface Place {
  readonly main: number;
  readonly sub: number;
}

export interface Revision extends Place {
  readonly isDelete: boolean;
  /** The user's key, in Latin-1. */
  readonly name: string;
  readonly createRevision: number;
  readonly version: number;
  readonly lease: bigint;
  /** The encoded KeyValue: its bytes if they are not those in the file, or else its offset. */
  readonly source: Uint8Array | number;
  readonly length: number;
}

export const END: Place = { main: Number.MAX_SAFE_INTEGER, sub: 0 };

export function comparePlaces(a: Place, b: Place): number {
  return a.main - b.main || a.sub - b.sub;
}

export function storedKeyOf({ main, sub, isDelete }: Revision): Uint8Array {
  const key = new Uint8Array(isDelete ? TOMBSTONE_KEY_BYTES : REVISION_KEY_BYTES);
  putRevisionKey(key, 0, main, sub, isDelete);
  return key;
}

export function tallyOf(...lists: (readonly Place[])[]): Tally {
  const tally = new Tally();
  for (const list of lists) for (const { main, sub } of list) tally.add(revisionHash(main, sub));
  return tally;
}

/** Also takes a damaged record, of which it returns the revisions that are well-formed. */
export function revisionsIn(record: CheckedRecord): Revision[] {
  const { key, value } = record;
  if (!isPackKey(key)) {
    if (!isRevisionKey(key)) return [];
    const isDelete = key.length === TOMBSTONE_KEY_BYTES;
    const entry = { main: mainOfRevisionKey(key), sub: subOfRevisionKey(key), isDelete };
    return revisionAt(record, { ...entry, start: 0, end: value.length });
  }
  const revisions: Revision[] = [];
  const cursor = new PackCursor();
  cursor.reset(value, mainOfRevisionKey(key));
  try {
    while (cursor.next()) revisions.push(...revisionAt(record, cursor));
  } catch (error) {
    if (!(error instanceof MalformedError)) throw error;
  }
  return revisions;
}

type Entry = Pick<PackCursor, 'main' | 'sub' | 'isDelete' | 'start' | 'end'>;

const reader = new ByteReader();
const fields = new KeyValueFields();

function revisionAt(record: CheckedRecord, { main, sub, isDelete, start, end }: Entry): Revision[] {
  const bytes = record.value.subarray(start, end);
  reader.reset(bytes);
  try {
    fields.read(reader);
  } catch (error) {
    if (!(error instanceof MalformedError)) throw error;
    return [];
  }
  const { keyStart, keyEnd, createRevision, modRevision, version, leaseLow, leaseHigh } = fields;
  // `snapshot restore --bump-revision` writes an empty record.
  if (!isDelete && bytes.length > 0 && (modRevision !== main || version === 0)) return [];
  return [
    {
      main,
      sub,
      isDelete,
      name: decodeLatin1(bytes.subarray(keyStart, keyEnd)),
      createRevision,
      version,
      lease: BigInt.asIntN(64, (BigInt(leaseHigh) << 32n) | BigInt(leaseLow)),
      source: record.isCorrected ? bytes.slice() : record.offset + start,
      length: bytes.length,
    },
  ];
}
