/** The file system and the settings of Quoin's image, and of the variant that stands in for etcd's. */
import { chmodSync, cpSync, mkdirSync, readFileSync } from 'node:fs';
import { basename, join, relative } from 'node:path';
import { transformSync } from 'rolldown/utils';
import { API_VERSION, QUOIN_VERSION } from '../../src/rpc/wire/version.ts';
import { distributionOf, packagesOf } from './components.ts';
import { type Layer, layerOf, type RunConfig } from './oci.ts';
import { INSTALLED_AT, type Payload, PROGRAMS, useDirectLaunchers } from './payload.ts';
import { maintainerOf, type Publisher, revision } from './publisher.ts';
import { foldersOfLibraries, isNative, type Libraries, librariesOf } from './runtime.ts';
import { SBOM_NAME, sbomOf } from './sbom.ts';
import { BUILD_DATE, copyFile, filesBelow, link, ReleaseError, run, writeFile } from './tools.ts';

/** Bitnami's image had this user, so its volumes stay usable. */
const USER_ID = 1001;
const HOME = '/var/lib/quoin';

const ENTRY_POINT = `${INSTALLED_AT}/entrypoint.mjs`;

const ETCD_NAMES = { etcd: 'quoin', etcdctl: 'quoinctl', etcdutl: 'quoinutl' };

/** No `ETCD_` variable is set, because the server refuses a flag whose variable is set too. */
const COMMON = {
  Env: ['PATH=/usr/local/bin', 'UV_THREADPOOL_SIZE=16'],
  ExposedPorts: { '2379/tcp': {}, '2380/tcp': {} },
  Entrypoint: [`${INSTALLED_AT}/node/bin/node`, '--disable-sigusr1', ENTRY_POINT],
};

/** What is not known is left out. */
export function labelsOf(publisher: Publisher): Record<string, string> {
  const { repository, maintainerName } = publisher;
  const labels = {
    title: 'Quoin',
    description: 'A distributed key-value store that can replace etcd',
    version: QUOIN_VERSION,
    licenses: 'Apache-2.0',
    created: BUILD_DATE.toISOString(),
    revision: revision(),
    url: repository,
    source: repository,
    documentation: repository && `${repository}/tree/v${QUOIN_VERSION}/docs`,
    vendor: maintainerName,
    authors: maintainerOf(publisher),
  };
  return Object.fromEntries(
    Object.entries(labels).flatMap(([name, value]) =>
      value ? [[`org.opencontainers.image.${name}`, value]] : [],
    ),
  );
}

export interface Variant {
  readonly repository: string;
  readonly tag: string;
  readonly config: RunConfig;
}

export const VARIANTS: readonly Variant[] = [
  {
    repository: 'quoin',
    tag: QUOIN_VERSION,
    config: {
      ...COMMON,
      User: `${USER_ID}:${USER_ID}`,
      WorkingDir: HOME,
      Volumes: { [HOME]: {} },
      Cmd: ['quoin'],
    },
  },
  // kubeadm and etcd-operator name no user, and read the tag as etcd's version. A suffix makes a version older, so the tag has the
  // next patch number. The other one is the alias that releases up to 0.5 used.
  ...[API_VERSION.replace(/\d+$/, (patch) => `${Number(patch) + 1}`), API_VERSION].map((version) => ({
    repository: 'etcd',
    tag: `${version}-quoin.${QUOIN_VERSION}`,
    config: { ...COMMON, User: '0:0', WorkingDir: '/', Cmd: ['/usr/local/bin/etcd'] },
  })),
];

const SYSTEM_FILES = {
  'etc/passwd': `root:x:0:0::/root:/sbin/nologin\nquoin:x:${USER_ID}:${USER_ID}::${HOME}:/sbin/nologin\n`,
  'etc/group': `root:x:0:\nquoin:x:${USER_ID}:\n`,
  'etc/hosts': '127.0.0.1 localhost\n::1 localhost\n',
  'etc/nsswitch.conf': 'hosts: files dns\n',
};

/** Distributions disagree on where the loader looks, so all those folders lead to one. */
export function addLibraries(root: string, libraries: Libraries): void {
  for (const [name, path] of libraries) copyFile(path, join(root, 'usr/lib', name), 0o755);
  link(join(root, 'lib'), 'usr/lib');
  link(join(root, 'lib64'), 'usr/lib');
  link(join(root, 'usr/lib64'), 'lib');
}

function systemLibrariesOf({ folder, runtime }: Payload): Libraries {
  const { architecture, prefix, ownLibraries } = runtime;
  const modules = filesBelow(folder).filter((name) => name.endsWith('.node'));
  const { found, missing } = librariesOf(
    [runtime.path, ...modules.map((name) => join(folder, name))],
    [join(folder, 'node/lib'), ...foldersOfLibraries(architecture, prefix)],
  );
  if (missing.length > 0) {
    const packages = ['libc6', 'libstdc++6', 'libatomic1'].map((name) => `${name}-${architecture}-cross`);
    throw new ReleaseError(
      `the image needs ${missing.join(', ')} for ${architecture}. On Debian or Ubuntu, install ${packages.join(' ')}`,
    );
  }
  return new Map([...found].filter(([name]) => !ownLibraries.has(name)));
}

/** Mozilla's list, as Node.js has it. The list of the machine that builds may include private authorities. */
function publicAuthorities({ runtime }: Payload): string {
  const node = isNative(runtime.architecture) ? runtime.path : process.execPath;
  return run(node, ['-p', 'tls.rootCertificates.join("\\n")']);
}

/** Adds the licences of the files that come from a distribution, and lists their packages where scanners look in images without dpkg. */
function describeSystem({ runtime, components }: Payload, root: string, files: readonly string[]): void {
  const packages = packagesOf(runtime, files);
  for (const { name, licenceFiles, dpkgStatus } of packages) {
    for (const path of licenceFiles) {
      const folder = path.includes('/common-licenses/') ? 'common-licenses' : `doc/${name}`;
      copyFile(path, join(root, 'usr/share', folder, basename(path)));
    }
    if (dpkgStatus !== undefined) writeFile(join(root, 'var/lib/dpkg/status.d', name), dpkgStatus);
  }
  const distribution = distributionOf(runtime);
  const fields = Object.entries({ NAME: 'Quoin', PRETTY_NAME: `Quoin ${QUOIN_VERSION}`, ...distribution });
  writeFile(join(root, 'etc/os-release'), fields.map(([name, value]) => `${name}="${value}"\n`).join(''));
  writeFile(join(root, INSTALLED_AT, SBOM_NAME), sbomOf([...components, ...packages], distribution));
}

export function buildRoot(payload: Payload, root: string): void {
  const installed = join(root, INSTALLED_AT);
  cpSync(payload.folder, installed, { recursive: true });
  useDirectLaunchers(installed);
  const names = { ...Object.fromEntries(PROGRAMS.map((name) => [name, name])), ...ETCD_NAMES };
  for (const [name, program] of Object.entries(names)) {
    link(join(root, 'usr/local/bin', name), relative('/usr/local/bin', join(INSTALLED_AT, 'bin', program)));
  }
  // Stripping the types at each start would cost more than the entry point's own work.
  const entryPoint = readFileSync(join(import.meta.dirname, 'entrypoint.ts'), 'utf8');
  writeFile(join(root, ENTRY_POINT), transformSync('entrypoint.ts', entryPoint).code);
  const libraries = systemLibrariesOf(payload);
  addLibraries(root, libraries);
  const { systemScripts } = payload.runtime;
  for (const [path, source] of systemScripts) copyFile(source, join(root, path));
  describeSystem(payload, root, [...libraries.values(), ...systemScripts.values()]);
  for (const [path, text] of Object.entries(SYSTEM_FILES)) writeFile(join(root, path), text);
  writeFile(join(root, 'etc/ssl/certs/ca-certificates.crt'), publicAuthorities(payload));
  for (const path of ['tmp', 'var/lib']) mkdirSync(join(root, path), { recursive: true });
  chmodSync(join(root, 'tmp'), 0o1777);
}

/**
 * The second layer is only the user's folder, from which a container engine's new volume takes its owner. Group 0 may write
 * to it, because OpenShift runs a container as a random user of that group.
 */
export function layersOf(root: string): Layer[] {
  const home = `${root}-home`;
  mkdirSync(join(home, HOME), { recursive: true });
  chmodSync(join(home, HOME), 0o770);
  return [layerOf(root), layerOf(home, [HOME.slice(1)], USER_ID)];
}
