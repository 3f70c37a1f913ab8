/** Changes of the members that depend on real processes and sockets. tests/simulated/scenarios has the others. */
import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { describe, test } from 'node:test';
import { connect, type TestClient } from '../../support/harness/clients/client.ts';
import {
  ClusterProcess,
  eventually,
  findServer,
  type MemberProcess,
  programUnderTest,
  skipWithoutServer,
  WAIT_TIMEOUT_MS,
} from '../../support/harness/index.ts';

const program = programUnderTest();
const REMOVED = 'the member has been permanently removed from the cluster';

async function ask<T>(member: MemberProcess, call: (client: TestClient) => Promise<T>): Promise<T> {
  const client = connect(member.endpoint);
  try {
    return await call(client);
  } finally {
    client.close();
  }
}

const put = (member: MemberProcess, key: string): Promise<unknown> =>
  ask(member, (client) => client.kv.put({ key, value: 'v' }, { timeoutMs: 5000 }));

const countOf = (member: MemberProcess): Promise<number> =>
  ask(member, async (client) => {
    const everything = { key: Buffer.of(0), rangeEnd: Buffer.of(0), countOnly: true };
    return (await client.kv.range(everything, { timeoutMs: WAIT_TIMEOUT_MS })).count;
  });

/** The members as one of them lists them, in one line each. */
const list = (member: MemberProcess): Promise<string[]> =>
  ask(member, async (client) => {
    const { members } = await client.cluster.memberList({ linearizable: false });
    return members.map(({ id, name, isLearner, peerUrls, clientUrls }) =>
      [id.toString(16), name, isLearner, ...peerUrls, ...clientUrls].join(' '),
    );
  });

async function sameList(cluster: ClusterProcess): Promise<string[]> {
  return eventually(async () => {
    const lists = await Promise.all(cluster.running.map((member) => list(member)));
    for (const other of lists) assert.deepEqual(other, lists[0]);
    return lists[0]!;
  });
}

/** Removes the member by a call to itself or another; its process must end by itself, and again when it is started. */
async function removeAndWatch(
  cluster: ClusterProcess,
  via: MemberProcess,
  gone: MemberProcess,
): Promise<void> {
  if (via === gone) {
    // It may be gone before it can answer.
    const id = (await cluster.status(gone))!.memberId;
    await ask(gone, (client) => client.cluster.memberRemove({ id })).catch(() => {});
    cluster.members.splice(cluster.members.indexOf(gone), 1);
  } else {
    await cluster.remove(via, gone);
  }
  for (const attempt of ['at once', 'when started again']) {
    await gone.waitExit();
    assert.ok(gone.log.includes(REMOVED), `${attempt}:\n${gone.log.slice(-2000)}`);
    if (program === 'quoin') assert.deepEqual(gone.exited, { code: 0, signal: null });
    if (attempt === 'at once') gone.spawn();
  }
}

async function withCluster(size: number, use: (cluster: ClusterProcess) => Promise<void>): Promise<void> {
  const cluster = await ClusterProcess.launch(program, { size, flags: ['--strict-reconfig-check=false'] });
  try {
    await use(cluster);
  } finally {
    await cluster.stop();
  }
}

describe('changes of the members', { skip: skipWithoutServer(program) }, () => {
  test('a leader that is removed, by itself or by another member, exits and stays out', async () => {
    await withCluster(3, async (cluster) => {
      for (const by of ['itself', 'another']) {
        const leader = await cluster.leader();
        const [other] = await cluster.followers();
        await removeAndWatch(cluster, by === 'itself' ? leader : other!, leader);
        await eventually(() => put(other!, by));
        await cluster.agree();
      }
      assert.equal((await sameList(cluster)).length, 1);
    });
  });

  const withEtcd = { skip: skipWithoutServer('etcd') };
  test(
    'a learner that etcd has added with an invalid port does no harm, also after a restart',
    withEtcd,
    async () => {
      await withCluster(1, async (cluster) => {
        const [only] = cluster.members;
        await only!.stop('SIGTERM');
        rmSync(only!.dataDir, { recursive: true });
        only!.replaceProgram(findServer('etcd')!);
        await only!.start();
        const peerUrls = ['http://127.0.0.1:65536'];
        const added = await ask(only!, (client) => client.cluster.memberAdd({ peerUrls, isLearner: true }));
        await put(only!, 'a');
        await only!.stop('SIGTERM');
        only!.replaceProgram(findServer(program)!);
        await only!.start();
        await eventually(() => put(only!, 'b'));
        const { id } = added.member!;
        await only!.kill9();
        await only!.start();
        await eventually(() => put(only!, 'c'));
        await ask(only!, (client) => client.cluster.memberRemove({ id }));
        assert.equal((await list(only!)).length, 1);
        assert.equal(await countOf(only!), 3);
      });
    },
  );
});
