// npm run lab:export: the Raft Lab as a directory that any web server can host, below any path. `-- DIR`
// names the directory.
import { cpSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { buildStalePages, ensureInstalled, root } from './prepare.ts';

const README = `The Raft Lab of Quoin, as files.

Put this folder on any web server (a static host, "python3 -m http.server", a USB stick with one) and open its
address. All addresses in it are relative, and it asks nothing of any other host.

In another page:
<iframe src="ADDRESS/?embed#lesson=write" width="740" height="360" style="border:0"></iframe>
`;

/** Files of an earlier export may be replaced; other people's may not. */
const OWN = new Set([
  'README.txt',
  'THIRD-PARTY-LICENSES.txt',
  'assets',
  'index.html',
  'mark.svg',
  // An export of release 0.9 has this folder.
  'release-0.5',
]);

ensureInstalled();
const [folder = join(root, 'dist', 'raft-lab'), ...rest] = process.argv.slice(2);
if (rest.length > 0 || folder.startsWith('-')) {
  console.error('usage: npm run lab:export [-- DIR]');
  process.exit(2);
}
const target = resolve(folder);
const found = statSync(target, { throwIfNoEntry: false });
if (found !== undefined && !found.isDirectory()) {
  console.error(`${target} is no folder.`);
  process.exit(1);
}
const foreign = found === undefined ? [] : readdirSync(target).filter((name) => !OWN.has(name));
if (foreign.length > 0) {
  console.error(
    `${target} holds other files (${foreign.slice(0, 3).join(', ')}): name an empty or a new folder.`,
  );
  process.exit(1);
}
if (!buildStalePages(['lab'])) process.exit(1);
// Asset names contain a content hash, so old files would otherwise accumulate.
rmSync(join(target, 'assets'), { recursive: true, force: true });
cpSync(join(root, 'dist', 'lab'), target, { recursive: true });
writeFileSync(join(target, 'README.txt'), README);
console.log(
  `The Raft Lab is in ${relative(process.cwd(), target) || '.'}; README.txt there says how to host it.`,
);
