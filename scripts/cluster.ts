// npm run cluster: a cluster of real processes on this machine, on durable data. See scripts/cluster/main.ts.
import { ensureBuilt, ensureInstalled, ensurePages } from './prepare.ts';

ensureInstalled();
ensureBuilt();
ensurePages();
await import('./cluster/main.ts');
