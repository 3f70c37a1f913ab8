/** Uploads a view as the parts of a base snapshot, which together are an etcd snapshot file. It needs no local disk space. */

import { ByteWriter } from '../../../base/stdx/index.ts';
import { SnapshotFileWriter } from '../../../store/formats/index.ts';
import type { BackendSnapshot } from '../../../store/mvcc/index.ts';
import type { Archive } from '../archive.ts';
import { partName } from '../format/names.ts';
import type { BaseManifest } from '../format/records.ts';
import { PART_BYTES, SLICE_BYTES, SLICE_RECORDS } from '../limits.ts';
import type { Source } from './source.ts';

/** The caller closes `records`, and writes the manifest. */
export async function writeParts(
  archive: Archive,
  source: Source,
  base: string,
  records: BackendSnapshot,
): Promise<BaseManifest> {
  const file = await source.slice(() => new SnapshotFileWriter(records));
  while (!(await source.slice(() => file.measure(SLICE_RECORDS, SLICE_BYTES))));
  const digest = archive.newSha256();
  const part = new ByteWriter(Math.min(file.fileBytes, PART_BYTES) + 2 * SLICE_BYTES);
  const take = (pages: Uint8Array): void => {
    digest.update(pages);
    part.raw(pages);
  };
  let parts = 0;
  let bytes = 0;
  try {
    for (let isWritten = false; !isWritten;) {
      isWritten = await source.slice(() => file.write(SLICE_RECORDS, SLICE_BYTES, take));
      if (isWritten) part.raw(digest.digest());
      else if (part.len < PART_BYTES) continue;
      await archive.write(partName(base, parts), part.view());
      parts++;
      bytes += part.len;
      part.reset();
    }
  } catch (error) {
    await removeParts(archive, base, parts);
    throw error;
  }
  return { parts, bytes };
}

/** Failed attempts would use up the space that retention frees in a full archive. Retention deletes what remains. */
export async function removeParts({ store }: Archive, base: string, parts: number): Promise<void> {
  try {
    for (let part = 0; part < parts; part++) await store.delete(partName(base, part));
  } catch {
    // The caller reports why the upload failed.
  }
}
