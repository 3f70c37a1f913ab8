import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ManualClock } from '../../../../tests/support/fixtures/manual-clock.ts';
import { StateMachineFixture } from '../../../../tests/support/fixtures/state-machine/state-machine-fixture.ts';
import { EMPTY_BYTES } from '../../../base/stdx/index.ts';
import { EMPTY_CONF_STATE } from '../../../raft/index.ts';
import { MemberChange } from '../../../rpc/wire/index.ts';
import { NO_CHANGE } from '../../../store/state-machine/apply-conf-change.ts';
import type { MemberRequests } from '../peer-network.ts';
import { PeerComparison } from './peer-comparison.ts';

const SELF = 1n;
const INTERVAL_MS = 5000;

/** The program of a peer, and whether its hash equals this member's, differs, or does not come. */
type Peer = `${'etcd' | 'quoin'} ${'same' | 'differs' | 'down'}`;

function memberBeside(peers: Peer[], { leader = SELF, isLearner = false, connectsAt = 0 } = {}) {
  const clock = new ManualClock();
  const began = clock.now();
  const fixture = new StateMachineFixture();
  const { machine, cluster, store } = fixture;
  const ids = [SELF, ...peers.map((_, i) => BigInt(i + 2))];
  for (const id of ids) cluster.add({ id, name: `m${id}`, peerUrls: [], clientUrls: [], isLearner: false });
  const change = { ...NO_CHANGE, context: MemberChange.toBytes(MemberChange.create({})) };
  machine.applyConfChange(fixture.entry(EMPTY_BYTES), change, () => ({
    ...EMPTY_CONF_STATE,
    voters: ids.slice(isLearner ? 1 : 0),
  }));
  for (const [i, peer] of peers.entries())
    machine.etcdPeers.noteConnected(ids[i + 1]!, peer.startsWith('etcd') ? '3.5.30' : undefined);
  fixture.put({ key: 'k' });
  const hashNow = () => {
    const run = store.hashKv(0);
    while (!run.step(100));
    return { revision: store.revision, compactRevision: -1, hash: run.hash };
  };
  const seen = { asked: [] as bigint[], alarms: new Set<bigint>(), stop: '' };
  const hashKv: MemberRequests['hashKv'] = (id, _revision, done) => {
    seen.asked.push(id);
    const peer = peers[Number(id) - 2]!;
    const hash = peer.endsWith('same') ? hashNow() : { ...hashNow(), hash: 7 };
    clock.setTimer(1, () => done(peer.endsWith('down') ? undefined : hash));
  };
  const comparison = new PeerComparison({
    memberId: SELF,
    machine,
    clock,
    sink: { log: () => {} },
    network: {
      queries: { hashKv } as MemberRequests,
      connectedSince: () => (clock.now() >= began + connectsAt ? 0 : undefined),
    },
    intervalMs: INTERVAL_MS,
    leader: () => leader,
    raiseCorrupt: (id) => void seen.alarms.add(id),
    onDiverged: ({ message }) => {
      seen.stop = message;
      comparison.stop();
    },
  });
  const run = (ms: number): typeof seen => {
    for (let left = ms; left > 0 && seen.stop === ''; left -= 100) {
      comparison.tick();
      clock.advance(100);
    }
    return seen;
  };
  return { run, comparison, clock, hashNow, fixture };
}

test('a member that differs from the majority stops, and raises no alarm', () => {
  for (const role of [{}, { leader: 2n }, { leader: 2n, isLearner: true }]) {
    const { stop, alarms } = memberBeside(['etcd differs', 'etcd differs'], role).run(3000);
    assert.match(stop, /differ from those of m2, m3 at revision 2 \(hash \d+, theirs 7\)/);
    assert.equal(alarms.size, 0);
  }
});

test('in a tie with etcd, Quoin is the one that stops', () => {
  assert.match(memberBeside(['etcd differs']).run(3000).stop, /differ from those of m2/);
});

test('nothing is decided while a silent voter could still make a majority', () => {
  const { stop, alarms } = memberBeside(['etcd differs', 'etcd down']).run(60_000);
  assert.deepEqual([stop, alarms.size], ['', 0]);
});

test('a leader with the majority raises the alarm at once for etcd, and for Quoin only if it does not stop', () => {
  assert.deepEqual([...memberBeside(['etcd same', 'etcd differs']).run(3000).alarms], [3n]);
  assert.equal(
    memberBeside(['etcd same', 'etcd differs'], { leader: 3n }).run(60_000).alarms.size,
    0,
    'a follower',
  );
  const { run } = memberBeside(['quoin same', 'quoin differs']);
  assert.equal(run(3 * INTERVAL_MS).alarms.size, 0);
  assert.deepEqual([...run(60_000).alarms], [3n]);
});

test('a difference that is gone at the second look has no effect', () => {
  const peers: Peer[] = ['etcd differs', 'etcd differs'];
  const { run } = memberBeside(peers);
  assert.equal(run(500).asked.length, 2);
  peers.fill('etcd same');
  assert.equal(run(60_000).stop, '');
});

test('a follower asks only the leader, and unchanged keys are compared once', () => {
  assert.deepEqual(memberBeside(['etcd same', 'etcd same'], { leader: 3n }).run(60_000).asked, [3n]);
});

test('the members compare early after the end of a lease that has left keys behind', () => {
  const { run, fixture } = memberBeside(['quoin differs', 'quoin differs']);
  const { lessor } = fixture.machine;
  const grantAndRevoke = (id: bigint): void => {
    lessor.grant(id, 60);
    lessor.revoke(id);
    run(100);
    fixture.put({ key: 'k' });
  };
  lessor.noteOrphan(7n);
  grantAndRevoke(8n);
  assert.deepEqual(run(500).asked, []);
  grantAndRevoke(7n);
  assert.match(run(INTERVAL_MS / 2).stop, /differ from those of m2, m3/);
});

test('a hash that the etcd members contradict is withheld from them', () => {
  const cases: [Peer[], boolean][] = [
    [['etcd differs', 'etcd down'], false],
    [['etcd differs', 'etcd same'], true],
    [['etcd down', 'quoin differs'], true],
  ];
  for (const [peers, expected] of cases) {
    const { comparison, clock, hashNow } = memberBeside(peers);
    let isSafe: boolean | undefined;
    comparison.vouchFor(hashNow(), (response) => (isSafe = response));
    clock.advance(10);
    assert.equal(isSafe, expected, peers.join());
  }
});

test('a member that is still connecting, or has stopped, gives etcd no unchecked hash', () => {
  const responseOf = ({ comparison, clock, hashNow }: ReturnType<typeof memberBeside>) => {
    let isSafe: boolean | undefined;
    comparison.vouchFor(hashNow(), (response) => (isSafe = response));
    clock.advance(4000);
    return isSafe;
  };
  assert.equal(responseOf(memberBeside(['etcd differs'], { connectsAt: 500 })), false);
  assert.equal(responseOf(memberBeside(['etcd same'], { connectsAt: 500 })), true);
  // An etcd member that checks at its start accepts no connection before it has the hash.
  assert.equal(responseOf(memberBeside(['etcd differs'], { connectsAt: 60_000 })), true);
  const stopped = memberBeside(['etcd down']);
  stopped.comparison.stop();
  assert.equal(responseOf(stopped), false);
});
