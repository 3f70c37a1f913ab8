/** Finds the package and the licence of everything in a release that is not Quoin's own. A missing licence is an error. */
import { existsSync, readdirSync, readFileSync, realpathSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { Runtime } from './runtime.ts';
import { filesBelow, REPOSITORY, ReleaseError } from './tools.ts';

export interface Component {
  readonly name: string;
  readonly version: string;
  /** The package URL, by which scanners look up vulnerabilities. */
  readonly purl: string;
  readonly cpe?: string;
  /** As its makers declare it. Debian's packages declare none. */
  readonly licence?: string;
  readonly licenceFiles: readonly string[];
  /** Its entry in dpkg's list of packages. */
  readonly dpkgStatus?: string;
}

export const LICENCE_FILE = /^(licen[cs]e|copyright|copying|notice)/i;

const COMMON_LICENCES = '/usr/share/common-licenses';

/** weak-lru-cache declares the MIT licence without its text. This package has the same author and licence. */
const LICENCE_TEXT_FROM: Readonly<Record<string, string>> = { 'weak-lru-cache': 'ordered-binary' };

const readText = (path: string): string => readFileSync(path, 'utf8');
const namesIn = (folder: string): string[] => (existsSync(folder) ? readdirSync(folder).sort() : []);

function missingLicence(name: string, where: string): ReleaseError {
  return new ReleaseError(`the licence of ${name} is missing, so it cannot be shipped: ${where}`);
}

export function distinct(components: readonly Component[]): Component[] {
  const byUrl = new Map(components.map((component) => [component.purl, component]));
  return [...byUrl.keys()].sort().map((purl) => byUrl.get(purl)!);
}

function npmComponent(folder: string, licenceFiles: readonly string[]): Component {
  const { name, version, license } = JSON.parse(readText(join(folder, 'package.json')));
  if (licenceFiles.length === 0) throw missingLicence(name, `${folder} has no LICENSE`);
  return {
    name,
    version,
    purl: `pkg:npm/${name.replace('@', '%40')}@${version}`,
    licence: license,
    licenceFiles,
  };
}

/** The packages that `npm ci` has installed in `project`. */
export function installedPackages(project: string): Component[] {
  const locked: [string, { optionalDependencies?: object }][] = Object.entries(
    JSON.parse(readText(join(project, 'package-lock.json'))).packages,
  );
  const installed = locked.filter(([path]) => path !== '' && existsSync(join(project, path, 'package.json')));
  return installed.map(([path]) => {
    const name = path.replace(/.*node_modules\//, '');
    // A package with the binary for one platform is a part of the package that chooses it.
    const parent = installed.find(
      ([, each]) => name.includes('linux-') && name in (each.optionalDependencies ?? {}),
    );
    const source =
      name in LICENCE_TEXT_FROM ? `node_modules/${LICENCE_TEXT_FROM[name]}` : (parent?.[0] ?? path);
    const files = namesIn(join(project, source)).filter((each) => LICENCE_FILE.test(each));
    return npmComponent(
      join(project, path),
      files.map((each) => join(project, source, each)),
    );
  });
}

export const BUNDLES = ['dist/package', 'dist/lab', 'dist/console'];

/** The packages whose code is in the bundles of a built checkout, or of a copy of it. */
export function bundledPackages(root: string): Component[] {
  return BUNDLES.flatMap((part) => packagesIn(join(root, part)));
}

/** The bundler lists them with their licences. */
function packagesIn(folder: string): Component[] {
  const list = join(folder, 'THIRD-PARTY-LICENSES.txt');
  if (!existsSync(list)) throw missingLicence('the bundled packages', `${list} does not exist`);
  const paths = [...readText(list).matchAll(/^\((.*node_modules\/.*)\)$/gm)];
  return paths.map(([, path]) => npmComponent(join(REPOSITORY, path!), [list]));
}

function condaPackages(prefix: string, files: readonly string[]): Map<string, Component> {
  const owners = new Map<string, Component>();
  for (const record of namesIn(join(prefix, 'conda-meta')).filter((name) => name.endsWith('.json'))) {
    const meta = JSON.parse(readText(join(prefix, 'conda-meta', record)));
    const paths = (meta.files as string[]).map((name) => join(prefix, name));
    const owned = files.filter((file) => paths.includes(file));
    if (owned.length === 0) continue;
    const cached = join(meta.extracted_package_dir ?? prefix, 'info/licenses');
    const licenceFiles = [
      ...(existsSync(cached) ? filesBelow(cached).map((name) => join(cached, name)) : []),
      ...paths.filter((path) => path.includes('/share/licenses/')),
      // GCC's libraries have only the text of their exception.
      ...(/^GPL-3/.test(meta.license) ? [join(COMMON_LICENCES, 'GPL-3')] : []),
    ];
    // SQLite is in the public domain.
    if (!licenceFiles.every(existsSync) || (licenceFiles.length === 0 && meta.license !== 'blessing'))
      throw missingLicence(
        meta.name,
        `it is not in ${cached}. Create the environment again, and keep its cache`,
      );
    const { name, version, build, subdir, license } = meta;
    const purl = `pkg:conda/${name}@${version}?build=${build}&subdir=${subdir}`;
    for (const file of owned) owners.set(file, { name, version, purl, licence: license, licenceFiles });
  }
  return owners;
}

/** The system whose packages a runtime uses: the one that it was unpacked with, or this machine's. */
function systemOf({ prefix }: Runtime): string {
  return existsSync(join(dirname(prefix), 'var/lib/dpkg/status')) ? dirname(prefix) : '/';
}

/** The fields of that system's os-release by which a scanner chooses its list of vulnerabilities. */
export function distributionOf(runtime: Runtime): Record<string, string> {
  const path = join(systemOf(runtime), 'etc/os-release');
  const fields = (existsSync(path) ? readText(path) : '').matchAll(
    /^(ID|VERSION_ID|VERSION_CODENAME)="?([^"\n]*)/gm,
  );
  return { ID: 'debian', ...Object.fromEntries([...fields].map(([, name, value]) => [name, value])) };
}

function debianComponent(runtime: Runtime, entry: string): Component {
  const field = (name: string): string | undefined => new RegExp(`^${name}: (.*)`, 'm').exec(entry)?.[1];
  const [name, version, architecture] = [field('Package')!, field('Version')!, field('Architecture')!];
  const copyright = join(systemOf(runtime), 'usr/share/doc', name, 'copyright');
  if (!existsSync(copyright)) throw missingLicence(name, `${copyright} does not exist`);
  // A cross package repeats a library of another source, under whose name vulnerabilities are listed.
  const original = name.startsWith('libc6') ? /(glibc) \(= (.*?)\)/ : /(gcc-\d+) \(= (.*?)\)/;
  const repeated = name.endsWith('-cross') ? original.exec(field('Built-Using') ?? '') : null;
  const source = repeated ? `${repeated[1]} (${repeated[2]})` : (field('Source') ?? name);
  const cited = [...readText(copyright).matchAll(/common-licenses\/([\w.-]*\w)/g)];
  const { ID, VERSION_ID } = distributionOf(runtime);
  const distro = VERSION_ID === undefined ? '' : `&distro=${ID}-${VERSION_ID}`;
  const upstream = encodeURIComponent(source.replace(/ \((.*)\)/, '@$1'));
  return {
    ...{ name, version },
    purl: `pkg:deb/${ID}/${encodeURIComponent(name)}@${encodeURIComponent(version)}?arch=${architecture}${distro}&upstream=${upstream}`,
    licenceFiles: [
      copyright,
      ...new Set(cited.map(([, text]) => join(COMMON_LICENCES, text!)).filter(existsSync)),
    ],
    dpkgStatus: `Package: ${name}\nStatus: install ok installed\nArchitecture: ${architecture}\nSource: ${source}\nVersion: ${version}\n`,
  };
}

function debianPackages(runtime: Runtime, files: readonly string[]): Map<string, Component> {
  const owners = new Map<string, Component>();
  const system = systemOf(runtime);
  const database = join(system, 'var/lib/dpkg');
  if (files.length === 0 || !existsSync(join(database, 'status'))) return owners;
  const entries = readText(join(database, 'status')).split('\n\n');
  for (const list of namesIn(join(database, 'info')).filter((name) => name.endsWith('.list'))) {
    const text = readText(join(database, 'info', list));
    // A package may list a file below /lib, which is a link to /usr/lib.
    const owned = files.filter((file) => {
      const path = join('/', file.slice(system.length));
      return [path, path.replace(/^\/usr/, '')].some((each) => text.includes(`\n${each}\n`));
    });
    if (owned.length === 0) continue;
    const [name, architecture = ''] = basename(list, '.list').split(':');
    const entry = entries.find(
      (each) => each.startsWith(`Package: ${name}\n`) && each.includes(`\nArchitecture: ${architecture}`),
    );
    for (const file of entry === undefined ? [] : owned) owners.set(file, debianComponent(runtime, entry!));
  }
  return owners;
}

/** By real path. A file that no package manager knows is left out. */
function ownersOf(runtime: Runtime, files: readonly string[]): Map<string, Component> {
  const fromConda = condaPackages(runtime.prefix, files);
  const others = files.filter((file) => !fromConda.has(file));
  return new Map([...fromConda, ...debianPackages(runtime, others)]);
}

/** The packages of libraries and scripts that a runtime needs. */
export function packagesOf(runtime: Runtime, paths: Iterable<string>): Component[] {
  const files = [...paths].map((path) => realpathSync(path));
  const owners = ownersOf(runtime, files);
  const unknown = files.find((file) => !owners.has(file));
  if (unknown !== undefined)
    throw missingLicence(
      unknown,
      'it belongs to no package. Build on Debian or Ubuntu, or use the Containerfile',
    );
  return distinct([...owners.values()]);
}

export function nodeComponent(runtime: Runtime): Component {
  const { path, prefix, version } = runtime;
  const beside = join(prefix, 'LICENSE');
  const licenceFiles = existsSync(beside) ? [beside] : ownersOf(runtime, [path]).get(path)?.licenceFiles;
  if (licenceFiles === undefined) throw missingLicence('Node.js', `${beside} does not exist`);
  const cpe = `cpe:2.3:a:nodejs:node.js:${version}:*:*:*:*:*:*:*`;
  return { name: 'node', version, purl: `pkg:generic/node@${version}`, cpe, licence: 'MIT', licenceFiles };
}
