import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { tempDir } from '../../../tests/support/harness/temp-dir.ts';
import { clusterFileText, newClusterFile } from '../cluster-file/index.ts';
import { parseConfigFile } from './config-file.ts';
import { readServerConfig } from './server-config.ts';

const PEER = 'https://127.0.0.1:2380';
const FILE = newClusterFile({ endpoints: ['https://a:2379'], peerUrls: [PEER], backupUrl: '/archive' });

function fileWith(text: string): string {
  const path = join(tempDir('cluster-file'), 'file');
  writeFileSync(path, text);
  return path;
}

const PATH = fileWith(clusterFileText(FILE));
const PEERS = [`--listen-peer-urls=${PEER}`, `--initial-advertise-peer-urls=${PEER}`];

function configOf(argv: readonly string[], environment = {}) {
  const command = readServerConfig(argv, environment, parseConfigFile);
  assert.ok(command.kind === 'run');
  return command.config;
}

const withFile = (...flags: string[]) => configOf([...PEERS, `--cluster-file=${PATH}`, ...flags]);

test('a cluster file gives the token, the backup and both certificates', () => {
  const yaml = `cluster-file: ${PATH}\nlisten-peer-urls: ${PEER}\ninitial-advertise-peer-urls: ${PEER}\n`;
  const configs = [
    withFile(),
    configOf(PEERS, { ETCD_CLUSTER_FILE: PATH }),
    configOf([`--config-file=${fileWith(yaml)}`]),
  ];
  for (const { clusterFile, initialClusterToken, backup, clientTls, peerTls } of configs) {
    assert.deepEqual([clusterFile?.current, initialClusterToken], [FILE, FILE.token]);
    assert.deepEqual([backup?.url, backup?.clusterFile?.current], ['/archive', FILE]);
    assert.deepEqual([clientTls.issuer, clientTls.clientCertAuth], ['server', false]);
    assert.deepEqual(
      [peerTls.issuer, peerTls.clientCertAuth, peerTls.skipClientSanVerification],
      ['peer', true, true],
    );
  }
});

test('explicit settings take precedence over a cluster file, for each port', () => {
  const issuers = (...flags: string[]) => [
    withFile(...flags).clientTls.issuer,
    withFile(...flags).peerTls.issuer,
  ];
  assert.deepEqual(issuers('--cert-file=c', '--key-file=k'), [undefined, 'peer']);
  assert.deepEqual(issuers('--peer-cert-file=c', '--peer-key-file=k', '--peer-trusted-ca-file=a'), [
    'server',
    undefined,
  ]);
  assert.equal(withFile(`--root-password-file=${fileWith('own')}`).rootPassword, 'own');
  assert.equal(withFile('--backup-url=/other').backup?.url, '/other');
  assert.equal(withFile('--backup-url=').backup, undefined);
});

test('a cluster file is refused with settings that found a cluster or open the peer port', () => {
  const others = [
    'initial-cluster=a=https://a:1',
    'initial-cluster-token=t',
    'discovery-srv=a',
    'autopilot-size=1',
    'restore-from=a',
  ];
  for (const flag of others)
    assert.throws(() => withFile(`--${flag}`), /and --cluster-file cannot both be set/);
  for (const flag of ['listen-peer-urls', 'initial-advertise-peer-urls'])
    assert.throws(() => withFile(`--${flag}=http://127.0.0.1:2380`), /peers need TLS/);
  for (const flags of [
    ['--peer-auto-tls'],
    ['--peer-cert-file=c', '--peer-key-file=k'],
    ['--peer-trusted-ca-file=a'],
  ])
    assert.throws(() => withFile(...flags), /peers must verify each other/);
});

test('a member does not start if its cluster file is missing, empty or ignored', () => {
  assert.throws(() => withFile('--cluster-file=/missing'), /ConfigError: --cluster-file: cannot read/);
  assert.throws(() => withFile('--cluster-file='), /--cluster-file is empty/);
  assert.throws(() => configOf([], { ETCD_CLUSTER_FILE: '' }), /ETCD_CLUSTER_FILE is empty/);
  assert.throws(() => configOf([`--config-file=${fileWith('cluster-file:\n')}`]), /is empty/);
  assert.throws(() => withFile(`--config-file=${fileWith('name: a\n')}`), /--cluster-file is ignored/);
});
