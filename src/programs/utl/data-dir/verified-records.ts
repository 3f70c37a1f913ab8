import { NODE_CRC32 } from '../../../host/node/checksum.js';
import type { LmdbFileReader } from '../../../host/node/lmdb/reader.js';
import type { BackendReader } from '../../../store/mvcc/index.js';
import { verifiedView } from '../../../store/storage/index.js';

/** The records of a database file as the store wrote them. This and every read throw DamageError if it is damaged. */
export function recordsOf(file: LmdbFileReader): BackendReader {
  return verifiedView(file, { checksum: NODE_CRC32, path: file.path }).reader;
}
