/** The publisher's addresses, the licence check and the comparison of builds, on files of the test's own. */
import assert from 'node:assert/strict';
import { chmodSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { parse } from 'yaml';
import { installedPackages, nodeComponent, packagesOf } from '../../../scripts/release/components.ts';
import { differences } from '../../../scripts/release/differences.ts';
import { labelsOf } from '../../../scripts/release/image.ts';
import { layerOf, writeImage } from '../../../scripts/release/oci.ts';
import {
  type Publisher,
  readPublisher,
  requirePublishable,
  securityPolicy,
} from '../../../scripts/release/publisher.ts';
import { writeChart } from '../../../scripts/release/registry-packages.ts';
import type { Runtime } from '../../../scripts/release/runtime.ts';
import { run, tar, writeFile } from '../../../scripts/release/tools.ts';
import { QUOIN_VERSION } from '../../../src/rpc/wire/version.ts';
import { tempDir } from '../../support/harness/index.ts';
import { skipWithout } from './release-files.ts';

/** These tests need GNU tar, which systems with dpkg have. */
const skip = skipWithout('dpkg');

const FILLED: Publisher = {
  repository: 'https://example.com/team/quoin',
  registry: 'registry.example.com/team',
  maintainerName: 'Example',
  maintainerEmail: 'quoin@example.com',
  securityContact: 'security@example.com',
};

const runtimeIn = (prefix: string): Runtime => ({
  ...{ path: join(prefix, 'bin/node'), prefix, architecture: 'amd64', version: '26.0.0' },
  ...{ ownLibraries: new Map(), systemScripts: new Map() },
});

test('nothing may be published with an empty or malformed address, or under another tag', () => {
  for (const field of Object.keys(FILLED)) {
    const publish = () => requirePublishable({ ...FILLED, [field]: '' }, `v${QUOIN_VERSION}`);
    assert.throws(publish, new RegExp(`fill in ${field} in deploy/publisher.json`));
    const path = join(tempDir('publisher'), 'publisher.json');
    writeFile(path, JSON.stringify({ ...FILLED, [field]: '<fill in>' }));
    assert.throws(() => readPublisher(path), new RegExp(`"${field}" must be`));
  }
  assert.throws(() => requirePublishable(FILLED, 'v0.0.1'), /the tag must be/);
});

test("the publisher's addresses reach the labels, the security policy and the chart", { skip }, () => {
  assert.equal(labelsOf(FILLED)['org.opencontainers.image.source'], FILLED.repository);
  assert.ok(!('org.opencontainers.image.source' in labelsOf({ ...FILLED, repository: '' })));
  assert.match(securityPolicy(FILLED), /privately to <security@example\.com>/);
  const chart = writeChart(FILLED, tempDir('out'), tempDir('scratch'));
  const yamlOf = (name: string) => parse(run('tar', ['-xOf', chart, `quoin/${name}`]));
  assert.deepEqual(yamlOf('Chart.yaml').maintainers, [{ name: 'Example', email: 'quoin@example.com' }]);
  assert.equal(yamlOf('values.yaml').image.registry, FILLED.registry);
  assert.doesNotMatch(run('tar', ['-xzOf', chart, 'quoin/README.md']), /\]\(\.\./);
});

test('a missing licence of Node.js, a library or an npm package is an error', () => {
  const prefix = tempDir('node');
  const path = join(prefix, 'bin/node');
  writeFile(path, '');
  const runtime = runtimeIn(prefix);
  assert.throws(() => nodeComponent(runtime), /the licence of Node\.js is missing/);
  assert.throws(() => packagesOf(runtime, [path]), /belongs to no package/);
  writeFile(join(prefix, 'LICENSE'), 'text');
  assert.deepEqual(nodeComponent(runtime).licenceFiles, [join(prefix, 'LICENSE')]);

  writeFile(join(prefix, 'package-lock.json'), JSON.stringify({ packages: { 'node_modules/bare': {} } }));
  writeFile(join(prefix, 'node_modules/bare/package.json'), '{"name":"bare","version":"1.0.0"}');
  assert.throws(() => installedPackages(prefix), /the licence of bare is missing/);
});

test('the C library of a cross package is listed as glibc', () => {
  const system = realpathSync(tempDir('system'));
  const files = {
    'usr/lib/libc.so.6': '',
    'usr/share/doc/libc6-arm64-cross/copyright': 'text',
    'var/lib/dpkg/info/libc6-arm64-cross.list': '/.\n/usr/lib/libc.so.6\n',
    'var/lib/dpkg/status':
      'Package: libc6-arm64-cross\nArchitecture: all\nVersion: 1cross1\nBuilt-Using: gcc-12 (= 12.2), glibc (= 2.36)\n',
  };
  for (const [name, text] of Object.entries(files)) writeFile(join(system, name), text);
  const [{ purl }] = packagesOf(runtimeIn(join(system, 'usr')), [join(system, 'usr/lib/libc.so.6')]);
  assert.match(purl, /upstream=glibc%402\.36$/);
});

test('builds may differ in the code caches, and in nothing else', { skip }, () => {
  const build = ({ cache = 'cache', code = 'code', mode = 0o644, User = '1' }): string => {
    const [root, out] = [join(tempDir('root'), 'root'), tempDir('out')];
    writeFile(join(root, 'quoin/dist/package/member/member.cjs.v8'), cache);
    writeFile(join(root, 'quoin/code.js'), code);
    chmodSync(join(root, 'quoin/code.js'), mode);
    tar(join(out, 'a.tar.gz'), root, ['quoin'], 0, ['--gzip']);
    const image = {
      architecture: 'amd64',
      layers: [layerOf(root)],
      config: { User, Env: [], Cmd: [] },
    } as const;
    writeImage(join(out, 'a.oci.tar'), 'localhost/a:1', [image], tempDir('scratch'));
    return out;
  };
  const first = build({});
  const differing = (second: string): string[] =>
    [...differences([first, second], tempDir('scratch'))].flatMap(([name, lines]) =>
      lines.length > 0 ? [name] : [],
    );
  assert.deepEqual(differing(build({ cache: 'another cache' })), []);
  for (const other of [build({ code: 'edoc' }), build({ mode: 0o755 }), tempDir('empty')])
    assert.deepEqual(differing(other), ['a.oci.tar', 'a.tar.gz']);
  assert.deepEqual(differing(build({ User: '2' })), ['a.oci.tar']);
});
