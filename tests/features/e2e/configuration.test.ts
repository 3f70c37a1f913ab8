/**
 * Configuration as people have it: files that were edited, pasted, or written for older releases. What is right was seen of
 * etcd 3.5.30, which names the cause of a mistake less often.
 */

import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { ConfigError } from '../../../src/host/config/config-error.ts';
import { parseConfigFile } from '../../../src/host/config/config-file.ts';
import { readServerConfig, type ServerConfig } from '../../../src/host/config/server-config.ts';
import {
  findServer,
  freePort,
  httpGet,
  MemberProcess,
  programUnderTest,
  runCommand,
  skipWithoutServer,
  tempDir,
} from '../../support/harness/index.ts';

const folder = tempDir('configuration');
const path = join(folder, 'etcd.yml');

function configOf(content: string | Buffer): ServerConfig {
  writeFileSync(path, content);
  const command = readServerConfig([`--config-file=${path}`], {}, parseConfigFile);
  assert.ok(command.kind === 'run');
  return command.config;
}

function problemOf(content: string | Buffer): string {
  try {
    configOf(content);
  } catch (error) {
    assert.ok(error instanceof ConfigError, String(error));
    return error.message;
  }
  return 'none';
}

describe('a file that gives the name "m"', () => {
  const files: Readonly<Record<string, string>> = {
    'keys in capitals': 'NAME: m',
    'the last of a key that comes twice': 'name: x\nname: m',
    'small letters after capitals': 'NAME: x\nname: m',
    'capitals after small letters': 'name: m\nNAME: x',
    'a merge key': 'common: &c\n  name: m\n<<: *c',
    'a merge key with a list, whose first part counts': 'a: &a {name: m}\nb: &b {name: x}\n<<: [*a, *b]',
    'a merge key before the key itself': 'a: &a {name: x}\n<<: *a\nname: m',
    'a merge key behind the key itself': 'a: &a {name: m}\nname: x\n<<: *a',
    'an alias': 'x: &n m\nname: *n',
    'a second document': 'name: m\n---\nname: x',
    'a second document that is broken': 'name: m\n---\n{ : [',
    base64: 'name: !!binary bQ==',
    'a tab behind the colon': 'name:\tm\t',
    'line ends of Windows': 'pre-vote: true\r\nname: m\r\n',
    'line ends of old Macs': 'pre-vote: true\rname: m\r',
    JSON: '{"name":"m"}',
    'a comment with anything in it': 'name: m # \u00a0 “so”\n# ```',
  };
  for (const [what, text] of Object.entries(files)) {
    test(what, () => assert.equal(configOf(text).name, 'm'));
  }
  const text = 'name: m\n';
  const encodings: Readonly<Record<string, Buffer>> = {
    'UTF-8 with a byte order mark': Buffer.from(`\ufeff${text}`),
    'UTF-16, as PowerShell writes it': Buffer.from(`\ufeff${text}`, 'utf16le'),
    'UTF-16, big-endian': Buffer.from(`\ufeff${text}`, 'utf16le').swap16(),
  };
  for (const [what, bytes] of Object.entries(encodings)) {
    test(what, () => assert.equal(configOf(bytes).name, 'm'));
  }
});

test('booleans of YAML 1.1', () => {
  for (const word of ['yes', 'Yes', 'y', 'Y', 'on', 'ON', 'true', 'True']) {
    assert.equal(configOf(`force-new-cluster: ${word}`).forceNewCluster, true, word);
  }
  for (const word of ['no', 'n', 'N', 'off', 'Off', 'False']) {
    assert.equal(configOf(`pre-vote: ${word}`).preVote, false, word);
  }
  assert.match(problemOf('pre-vote: oN'), /cannot unmarshal string .* of type bool/);
  assert.match(problemOf('name: y'), /cannot unmarshal bool .* of type string/);
});

test('numbers of YAML 1.1', () => {
  const numbers: [string, number][] = [
    ['8_589_934_592', 8_589_934_592],
    ['010', 8],
    ['08', 8],
    ['0x10', 16],
    ['0b101', 5],
    ['0o17', 15],
    ['+5', 5],
    ['8e9', 8e9],
    ['8000.0', 8000],
    ['9223372036854775807', 2 ** 63],
  ];
  for (const [text, number] of numbers) {
    assert.equal(configOf(`quota-backend-bytes: ${text}`).quotaBackendBytes, number, text);
  }
  assert.match(problemOf('quota-backend-bytes: 1:30'), /cannot unmarshal string .* of type int64/);
  const yearNs = 365 * 24 * 3600 * 1e9;
  assert.equal(configOf(`watch-progress-notify-interval: ${yearNs}`).watchProgressNotifyMs, yearNs / 1e6);
});

describe('an error is reported with its cause and its line', () => {
  const mistakes: Readonly<Record<string, readonly [string | Buffer, RegExp]>> = {
    'a no-break space behind a key': ['name:\u00a0m\npre-vote: true', /line 1: U\+00A0 is not a space/],
    'a no-break space before a key': ['a:\n\u00a0\u00a0b: 1', /line 2: U\+00A0/],
    'a no-break space at the end': ['name: m\u00a0', /line 1: U\+00A0/],
    'a tab before a key': ['socket-options:\n\treuse-port: true', /line 2: Tabs are not allowed/],
    'a comment of JavaScript': ['// a member\n{\n  "name": "m"\n}', /line 1: /],
    'a fence of Markdown': ['```yaml\nname: m\n```', /line 1: /],
    'quotation marks of a text processor': ['name: “m”', /line 1: U\+201C is not a space or quotation mark/],
    'no space behind the colon': ['pre-vote: true\nname:m', /line 2: /],
    'a control character': ['pre-vote: true\nname: m\x1b', /line 2: U\+001B/],
    'an anchor that there is not': ['name: *n', /line 1: unknown anchor 'n' referenced/],
    'a merge of no map': ['name: m\n<<: 3', /line 2: map merge requires map or sequence of maps/],
  };
  for (const [what, [content, message]] of Object.entries(mistakes)) {
    test(what, () => {
      const problem = problemOf(content);
      assert.match(problem, message);
      assert.match(problem, /^error converting YAML to JSON: yaml: line \d+: .*etcd\.yml:\d+/);
    });
  }
});

test('a file that is not text is named', () => {
  for (const bytes of [Buffer.from('name: größe', 'latin1'), Buffer.from('name: m', 'utf16le')])
    assert.match(problemOf(bytes), /etcd\.yml is not text in UTF-8.*Save it as UTF-8/);
});

test('a comma after the last member', () => {
  const { initialCluster } = configOf('initial-cluster: a=http://127.0.0.1:1,,b=http://127.0.0.1:2,');
  assert.deepEqual([...initialCluster.keys()], ['a', 'b']);
});

test('levels of the log in any case', () => {
  assert.equal(configOf('log-level: WARN').logLevel, 'warn');
  assert.equal(configOf('log-level: Error').logLevel, 'error');
  assert.equal(configOf('log-level: ""').logLevel, 'info');
});

const program = programUnderTest();
const skip = skipWithoutServer(program);

test("the keys of etcd's sample, old ones too, start a member", { skip }, async () => {
  const [client, peer] = [await freePort(), await freePort()];
  const lines = [
    "name: 'default'",
    `data-dir: ${join(folder, 'sample')}`,
    'wal-dir:',
    `listen-peer-urls: http://127.0.0.1:${peer}`,
    `listen-client-urls: http://127.0.0.1:${client}`,
    `initial-advertise-peer-urls: http://127.0.0.1:${peer}`,
    `advertise-client-urls: http://127.0.0.1:${client}`,
    `initial-cluster: default=http://127.0.0.1:${peer}`,
    'cors:',
    'discovery:',
    "discovery-fallback: 'proxy'",
    'discovery-proxy:',
    "proxy: 'off'",
    'proxy-failure-wait: 5000',
    'proxy-read-timeout: 0',
    'enable-v2: true',
    'client-transport-security:\n  cert-file:\n  client-cert-auth: false',
    'log-level: debug',
    'logger: zap',
    'log-outputs: [stderr]',
    'auto-compaction-retention: "1"',
    'cipher-suites: [\n  TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256,\n  TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384\n]',
  ];
  const file = join(folder, 'sample.yml');
  writeFileSync(file, lines.join('\n'));
  const member = await MemberProcess.prepare(program, {
    clientPort: client,
    peerPort: peer,
    flags: [`--config-file=${file}`],
  });
  try {
    await member.start();
    assert.match((await httpGet(`${member.clientUrl}/version`)).body, /etcdserver/);
  } finally {
    await member.stop('SIGKILL');
  }
});

test('flags and variables of older releases start a member', { skip }, async () => {
  const flags = [
    '--enable-v2=false',
    '--proxy=off',
    '--discovery=',
    '--v2-deprecation=not-yet',
    '--logger=zap',
    '--log-level=INFO',
    '--experimental-snapshot-catchup-entries=5000',
    '--experimental-watch-progress-notify-interval=720h',
  ];
  const env = { ETCD_PROXY_DIAL_TIMEOUT: '1000', ETCD_EXPERIMENTAL_COMPACTION_BATCH_LIMIT: '1000' };
  const member = await MemberProcess.prepare(program, { flags, env });
  try {
    await member.start();
  } finally {
    await member.stop('SIGKILL');
  }
});

/** Runs the server with flags by which it must end by itself. */
async function refusalOf(...flags: string[]): Promise<string> {
  const member = await MemberProcess.prepare(program, { dataDir: join(folder, 'refused') });
  const result = await runCommand(findServer(program)!, [...member.flags(), ...flags], { timeoutMs: 60_000 });
  assert.equal(result.code, 1, result.stderr);
  assert.doesNotMatch(result.stderr, /\n\s+at /, 'a stack trace');
  return result.stderr;
}

const skipOurs = skip || (program === 'etcd' && 'the words are ours');

test('an unwritable path is reported at once', { skip: skipOurs }, async () => {
  assert.match(
    await refusalOf('--log-outputs=/nowhere/quoin.log'),
    /cannot write the log to \/nowhere\/quoin\.log/,
  );
  assert.match(await refusalOf('--data-dir=/dev/null/quoin'), /\/dev\/null\/quoin.*not a directory/);
  assert.match(await refusalOf('--data-dir=/proc/quoin'), /\/proc\/quoin.*no such file or directory/);
});

test('an old flag for an unsupported feature is rejected', { skip: skipOurs }, async () => {
  assert.match(await refusalOf('--proxy=on'), /--proxy=on is not supported: there is no v2 proxy/);
  assert.match(await refusalOf('--discovery=http://127.0.0.1:1/x'), /--discovery=.*there is no v2 discovery/);
});
