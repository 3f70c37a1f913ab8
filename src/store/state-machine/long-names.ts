/**
 * etcd accepts user and role names that are too long for a backend key. The records of all such users are stored in one
 * value of the `auth` table, and those of all such roles in another.
 */
import { ByteReader, ByteWriter, encodeLossless, MalformedError } from '../../base/stdx/index.ts';

/** The longest name that gets its own key. LMDB keys may have 1,978 bytes. */
export const KEY_NAME_BYTES_MAX = 1900;

export const LONG_USERS_KEY = encodeLossless('U');
export const LONG_ROLES_KEY = encodeLossless('R');

const NAME_TAG = 0x0a;
const RECORD_FIELD = 1;
const RECORD_TAG = 0x0a;

export function isLongName(name: string): boolean {
  // A UTF-16 code unit encodes to at most three bytes.
  return name.length * 3 > KEY_NAME_BYTES_MAX && encodeLossless(name).length > KEY_NAME_BYTES_MAX;
}

/** The name in the record of a user or a role. */
export function nameOfRecord(record: Uint8Array): Uint8Array {
  const reader = new ByteReader(record);
  if (reader.tag() !== NAME_TAG) throw new MalformedError('it does not begin with a name');
  return reader.bytes();
}

export function packRecords(records: Iterable<Uint8Array>): Uint8Array {
  const out = new ByteWriter(4096);
  for (const record of records) out.bytesField(RECORD_FIELD, record);
  return out.finish();
}

export function unpackRecords(bytes: Uint8Array): Uint8Array[] {
  const reader = new ByteReader(bytes);
  const records: Uint8Array[] = [];
  while (!reader.done) {
    const tag = reader.tag();
    if (tag === RECORD_TAG) records.push(reader.bytes());
    else reader.skip(tag);
  }
  return records;
}
