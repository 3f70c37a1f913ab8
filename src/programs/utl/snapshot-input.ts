/** Opens a snapshot file argument, and verifies its trailing hash and its structure. */
import type { Progress } from '../../base/platform/index.ts';
import { FileBoltSource } from '../../host/node/fs/bolt-source.ts';
import { isLmdbFileStart } from '../../host/node/lmdb/check.ts';
import { skipOptimizerFor } from '../../host/node/runtime/optimizer.ts';
import { BoltFile, CorruptBoltError } from '../../store/bolt/index.ts';
import { SnapshotError } from '../../store/formats/index.ts';
import { CommandError } from '../tool/command-error.ts';
import { fileProblem } from '../tool/file-problem.ts';

const HASH_BYTES = 32;
/** Databases are whole pages, and pages multiples of this: what remains is a hash or damage. */
const SECTOR_BYTES = 512;

/** `required` rejects a file without a hash, `if-present` accepts one, and `skip` ignores the hash. */
export type HashCheck = 'required' | 'if-present' | 'skip';

/** Opens the file; `operation` is what the message about a missing one begins with. */
export function openSnapshot(path: string, operation: 'open' | 'stat'): FileBoltSource {
  try {
    const source = new FileBoltSource(path);
    skipOptimizerFor(source.sizeBytes);
    return source;
  } catch (error) {
    throw new CommandError(`${operation} ${path}: ${fileProblem(error)}`);
  }
}

/** True for `member/snap/db` or a copy of it, which is an lmdb file and not a snapshot. */
export function isQuoinDatabase(source: FileBoltSource): boolean {
  return source.sizeBytes >= SECTOR_BYTES && isLmdbFileStart(source.read(0, SECTOR_BYTES));
}

/** Verifies the file as far as possible before it is used. Throws CommandError. */
export function checkedBoltFile(source: FileBoltSource, check: HashCheck, progress?: Progress): BoltFile {
  if (isQuoinDatabase(source)) {
    throw new CommandError(
      "this is Quoin's database file, not a snapshot: create one with `quoinutl export FILE --data-dir DIR`, " +
        'or restore this file with `quoinutl snapshot restore --skip-hash-check`',
    );
  }
  source.showReads(progress, 'checking the hash');
  if (check !== 'skip') checkHash(source, check);
  source.showReads(progress, 'checking the pages');
  try {
    const file = new BoltFile(source);
    for (const _ of file.check());
    source.showReads(progress, 'reading the records');
    return file;
  } catch (error) {
    throw integrityError(error);
  }
}

/** The command's error for damage that was found on reading; other errors as they are. */
export function integrityError(error: unknown): unknown {
  if (!(error instanceof CorruptBoltError || error instanceof SnapshotError)) return error;
  return new CommandError(`snapshot file integrity check failed. 1 errors found.\n${error.message}`);
}

function checkHash(source: FileBoltSource, check: HashCheck): void {
  const { sizeBytes } = source;
  if (sizeBytes % SECTOR_BYTES !== HASH_BYTES) {
    if (check === 'required') throw new CommandError('snapshot missing hash but --skip-hash-check=false');
    return;
  }
  const contentBytes = sizeBytes - HASH_BYTES;
  const expected = source.read(contentBytes, HASH_BYTES);
  const found = source.sha256(contentBytes);
  if (!found.equals(expected)) {
    throw new CommandError(`expected sha256 [${expected.join(' ')}], got [${[...found].join(' ')}]`);
  }
}
