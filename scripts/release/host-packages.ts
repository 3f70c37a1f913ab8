/** The archive and the Debian package, which use the C and C++ libraries of their host. */
import { createHash } from 'node:crypto';
import { cpSync, lstatSync, readFileSync, statSync } from 'node:fs';
import { join, relative } from 'node:path';
import { gzipSync } from 'node:zlib';
import { QUOIN_VERSION } from '../../src/rpc/wire/version.ts';
import type { SharedFiles } from './manuals.ts';
import { INSTALLED_AT, type Payload, PROGRAMS, useShellLaunchers } from './payload.ts';
import { maintainerOf, type Publisher, securityPolicy } from './publisher.ts';
import { librariesOf } from './runtime.ts';
import {
  BUILD_DATE,
  copyFile,
  copyFolder,
  filesBelow,
  link,
  REPOSITORY,
  ReleaseError,
  run,
  tar,
  writeFile,
} from './tools.ts';

/** What the packages of all architectures have in common. */
export interface Common {
  readonly publisher: Publisher;
  readonly shared: SharedFiles;
}

const DEBIAN = join(REPOSITORY, 'deploy/debian');

const HOST_LIBRARY = /^(ld-linux|lib(c|m|dl|rt|pthread|stdc\+\+|gcc_s|atomic)\.so)/;

/** dpkg needs a maintainer, even for a build that is not published. */
const LOCAL_MAINTAINER = 'Local build <root@localhost>';

const readDebian = (name: string): string => readFileSync(join(DEBIAN, name), 'utf8');

/** Returns the libraries that the host must have. */
function copyForHost({ folder, runtime }: Payload, target: string): string[] {
  const { missing } = librariesOf([runtime.path], [join(folder, 'node/lib')]);
  const unusual = missing.filter((name) => !HOST_LIBRARY.test(name));
  if (unusual.length > 0) {
    throw new ReleaseError(
      `${runtime.path} needs ${unusual.join(', ')} from its system, so it can only go into an image`,
    );
  }
  cpSync(folder, target, { recursive: true });
  useShellLaunchers(target);
  return missing;
}

/** The pages link to each other and to the files in `deploy`, so the repository's layout is kept. */
function addManual(folder: string, publisher: Publisher): void {
  for (const name of ['docs', 'deploy/monitoring']) copyFolder(join(REPOSITORY, name), join(folder, name));
  for (const name of ['CHANGELOG.md', 'deploy/quoin.yml'])
    copyFile(join(REPOSITORY, name), join(folder, name));
  writeFile(join(folder, 'SECURITY.md'), securityPolicy(publisher));
}

/** Returns the file's path. */
export function writeArchive(
  payload: Payload,
  { publisher, shared }: Common,
  out: string,
  scratch: string,
): string {
  const name = `quoin-${QUOIN_VERSION}-linux-${payload.runtime.architecture}`;
  const root = join(scratch, name);
  copyForHost(payload, root);
  for (const [path, content] of shared) writeFile(join(root, 'share', path), content);
  addManual(root, publisher);
  copyFile(join(REPOSITORY, 'deploy/archive/README.md'), join(root, 'README.md'));
  copyFile(join(DEBIAN, 'quoin.env'), join(root, 'deploy/quoin.env'));
  const unit = readDebian('quoin.service').replace('=/usr/bin/quoin', '=/opt/quoin/bin/quoin');
  writeFile(join(root, 'deploy/quoin.service'), unit);
  const path = join(out, `${name}.tar.gz`);
  tar(path, scratch, [name], 0, ['--gzip']);
  return path;
}

function addDebianDocuments(folder: string, { components }: Payload, publisher: Publisher): void {
  addManual(folder, publisher);
  copyFile(join(REPOSITORY, 'deploy/quoin.yml'), join(folder, 'examples/quoin.yml'));
  const listed = components.map(
    ({ name, version, licence }) => `  ${name} ${version}: ${licence ?? 'see its copyright file'}\n`,
  );
  writeFile(join(folder, 'copyright'), `${readDebian('copyright')}\n${listed.join('')}`);
  const changelog = [
    `quoin (${QUOIN_VERSION}) stable; urgency=medium`,
    `  * Release ${QUOIN_VERSION}. CHANGELOG.md in this folder has the changes, and\n    docs/guides/upgrade.md the upgrade notes.`,
    ` -- ${maintainerOf(publisher) ?? LOCAL_MAINTAINER}  ${BUILD_DATE.toUTCString().replace('GMT', '+0000')}\n`,
  ];
  writeFile(join(folder, 'changelog.gz'), gzipSync(changelog.join('\n\n'), { level: 9 }));
}

function addControlFiles(root: string, fields: Record<string, string>): void {
  const files = filesBelow(root).filter((name) => lstatSync(join(root, name)).isFile());
  // The size of a code cache can vary between builds.
  const sizes = files.filter((name) => !name.endsWith('.v8')).map((name) => statSync(join(root, name)).size);
  const kibibytes = sizes.reduce((sum, bytes) => sum + Math.ceil(bytes / 1024), 0);
  const values: Record<string, string> = { ...fields, 'Installed-Size': String(kibibytes) };
  const control = readDebian('control').replace(/\$\{(.*?)\}/g, (_, name: string) => values[name]!);
  writeFile(join(root, 'DEBIAN/control'), control.replace(/^\S+: \n/gm, ''));
  const md5 = (name: string): string =>
    createHash('md5')
      .update(readFileSync(join(root, name)))
      .digest('hex');
  const sums = files.filter((name) => !name.startsWith('etc/')).map((name) => `${md5(name)}  ${name}\n`);
  writeFile(join(root, 'DEBIAN/md5sums'), sums.join(''));
  writeFile(join(root, 'DEBIAN/conffiles'), '/etc/default/quoin\n');
  for (const name of ['postinst', 'prerm', 'postrm'])
    copyFile(join(DEBIAN, name), join(root, 'DEBIAN', name), 0o755);
}

/** Returns the file's path. */
export function writeDebianPackage(
  payload: Payload,
  { publisher, shared }: Common,
  out: string,
  scratch: string,
): string {
  const { architecture } = payload.runtime;
  const root = join(scratch, 'debian');
  const libraries = copyForHost(payload, join(root, INSTALLED_AT));
  for (const name of PROGRAMS) {
    link(join(root, 'usr/bin', name), relative('/usr/bin', join(INSTALLED_AT, 'bin', name)));
  }
  copyFile(join(DEBIAN, 'quoin.service'), join(root, 'usr/lib/systemd/system/quoin.service'));
  copyFile(join(DEBIAN, 'quoin.env'), join(root, 'etc/default/quoin'), 0o600);
  copyFile(join(DEBIAN, 'lintian-overrides'), join(root, 'usr/share/lintian/overrides/quoin'));
  for (const [path, content] of shared) writeFile(join(root, 'usr/share', path), content);
  addDebianDocuments(join(root, 'usr/share/doc/quoin'), payload, publisher);
  addControlFiles(root, {
    Version: QUOIN_VERSION,
    Architecture: architecture,
    Maintainer: maintainerOf(publisher) ?? LOCAL_MAINTAINER,
    Homepage: publisher.repository,
    'More-Depends': libraries.includes('libatomic.so.1') ? ', libatomic1' : '',
  });
  const path = join(out, `quoin_${QUOIN_VERSION}_${architecture}.deb`);
  // dpkg-deb changes only the times that are later than the build's.
  run('find', [root, '-exec', 'touch', '--no-dereference', `--date=${BUILD_DATE.toISOString()}`, '{}', '+']);
  run('dpkg-deb', ['--root-owner-group', '-Zgzip', '-z6', '--build', root, path]);
  return path;
}
