import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ManualClock } from '../../../../tests/support/fixtures/manual-clock.ts';
import type { HttpClient } from '../../../base/platform/index.ts';
import { AbandonedError, CancellableWait } from './cancellable-wait.ts';
import type { MemberReport } from './member-report.ts';
import { confirmNeverRan } from './never-ran.ts';
import { PeerPoller } from './peer-poller.ts';

/** What a peer says. Members are numbered from 1, and member 1 is the one that asks. */
interface FakePeer {
  /** The members that have announced themselves. Undefined if the peer has not started. */
  readonly started?: readonly number[];
  /** The same after a linearizable read. */
  readonly current?: readonly number[] | 'no quorum';
  readonly report?: Partial<MemberReport>;
  readonly clusterId?: string;
  readonly delayMs?: number;
}

const EMPTY: FakePeer = { report: { founds: 'c1' } };

function httpOf(size: number, peers: Readonly<Record<number, FakePeer>>, clock: ManualClock): HttpClient {
  const hasRead = new Set<FakePeer>();
  return {
    async get(url) {
      const peer = peers[Number(/\d+/.exec(url)![0])];
      if (peer === undefined) throw new Error('connection refused');
      if (peer.delayMs !== undefined) await new Promise<void>((wake) => clock.setTimer(peer.delayMs!, wake));
      const headers: Record<string, string | undefined> = {
        'x-etcd-cluster-id': peer.clusterId ?? 'c1',
        'x-quoin-member': peer.report && JSON.stringify({ instance: new URL(url).host, ...peer.report }),
      };
      const header = (name: string): string | undefined => headers[name];
      if (!url.endsWith('/members')) hasRead.add(peer);
      const started = hasRead.has(peer) ? (peer.current ?? peer.started) : peer.started;
      if (started === undefined || started === 'no quorum') {
        hasRead.delete(peer);
        return { status: 503, body: '', header };
      }
      const members = Array.from({ length: size }, (_, i) => ({
        id: i + 1,
        peerURLs: [`http://m${i + 1}`],
        clientURLs: started.includes(i + 1) ? ['http://clients'] : [],
      }));
      return { status: 200, body: JSON.stringify(members), header };
    },
  };
}

async function outcomeOf(
  size: number,
  peers: Readonly<Record<number, FakePeer>>,
  isFounder = true,
): Promise<string> {
  const clock = new ManualClock();
  const waits = new CancellableWait(clock, { log: () => {} });
  const poller = new PeerPoller(httpOf(size, peers, clock), waits);
  const members = Array.from({ length: size }, (_, i) => ({
    id: BigInt(i + 1),
    name: `m${i + 1}`,
    peerUrls: [`http://m${i + 1}`],
    clientUrls: [],
    isLearner: false,
  }));
  const outcome = confirmNeverRan({ clusterId: 0xc1n, memberId: 1n }, members, isFounder, poller, waits).then(
    () => 'starts',
    (error: Error) =>
      error instanceof AbandonedError ? 'waits' : error.message.replace(/.*already been.*/, 'refuses'),
  );
  for (let i = 0; i < 20; i++) {
    await new Promise((resolve) => setImmediate(resolve));
    clock.advance(500);
  }
  waits.stop();
  return outcome;
}

test('a new cluster begins when a majority confirms that it is new', async () => {
  assert.equal(await outcomeOf(1, {}), 'starts');
  assert.equal(await outcomeOf(3, { 2: EMPTY }), 'starts');
  assert.equal(await outcomeOf(3, { 2: { started: [] } }), 'starts', 'beside a fresh etcd member');
  assert.equal(await outcomeOf(3, { 2: { ...EMPTY, delayMs: 3000 } }), 'starts', 'beside a slow peer');
  assert.equal(await outcomeOf(3, { 2: EMPTY, 3: { delayMs: 60_000 } }), 'starts', 'beside a frozen peer');
  assert.equal(await outcomeOf(5, { 2: EMPTY, 3: EMPTY }), 'starts');
  assert.equal(await outcomeOf(5, { 2: EMPTY }), 'waits');
});

test('a peer that is silent, still opening its data, or in another cluster confirms nothing', async () => {
  assert.equal(await outcomeOf(3, {}), 'waits');
  assert.equal(await outcomeOf(3, { 2: {}, 3: { report: {} } }), 'waits');
  assert.equal(
    await outcomeOf(3, { 2: { report: { founds: 'c2' } }, 3: { started: [], clusterId: 'c2' } }),
    'waits',
  );
  assert.equal(await outcomeOf(3, { 2: EMPTY, 3: { started: [1, 3], clusterId: 'c2' } }), 'waits');
});

test('one process that responds at two addresses confirms only once', async () => {
  const twice = { report: { founds: 'c1', instance: 'same' } };
  assert.equal(await outcomeOf(5, { 2: twice, 3: twice }), 'waits');
  assert.equal(await outcomeOf(5, { 2: twice, 3: twice, 4: EMPTY }), 'starts');
});

test('one peer that knows of an earlier run is enough to refuse', async () => {
  for (const isFounder of [true, false]) {
    assert.equal(await outcomeOf(3, { 2: EMPTY, 3: { started: [1] } }, isFounder), 'refuses');
    assert.equal(
      await outcomeOf(3, { 2: { started: [], report: { heardFrom: ['1'] } } }, isFounder),
      'refuses',
    );
    const lagging = { started: [2, 3], current: [1, 2, 3] };
    assert.equal(await outcomeOf(3, { 2: lagging, 3: lagging }, isFounder), 'refuses');
  }
});

test('in a cluster that has run, the witnesses must overlap every majority and be current', async () => {
  const witness = { started: [2, 3] };
  for (const isFounder of [true, false]) {
    assert.equal(await outcomeOf(3, { 2: witness, 3: witness }, isFounder), 'starts');
    assert.equal(await outcomeOf(3, { 2: witness, 3: EMPTY }, isFounder), 'waits');
    assert.equal(await outcomeOf(5, { 2: witness, 3: witness }, isFounder), 'waits');
    const leaderless = { ...witness, current: 'no quorum' } as const;
    assert.equal(await outcomeOf(3, { 2: leaderless, 3: leaderless }, isFounder), 'waits');
    // The second voter of a cluster is needed for a quorum.
    assert.equal(await outcomeOf(2, { 2: leaderless }, isFounder), 'starts');
  }
  assert.equal(
    await outcomeOf(3, { 2: { started: [], report: { memberId: '2', hasHistory: true } } }),
    'waits',
  );
});
