/** The software bill of materials, in the CycloneDX format. */
import { QUOIN_VERSION } from '../../src/rpc/wire/version.ts';
import { type Component, distinct } from './components.ts';
import { BUILD_DATE, sha256 } from './tools.ts';

export const SBOM_NAME = 'sbom.cdx.json';

/** `distribution` is for an image. */
export function sbomOf(components: readonly Component[], distribution?: Record<string, string>): string {
  const libraries = distinct(components).map(({ name, version, purl, cpe, licence }) => ({
    type: name === 'node' ? 'application' : 'library',
    'bom-ref': purl,
    ...{ name, version, purl, cpe },
    licenses: licence === undefined ? undefined : [{ expression: licence }],
  }));
  const system = distribution && {
    type: 'operating-system',
    name: distribution['ID'],
    version: distribution['VERSION_ID'],
  };
  const content = {
    metadata: {
      timestamp: BUILD_DATE.toISOString(),
      component: {
        type: system ? 'container' : 'application',
        'bom-ref': 'quoin',
        name: 'quoin',
        version: QUOIN_VERSION,
        licenses: [{ expression: 'Apache-2.0' }],
      },
    },
    components: [...(system ? [system] : []), ...libraries],
    dependencies: [{ ref: 'quoin', dependsOn: libraries.map(({ purl }) => purl) }],
  };
  // A random number would make two builds differ.
  const uuid = sha256(JSON.stringify(content)).replace(
    /(.{8})(.{4}).(.{3}).(.{3})(.{12}).*/,
    '$1-$2-5$3-8$4-$5',
  );
  const head = { bomFormat: 'CycloneDX', specVersion: '1.5', serialNumber: `urn:uuid:${uuid}`, version: 1 };
  return `${JSON.stringify({ ...head, ...content }, null, 2)}\n`;
}
