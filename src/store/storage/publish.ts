import type { Disk, DiskFile } from '../../base/platform/index.ts';

/**
 * Fills a new file, syncs and closes it, and then durably gives it `name` in its directory `dir`. After a crash that name
 * has the old content or all of the new. Code that does not use the disk port has `node/fs/publish.ts`.
 */
export async function publishFile(
  disk: Disk,
  { dir, draft, name }: { readonly dir: string; readonly draft: string; readonly name: string },
  fill: (file: DiskFile) => Promise<void>,
  mode: 'buffered' | 'durable' = 'buffered',
): Promise<void> {
  const file = await disk.create(`${dir}/${draft}`, mode);
  try {
    await fill(file);
    if (mode === 'buffered') await file.sync();
  } finally {
    await file.close();
  }
  await disk.rename(`${dir}/${draft}`, `${dir}/${name}`);
  await disk.syncDir(dir);
}
