import { readdirSync, readFileSync } from 'node:fs';
import { pageConfig } from '../kit/page-config.mjs';

/** Copies the frozen page unchanged. */
const frozenPage = {
  name: 'frozen-page',
  generateBundle() {
    for (const name of readdirSync(new URL('release-0.5', import.meta.url))) {
      const fileName = `release-0.5/${name}`;
      this.emitFile({ type: 'asset', fileName, source: readFileSync(new URL(fileName, import.meta.url)) });
    }
  },
};

export default pageConfig('lab', { plugins: [frozenPage] });
