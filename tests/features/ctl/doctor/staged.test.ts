/** Troubles staged with real members in this process, and found by the command as it is typed. */

import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { connect } from '../../../../src/programs/exports/client.ts';
import {
  type RunningServer,
  type ServerOptions,
  startServer,
} from '../../../../src/programs/exports/server.ts';
import { AlarmAction, AlarmType } from '../../../../src/rpc/wire/index.ts';
import { eventually, freePort, TcpRelay, TestAuthority } from '../../../support/harness/index.ts';
import { ClosedPort } from '../closed-port.ts';
import { codesOf, type Diagnosis, doctor, run, untilFound } from './diagnosis.ts';

const MEMORY: ServerOptions = { memory: true };

/** Starts the members of one cluster at once: none serves before a majority is there. */
async function startCluster(
  names: readonly string[],
  more: ServerOptions['flags'] = {},
): Promise<RunningServer[]> {
  const peers = await Promise.all(names.map(async () => `http://127.0.0.1:${await freePort()}`));
  const cluster = names.map((name, i) => `${name}=${peers[i]}`).join(',');
  return Promise.all(names.map((name, i) => startServer(memberOf(name, peers[i]!, cluster, more))));
}

function memberOf(
  name: string,
  peer: string,
  cluster: string,
  more: ServerOptions['flags'] = {},
): ServerOptions {
  const urls = { 'listen-peer-urls': peer, 'initial-advertise-peer-urls': peer };
  return { ...MEMORY, name, flags: { ...urls, 'initial-cluster': cluster, ...more } };
}

describe('a cluster of three', () => {
  let servers: RunningServer[];
  let endpoints: string[];
  before(async () => {
    servers = await startCluster(['a', 'b', 'c']);
    endpoints = servers.flatMap((server) => server.endpoints);
  });
  after(() => Promise.all(servers.map((server) => server.close())));

  /** The other members learn of a change a moment after the one that made it. */
  const settled = (code: number, codes: string[], ...flags: string[]): Promise<Diagnosis> =>
    eventually(async () => {
      const found = await doctor(endpoints, ...flags);
      assert.deepEqual([found.code, codesOf(found)], [code, codes]);
      return found;
    });

  test('is well, whichever members are named', async () => {
    for (const named of [endpoints, endpoints.slice(0, 1)]) {
      await eventually(async () => {
        const found = await doctor(named);
        assert.deepEqual([found.code, codesOf(found)], [0, []]);
        assert.deepEqual(found.members.map(({ role }) => role).sort(), ['follower', 'follower', 'leader']);
      });
    }
  });

  test('has alarms', async () => {
    await using client = connect(endpoints);
    const alarms = client.rpc.maintenance;
    const { header } = await alarms.status({}, { endpoint: endpoints[0]! });
    const { memberId } = header!;
    for (const [alarm, code] of [
      [AlarmType.NOSPACE, 'alarm-nospace'],
      [AlarmType.CORRUPT, 'alarm-corrupt'],
    ] as const) {
      await alarms.alarm({ action: AlarmAction.ACTIVATE, memberId, alarm });
      const found = await doctor(endpoints);
      assert.deepEqual([found.code, codesOf(found)], [2, [code]]);
      await alarms.alarm({ action: AlarmAction.DEACTIVATE, memberId, alarm });
    }
    await settled(0, []);
  });

  test('has a learner that was never started, then one with another quota that was never promoted', async () => {
    await using client = connect(endpoints);
    const peer = `http://127.0.0.1:${await freePort()}`;
    // Members must have been connected for some seconds before a newcomer is taken.
    const added = client.rpc.cluster.memberAdd.bind(undefined, { peerUrls: [peer], isLearner: true });
    await eventually(() => added().then(Boolean, () => false), { details: () => 'the learner to be taken' });
    await settled(1, ['member-unstarted']);
    const { members } = await client.rpc.cluster.memberList({ linearizable: true });
    const cluster = members.map(({ name, peerUrls }) => `${name || 'd'}=${peerUrls[0]}`).join(',');
    const flags = { 'initial-cluster-state': 'existing', 'quota-backend-bytes': 2 ** 30 };
    const learner = await startServer(memberOf('d', peer, cluster, flags));
    await settled(1, ['learner-not-promoted', 'quotas-differ']);
    const { id } = members.find(({ isLearner }) => isLearner)!;
    await client.rpc.cluster.memberPromote({ id });
    await settled(1, ['even-voters', 'quotas-differ']);
    await client.rpc.cluster.memberRemove({ id });
    await learner.ended;
    await settled(0, []);
  });

  test('loses one member, then its majority', async () => {
    await servers[2]!.close();
    const atRisk = await settled(2, ['member-closed', 'quorum-at-risk']);
    assert.deepEqual(atRisk.findings[1]!.subjects, ['c']);
    await servers[1]!.close();
    await settled(2, ['member-closed', 'member-closed', 'quorum-lost'], '--command-timeout=1s');
  });
});

test('a database near its quota', async () => {
  await using server = await startServer({ ...MEMORY, flags: { 'quota-backend-bytes': 4_000_000 } });
  await using client = connect(server.endpoints);
  const value = 'x'.repeat(500_000);
  for (let i = 0; i < 7; i++) await client.put(`key${i}`, value);
  // Sizes are those of flushed data.
  await eventually(
    async () => {
      const found = await doctor(server.endpoints);
      return found.code === 1 && codesOf(found).join() === 'quota-nearly-used';
    },
    { details: () => 'the finding' },
  );
});

test('a healthy member is reported in a sentence and a table', async () => {
  await using server = await startServer({ ...MEMORY, name: 'alone' });
  const { code, output } = await run('doctor', `--endpoints=${server.endpoints}`);
  assert.equal(code, 0);
  assert.match(
    output,
    /│ +MEMBER +│[\s\S]*│ +alone +│[\s\S]*│ +leader +│ Quoin [\d.]+ │[\s\S]*\n\nNothing found\.\n$/,
  );
});

test('two clusters in one list', async () => {
  await using first = await startServer(MEMORY);
  await using second = await startServer({ ...MEMORY, flags: { 'initial-cluster-token': 'other' } });
  const found = await doctor([...first.endpoints, ...second.endpoints]);
  assert.deepEqual([found.code, codesOf(found)], [2, ['several-clusters']]);
});

test('an advertised URL and an endpoint at which nothing listens', async () => {
  const closed = await ClosedPort.hold();
  const flags = { 'advertise-client-urls': `http://${closed.address}` };
  await using server = await startServer({ ...MEMORY, flags });
  assert.deepEqual(codesOf(await doctor(server.endpoints)), ['advertised-url-wrong']);
  await using well = await startServer(MEMORY);
  assert.deepEqual(codesOf(await doctor([...well.endpoints, closed.address])), ['endpoint-unreachable']);
  const alone = await doctor([closed.address]);
  assert.deepEqual([alone.code, codesOf(alone)], [2, ['endpoint-unreachable']]);
  closed.release();
});

test('certificates that have expired, or will soon', async () => {
  const authority = await TestAuthority.make('doctor');
  const hour = 3_600_000;
  for (const [untilMs, ...codes] of [
    [2 * hour, ''],
    [0.2 * hour, 'certificate-ends-soon'],
    [-0.2 * hour, 'certificate-expired', 'endpoint-unreachable'],
  ] as const) {
    const notAfter = new Date(Date.now() + untilMs);
    const { cert, key } = await authority.issue({ notAfter });
    const listen = `https://127.0.0.1:${await freePort()}`;
    await using server = await startServer({
      ...MEMORY,
      listen,
      flags: { 'cert-file': cert, 'key-file': key },
    });
    // A connection that is refused is tried for as long.
    const timeout = untilMs < 0 ? '1s' : '30s';
    const found = await doctor(server.endpoints, `--cacert=${authority.ca}`, `--command-timeout=${timeout}`);
    assert.deepEqual(
      codesOf(found),
      codes.filter((code) => code !== ''),
    );
  }
});

test('users, and no login', async () => {
  await using server = await startServer({ ...MEMORY, flags: { 'bcrypt-cost': 4 } });
  await run('user', 'add', 'root:secret', `--endpoints=${server.endpoints}`);
  await run('auth', 'enable', `--endpoints=${server.endpoints}`);
  assert.deepEqual(codesOf(await doctor(server.endpoints)), ['login-needed']);
  assert.deepEqual(codesOf(await doctor(server.endpoints, '--user=root:secret')), []);
});

test('a downgrade that was never finished', async () => {
  await using server = await startServer(MEMORY);
  await run('downgrade', 'enable', '3.4', `--endpoints=${server.endpoints}`);
  await untilFound(server.endpoints, 'downgrade-under-way');
});

test('a learner that the log does not reach', async (t) => {
  const ports = [await freePort(), await freePort()];
  const links = await Promise.all(ports.map((port) => TcpRelay.open(port)));
  const cut = (): void => {
    for (const link of links) link.close();
  };
  t.after(cut);
  const [a, b] = links.map(({ port }) => `http://127.0.0.1:${port}`) as [string, string];
  const behind = (i: number) => ({ 'listen-peer-urls': `http://127.0.0.1:${ports[i]}` });
  await using leader = await startServer(memberOf('a', a, `a=${a}`, behind(0)));
  await using client = connect(leader.endpoints);
  await client.rpc.cluster.memberAdd({ peerUrls: [b], isLearner: true });
  const isJoinable = async () => /"etcdcluster":"3/.test(await (await fetch(`${a}/version`)).text());
  await eventually(isJoinable, { details: () => "the cluster's version" });
  const joining = { ...behind(1), 'initial-cluster-state': 'existing' };
  await using _learner = await startServer(memberOf('b', b, `a=${a},b=${b}`, joining));
  cut();
  await Promise.all(Array.from({ length: 1500 }, (_, i) => client.put(`key${i}`, 'value')));
  assert.deepEqual(await untilFound(leader.endpoints, 'learner-lags'), ['b']);
});

test('a cluster without a leader is reported by doctor and by preflight', async () => {
  const [left, stopped] = await startCluster(['a', 'b'], {
    'heartbeat-interval': 50,
    'election-timeout': 500,
  });
  await using survivor = left!;
  await stopped!.close();
  await using client = connect(survivor.endpoints);
  await eventually(async () => (await client.maintenance.status()).leader === 0n, {
    details: () => 'the loss of the leader',
  });
  const flags = [`--endpoints=${survivor.endpoints}`, '--command-timeout=2s'];
  const [checked, diagnosed] = await Promise.all([run('preflight', ...flags), run('doctor', ...flags)]);
  assert.match(checked.output, /The cluster has no leader.*b does not respond/s);
  assert.deepEqual([checked.code, diagnosed.code], [2, 2]);
});

test('settings that are on no command line are compared', async (t) => {
  const peers = [`http://127.0.0.1:${await freePort()}`, `http://127.0.0.1:${await freePort()}`];
  const cluster = `a=${peers[0]},b=${peers[1]}`;
  const servers = await Promise.all([
    startServer(memberOf('a', peers[0]!, cluster, {})),
    startServer(memberOf('b', peers[1]!, cluster, { 'max-txn-ops': 64 })),
  ]);
  t.after(() => Promise.all(servers.map((server) => server.close())));
  const endpoints = servers.flatMap((server) => server.endpoints);
  const { output } = await run('doctor', `--endpoints=${endpoints.join()}`);
  assert.match(output, /--max-txn-ops differs \(a: 128, b: 64\)/);
});
