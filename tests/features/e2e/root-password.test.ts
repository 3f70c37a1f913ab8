/** `ETCD_ROOT_PASSWORD` and `--root-password-file`. */

import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { parseConfigFile } from '../../../src/host/config/config-file.ts';
import { readServerConfig } from '../../../src/host/config/server-config.ts';
import { eventually, type MemberProcess, tempDir } from '../../support/harness/index.ts';
import { ctl, logs, loseDisk, prepare } from './autopilot-support.ts';

const PASSWORD = 'correct horse';
const AS_ROOT = `--user=root:${PASSWORD}`;

function fileWith(text: string | Buffer): string {
  const path = join(tempDir('password'), 'file');
  writeFileSync(path, text);
  return path;
}

/** Starts the member, and checks its very first response to an anonymous read. */
async function startsLocked(member: MemberProcess): Promise<void> {
  member.spawn();
  const request = { method: 'POST', body: '{"key":"YQ==","serializable":true}' };
  const response = await eventually(() => fetch(`${member.clientUrl}/v3/kv/range`, request));
  assert.match(await response.text(), /user name is empty/);
}

test('three members serve no client without a password, also after the loss of a disk', async (t) => {
  const flags = ['--autopilot', '--bcrypt-cost=4'];
  const cluster = await prepare(t, { flags, env: { ETCD_ROOT_PASSWORD: PASSWORD } });
  await Promise.all(cluster.members.map(startsLocked));
  const [first, second] = cluster.members;
  await eventually(() => ctl(first, AS_ROOT, 'put', 'key', 'value'));
  await loseDisk(second);
  await startsLocked(second);
  await eventually(() => ctl(second, AS_ROOT, 'get', 'key'));
  for (const { log } of cluster.members) assert.doesNotMatch(log, /horse|unrecognized environment/);
});

test('a restart keeps a changed password, and locks a store that was opened', async (t) => {
  const env = { ETCD_ROOT_PASSWORD_FILE: fileWith(`${PASSWORD}\n`) };
  const [member] = (await prepare(t, { size: 1, flags: ['--bcrypt-cost=4'], env })).members;
  const restart = async (): Promise<void> => {
    await member.kill9();
    await startsLocked(member);
  };
  await startsLocked(member);
  await ctl(member, AS_ROOT, 'user', 'add', 'ann:secret');
  await ctl(member, AS_ROOT, 'user', 'grant-role', 'ann', 'root');
  await ctl(member, AS_ROOT, 'auth', 'disable');
  await ctl(member, 'user', 'delete', 'root');
  await ctl(member, 'user', 'add', 'root', '--no-password');
  await restart();

  await ctl(member, AS_ROOT, 'auth', 'disable');
  await ctl(member, 'user', 'delete', 'root');
  await ctl(member, 'user', 'add', 'root:another');
  await restart();
  await assert.rejects(ctl(member, '--user=root:another', 'get', 'key'), /authentication failed/);

  await ctl(member, AS_ROOT, 'auth', 'disable');
  await ctl(member, 'user', 'delete', 'root');
  await ctl(member, 'user', 'add', 'root:changed');
  await ctl(member, 'auth', 'enable');
  await restart();
  await logs(member, /root keeps its own password/);
  assert.equal(await ctl(member, '--user=root:changed', 'user', 'list'), 'ann\nroot');
});

test('a password file that is not text stops only a start that would set the password', async (t) => {
  const notText = Buffer.from('pässword', 'latin1');
  const path = fileWith(notText);
  const [member] = (await prepare(t, { size: 1, flags: ['--bcrypt-cost=4', `--root-password-file=${path}`] }))
    .members;
  member.spawn();
  await logs(member, /"level":"fatal".*file is not text in UTF-8/);
  await member.kill9();
  writeFileSync(path, PASSWORD);
  await startsLocked(member);
  await member.kill9();
  writeFileSync(path, notText);
  await startsLocked(member);
  await logs(member, /root keeps its password.*file is not text in UTF-8/);
  await ctl(member, AS_ROOT, 'put', 'key', 'value');
});

test('a lost password is reset once, however long the flag stays', async (t) => {
  const env = { ETCD_ROOT_PASSWORD: PASSWORD };
  const [member] = (await prepare(t, { size: 1, flags: ['--bcrypt-cost=4'], env })).members;
  const restart = async (): Promise<void> => {
    await member.kill9();
    await startsLocked(member);
  };
  const losePassword = async (): Promise<void> => {
    await ctl(member, AS_ROOT, 'auth', 'disable');
    await ctl(member, 'user', 'delete', 'root');
    await ctl(member, 'user', 'add', 'root:lost');
    await ctl(member, 'auth', 'enable');
    await restart();
    await logs(member, /root keeps its own password/);
  };
  await startsLocked(member);
  await losePassword();
  member.addFlags(/--reset-root-password-at=\d+/.exec(member.log)![0]);
  await restart();
  await assert.rejects(ctl(member, '--user=root:lost', 'get', 'key'), /authentication failed/);
  await losePassword();
  await ctl(member, '--user=root:lost', 'get', 'key');
  assert.throws(() => readServerConfig(['--reset-root-password-at=4'], {}), /needs --root-password-file/);
});

test('the password counts beside a configuration file, and an unusable one is refused', () => {
  const passwordOf = (words: string[], env: Record<string, string>): unknown => {
    const command = readServerConfig(words, env, parseConfigFile);
    assert.ok(command.kind === 'run');
    return command.config.rootPassword;
  };
  const config = [`--config-file=${fileWith('name: a\n')}`];
  for (const name of ['ETCD', 'QUOIN'].flatMap((prefix) => [
    `${prefix}_ROOT_PASSWORD`,
    `${prefix}_ROOT_PASSWORD_FILE`,
  ])) {
    const error = new RegExp(`${name} is set but empty`);
    assert.throws(() => passwordOf([], { [name]: '' }), error);
    assert.throws(() => passwordOf(config, { [name]: '', ALLOW_NONE_AUTHENTICATION: 'no' }), error);
    assert.equal(passwordOf([], { [name]: '', ALLOW_NONE_AUTHENTICATION: 'yes' }), undefined);
    assert.equal(passwordOf([`--root-password-file=${fileWith('d')}`], { [name]: '' }), 'd');
  }
  assert.equal(passwordOf([], { ETCD_ROOT_PASSWORD: 'a', ALLOW_NONE_AUTHENTICATION: 'yes' }), 'a');
  assert.throws(() => passwordOf(['--root-password-file='], {}), /is set but empty/);
  const inFile = (line: string) => () => passwordOf([`--config-file=${fileWith(`${line}\n`)}`], {});
  assert.throws(inFile('root-password-file: ""'), /is set but empty/);
  assert.throws(inFile('root-password-file:'), /is set but empty/);
  assert.throws(inFile('root-password: secret'), /root-password is not a setting; use root-password-file/);
  assert.equal(passwordOf(config, { ETCD_ROOT_PASSWORD: 'a' }), 'a');
  assert.equal(passwordOf(config, { ETCD_ROOT_PASSWORD_FILE: fileWith('b\r\n') }), 'b');
  assert.equal(passwordOf([`--config-file=${fileWith(`root-password-file: ${fileWith('c')}\n`)}`], {}), 'c');
  assert.throws(() => passwordOf([`--root-password-file=${fileWith('\n')}`], {}), /is empty/);
  assert.throws(() => passwordOf(['--root-password-file=/nonexistent'], {}), /no such file/);
  assert.throws(() => passwordOf(['--root-password-file=f'], { ETCD_ROOT_PASSWORD: 'a' }), /cannot both/);
  assert.throws(() => passwordOf([], { ETCD_ROOT_PASSWORD: 'a'.repeat(73) }), /at most 72 bytes/);
});
