/** Ordinary mistakes after which members with equal IDs hold different data. None may give up its own. */
import assert from 'node:assert/strict';
import { cpSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import {
  eventually,
  freePort,
  MemberProcess,
  REPOSITORY_ROOT,
  runCommand,
  tempDir,
} from '../../support/harness/index.ts';
import {
  conditionOf,
  copiesOf,
  ctl,
  FAST,
  listedBy,
  logs,
  loseDisk,
  prepare,
  settled,
} from './autopilot-support.ts';

type Three = [MemberProcess, MemberProcess, MemberProcess];

async function started(t: TestContext, flags = ['--autopilot']): Promise<Three> {
  const cluster = await prepare(t, { flags });
  await cluster.start();
  await settled(cluster.members);
  await ctl(cluster.members[0]!, 'put', 'key', 'real');
  for (const member of cluster.members) await serves(member, 'real');
  return cluster.members as Three;
}

const serves = (member: MemberProcess, value: string): Promise<void> =>
  eventually(async () => assert.equal(await ctl(member, 'get', 'key', '--print-value-only'), value));

const writes = (member: MemberProcess, value: string): Promise<string> =>
  eventually(() => ctl(member, 'put', 'key', value));

async function fill({ clientUrl }: MemberProcess, count: number): Promise<void> {
  const request = { method: 'POST', body: JSON.stringify({ key: btoa('key'), value: btoa('other') }) };
  for (let i = 0; i < count; i++) {
    await eventually(
      async () => assert.match(await (await fetch(`${clientUrl}/v3/kv/put`, request)).text(), /revision/),
      30_000,
    );
  }
}

const termOf = (member: MemberProcess): Promise<number> =>
  eventually(
    async () => JSON.parse(await ctl(member, 'endpoint', 'status', '-w', 'json'))[0].Status.raftTerm,
  );

/** Restarts the members until they have reached `term`. A busy machine can cause any number of elections. */
async function reachTerm(members: MemberProcess[], term: number): Promise<void> {
  while ((await termOf(members[0]!)) < term) {
    await Promise.all(members.map((member) => member.stop()));
    await Promise.all(members.map((member) => member.start()));
  }
}

const reasonOf = (member: MemberProcess, pattern: RegExp): Promise<string> =>
  eventually(async () => {
    const { reason } = await conditionOf(member);
    assert.match(reason, pattern);
    return reason;
  });

/** Runs the command that a waiting member has named. */
async function setAsideAsTold(member: MemberProcess, reason: string): Promise<void> {
  await member.stop();
  const words = /"quoinutl (copies set-aside [^"]*)"/.exec(reason)![1]!.split(' ');
  const { code, stderr } = await runCommand(join(REPOSITORY_ROOT, 'bin/quoinutl'), words);
  assert.equal(code, 0, stderr);
  member.spawn();
}

test('a forced start splits off only that member, and the printed command brings it back', async (t) => {
  const [a, b, c] = await started(t);
  await a.stop();
  await writes(b, 'late');
  a.addFlags('--force-new-cluster');
  await a.start();
  for (const member of [a, b, c]) await logs(member, /a peer has another history/);
  await writes(c, 'later');
  await serves(a, 'real');
  await c.stop();
  const reason = await reasonOf(b, /has the same cluster ID/);
  c.spawn();
  await setAsideAsTold(a, reason.replace(b.dataDir, a.dataDir));
  await settled([a, b, c]);
  await serves(a, 'later');
  assert.deepEqual(
    [a, b, c].map((member) => copiesOf(member).length),
    [1, 0, 0],
  );
});

for (const hasHistory of [true, false]) {
  test(`volumes ${hasHistory ? 'with' : 'without'} a history that come back outlive the empty cluster`, async (t) => {
    const members = await started(t);
    await Promise.all(members.map((member) => member.stop()));
    for (const { dataDir } of members) {
      if (!hasHistory) rmSync(join(dataDir, 'member/history'));
      renameSync(dataDir, `${dataDir}-volume`);
    }
    await Promise.all(members.map((member) => member.start()));
    await fill(members[0], 20);
    const ids = await settled(members);
    const leader = JSON.parse(
      (await ctl(members[0], 'endpoint', 'status', '-w', 'json')).replace(/"leader":(\d+)/, '"leader":"$1"'),
    )[0].Status.leader;
    const followers = members.filter((_, i) => ids[i] !== leader);
    for (const member of followers) {
      await member.kill9();
      rmSync(member.dataDir, { recursive: true });
      renameSync(`${member.dataDir}-volume`, member.dataDir);
      member.spawn();
      if (member === followers[0]) await reasonOf(member, /(incarnation|separate cluster).*copies set-aside/);
    }
    await members[ids.indexOf(leader)]!.kill9();
    for (const member of followers) await serves(member, 'real');
    assert.deepEqual(followers.flatMap(copiesOf), []);
  });
}

test('a snapshot of the empty cluster does not overwrite a volume without a history', async (t) => {
  const members = await started(t, ['--snapshot-count=10', '--snapshot-catchup-entries=1']);
  const [a, b, c] = members;
  await c.stop();
  const realTerm = await termOf(a);
  await Promise.all([a.stop(), b.stop()]);
  for (const { dataDir } of members) renameSync(dataDir, `${dataDir}-volume`);
  // The returning member has not run in the empty cluster, so no heartbeat reveals that its log is short.
  await Promise.all([a.start(), b.start()]);
  // Nor may a lower term reveal the other cluster.
  await reachTerm([a, b], realTerm);
  await fill(a, 60);
  const mount = (): void => {
    rmSync(c.dataDir, { recursive: true, force: true });
    cpSync(`${c.dataDir}-volume`, c.dataDir, { recursive: true });
    rmSync(join(c.dataDir, 'member/history'));
    c.spawn();
  };
  await eventually(async () => {
    await fill(a, 10);
    for (const { log } of [a, b]) assert.match(log, /"compact-index":([4-9]\d|\d{3})/);
  });
  mount();
  await reasonOf(c, /copies set-aside/);
  await c.stop();
  await ctl(a, 'compact', '50');
  mount();
  await serves(c, 'other');
  assert.ok(readFileSync(join(copiesOf(c)[0]!, 'db')).includes('real'));
});

test('a member whose committed writes the leader lacks stops serving, and keeps them', async (t) => {
  const [a, b, c] = await started(t, ['--autopilot', '--snapshot-count=20', '--snapshot-catchup-entries=1']);
  await Promise.all([b.stop(), c.stop()]);
  cpSync(b.dataDir, `${b.dataDir}-earlier`, { recursive: true });
  await b.start();
  await writes(a, 'unique');
  await b.stop();
  const lastTerm = await termOf(a);
  await a.stop();
  rmSync(b.dataDir, { recursive: true });
  renameSync(`${b.dataDir}-earlier`, b.dataDir);
  await Promise.all([b.start(), c.start()]);
  // With a higher term, the returning member would depose the leader, and could take its place.
  await reachTerm([b, c], lastTerm);
  a.spawn();
  await reasonOf(a, /this member has committed/);
  await a.stop();
  await fill(b, 50);
  a.spawn();
  await reasonOf(a, /copies set-aside/);
  await a.stop();
  a.addFlags('--force-new-cluster');
  a.spawn();
  await serves(a, 'unique');
});

test('an old member that is running does not undo a restore', async (t) => {
  const [a, b, c] = await started(t);
  const snapshot = join(tempDir('snapshot'), 'snapshot.db');
  await ctl(a, 'snapshot', 'save', snapshot);
  await writes(c, 'mistake');
  await Promise.all([a, b].map(loseDisk));
  for (const member of [a, b]) {
    const flags = member
      .flags()
      .filter((flag) => /^--(name|data-dir|initial-(cluster|cluster-token|advertise-peer-urls))=/.test(flag));
    const { code, stderr } = await runCommand(join(REPOSITORY_ROOT, 'bin/quoinutl'), [
      'snapshot',
      'restore',
      snapshot,
      ...flags,
    ]);
    assert.equal(code, 0, stderr);
    member.spawn();
    if (member === a) await reasonOf(a, /has been restored, but the member at/);
  }
  for (const member of [a, b]) await serves(member, 'real');
  await reasonOf(c, /has the same cluster ID/);
  assert.deepEqual([a, b, c].flatMap(copiesOf), []);
});

test('a wrong address is not stored, and a cloned directory takes no part', async (t) => {
  const [a, b, c] = await started(t);
  const list = (name: string, url: string) => `${a.name}=${a.peerUrl},${b.name}=${b.peerUrl},${name}=${url}`;
  await c.stop();
  const dataDir = join(tempDir('clone'), 'data');
  cpSync(c.dataDir, dataDir, { recursive: true });
  const wrong = `http://127.0.0.1:${await freePort()}`;
  c.addFlags(`--initial-advertise-peer-urls=${wrong}`, `--initial-cluster=${list(c.name, wrong)}`);
  c.spawn();
  await reasonOf(c, /the other members cannot reach this member at the new URLs/);
  const peerPort = await freePort();
  const initialCluster = list(c.name, `http://127.0.0.1:${peerPort}`);
  const clone = await MemberProcess.prepare('quoin', {
    name: c.name,
    dataDir,
    peerPort,
    initialCluster,
    flags: [...FAST, '--autopilot'],
  });
  t.after(() => clone.kill9());
  clone.spawn();
  await reasonOf(clone, /this data directory belongs to member m3 .* which runs at/);
  assert.deepEqual(
    (await listedBy(a)).flatMap(({ peerURLs }) => peerURLs).sort(),
    [a, b, c].map(({ peerUrl }) => peerUrl).sort(),
  );
});

test('a cluster without a history gets one once all members run', async (t) => {
  const members = await started(t, []);
  const before = (await conditionOf(members[0])).history;
  await Promise.all(members.map((member) => member.stop()));
  for (const { dataDir } of members) rmSync(join(dataDir, 'member/history'));
  await Promise.all(members.map((member) => member.start()));
  await eventually(async () => {
    const ids = new Set(
      await Promise.all(members.map(async (member) => (await conditionOf(member)).history)),
    );
    assert.ok(ids.size === 1 && !ids.has(undefined) && !ids.has(before));
  });
});

test('a member without data founds no empty cluster beside its backup', async (t) => {
  const archive = tempDir('archive');
  const {
    members: [member],
  } = await prepare(t, { size: 1, flags: ['--autopilot', `--backup-url=${archive}`] });
  await member!.start();
  await writes(member!, 'real');
  await logs(member!, /base snapshot/);
  await member!.stop();
  await loseDisk(member!);
  member!.spawn();
  const reason = await reasonOf(member!, /holds a backup/);
  await member!.stop();
  member!.addFlags(/--restore-from=\S+(?=\. )/.exec(reason)![0]);
  member!.spawn();
  await serves(member!, 'real');
});
