/** Small text files in the member's directory, which are replaced as a whole. */
import type { Disk } from '../../base/platform/index.ts';
import { decodeUtf8, encodeUtf8 } from '../../base/stdx/index.ts';
import { publishFile, writeAll } from '../../store/storage/index.ts';

const TEXT_BYTES_MAX = 4096;

export async function writeSmallFile(disk: Disk, dir: string, name: string, text: string): Promise<void> {
  const draft = `${name}.tmp`;
  if ((await disk.list(dir)).includes(draft)) await disk.remove(`${dir}/${draft}`);
  await publishFile(disk, { dir, draft, name }, (file) => writeAll(file, encodeUtf8(text)));
}

/** `names` is a listing of the directory, if the caller has one. */
export async function readSmallFile(
  disk: Disk,
  dir: string,
  name: string,
  names?: readonly string[],
): Promise<string | undefined> {
  if (!(names ?? (await disk.list(dir))).includes(name)) return undefined;
  const file = await disk.open(`${dir}/${name}`, 'read');
  try {
    const bytes = new Uint8Array(TEXT_BYTES_MAX);
    return decodeUtf8(bytes, 0, await file.read(bytes, 0));
  } finally {
    await file.close();
  }
}

export async function removeSmallFile(disk: Disk, dir: string, name: string): Promise<void> {
  if (!(await disk.list(dir)).includes(name)) return;
  await disk.remove(`${dir}/${name}`);
  await disk.syncDir(dir);
}
