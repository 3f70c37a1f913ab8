/** Compares two builds file by file, and within their archives. V8's code caches differ each time, and so does every digest over them. */
import { mkdirSync, mkdtempSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { filesBelow, run, sha256OfFile } from './tools.ts';

const CODE_CACHE = /\/dist\/package\/(member\/member|utility\/utility|shared\/tool-start)\.cjs\.v8$/;

const lines = (text: string): string[] => text.split('\n').filter((line) => line !== '');

function unpack(archive: string, scratch: string): string {
  const folder = mkdtempSync(join(scratch, 'tar-'));
  run('tar', ['-xf', archive, '-C', folder, '--no-same-owner']);
  return folder;
}

/** The order, modes, owners, times and links of the entries, and the contents of the files. */
function describeTar(archive: string, scratch: string): string[] {
  const entries = lines(run('tar', ['-tvf', archive, '--numeric-owner', '--full-time', '--utc']));
  const folder = unpack(archive, scratch);
  const contents = filesBelow(folder).flatMap((name) => {
    if (CODE_CACHE.test(name)) return [];
    if (name !== 'md5sums') return [`${name} ${sha256OfFile(join(folder, name))}`];
    return lines(readFileSync(join(folder, name), 'utf8')).filter((line) => !CODE_CACHE.test(line));
  });
  return [...entries.map((entry) => entry.replace(/ +\d+ /, ' ')), ...contents];
}

/** Follows the descriptors from the index to the layers. */
function describeImage(archive: string, scratch: string): string[] {
  const layout = unpack(archive, scratch);
  const describe = (path: string): string[] => {
    const below: string[] = [];
    const document = JSON.parse(readFileSync(path, 'utf8'), (key, value) => {
      if (key === 'diff_ids') return value.length;
      if (value?.digest === undefined) return value;
      const { digest, size: _, ...descriptor } = value;
      const blob = join(layout, 'blobs', digest.replace(':', '/'));
      below.push(...(descriptor.mediaType.endsWith('json') ? describe(blob) : describeTar(blob, scratch)));
      return descriptor;
    });
    return [JSON.stringify(document), ...below];
  };
  const forDocker = readFileSync(join(layout, 'manifest.json'), 'utf8').replace(/[\da-f]{64}/g, '');
  return [forDocker, ...describe(join(layout, 'index.json'))];
}

function describeDebianPackage(path: string, scratch: string): string[] {
  const folder = mkdtempSync(join(scratch, 'deb-'));
  run('ar', ['x', path], folder);
  const members = lines(run('ar', ['tv', path])).map((line) => line.replace(/ +\d+ /, ' '));
  return [...members, ...filesBelow(folder).flatMap((name) => describeFile(join(folder, name), scratch))];
}

function describeFile(path: string, scratch: string): string[] {
  if (path.endsWith('.oci.tar')) return describeImage(path, scratch);
  if (path.endsWith('.deb')) return describeDebianPackage(path, scratch);
  if (/\.(tar\.gz|tgz)$/.test(path)) return describeTar(path, scratch);
  if (path.endsWith('/SHA256SUMS')) return lines(readFileSync(path, 'utf8')).map((line) => line.slice(64));
  return [sha256OfFile(path)];
}

/** What differs in each file of the two folders. The list of an equal file is empty. */
export function differences(folders: readonly [string, string], scratch: string): Map<string, string[]> {
  mkdirSync(scratch, { recursive: true });
  const names = folders.map((folder) => readdirSync(folder));
  const differ = (name: string): string[] => {
    if (!names.every((each) => each.includes(name))) return ['only one build has this file'];
    const [first = [], second = []] = folders.map((folder) => describeFile(join(folder, name), scratch));
    if (first.join('\n') === second.join('\n')) return [];
    const only = (mark: string, own: string[], other: ReadonlySet<string>): string[] =>
      own.filter((line) => !other.has(line)).map((line) => `${mark} ${line}`);
    const changed = [...only('<', first, new Set(second)), ...only('>', second, new Set(first))];
    return changed.length > 0 ? changed : ['the order of the entries differs'];
  };
  return new Map([...new Set(names.flat())].sort().map((name) => [name, differ(name)]));
}
