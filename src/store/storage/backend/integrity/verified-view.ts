/** Verified reads of records that do not change: a view of the backend, or the file of a stopped member. */
import { type BackendReader, OUTLINED_BYTES_MAX } from '../../../mvcc/index.ts';
import { PackedReader } from '../packs/packed-reader.ts';
import { ChecksumReader, readManifest } from './checksum-reader.ts';
import { type IntegrityOptions, RecordChecksums } from './record-checksums.ts';
import { TallyReader } from './tally-reader.ts';

export interface VerifiedView {
  readonly reader: BackendReader;
  /** For the outline of the same view. Whoever uses its lengths reads the records afterwards. */
  outlineOf(outline: BackendReader): BackendReader;
  /** False if some records were written by an older release and are not converted yet. */
  readonly hasChecksums: boolean;
}

/** `stored` has the records as they are in the file. Throws DamageError, as every later read may. */
export function verifiedView(stored: BackendReader, options: IntegrityOptions): VerifiedView {
  const checksums = new RecordChecksums(options);
  const manifest = readManifest(stored, checksums);
  const unpacked = (reader: BackendReader, realBytesMax?: number): BackendReader =>
    new PackedReader(new ChecksumReader(reader, checksums, () => manifest.coverage, realBytesMax));
  return {
    reader: new TallyReader(unpacked(stored), checksums, () => manifest, true),
    outlineOf: (outline) => unpacked(outline, OUTLINED_BYTES_MAX),
    hasChecksums: manifest.coverage.isComplete,
  };
}
