// Builds a page as a static bundle with relative addresses, so that it works below any path.
import { join } from 'node:path';
import solid from '@solidjs/vite-plugin';
import { defineConfig, type Plugin, type Rolldown, type UserConfig } from 'vite';
import { licencesOf } from '../../scripts/bundle.ts';

const here = import.meta.dirname;

/** The licences of the bundled packages require that their notices go with every copy. */
const licences: Plugin = {
  name: 'licences',
  generateBundle(_options, bundle) {
    const modules = Object.values(bundle).flatMap((file) => (file.type === 'chunk' ? file.moduleIds : []));
    const source = licencesOf(modules);
    this.emitFile({ type: 'asset', fileName: 'THIRD-PARTY-LICENSES.txt', source });
  },
};

/** The Vite configuration for `web/NAME`, which is built into `dist/NAME`. */
export function pageConfig(name: string, rolldownOptions: Rolldown.InputOptions = {}): UserConfig {
  return defineConfig({
    root: join(here, '..', name),
    publicDir: join(here, 'public'),
    base: './',
    // Only components need Solid's compiler, and the other modules are many.
    plugins: [solid({ include: /\.tsx$/ }), licences],
    build: {
      outDir: join(here, '../../dist', name),
      emptyOutDir: true,
      target: 'es2022',
      // A content security policy of `default-src 'self'` allows no data: addresses and no inline scripts.
      assetsInlineLimit: 0,
      modulePreload: { polyfill: false },
      reportCompressedSize: false,
      // The Lab is one file, because it is used as a whole.
      chunkSizeWarningLimit: 1_500,
      rolldownOptions: { checks: { pluginTimings: false }, ...rolldownOptions },
    },
  });
}
