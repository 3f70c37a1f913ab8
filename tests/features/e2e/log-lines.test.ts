/** The log of a member as operators, their alerts and their pipelines read it: etcd's fields and etcd's words. */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { connect, type TestClient } from '../../support/harness/clients/client.ts';
import {
  ClusterProcess,
  eventually,
  MemberProcess,
  removeDir,
  skipWithoutServer,
  WAIT_TIMEOUT_MS,
} from '../../support/harness/index.ts';

const QUOTA_BYTES = 2 * 1024 * 1024;
const SECRET = 'not for the log';

type Line = Readonly<Record<string, unknown>>;

function linesOf(member: MemberProcess): Line[] {
  return member.log
    .split('\n')
    .filter((line) => line.startsWith('{'))
    .map((line) => JSON.parse(line) as Line);
}

/** The first line with this message, once it has come. */
async function lineOf(member: MemberProcess, message: string | RegExp): Promise<Line> {
  const find = (): Line | undefined =>
    linesOf(member).find(({ msg }) =>
      typeof message === 'string' ? msg === message : message.test(String(msg)),
    );
  await eventually(() => find() !== undefined, { details: () => `no line "${message}"` });
  return find()!;
}

describe("a member's log", { skip: skipWithoutServer('quoin') }, () => {
  let member: MemberProcess;
  let client: TestClient;
  before(async () => {
    const flags = [
      `--quota-backend-bytes=${QUOTA_BYTES}`,
      '--snapshot-count=20',
      '--max-request-bytes=3000000',
    ];
    const env = { ETCD_DISCOVERY_PASSWORD: SECRET };
    member = await MemberProcess.launch('quoin', { flags, env });
    client = connect(member.endpoint);
  });
  after(async () => {
    client?.close();
    await member?.stop();
    removeDir(member.dataDir);
  });

  test('each line has the fields that log pipelines parse', () => {
    const lines = linesOf(member);
    assert.ok(lines.length > 10);
    for (const line of lines) {
      assert.match(String(line['caller']), /^[\w.-]+\/[\w.-]+:\d+$/, JSON.stringify(line));
      assert.match(String(line['ts']), /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{6}Z$/);
      assert.ok(['debug', 'info', 'warn', 'error', 'fatal'].includes(String(line['level'])));
      assert.equal(typeof line['msg'], 'string');
    }
  });

  test('the start logs the whole configuration, but no secrets', async () => {
    const line = await lineOf(member, 'starting an etcd server');
    const expected = {
      name: member.name,
      'data-dir': member.dataDir,
      'member-initialized': false,
      'heartbeat-interval': '100ms',
      'election-timeout': '1s',
      'snapshot-count': 20,
      'quota-backend-bytes': QUOTA_BYTES,
      'listen-client-urls': [member.clientUrl],
      'initial-cluster': `${member.name}=${member.peerUrl}`,
      'pre-vote': true,
      'auto-compaction-mode': 'periodic',
      'discovery-password': '***',
    };
    for (const [name, value] of Object.entries(expected)) assert.deepEqual(line[name], value, name);
    assert.ok(!member.log.includes(SECRET));
    await lineOf(member, / became leader at term 2$/);
    await lineOf(member, /^raft\.node: [0-9a-f]+ elected leader [0-9a-f]+ at term 2$/);
    await lineOf(member, 'ready to serve client requests');
  });

  test('maintenance logs its completion and its duration', async () => {
    for (let i = 0; i < 30; i++) await client.kv.put({ key: 'k', value: String(i) });
    await lineOf(member, 'saved snapshot to disk');
    await client.kv.compact({ revision: 20, physical: true });
    const compaction = await lineOf(member, 'finished scheduled compaction');
    assert.equal(compaction['compact-revision'], 20);
    const { hash } = await client.maintenance.hashKV({ revision: 20 });
    assert.equal(compaction['hash'], hash);
    await client.maintenance.defragment({});
    const defragmentation = await lineOf(member, 'finished defragmenting directory');
    for (const line of [compaction, defragmentation]) {
      assert.match(String(line['took']), /^\d[\d.]*(µs|ms|s)$/);
      assert.ok(Number(line['current-db-size-bytes']) >= Number(line['current-db-size-in-use-bytes']));
    }
    await client.maintenance.snapshot();
    const sent = await lineOf(member, 'successfully sent database snapshot to client');
    assert.ok(Number(sent['total-bytes']) > 0);
  });

  test('alarms are logged when they are raised and disarmed', async () => {
    const value = 'v'.repeat(QUOTA_BYTES);
    await assert.rejects(client.kv.put({ key: 'large', value }));
    assert.equal((await lineOf(member, 'alarm raised'))['alarm'], 'NOSPACE');
    assert.equal(await member.isHealthy(), false);
    assert.equal((await lineOf(member, 'serving /health false due to an alarm'))['alarm'], 'ALARM NOSPACE');
    const { alarms } = await client.maintenance.alarm({});
    await client.maintenance.alarm({ action: 2, ...alarms[0]! });
    assert.equal((await lineOf(member, 'alarm disarmed'))['alarm'], 'NOSPACE');
  });

  test('changes of users and roles are logged, and passwords are not', async () => {
    await client.auth.userAdd({ name: 'root', password: SECRET });
    await client.auth.roleAdd({ name: 'root' });
    await client.auth.userGrantRole({ user: 'root', role: 'root' });
    await client.auth.enable({});
    await assert.rejects(client.auth.authenticate({ name: 'root', password: 'wrong' }));
    assert.equal((await lineOf(member, 'added a user'))['user-name'], 'root');
    assert.deepEqual((await lineOf(member, 'granted a role to a user'))['user-roles'], ['root']);
    await lineOf(member, 'enabled authentication');
    assert.equal((await lineOf(member, 'invalid authentication was requested'))['user'], 'root');
    assert.ok(!member.log.includes(SECRET));
  });
});

test('members log leader changes, additions and removals', { skip: skipWithoutServer('quoin') }, async () => {
  const cluster = await ClusterProcess.launch('quoin', { size: 3, readyTimeoutMs: WAIT_TIMEOUT_MS });
  const members = [...cluster.members];
  try {
    const leader = await cluster.leader();
    const [successor, other] = (await cluster.followers()) as [MemberProcess, MemberProcess];
    const target = (await cluster.status(successor))!.memberId;
    const client = connect(leader.endpoint);
    await client.maintenance.moveLeader({ targetId: target });
    client.close();
    assert.equal(
      (await lineOf(leader, 'leadership transfer finished'))['transferee-member-id'],
      target.toString(16),
    );
    await lineOf(
      other,
      /^raft\.node: [0-9a-f]+ (changed leader from [0-9a-f]+ to|elected leader) [0-9a-f]+ at term \d+$/,
    );
    await lineOf(other, 'peer became active');
    await leader.kill9();
    await lineOf(other, /^peer became inactive/);
    await cluster.remove(await cluster.leader(), leader);
    assert.equal(typeof (await lineOf(other, 'removed member'))['removed-remote-peer-id'], 'string');
  } finally {
    await Promise.all(members.map((member) => (member.isRunning ? member.stop('SIGKILL') : undefined)));
    for (const { dataDir } of members) removeDir(dataDir);
  }
});

test("a member's log shows names as they are, also if they look like a URL with a password", {
  skip: skipWithoutServer('quoin'),
}, async (t) => {
  const name = 'https://idp.example:8443/teams/ops@corp';
  const member = await MemberProcess.launch('quoin');
  t.after(() => member.stop());
  const client = connect(member.endpoint);
  t.after(() => client.close());
  await client.auth.roleAdd({ name });
  await eventually(() => member.log.includes(name), { details: () => member.log });
});
