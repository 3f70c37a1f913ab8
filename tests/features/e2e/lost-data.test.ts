/** A member without data takes no part in Raft until its peers confirm that it has never run. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  findServer,
  freePort,
  httpGet,
  MemberProcess,
  skipWithoutServer,
  tempDir,
} from '../../support/harness/index.ts';
import { ctl, logs, loseDisk, prepare, settled } from './autopilot-support.ts';

test('a member that lost its disk waits for silent peers, and then refuses its old id', async (t) => {
  const cluster = await prepare(t);
  const [a, b, c] = [cluster.members[0]!, cluster.members[1]!, cluster.members[2]!];
  await Promise.all([a.start(), c.start()]);
  // This member never learns that b has started.
  await c.kill9();
  b.spawn();
  await logs(b, /2 voters must confirm that this member has never run; not running: m3/);
  await c.start();
  await b.waitReady();
  await ctl(b, 'put', 'key', 'kept');
  await loseDisk(b);
  a.pause();
  await c.kill9();
  const metrics = `http://127.0.0.1:${await freePort()}`;
  b.addFlags(`--listen-metrics-urls=${metrics}`);
  b.spawn();
  await logs(b, /a new cluster needs 2 members that confirm that it is new/);
  assert.equal((await httpGet(`${metrics}/livez`)).status, 200);
  assert.equal((await httpGet(`${metrics}/readyz`)).status, 503);
  await b.stop('SIGTERM', 5000);
  assert.doesNotMatch(b.log, /starting local member|"fatal"/);
  b.spawn();
  await logs(b, /waiting for its peers/);
  a.resume();
  assert.equal((await b.waitExit()).code, 1);
  assert.match(b.log, /has already been bootstrapped/);
});

test('three of five members form a new cluster, and the others follow', async (t) => {
  const { members } = await prepare(t, { size: 5 });
  await Promise.all(members.slice(0, 3).map((member) => member.start()));
  await Promise.all(members.slice(3).map((member) => member.start()));
  await settled(members);
});

test('members on Unix sockets find each other', {
  skip: process.platform === 'win32' && 'needs Unix sockets',
}, async (t) => {
  const folder = tempDir('sockets');
  const urlOf = (name: string): string => `unix://${folder}/${name}`;
  const starts = ['a', 'b'].map(async (name) => {
    const flags = [`--listen-peer-urls=${urlOf(name)}`, `--initial-advertise-peer-urls=${urlOf(name)}`];
    const member = await MemberProcess.prepare('quoin', {
      name,
      initialCluster: `a=${urlOf('a')},b=${urlOf('b')}`,
      flags,
    });
    t.after(() => member.kill9());
    await member.start();
  });
  await Promise.all(starts);
});

test('one member and one fresh etcd member form a cluster of three', {
  skip: skipWithoutServer('etcd'),
}, async (t) => {
  const [a, b] = (await prepare(t)).members as [MemberProcess, MemberProcess];
  a.spawn();
  await logs(a, /waiting for its peers/);
  b.replaceProgram(findServer('etcd')!);
  await Promise.all([b.start(), a.waitReady()]);
  await ctl(a, 'put', 'key', 'value');
});
