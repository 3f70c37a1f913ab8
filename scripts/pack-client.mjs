// npm run pack:client [-- FOLDER]: builds the package `quoin-client` and packs it into FOLDER, by default dist.
import { join, resolve } from 'node:path';
import { bundleClientPackage, CLIENT_PACKAGE_FOLDER } from './bundle.mjs';
import { compileProduct, ensureInstalled, root, run } from './prepare.mjs';

ensureInstalled();
compileProduct();
await bundleClientPackage(root);
const destination = resolve(process.argv[2] ?? join(root, 'dist'));
// npm names its own script, which runs without a shell on every system.
const npm = process.env.npm_execpath === undefined ? ['npm'] : [process.execPath, process.env.npm_execpath];
const pack = ['pack', join(root, CLIENT_PACKAGE_FOLDER), '--pack-destination', destination];
run(npm[0], [...npm.slice(1), ...pack]);
