// npm run build: the bundled programs (dist/package) and the pages (dist/lab, dist/console).
import { buildPages, ensureBuilt, ensureInstalled } from './prepare.ts';

ensureInstalled();
ensureBuilt();
if (!buildPages()) process.exit(1);
