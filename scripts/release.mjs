// npm run release: builds the whole package if needed, then the files that are deployed (scripts/release/main.ts).
import { join } from 'node:path';
import { ensureBuilt, ensureInstalled, ensurePackage, root, run } from './prepare.mjs';

ensureInstalled();
const words = process.argv.slice(2);
if (!words.includes('--help')) ensurePackage();
ensureBuilt();
// npm runs scripts in the repository, but relative paths are meant from where the user is.
run(process.execPath, [join(root, 'dist/scripts/release/main.js'), ...words], {
  cwd: process.env.INIT_CWD ?? process.cwd(),
});
