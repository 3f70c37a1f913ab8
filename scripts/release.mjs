// npm run release: builds the whole package if needed, then the files that are deployed (scripts/release/main.ts).
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { ensureBuilt, ensureInstalled, ensurePages, root, run } from './prepare.mjs';

ensureInstalled();
ensureBuilt();
const words = process.argv.slice(2);
if (!words.includes('--help')) {
  ensurePages();
  // Every other build removes this file.
  if (!existsSync(join(root, 'dist/package/THIRD-PARTY-LICENSES.txt'))) {
    run(process.execPath, [join(root, 'scripts/bundle.mjs'), '--whole']);
  }
}
// npm runs scripts in the repository, but relative paths are meant from where the user is.
run(process.execPath, [join(root, 'dist/scripts/release/main.js'), ...words], {
  cwd: process.env.INIT_CWD ?? process.cwd(),
});
