import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { parseConfigFile } from './config-file.ts';
import { SERVER_FLAGS } from './flags/server-flags.ts';
import { readServerConfig } from './server-config.ts';

const folder = mkdtempSync(join(tmpdir(), 'forms-'));
after(() => rmSync(folder, { recursive: true }));

/** Reads one setting that is written as a key of the file, a flag or a variable. Returns the error or the warnings. */
function outcomeOf(setting: string): string {
  const path = join(folder, 'c.yml');
  const [, variable, value] = /^(ETCD_\w+)=(.*)/.exec(setting) ?? [];
  const isFile = variable === undefined && !setting.startsWith('--');
  if (isFile) writeFileSync(path, `name: a\n${setting}\n`);
  const argv = isFile ? [`--config-file=${path}`] : variable ? [] : [setting];
  try {
    const command = readServerConfig(argv, variable ? { [variable]: value } : {}, parseConfigFile);
    assert.ok(command.kind === 'run');
    const notes = command.flags.notes.filter(({ message }) => message.includes('nanoseconds'));
    return notes.map(({ message, fields }) => `${fields['position']} ${message}`).join();
  } catch (error) {
    return (error as Error).message;
  }
}

test('a value in the wrong form is shown in the right one, which is accepted', () => {
  const cases: [given: string, start: string, corrected: string][] = [
    ['quota-backend-bytes: 8GB', 'error unmarshaling', 'quota-backend-bytes: 8000000000'],
    ['--quota-backend-bytes=8GiB', 'invalid value', '--quota-backend-bytes=8589934592'],
    ['ETCD_MAX_REQUEST_BYTES=2Mi', 'invalid value', 'ETCD_MAX_REQUEST_BYTES=2097152'],
    ['audit-log-max-size: 1GiB', 'error unmarshaling', 'audit-log-max-size: 1024'],
    ['heartbeat-interval: 150ms', 'error unmarshaling', 'heartbeat-interval: 150'],
    ['ETCD_ELECTION_TIMEOUT=2.5s', 'invalid value', 'ETCD_ELECTION_TIMEOUT=2500'],
    ['--auth-token-ttl=10m', 'invalid value', '--auth-token-ttl=600'],
    ['grpc-keepalive-interval: 3h', 'error unmarshaling', 'grpc-keepalive-interval: 10800000000000'],
    ['--grpc-keepalive-timeout=30', 'invalid value', '--grpc-keepalive-timeout=30s'],
    ['backup-retention: 2w', 'error unmarshaling', 'backup-retention: 336h'],
    ['auto-compaction-retention: 7d', 'error parsing Compaction', 'auto-compaction-retention: 168h'],
    ['auto-compaction-retention: 8', 'error unmarshaling', 'auto-compaction-retention: "8"'],
    ['--auto-compaction-retention=2 days', 'error parsing Compaction', '--auto-compaction-retention=48h'],
    ['ETCD_AUTO_COMPACTION_RETENTION=7d', 'error parsing Compaction', 'ETCD_AUTO_COMPACTION_RETENTION=168h'],
    ['log-level: verbose', 'unrecognized level', 'log-level: debug'],
    ['initial-cluster-state: old', 'unexpected clusterState', 'initial-cluster-state: existing'],
    ['--pre-vote=no', 'invalid boolean', '--pre-vote=false'],
  ];
  for (const [given, start, corrected] of cases) {
    const message = outcomeOf(given);
    assert.ok(message.startsWith(start) && message.endsWith(`, as in ${corrected}`), message);
    assert.equal(/c\.yml:2:\d+\)/.test(message), given.includes(': '), message);
    assert.equal(outcomeOf(corrected), '');
  }
});

test('every setting that is not text has an example that is accepted', () => {
  for (const { name, kind, status } of SERVER_FLAGS.values()) {
    if (kind === 'string' || kind === 'list' || kind === 'bool' || status === 'legacy') continue;
    for (const given of [`${name}: nonsense`, `--${name}=nonsense`])
      assert.match(outcomeOf(/, as in (.*)$/.exec(outcomeOf(given))![1]!), /^$|^\S+ needs --/, given);
  }
});

test('https without a certificate names the setting and both remedies', () => {
  assert.match(
    outcomeOf('listen-peer-urls: https://127.0.0.1:1'),
    /not presented \(\S+:2:19\); listen-peer-urls .* peer-cert-file: \S+ and peer-key-file: \S+ or peer-auto-tls: true/,
  );
  assert.match(
    outcomeOf('listen-client-urls: https://127.0.0.1:1'),
    /scheme \(\S+:2:21\); .* or auto-tls: true/,
  );
  assert.match(
    outcomeOf('--listen-metrics-urls=https://127.0.0.1:1'),
    /url; listen-metrics-urls .* --auto-tls=true/,
  );
  assert.match(outcomeOf('ETCD_LISTEN_PEER_URLS=https://127.0.0.1:1'), /ETCD_PEER_AUTO_TLS=true/);
});

test('an error that names a flag gets its line in the file', () => {
  for (const given of [
    'listen-client-urls: 127.0.0.1:1',
    'initial-cluster: a=127.0.0.1:1',
    'listen-peer-urls: http://name:1',
    'log-format: x',
    'feature-gates: x',
    'tls-min-version: x',
  ])
    assert.match(outcomeOf(given), /c\.yml:2:\d+\)/);
  assert.match(outcomeOf('backup-retention: 2592000\nbackup-url: /a'), /backup-retention: 720h$/);
  assert.match(outcomeOf('election-timeout: 60000'), /is too long.*c\.yml:2:19\)$/);
  assert.match(
    outcomeOf('backup-interval: 5\nbackup-url: /a'),
    /at least 10ms \(\S+:2:18\).* backup-interval: 5s$/,
  );
});

test('a duration that is meant in seconds gets a warning', () => {
  assert.match(outcomeOf('grpc-keepalive-timeout: 20'), /:2:25 .* as 20 nanoseconds.*: 20000000000$/);
  assert.match(outcomeOf('backup-retention: 31536000'), /backup-retention: 8760h$/);
  for (const value of [0, 500_000, 10_000_000])
    assert.equal(outcomeOf(`backend-batch-interval: ${value}`), '');
});
