// npm run reference: writes docs/reference from the docstrings of what the package exports, the server's flags and metrics, the
// comments in proto, and the help of the tools. It also fills the manual's tables of memory limits.
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ensureInstalled, root } from './prepare.ts';

// The modules below import packages, so they are loaded only after this.
ensureInstalled();
const folder = join(root, process.argv[2] ?? 'docs/reference');
mkdirSync(folder, { recursive: true });
const { packagePages } = await import('./package-pages.ts');
for await (const [name, text] of packagePages()) writeFileSync(join(folder, name), text);
const { flagsPage, metricsPage } = await import('./reference-pages.ts');
writeFileSync(join(folder, 'flags.md'), flagsPage());
writeFileSync(join(folder, 'metrics.md'), metricsPage());
const { apiPage } = await import('./api-page.ts');
writeFileSync(join(folder, 'api.md'), apiPage(join(root, 'proto')));
const { quoinctlPage, quoinutlPage } = await import('./command-pages.ts');
writeFileSync(join(folder, 'quoinctl.md'), await quoinctlPage());
writeFileSync(join(folder, 'quoinutl.md'), await quoinutlPage());
if (process.argv[2] === undefined) {
  const { PAGES, withMemoryTables } = await import('./memory-tables.ts');
  const filled = withMemoryTables(PAGES.map((page) => readFileSync(join(root, page), 'utf8')));
  for (const [i, page] of PAGES.entries()) writeFileSync(join(root, page), filled[i]);
}
