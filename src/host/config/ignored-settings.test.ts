import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { parseConfigFile } from './config-file.ts';
import type { Environment } from './resolved-flags.ts';
import { readServerConfig } from './server-config.ts';

const folder = mkdtempSync(join(tmpdir(), 'quoin-settings-'));
after(() => rmSync(folder, { recursive: true }));
let files = 0;

function fileWith(content: string | Buffer): string {
  const path = join(folder, String(files++));
  writeFileSync(path, content);
  return path;
}

const configFile = (text: string): string => `--config-file=${fileWith(text)}`;

function read(words: readonly string[], environment: Environment = {}) {
  const command = readServerConfig(words, environment, parseConfigFile);
  assert.ok(command.kind === 'run');
  const notes = command.flags.notes.filter(({ level }) => level === 'warn');
  return { password: command.config.rootPassword, notes, warnings: notes.map(({ message }) => message) };
}

/** The settings that are reported as ignored. */
function ignored(words: readonly string[], environment?: Environment): string[] {
  return read(words, environment).warnings.map((message) => message.replace(/ is ignored, because .*/, ''));
}

test('each flag and variable that a configuration file overrules is named, but not its value', () => {
  const words = [configFile('name: a\n'), '--client-cert-auth', '--discovery-password=secret'];
  const environment = {
    QUOIN_AUDIT_LOG: 'file',
    ETCD_NAME: 'a',
    ETCD_DATA_DIR: '',
    ETCD_ROOT_PASSWORD: 'secret',
  };
  assert.deepEqual(ignored(words, environment), [
    '--client-cert-auth',
    '--discovery-password',
    'QUOIN_AUDIT_LOG',
  ]);
  assert.doesNotMatch(JSON.stringify(read(words, environment).notes), /secret/);
  assert.deepEqual(ignored([], { ETCD_CONFIG_FILE: fileWith('name: a\n') }), []);
});

test('a backup whose key is named, but ignored or empty, is refused', () => {
  const [file, url] = [configFile('backup-url: archive\n'), '--backup-url=archive'];
  for (const [words, environment, cause] of [
    [[file, '--backup-key-file=key'], {}, '--backup-key-file is ignored'],
    [[file], { ETCD_BACKUP_KEY_FILE: 'key' }, 'ETCD_BACKUP_KEY_FILE is ignored'],
    [[file], { QUOIN_BACKUP_KEY_FILE: '' }, 'QUOIN_BACKUP_KEY_FILE is empty'],
    [[file, '--backup-key-file='], {}, '--backup-key-file is'],
    [[url, '--backup-key-file='], {}, '--backup-key-file is empty'],
    [[url], { ETCD_BACKUP_KEY_FILE: '' }, 'ETCD_BACKUP_KEY_FILE is empty'],
    [[configFile('backup-url: archive\nbackup-key-file: ""\n')], {}, '--backup-key-file is empty'],
    [[configFile('backup-url: archive\nbackup-key-file:\n')], {}, '--backup-key-file is empty'],
    [[configFile('backup-url: archive\nbackup_key_file: key\n')], {}, 'backup_key_file .*:2:1'],
    [[configFile('backup-url: archive\nbakup-key-file: key\n')], {}, 'bakup-key-file'],
    [[configFile('backup-url: archive\nbackup:\n  keyFile: key\n')], {}, 'backup.keyFile'],
    [[configFile('backup-url: archive\npeer-transport-security:\n  backup-key-file: key\n')], {}, 'peer-'],
    [[configFile('backup-url: archive\nsecrets:\n  backup-key-file: key\n')], {}, 'secrets.backup-key'],
    [[configFile('backup-url: archive\n---\nbackup-key-file: key\n')], {}, 'backup-key-file .*:3:1'],
    [[url], { ETCD_BACKUP_KEYFILE: 'key' }, 'ETCD_BACKUP_KEYFILE'],
    [[url], { ETCD_BACKUP_KEY_FILE_PATH: 'key' }, 'ETCD_BACKUP_KEY_FILE_PATH'],
    [[configFile('backup-url: archive\nETCD_BACKUP_KEY_FILE: key\n')], {}, 'ETCD_BACKUP_KEY_FILE .*:2:1'],
    [[url], { QUOIN_BACKUP_KEY: 'key' }, 'QUOIN_BACKUP_KEY'],
  ] as const)
    assert.throws(
      () => read(words, environment),
      new RegExp(`would not be encrypted, because ${cause}`),
      cause,
    );
  read([url], { ETCD_BACKUP_ACCESS_KEY: 'x', ETCD_BACKUP_KEY_ID: 'x', ETCD_PEER_KEY_FILE: '' });
  read([configFile('backup-url: archive\nbackup-keep: 3\nother:\n  key-file: key\n')]);
  read([configFile('backup_key_file: key\n')]);
  read([url], { ETCD_BACKUP_S3_KEY_FILE: 'login', ETCD_BACKUP_ENCRYPT: 'false' });
  read(['--backup-key-file=']);
  read([configFile('backup-url: archive\nbackup-key-file: key\n')], { ETCD_BACKUP_KEY_FILE: 'other' });
});

test('--root-password-file beside a configuration file is refused, unless something else gives a password', () => {
  const flag = `--root-password-file=${fileWith('from the flag')}`;
  const plain = configFile('name: a\n');
  const refusal = /--root-password-file is ignored when a configuration file is used/;
  assert.throws(() => read([plain, flag]), refusal);
  assert.throws(
    () => read([flag], { ETCD_CONFIG_FILE: fileWith(''), ALLOW_NONE_AUTHENTICATION: 'yes' }),
    refusal,
  );
  assert.throws(() => read([plain, '--root-password-file=']), /is set but empty/);
  const withPassword = configFile(`root-password-file: ${fileWith('from the file')}\n`);
  assert.equal(read([withPassword, flag]).password, 'from the file');
  assert.equal(read([plain, flag], { ETCD_ROOT_PASSWORD: 'other' }).password, 'other');
  assert.deepEqual(ignored([withPassword, flag], { ETCD_ROOT_PASSWORD_FILE: 'x' }), [
    'ETCD_ROOT_PASSWORD_FILE',
    '--root-password-file',
  ]);
});

test('a password file is decoded, and one that may be misread gets a warning', () => {
  const from = (content: string | Buffer): [unknown, number] => {
    const { password, warnings } = read([`--root-password-file=${fileWith(content)}`]);
    return [password, warnings.length];
  };
  const utf16 = (text: string): Buffer => Buffer.from(text, 'utf16le');
  for (const content of [
    'pä ss',
    '\ufeffpä ss\r\n',
    'pä ss\r',
    utf16('\ufeffpä ss\r\n'),
    utf16('\ufeffpä ss').swap16(),
  ])
    assert.deepEqual(from(content), ['pä ss', 0]);
  for (const password of ['pass ', ' pass', 'pass\n ', 'pass\u00a0', 'pa\nss', 'pass\u200b'])
    assert.deepEqual(from(`${password}\n`), [password, 1]);
  for (const content of [Buffer.from('päss', 'latin1'), utf16('p\0a\0'), utf16('pass').subarray(0, 7)])
    assert.match(String(from(content)[0]), /^ConfigError: --root-password-file: \S+ is not text/);
  assert.throws(() => from(utf16('\ufeff\r\n')), /is empty/);
  assert.match(read([], { ETCD_ROOT_PASSWORD: 'pass\n' }).warnings[0]!, /white space/);
});

test('a protection with an empty value is named', () => {
  const environment = { ETCD_PEER_CLIENT_CERT_AUTH: '', ETCD_CONFIG_FILE: '', ETCD_NAME: '' };
  assert.deepEqual(ignored(['--trusted-ca-file=', '--host-whitelist='], environment), [
    'ETCD_CONFIG_FILE',
    '--trusted-ca-file',
    'ETCD_PEER_CLIENT_CERT_AUTH',
    '--host-whitelist',
  ]);
  // etcd's sample file has keys without values.
  assert.deepEqual(ignored([configFile('audit-log:\npeer-crl-file: ""\ntrusted-ca-file:\n')]), [
    '--peer-crl-file',
    '--audit-log',
  ]);
});

test('a protection that other settings leave without effect is named', () => {
  const tls = ['--listen-peer-urls=https://localhost:2380', '--peer-cert-file=a', '--peer-key-file=b'];
  const checks = ['--peer-crl-file=c', '--peer-cert-allowed-cn=d'];
  assert.deepEqual(ignored([...tls, ...checks]), ['--peer-crl-file', '--peer-cert-allowed-cn']);
  assert.deepEqual(ignored([...tls, ...checks, '--peer-trusted-ca-file=e', '--tls-min-version=TLS1.3']), []);
  for (const flag of [
    '--auto-tls=true',
    '--trusted-ca-file=a',
    '--client-crl-file=a',
    '--tls-min-version=TLS1.3',
    '--backup-key-file=a',
    '--bcrypt-cost=32',
  ])
    assert.deepEqual(ignored([flag]), [flag.split('=')[0]]);
  assert.deepEqual(ignored(['--auto-tls=false', '--tls-min-version=TLS1.2']), []);
  const discovery = ['--discovery-token=t', '--discovery-cacert=a'];
  assert.deepEqual(ignored([...discovery, '--discovery-endpoints=http://a:1']), ['--discovery-cacert']);
  assert.deepEqual(ignored([...discovery, '--discovery-endpoints=https://a:1']), []);
  assert.deepEqual(ignored(['--auth-token=jwt,sign-method=HS256,priv-key=a,tll=1m', '--auth-token-ttl=60']), [
    'the option "tll" of --auth-token',
    '--auth-token-ttl',
  ]);
});

test('what a configuration file itself overrules is named with its line', () => {
  const section = 'client-transport-security:\n';
  const { notes } = read([configFile(`${section}  client-cert-auth: true\n${section}  auto-tls: false\n`)]);
  assert.match(
    `${notes[0]!.message} ${notes[0]!.fields['position']}`,
    /^client-transport-security is ignored.*:1:1$/,
  );
  assert.deepEqual(ignored([configFile(`client-cert-auth: true\n${section}  client-cert-auth: false\n`)]), [
    'client-cert-auth',
  ]);
  assert.deepEqual(ignored([configFile('name: a\n---\nclient-cert-auth: true\n')]), [
    'the rest of the configuration file',
  ]);
  assert.deepEqual(ignored([configFile('---\n<<: { name: a }\nname: b\n---\n')]), []);
});

test('a demand for certificates is refused unless a URL of its side has TLS', () => {
  const client = ['--client-cert-auth', '--cert-file=c', '--key-file=k'];
  const peer = ['--peer-client-cert-auth', '--peer-cert-file=c', '--peer-key-file=k'];
  const clientUrls = (urls: string) => [
    `--listen-client-urls=${urls}`,
    '--advertise-client-urls=https://a:1',
  ];
  const mixed = 'http://127.0.0.1:1,https://127.0.0.1:2';
  const noClientTls = /--client-cert-auth is set, but no client URL has TLS.*listen-client-urls.*or remove/;
  assert.throws(() => read(client), noClientTls);
  assert.throws(() => read([], { ETCD_CLIENT_CERT_AUTH: 'true' }), noClientTls);
  assert.throws(() => read([configFile('client-transport-security: {client-cert-auth: true}')]), noClientTls);
  assert.throws(() => read([...client, ...clientUrls('unix://socket')]), noClientTls);
  assert.throws(() => read([...client, '--listen-console-urls=https://127.0.0.1:3']), noClientTls);
  assert.throws(() => read([...client, ...peer, `--listen-peer-urls=${mixed}`]), noClientTls);
  assert.throws(() => read([...client, ...peer, ...clientUrls(mixed)]), /--peer-client-cert-auth is set/);
  read([...client, ...peer, ...clientUrls(mixed), `--listen-peer-urls=${mixed}`]);
  read([...client, ...clientUrls('unixs://socket')]);
  read([...client, '--listen-metrics-urls=https://127.0.0.1:3']);
  read([...client, '--listen-client-http-urls=https://127.0.0.1:3']);
  read([...peer, '--standby', '--restore-from=/archive']);
});
