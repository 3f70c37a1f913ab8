// npm run check: checks the types and the style, and runs `npm test`. Writes nothing but dist/.
import { join } from 'node:path';
import { checkTypes, ensureInstalled, root, run } from './prepare.ts';

ensureInstalled();
checkTypes();
run(process.execPath, [
  join(root, 'node_modules/@biomejs/biome/bin/biome'),
  'check',
  '--error-on-warnings',
  '.',
]);
if (!process.argv.includes('--no-tests')) run(process.execPath, [join(root, 'scripts/test.ts')]);
