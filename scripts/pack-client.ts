// npm run pack:client [-- FOLDER]: builds the package `quoin-client` and packs it into FOLDER, by default dist.
import { join, resolve } from 'node:path';
import { ensureInstalled, root, run } from './prepare.ts';

ensureInstalled();
const { bundleClientPackage, CLIENT_PACKAGE_FOLDER } = await import('./bundle.ts');
await bundleClientPackage();
const destination = resolve(process.argv[2] ?? join(root, 'dist'));
// npm names its own script, which runs without a shell on every system.
const npm =
  process.env['npm_execpath'] === undefined ? ['npm'] : [process.execPath, process.env['npm_execpath']];
const pack = ['pack', join(root, CLIENT_PACKAGE_FOLDER), '--pack-destination', destination];
run(npm[0], [...npm.slice(1), ...pack]);
