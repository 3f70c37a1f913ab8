/** The archive and the Debian package, which use the C and C++ libraries of their host. */
import { cpSync, readFileSync, statSync } from 'node:fs';
import { join, relative } from 'node:path';
import { QUOIN_VERSION } from '../../src/wire/version.js';
import { filesBelow, INSTALLED_AT, type Payload, PROGRAMS, useShellLaunchers } from './payload.js';
import { librariesOf } from './runtime.js';
import { copyFile, link, REPOSITORY, ReleaseError, run, tar, writeFile } from './tools.js';

const DEBIAN = join(REPOSITORY, 'deploy/debian');

const HOST_LIBRARY = /^(ld-linux|lib(c|m|dl|rt|pthread|stdc\+\+|gcc_s|atomic)\.so)/;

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

/** Returns the file's path. */
export function writeArchive(payload: Payload, out: string, scratch: string): string {
  const name = `quoin-${QUOIN_VERSION}-linux-${payload.runtime.architecture}`;
  copyForHost(payload, join(scratch, name));
  const path = join(out, `${name}.tar.gz`);
  tar(path, scratch, [name], 0, ['--gzip']);
  return path;
}

/** Returns the file's path. */
export function writeDebianPackage(payload: Payload, out: string, scratch: string): string {
  const { architecture } = payload.runtime;
  const root = join(scratch, 'debian');
  const libraries = copyForHost(payload, join(root, INSTALLED_AT));
  for (const name of PROGRAMS) {
    link(join(root, 'usr/bin', name), relative('/usr/bin', join(INSTALLED_AT, 'bin', name)));
  }
  copyFile(join(DEBIAN, 'quoin.service'), join(root, 'usr/lib/systemd/system/quoin.service'));
  copyFile(join(DEBIAN, 'quoin.env'), join(root, 'etc/default/quoin'), 0o600);
  copyFile(join(REPOSITORY, 'LICENSE'), join(root, 'usr/share/doc/quoin/copyright'));
  const bytes = filesBelow(root).reduce((sum, name) => sum + statSync(join(root, name)).size, 0);
  const control = readFileSync(join(DEBIAN, 'control'), 'utf8')
    .replace('${Version}', QUOIN_VERSION)
    .replace('${Architecture}', architecture)
    .replace('${Installed-Size}', String(Math.ceil(bytes / 1024)))
    .replace('${More-Depends}', libraries.includes('libatomic.so.1') ? ', libatomic1' : '');
  writeFile(join(root, 'DEBIAN/control'), control);
  writeFile(join(root, 'DEBIAN/conffiles'), '/etc/default/quoin\n');
  for (const name of ['postinst', 'prerm', 'postrm'])
    copyFile(join(DEBIAN, name), join(root, 'DEBIAN', name), 0o755);
  const path = join(out, `quoin_${QUOIN_VERSION}_${architecture}.deb`);
  run('dpkg-deb', ['--root-owner-group', '-Zgzip', '-z6', '--build', root, path]);
  return path;
}
