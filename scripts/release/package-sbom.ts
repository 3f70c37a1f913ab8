/** Lists the packages that the npm package bundles. They are not its dependencies, so `npm audit` does not see them. */
import { join } from 'node:path';
import { bundledPackages } from './components.ts';
import { SBOM_NAME, sbomOf } from './sbom.ts';
import { REPOSITORY, writeFile } from './tools.ts';

writeFile(join(REPOSITORY, 'dist/package', SBOM_NAME), sbomOf(bundledPackages(REPOSITORY)));
