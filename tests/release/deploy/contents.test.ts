/** What the files of a release contain besides the programs. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { gunzipSync } from 'node:zlib';
import { QUOIN_VERSION } from '../../../src/rpc/wire/version.ts';
import { tempDir } from '../../support/harness/index.ts';
import { ARCHITECTURES, readImage, releaseFile, skipWithoutRelease } from './release-files.ts';

const skip = skipWithoutRelease();

const read = (...path: string[]): string => readFileSync(join(...path), 'utf8');

test('the images name their commit and their components, with licences', { skip }, () => {
  assert.ok(ARCHITECTURES.length > 0);
  for (const architecture of ARCHITECTURES) {
    const { config, unpack } = readImage(`quoin-${QUOIN_VERSION}.oci.tar`, architecture);
    assert.match(config.Labels!['org.opencontainers.image.revision'], /^[\da-f]{40}/);
    const root = unpack();
    const sbom = read(root, 'usr/lib/quoin/sbom.cdx.json');
    assert.equal(sbom, read(releaseFile(`quoin-${QUOIN_VERSION}-image-${architecture}.cdx.json`)));
    for (const part of ['generic/node@2', 'npm/lmdb@', 'npm/prom-client@', 'npm/solid-js@', 'upstream=glibc'])
      assert.ok(sbom.includes(part), part);
    assert.match(read(root, 'etc/os-release'), /^ID="\w+"$/m);
    const packages = readdirSync(join(root, 'var/lib/dpkg/status.d'));
    assert.ok(packages.some((name) => name.startsWith('libc6')));
    for (const name of packages) assert.match(read(root, 'usr/share/doc', name, 'copyright'), /copyright/i);
    assert.match(read(root, 'usr/lib/quoin/node/LICENSE'), /Node\.js/);
  }
});

test('the Debian package has manual pages, completion, notices and checksums', { skip }, () => {
  const root = join(tempDir('deb'), 'root');
  execFileSync('dpkg-deb', ['--raw-extract', releaseFile(`quoin_${QUOIN_VERSION}_amd64.deb`), root]);
  execFileSync('md5sum', ['--check', '--quiet', 'DEBIAN/md5sums'], { cwd: root });
  const unzipped = (path: string): string =>
    gunzipSync(readFileSync(join(root, 'usr/share', path))).toString();
  for (const name of readdirSync(join(root, 'usr/bin')))
    assert.match(unzipped(`man/man1/${name}.1.gz`), /^\.TP$/m);
  assert.match(unzipped('man/man1/quoinctl.1.gz'), /^\.SS member add$/m);
  assert.ok(unzipped('doc/quoin/changelog.gz').startsWith(`quoin (${QUOIN_VERSION})`));
  assert.match(read(root, 'usr/share/doc/quoin/copyright'), /^ {2}node 2.*: MIT$/m);
  assert.match(read(root, 'usr/share/bash-completion/completions/quoinctl'), /^complete .*quoinctl/m);
  assert.match(read(root, 'usr/share/doc/quoin/examples/quoin.yml'), /^autopilot: true$/m);
});

test("the links of the npm package's READMEs lead to its own files", { skip }, () => {
  const folder = tempDir('npm');
  execFileSync('tar', [
    '-xzf',
    releaseFile(`quoin-${QUOIN_VERSION}.tgz`),
    '-C',
    folder,
    '--strip-components=1',
  ]);
  const text = read(folder, 'README.md') + read(folder, 'README.zh-CN.md');
  const paths = [...text.matchAll(/\]\((?!https?:)([^)#]+)/g)].map(([, path]) => path);
  assert.ok(paths.includes('docs/guides/deploy.md'));
  assert.deepEqual(
    paths.filter((path) => !existsSync(join(folder, path))),
    [],
  );
});
