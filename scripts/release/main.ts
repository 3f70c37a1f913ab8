/** The command line of `npm run release`. */
import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { downloadNode } from './download.js';
import { writeArchive, writeDebianPackage } from './host-packages.js';
import { buildRoot, layersOf, VARIANTS } from './image.js';
import { writeImage } from './oci.js';
import { buildPayload, type Payload } from './payload.js';
import { ARCHITECTURES, type Architecture, inspectRuntime, type Runtime } from './runtime.js';
import { REPOSITORY, ReleaseError, sha256OfFile, writeFile } from './tools.js';

const OPTIONS = {
  out: { type: 'string', default: join(REPOSITORY, 'dist/release') },
  registry: { type: 'string', default: 'localhost' },
  node: { type: 'string', multiple: true },
  arch: { type: 'string' },
  'node-version': { type: 'string', default: '24.16.0' },
  'node-mirror': { type: 'string', default: 'https://nodejs.org/dist' },
  'node-keyring': {
    type: 'string',
    default: 'https://github.com/nodejs/release-keys/raw/HEAD/gpg/pubring.kbx',
  },
  help: { type: 'boolean' },
} as const;

const USAGE = `Usage: npm run release -- [image] [archive] [deb] [rootfs] [flags]

Builds the OCI images, the archives and the Debian packages, or only those that are named.
"rootfs" is the image's file system as a folder, for deploy/image/Containerfile.

  --out FOLDER             where the files go (default dist/release)
  --registry HOST[/PATH]   the first part of the images' names (default ${OPTIONS.registry.default})
  --arch LIST              the architectures for which to download Node.js (default amd64,arm64)
  --node-version VERSION   the release to download (default ${OPTIONS['node-version'].default})
  --node-mirror URL        where to download it (default ${OPTIONS['node-mirror'].default})
  --node-keyring FILE|URL  the keys that may have signed it (default: the keyring of nodejs/release-keys)
  --node PATH              use this Node.js instead of downloading one; once for each architecture`;

const KINDS = ['image', 'archive', 'deb', 'rootfs'];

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

function writeImages(payloads: readonly Payload[], registry: string, out: string, scratch: string): void {
  const platforms = payloads.map((payload) => {
    const { architecture } = payload.runtime;
    const root = join(scratch, architecture, 'root');
    buildRoot(payload, root);
    return { architecture, layers: layersOf(root) };
  });
  const sizes = platforms.map(({ architecture, layers }) => {
    return `${architecture} ${megabytes(layers.reduce((sum, { compressed }) => sum + compressed.length, 0))}`;
  });
  for (const { repository, tag, config } of VARIANTS) {
    const path = join(out, `${repository}-${tag}.oci.tar`);
    const name = `${registry}/${repository}:${tag}`;
    writeImage(
      path,
      name,
      platforms.map((platform) => ({ ...platform, config })),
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
  if (!/^(localhost|[a-z\d-]+(?=[.:]))[a-z\d.-]*(:\d+)?(\/[a-z\d._-]+)*$/.test(flags.registry)) {
    throw new ReleaseError('--registry must begin with a host name, as in registry.example.com/team');
  }
  if (process.platform !== 'linux')
    throw new ReleaseError('a release is built on Linux, or with the Containerfile');
  const kinds = positionals.length > 0 ? positionals : ['image', 'archive', 'deb'];
  const out = resolve(flags.out);
  const payloads = (await runtimesOf(flags, scratch)).map((runtime) => {
    console.log(`Node.js ${runtime.version} for ${runtime.architecture}`);
    return buildPayload(runtime, join(scratch, runtime.architecture));
  });
  mkdirSync(out, { recursive: true });
  if (kinds.includes('image')) writeImages(payloads, flags.registry, out, scratch);
  for (const payload of payloads) {
    const { architecture } = payload.runtime;
    const report = (path: string): void => console.log(`${path} (${megabytes(statSync(path).size)})`);
    if (kinds.includes('archive')) report(writeArchive(payload, out, join(scratch, architecture)));
    if (kinds.includes('deb')) report(writeDebianPackage(payload, out, join(scratch, architecture)));
    if (!kinds.includes('rootfs')) continue;
    const root = join(out, `rootfs-${architecture}`);
    if (existsSync(root)) throw new ReleaseError(`${root} exists already`);
    buildRoot(payload, root);
    console.log(root);
  }
  const files = readdirSync(out).filter((name) => /^(quoin|etcd)[-_].*\.(tar|gz|deb)$/.test(name));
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
