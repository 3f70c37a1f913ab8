// npm run release: builds the whole package if needed, then the files that are deployed (scripts/release/main.ts).
import { ensureInstalled, ensurePackage } from './prepare.ts';

ensureInstalled();
if (!process.argv.includes('--help')) ensurePackage();
// npm runs scripts in the repository, but relative paths are meant from where the user is.
process.chdir(process.env['INIT_CWD'] ?? '.');
await import('./release/main.ts');
