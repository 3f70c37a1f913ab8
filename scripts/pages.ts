// Builds the named pages in one process, because loading Vite and its compilers takes as long as a build.
import { join } from 'node:path';
import { build } from 'vite';
import { root } from './prepare.ts';

for (const name of process.argv.slice(2)) {
  await build({
    configFile: join(root, 'web', name, 'vite.config.ts'),
    configLoader: 'native',
    logLevel: 'warn',
  });
}
