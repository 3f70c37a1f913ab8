// The Raft Lab as a static bundle: relative addresses, so that it works below any path and from a plain file server.
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vite';
import solid from 'vite-plugin-solid';
import { licencesOf } from '../../scripts/bundle.mjs';

const here = dirname(fileURLToPath(import.meta.url));

/** The licences of the bundled packages require that their notices go with every copy. */
const licences = {
  name: 'licences',
  generateBundle(_options, bundle) {
    const modules = Object.values(bundle).flatMap((file) => file.moduleIds ?? []);
    const source = licencesOf(join(here, '../..'), modules);
    this.emitFile({ type: 'asset', fileName: 'THIRD-PARTY-LICENSES.txt', source });
  },
};

export default defineConfig({
  root: here,
  base: './',
  // Modules without components need no compiler for them: the engine is large.
  plugins: [solid({ include: /\.tsx$/ }), licences],
  build: {
    outDir: join(here, '../../dist/lab'),
    emptyOutDir: true,
    target: 'es2022',
    // A content security policy of `default-src 'self'` allows no data: addresses and no inline scripts.
    assetsInlineLimit: 0,
    modulePreload: { polyfill: false },
    reportCompressedSize: false,
    // One file: the Lab is used as a whole, and 350 kB of it gzipped are what is allowed.
    chunkSizeWarningLimit: 1_500,
    rolldownOptions: { checks: { pluginTimings: false } },
  },
});
