/**
 * A follower that lags beyond its leader's log gets the leader's state, over real sockets and files; so does a member
 * that is new. Run with QUOIN_TEST_PROGRAM=etcd, the suite shows that etcd does the same.
 */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import {
  ClusterProcess,
  decode,
  encode,
  eventually,
  get,
  type MemberProcess,
  programUnderTest,
  RawClient,
  skipWithoutServer,
  sleep,
} from '../../support/harness/index.ts';

const program = programUnderTest();
const isEtcd = program === 'etcd';
/** So that few small writes leave a follower behind the log; etcd keeps 5000 entries regardless of the flag. */
const FLAGS = ['--snapshot-count=500', ...(isEtcd ? [] : ['--snapshot-catchup-entries=100'])];
const LAG = isEtcd ? 7000 : 1500;

/** Writes so many keys, many at a time. */
async function fill(member: MemberProcess, prefix: string, count: number, bytes = 200): Promise<void> {
  const client = new RawClient(member.endpoint);
  const value = Buffer.alloc(bytes, 'v');
  try {
    let next = 0;
    const work = async (): Promise<void> => {
      while (next < count) {
        const key = Buffer.from(`${prefix}/${next++}`);
        const response = await client.unary(
          '/etcdserverpb.KV/Put',
          encode('PutRequest', { key, value }),
          {},
          20_000,
        );
        assert.equal(response.code, 0, response.message);
      }
    };
    await Promise.all(Array.from({ length: 50 }, work));
  } finally {
    client.close();
  }
}

async function read(member: MemberProcess, key: string): Promise<string | undefined> {
  const client = new RawClient(member.endpoint);
  try {
    return await get(client, key);
  } finally {
    client.close();
  }
}

/** Waits for the backend's commit, which may otherwise be postponed. Only a commit cuts the log. */
async function compact(member: MemberProcess, revision: number): Promise<void> {
  const client = new RawClient(member.endpoint);
  try {
    const body = encode('CompactionRequest', { revision, physical: true });
    const response = await client.unary('/etcdserverpb.KV/Compact', body, {}, 20_000);
    assert.equal(response.code, 0, response.message);
    assert.ok(decode('CompactionResponse', response.body!));
  } finally {
    client.close();
  }
}

/** Two election time-outs and some: until then a leader keeps its log for a member that it has heard from. */
const FORGOTTEN_MS = 2500;

/** A member's log lines when a snapshot begins to arrive, when it is saved, and when it is in place. */
const RECEIVING = 'receiving database snapshot';
const SAVED = 'received and saved database snapshot';
const INSTALLED = 'applied snapshot';

describe("members behind the leader's compacted log", { skip: skipWithoutServer(program) }, () => {
  let cluster: ClusterProcess;

  before(async () => {
    cluster = await ClusterProcess.launch(program, { flags: FLAGS });
  });
  after(async () => {
    await cluster.stop();
  });

  test('a follower that was away gets the state, and then follows', async () => {
    const leader = await cluster.leader();
    const [away] = await cluster.followers();
    await fill(leader, 'before', 100);
    await away!.kill9();
    await sleep(FORGOTTEN_MS);
    await fill(leader, 'while away', LAG);
    await compact(leader, LAG / 2);
    await away!.start();
    await cluster.agree();
    assert.ok(away!.log.includes(INSTALLED), away!.log);
    assert.equal((await read(away!, `while away/${LAG - 1}`))?.length, 200);
    await fill(away!, 'through the one that was away', 50);
    await cluster.agree();
  });

  const needsLines = { skip: isEtcd && 'the moments are told by lines of the log' };
  test('a kill at any moment of it leaves a member that comes to the same state', needsLines, async (t) => {
    const leader = await cluster.leader();
    const [away] = await cluster.followers();
    let killed = 0;
    for (const moment of [RECEIVING, SAVED, INSTALLED]) {
      await away!.kill9();
      await sleep(FORGOTTEN_MS);
      await fill(leader, `round ${killed}`, LAG);
      await compact(leader, LAG + killed);
      away!.spawn();
      await eventually(() => away!.log.includes(moment), {
        pollMs: 1,
        details: () => `${moment}\n${away!.log}`,
      });
      await away!.kill9();
      killed++;
      await away!.start();
      await cluster.agree();
    }
    t.diagnostic(`killed ${killed} times`);
  });

  test('a paused follower catches up under load', async () => {
    const leader = await cluster.leader();
    const [paused] = await cluster.followers();
    paused!.pause();
    await fill(leader, 'while paused', LAG);
    const filling = fill(leader, 'while catching up', 2 * LAG);
    paused!.resume();
    await filling;
    await cluster.agree();
  });

  test('a new member gets the state', async () => {
    const leader = await cluster.leader();
    const added = await cluster.add(leader);
    await added.start();
    await cluster.agree();
    assert.ok(added.log.includes(INSTALLED), added.log);
    assert.equal((await read(added, `while away/${LAG - 1}`))?.length, 200);
  });
});
