/** Reads a web page's static files from a directory, once. */
import { existsSync } from 'node:fs';
import { readdir, readFile } from 'node:fs/promises';
import { dirname, join, relative, sep } from 'node:path';
import { fileURLToPath } from 'node:url';

/**
 * Returns the files by relative path, with forward slashes; undefined if the directory is missing or empty.
 */
export async function readAssetFolder(folder: string): Promise<ReadonlyMap<string, Uint8Array> | undefined> {
  const assets = new Map<string, Uint8Array>();
  const entries = existsSync(folder) ? await readdir(folder, { recursive: true, withFileTypes: true }) : [];
  for (const entry of entries) {
    if (!entry.isFile()) continue;
    const path = join(entry.parentPath, entry.name);
    assets.set(relative(folder, path).split(sep).join('/'), await readFile(path));
  }
  return assets.size === 0 ? undefined : assets;
}

/** Reads `dist/NAME`, from a bundle in `dist/package` or from this source file. */
export async function readPage(
  name: 'console' | 'lab',
): Promise<ReadonlyMap<string, Uint8Array> | undefined> {
  // A user's own CommonJS bundle has no `import.meta`, and no pages.
  if (import.meta.url === undefined) return undefined;
  const here = dirname(fileURLToPath(import.meta.url));
  const above = ['..', '../..', '../../../../dist'].map((up) => join(here, up, name));
  const folder = above.find((each) => existsSync(join(each, 'index.html')));
  return folder === undefined ? undefined : readAssetFolder(folder);
}
