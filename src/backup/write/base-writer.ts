/** Uploads a view as a base: an etcd snapshot file in parts, and then its manifest. It needs no local disk space. */
import { SnapshotFileWriter } from '../../formats/index.js';
import { ByteWriter } from '../../stdx/index.js';
import type { Archive } from '../archive.js';
import { type BaseName, baseName, partName } from '../format/names.js';
import type { BaseManifest } from '../format/records.js';
import { PART_BYTES, SLICE_BYTES, SLICE_RECORDS } from '../limits.js';
import type { Source, StateView } from './source.js';

/** The caller closes the view. */
export async function writeBase(
  archive: Archive,
  source: Source,
  timeline: string,
  { records, point }: StateView,
): Promise<BaseName & BaseManifest> {
  const name = baseName(timeline, point, source.writer);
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
  for (let isWritten = false; !isWritten; ) {
    isWritten = await source.slice(() => file.write(SLICE_RECORDS, SLICE_BYTES, take));
    if (isWritten) part.raw(digest.digest());
    else if (part.len < PART_BYTES) continue;
    await archive.write(partName(name, parts++), part.view());
    bytes += part.len;
    part.reset();
  }
  const manifest: BaseManifest = { parts, bytes };
  await archive.writeRecord(name, manifest);
  return { name, ...point, ...manifest };
}
