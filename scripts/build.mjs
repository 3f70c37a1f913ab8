// npm run build: the server and the tests by tsc, and the pages (dist/lab, dist/console) by vite.
import { buildPages, ensureBuilt, ensureInstalled } from './prepare.mjs';

ensureInstalled();
ensureBuilt();
if (!buildPages()) process.exit(1);
