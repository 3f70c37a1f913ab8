/** The command line of `npm run release`. */
import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { QUOIN_VERSION } from '../../src/rpc/wire/version.ts';
import { downloadNode } from './download.ts';
import { writeArchive, writeDebianPackage } from './host-packages.ts';
import { buildRoot, labelsOf, layersOf, VARIANTS } from './image.ts';
import { manualsAndCompletions } from './manuals.ts';
import { writeImage } from './oci.ts';
import { buildPayload, INSTALLED_AT, type Payload } from './payload.ts';
import { type Publisher, REGISTRY, readPublisher, requirePublishable } from './publisher.ts';
import { writeChart, writeNpmPackage } from './registry-packages.ts';
import { ARCHITECTURES, type Architecture, inspectRuntime, type Runtime } from './runtime.ts';
import { SBOM_NAME } from './sbom.ts';
import { copyFile, REPOSITORY, ReleaseError, sha256OfFile, writeFile } from './tools.ts';

const OPTIONS = {
  out: { type: 'string', default: join(REPOSITORY, 'dist/release') },
  registry: { type: 'string', default: 'localhost' },
  node: { type: 'string', multiple: true },
  arch: { type: 'string' },
  'node-version': { type: 'string', default: '26.15.1' },
  'node-mirror': { type: 'string', default: 'https://nodejs.org/dist' },
  'node-keyring': {
    type: 'string',
    default: 'https://github.com/nodejs/release-keys/raw/HEAD/gpg/pubring.kbx',
  },
  tag: { type: 'string' },
  help: { type: 'boolean' },
} as const;

const USAGE = `Usage: npm run release -- [image] [archive] [deb] [npm] [chart] [rootfs] [flags]

Builds the OCI images, the archives, the Debian packages, the npm package and the chart, or only those that are named.
"rootfs" is the image's file system as a folder, for deploy/image/Containerfile.

  --out FOLDER             where the files go (default dist/release)
  --registry HOST[/PATH]   the first part of the images' names (default ${OPTIONS.registry.default})
  --arch LIST              the architectures for which to download Node.js (default amd64,arm64)
  --node-version VERSION   the release to download (default ${OPTIONS['node-version'].default})
  --node-mirror URL        where to download it (default ${OPTIONS['node-mirror'].default})
  --node-keyring FILE|URL  the keys that may have signed it (default: the keyring of nodejs/release-keys)
  --node PATH              use this Node.js instead of downloading one; once for each architecture
  --tag TAG                fail unless this checkout may be published as that tag (docs/RELEASING.md)`;

const KINDS = ['image', 'archive', 'deb', 'npm', 'chart', 'rootfs'];

function readCommandLine() {
  try {
    return parseArgs({ options: OPTIONS, allowPositionals: true });
  } catch (error) {
    throw new ReleaseError(`${(error as Error).message}\n\n${USAGE}`);
  }
}

type Flags = ReturnType<typeof readCommandLine>['values'];

async function runtimesOf(flags: Flags, scratch: string): Promise<Runtime[]> {
  if (flags.node !== undefined) {
    if (flags.arch !== undefined)
      throw new ReleaseError('--arch is for downloads; --node sets the architecture');
    const given = flags.node.map(inspectRuntime);
    if (new Set(given.map(({ architecture }) => architecture)).size === given.length) return given;
    throw new ReleaseError('--node names two programs for one architecture');
  }
  const names = new Set(flags.arch?.split(',') ?? Object.keys(ARCHITECTURES));
  const unknown = [...names].find((name) => !Object.hasOwn(ARCHITECTURES, name));
  if (unknown !== undefined) throw new ReleaseError(`--arch must list amd64 or arm64, not "${unknown}"`);
  const source = {
    version: flags['node-version'],
    mirror: flags['node-mirror'],
    keyring: flags['node-keyring'],
  };
  const runtimes: Runtime[] = [];
  for (const name of names) {
    runtimes.push(
      inspectRuntime(await downloadNode(source, name as Architecture, join(scratch, `node-${name}`))),
    );
  }
  return runtimes;
}

const megabytes = (bytes: number): string => `${(bytes / 1e6).toFixed(1)} MB`;

const report = (path: string): void => console.log(`${path} (${megabytes(statSync(path).size)})`);

function writeImages(
  payloads: readonly Payload[],
  registry: string,
  publisher: Publisher,
  out: string,
  scratch: string,
): void {
  const platforms = payloads.map((payload) => {
    const { architecture } = payload.runtime;
    const root = join(scratch, architecture, 'root');
    buildRoot(payload, root);
    copyFile(
      join(root, INSTALLED_AT, SBOM_NAME),
      join(out, `quoin-${QUOIN_VERSION}-image-${architecture}.cdx.json`),
    );
    return { architecture, layers: layersOf(root) };
  });
  const Labels = labelsOf(publisher);
  const sizes = platforms.map(({ architecture, layers }) => {
    return `${architecture} ${megabytes(layers.reduce((sum, { compressed }) => sum + compressed.length, 0))}`;
  });
  for (const { repository, tag, config } of VARIANTS) {
    const path = join(out, `${repository}-${tag}.oci.tar`);
    const name = `${registry}/${repository}:${tag}`;
    writeImage(
      path,
      name,
      platforms.map((platform) => ({ ...platform, config: { ...config, Labels } })),
      scratch,
    );
    console.log(`${path}: ${name} (${sizes.join(', ')})`);
  }
}

async function release(scratch: string): Promise<void> {
  const { values: flags, positionals } = readCommandLine();
  if (flags.help === true) return console.log(USAGE);
  const unknown = positionals.find((word) => !KINDS.includes(word));
  if (unknown !== undefined)
    throw new ReleaseError(`cannot build "${unknown}"; choose from ${KINDS.join(', ')}`);
  if (!REGISTRY.test(flags.registry)) {
    throw new ReleaseError('--registry must begin with a host name, as in registry.example.com/team');
  }
  if (process.platform !== 'linux')
    throw new ReleaseError('a release is built on Linux, or with the Containerfile');
  const publisher = readPublisher();
  if (flags.tag !== undefined) {
    requirePublishable(publisher, flags.tag);
    if (flags.node !== undefined)
      throw new ReleaseError('--tag needs the signed download of Node.js, so leave out --node');
  }
  const kinds = positionals.length > 0 ? positionals : KINDS.filter((kind) => kind !== 'rootfs');
  const out = resolve(flags.out);
  const needsNode = kinds.some((kind) => kind !== 'npm' && kind !== 'chart');
  const payloads: Payload[] = [];
  for (const runtime of needsNode ? await runtimesOf(flags, scratch) : []) {
    console.log(`Node.js ${runtime.version} for ${runtime.architecture}`);
    payloads.push(await buildPayload(runtime, join(scratch, runtime.architecture)));
  }
  mkdirSync(out, { recursive: true });
  if (kinds.includes('image')) writeImages(payloads, flags.registry, publisher, out, scratch);
  if (kinds.includes('archive') || kinds.includes('deb')) {
    const common = { publisher, shared: await manualsAndCompletions() };
    for (const payload of payloads) {
      const { architecture } = payload.runtime;
      const folder = join(scratch, architecture);
      if (kinds.includes('archive')) report(writeArchive(payload, common, out, folder));
      if (kinds.includes('deb')) report(writeDebianPackage(payload, common, out, folder));
      copyFile(
        join(payload.folder, SBOM_NAME),
        join(out, `quoin-${QUOIN_VERSION}-linux-${architecture}.cdx.json`),
      );
    }
  }
  if (kinds.includes('npm')) report(writeNpmPackage(publisher, out, scratch));
  if (kinds.includes('chart')) report(writeChart(publisher, out, scratch));
  for (const payload of kinds.includes('rootfs') ? payloads : []) {
    const root = join(out, `rootfs-${payload.runtime.architecture}`);
    if (existsSync(root)) throw new ReleaseError(`${root} exists already`);
    buildRoot(payload, root);
    console.log(root);
  }
  const files = readdirSync(out)
    .sort()
    .filter((name) => /^(quoin|etcd)[-_].*\.(tar|t?gz|deb|json)$/.test(name));
  writeFile(
    join(out, 'SHA256SUMS'),
    files.map((name) => `${sha256OfFile(join(out, name))}  ${name}\n`).join(''),
  );
}

// Folders in the packages must be readable by everybody.
process.umask(0o022);
const scratch = mkdtempSync(join(tmpdir(), 'quoin-release-'));
try {
  await release(scratch);
} catch (error) {
  if (!(error instanceof ReleaseError)) throw error;
  console.error(`Error: ${error.message}`);
  process.exitCode = 1;
} finally {
  rmSync(scratch, { recursive: true, force: true });
}
