import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type ConfChangeStep, EMPTY_CONF_STATE, type Entry, EntryKind } from '../../../raft/index.ts';
import { MemberChange } from '../../../rpc/wire/index.ts';
import { Cluster, type Member } from '../../membership/index.ts';
import { MemoryDisk } from '../../storage/index.ts';
import { EtcdEntries } from '../entry/etcd-entries.ts';
import type { EtcdDatabase } from './etcd-database.ts';
import { membershipOf } from './membership.ts';
import { readEtcdLog } from './wal-reader.ts';
import { FIRST_LOG_FILE, newEtcdLog, newEtcdSnapshot } from './wal-writer.ts';

const POINT = { index: 10, term: 2, confState: { ...EMPTY_CONF_STATE, voters: [1n] } };

type Change = readonly [type: ConfChangeStep['type'], id: bigint, context?: Partial<MemberChange>];

const memberOf = (id: bigint, isLearner = false): Member => ({
  id,
  name: '',
  peerUrls: [`http://m${id}:2380`],
  clientUrls: [],
  isLearner,
});

function clusterOf(...members: Member[]): Cluster {
  const cluster = new Cluster();
  for (const member of members) cluster.add(member);
  return cluster;
}

/** The membership of a directory whose snapshot has member 1, and whose log has the changes after it. */
async function read(changes: readonly Change[], database: Partial<EtcdDatabase>, hasSnapFile = true) {
  const format = new EtcdEntries({ memberId: 1n, leaseTtlMin: 0, learnersMax: () => 1 });
  const entries = changes.map(([type, nodeId, context], i): Entry => {
    const change = MemberChange.create({ ...memberOf(nodeId, type === 'add-learner'), ...context });
    return {
      index: POINT.index + 1 + i,
      term: 2,
      kind: EntryKind.CONF_CHANGE,
      data: format.encodeChange({ type, nodeId }, change),
    };
  });
  const index = POINT.index + entries.length;
  const snapshot = newEtcdSnapshot(POINT, clusterOf(memberOf(1n)), '3.5.0');
  const log = newEtcdLog({ clusterId: 9n, memberId: 1n }, POINT, {
    entries,
    hardState: { term: 2, vote: 1n, commit: index },
  });
  const disk = new MemoryDisk();
  await disk.makeDir('dir');
  for (const [name, bytes] of [
    [FIRST_LOG_FILE, log],
    [hasSnapFile ? snapshot.name : 'other', snapshot.content],
  ] as const) {
    const file = await disk.create(`dir/${name}`, 'buffered');
    await new Promise((resolve) => file.write(bytes, 0, resolve));
    await file.close();
  }
  const downgrade = { enabled: false, version: '' };
  const whole = {
    index,
    term: 2,
    cluster: new Cluster(),
    voters: [],
    minor: 5,
    clusterVersion: '',
    downgrade,
    ...database,
  };
  const { cluster, confState } = membershipOf(whole, await readEtcdLog(disk, 'dir', index, 'dir'), 'db');
  return {
    voters: confState.voters,
    learners: confState.learners,
    listedAsLearners: cluster.learners().map(({ id }) => id),
  };
}

const ADD: Change = ['add-learner', 2n];
const PROMOTE: Change = ['add-voter', 2n, { isPromotion: true }];
const UPDATE: Change = ['update', 2n, { peerUrls: ['http://moved:2380'] }];

test('a promotion counts although the database still has the learner, and a zombie does not', async () => {
  const cluster = clusterOf(memberOf(1n), memberOf(2n, true), memberOf(66n));
  assert.deepEqual(await read([ADD, PROMOTE], { cluster }), {
    voters: [1n, 2n],
    learners: [],
    listedAsLearners: [],
  });
});

test('changes that the database does not have yet, or that etcd refused, do not count', async () => {
  assert.deepEqual((await read([ADD, PROMOTE], { index: POINT.index + 1 })).learners, [2n]);
  assert.deepEqual((await read([ADD, ['add-learner', 3n]], {})).learners, [2n]);
  assert.deepEqual((await read([['remove', 1n]], {})).voters, [1n]);
});

test('an updated learner never votes, and is listed as the release that wrote the database lists it', async () => {
  const moved = { ...memberOf(2n), peerUrls: ['http://moved:2380'] };
  const listings: [Member, bigint[]][] = [
    [memberOf(2n, true), []],
    [moved, []],
    [{ ...moved, isLearner: true }, [2n]],
  ];
  for (const [stored, listedAsLearners] of listings) {
    assert.deepEqual(await read([ADD, UPDATE], { cluster: clusterOf(stored) }), {
      voters: [1n],
      learners: [2n],
      listedAsLearners,
    });
  }
});

test('whether the promotion of an updated learner succeeded is read from the saved voters', async () => {
  for (const voters of [[1n], [1n, 2n]])
    assert.deepEqual((await read([ADD, UPDATE, PROMOTE], { voters })).voters, voters);
  await assert.rejects(read([ADD, UPDATE, PROMOTE], { voters: [7n] }), /start etcd once/);
});

test('without the snapshot file only a database of 3.7 is trusted', async () => {
  const cluster = clusterOf(memberOf(1n), memberOf(2n));
  await assert.rejects(
    read([ADD], { cluster }, false),
    /the snapshot file for entry 10 is missing or damaged/,
  );
  assert.deepEqual((await read([ADD], { cluster, minor: 7 }, false)).voters, [1n, 2n]);
});
