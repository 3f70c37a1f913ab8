/** The npm package and the Helm chart, with the publisher's addresses filled in. */
import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { parseDocument } from 'yaml';
import { QUOIN_VERSION } from '../../src/rpc/wire/version.ts';
import { maintainerOf, type Publisher, securityPolicy } from './publisher.ts';
import { copyFile, copyFolder, REPOSITORY, run, tar, writeFile } from './tools.ts';

/** Returns the file's path. */
export function writeNpmPackage(publisher: Publisher, out: string, scratch: string): string {
  const folder = join(scratch, 'npm');
  // The scripts need the repository.
  const { scripts: _, ...manifest } = JSON.parse(readFileSync(join(REPOSITORY, 'package.json'), 'utf8'));
  for (const name of manifest.files as string[]) {
    const source = join(REPOSITORY, name);
    (statSync(source).isDirectory() ? copyFolder : copyFile)(source, join(folder, name));
  }
  for (const name of ['bin/quoin', ...Object.values<string>(manifest.bin)])
    copyFile(join(REPOSITORY, name), join(folder, name), 0o755);
  const { repository } = publisher;
  const addresses = repository && {
    homepage: repository,
    repository: { type: 'git', url: `git+${repository}.git` },
    bugs: `${repository}/issues`,
  };
  const filled = { ...manifest, ...addresses, author: maintainerOf(publisher) };
  writeFile(join(folder, 'package.json'), `${JSON.stringify(filled, null, 2)}\n`);
  writeFile(join(folder, 'SECURITY.md'), securityPolicy(publisher));
  return join(out, run('npm', ['pack', '--silent', '--pack-destination', out], folder).trim());
}

function editYaml(path: string, changes: readonly (readonly [keys: string, value: unknown])[]): void {
  if (changes.length === 0) return;
  const document = parseDocument(readFileSync(path, 'utf8'));
  for (const [keys, value] of changes) document.setIn(keys.split('.'), value);
  writeFile(path, document.toString({ lineWidth: 0 }));
}

/** `helm package` would record the time of the build. Returns the file's path. */
export function writeChart(publisher: Publisher, out: string, scratch: string): string {
  const folder = join(scratch, 'chart/quoin');
  copyFolder(join(REPOSITORY, 'deploy/helm/quoin'), folder);
  copyFile(join(REPOSITORY, 'LICENSE'), join(folder, 'LICENSE'));
  const { repository, registry, maintainerName: name, maintainerEmail: email } = publisher;
  editYaml(join(folder, 'Chart.yaml'), [
    ...(repository
      ? ([
          ['home', repository],
          ['sources', [repository]],
        ] as const)
      : []),
    ...(maintainerOf(publisher) ? ([['maintainers', [{ name, email }]]] as const) : []),
  ]);
  editYaml(join(folder, 'values.yaml'), registry ? [['image.registry', registry]] : []);
  if (repository) {
    // Artifact Hub shows the README without the repository around it.
    const readme = join(folder, 'README.md');
    const base = `${repository}/blob/v${QUOIN_VERSION}/`;
    writeFile(readme, readFileSync(readme, 'utf8').replaceAll('](../../../', `](${base}`));
  }
  const path = join(out, `quoin-chart-${QUOIN_VERSION}.tgz`);
  tar(path, join(scratch, 'chart'), ['quoin'], 0, ['--gzip']);
  return path;
}
