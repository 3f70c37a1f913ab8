// npm's `prepare` script: what `npm pack`, `npm publish` and an install from git need to have been built.
import { join } from 'node:path';
import { buildPages, ensureBuilt, ensureInstalled, root, run } from './prepare.mjs';

if (process.env.QUOIN_PREPARE !== 'no') {
  ensureInstalled();
  ensureBuilt();
  if (!buildPages()) {
    console.error('The package was not built: the build of its pages failed or ran out of time.');
    process.exit(1);
  }
  run(process.execPath, [join(root, 'scripts', 'bundle.mjs'), '--whole']);
}
