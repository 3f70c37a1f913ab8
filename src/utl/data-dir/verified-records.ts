import type { BackendReader } from '../../mvcc/index.js';
import { NODE_CRC32 } from '../../node/checksum.js';
import type { LmdbFileReader } from '../../node/lmdb/reader.js';
import { verifiedView } from '../../storage/index.js';

/** The records of a database file as the store wrote them. This and every read throw DamageError if it is damaged. */
export function recordsOf(file: LmdbFileReader): BackendReader {
  return verifiedView(file, { checksum: NODE_CRC32, path: file.path }).reader;
}
