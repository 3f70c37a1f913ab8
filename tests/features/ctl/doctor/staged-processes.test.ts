/** Troubles that take members as processes: their command lines, signals, limits and files. */
import assert from 'node:assert/strict';
import { connect } from 'node:net';
import { after, before, describe, test } from 'node:test';
import {
  ClusterProcess,
  eventually,
  freePort,
  httpGet,
  MemberProcess,
  metricSum,
  parseMetrics,
  skipWithoutServer,
} from '../../../support/harness/index.ts';
import { doctor, falsifyValue, run, untilFound } from './diagnosis.ts';

const skip = skipWithoutServer('quoin');

describe('a cluster with one odd member', { skip }, () => {
  let cluster: ClusterProcess;
  let odd: MemberProcess;
  const find = (code: string, ...flags: string[]) =>
    untilFound([cluster.members[0]!.endpoint], code, ...flags);
  before(async () => {
    cluster = await ClusterProcess.prepare('quoin');
    odd = cluster.members[2]!;
    odd.addFlags('--max-txn-ops=64');
    await cluster.start();
    await eventually(() => run('put', 'key', 'same', `--endpoints=${cluster.endpoints}`));
    await falsifyValue(odd);
  });
  after(() => cluster.stop());

  test('with another value', async () => assert.deepEqual(await find('hashes-differ'), [odd.name]));

  test('started with another limit', async () => assert.equal((await find('settings-differ')).length, 3));

  test('whose leadership goes round', async () => {
    for (let i = 0; i < 5; i++) {
      const { memberId } = (await cluster.status((await cluster.followers())[0]!, 30_000))!;
      await run('move-leader', memberId.toString(16), `--endpoints=${cluster.endpoints}`);
    }
    await find('leader-changes');
  });

  test('that hangs', async (t) => {
    odd.pause();
    t.after(() => odd.resume());
    assert.deepEqual(await find('member-silent', '--command-timeout=2s'), [odd.name]);
  });

  test('that dies again and again', async () => {
    for (let i = 0; i < 6; i++) {
      // Only a peer that was active can be lost.
      for (const { clientUrl } of cluster.members) {
        const scrape = async () => parseMetrics((await httpGet(`${clientUrl}/metrics`)).body);
        await eventually(async () => metricSum(await scrape(), 'etcd_network_active_peers') === 2);
      }
      await odd.kill9();
      await odd.start();
    }
    assert.deepEqual(await find('member-flaps'), [odd.name]);
  });

  test('that alone serves by TLS', async () => {
    const url = `https://127.0.0.1:${await freePort()}`;
    await odd.kill9();
    odd.addFlags(
      '--auto-tls',
      `--listen-client-urls=${odd.clientUrl},${url}`,
      `--advertise-client-urls=${url}`,
    );
    await odd.start();
    await find('schemes-differ', '--command-timeout=1s');
  });
});

test('clients that use up the descriptors', { skip: skip || process.platform !== 'linux' }, async (t) => {
  const launcher = ['sh', '-c', 'ulimit -n 1000 && exec "$0" "$@"'];
  const member = await MemberProcess.launch('quoin', { launcher });
  t.after(() => member.kill9());
  for (let i = 0; i < 790; i++) {
    const socket = connect(member.clientPort, '127.0.0.1').on('error', () => {});
    t.after(() => socket.destroy());
    await new Promise((resolve) => socket.once('connect', resolve));
  }
  await untilFound([member.endpoint], 'descriptors-nearly-used');
});

test('a member that has a leader, but cannot read through it', async (t) => {
  const cluster = await ClusterProcess.launch('quoin', { flags: ['--election-timeout=5000'] });
  t.after(() => cluster.stop('SIGKILL'));
  const followers = await cluster.followers();
  (await cluster.leader()).pause();
  const { findings } = await doctor([followers[0]!.endpoint], '--command-timeout=1s');
  assert.deepEqual(
    findings.filter(({ code }) => code === 'read-fails').flatMap(({ subjects }) => subjects),
    followers.map(({ name }) => name).sort(),
  );
});
