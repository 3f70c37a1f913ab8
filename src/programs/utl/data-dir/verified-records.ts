import { NODE_CRC32 } from '../../../host/node/checksum.ts';
import type { LmdbFileReader } from '../../../host/node/lmdb/reader.ts';
import type { BackendReader } from '../../../store/mvcc/index.ts';
import { verifiedView } from '../../../store/storage/index.ts';

/** The records of a database file as the store wrote them. This and every read throw DamageError if it is damaged. */
export function recordsOf(file: LmdbFileReader): BackendReader {
  return verifiedView(file, { checksum: NODE_CRC32, path: file.path }).reader;
}
