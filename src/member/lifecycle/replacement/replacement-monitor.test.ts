import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ManualClock } from '../../../../tests/support/fixtures/manual-clock.ts';
import { Cluster } from '../../../store/membership/index.ts';
import { CancellableWait } from '../start/cancellable-wait.ts';
import { Continuity, FULL_STOP_MS } from './continuity.ts';
import { ReplacementMonitor, type ReplacementMonitorParts } from './replacement-monitor.ts';

/** What a peer reports as `pauseMs`, or that it runs release 0.10, or does not respond. */
type Peer = number | '0.10' | 'silent';

/** Member 1 of three, which has just started. */
class World {
  archive: 'empty' | 'record' | 'withdrawn' | 'down' = 'record';
  peers: [Peer, Peer] = [FULL_STOP_MS, 'silent'];
  hears = [2n];
  hasLeader = true;
  isStopped = false;
  mayUpload = false;
  readonly report = { settings: { token: 'own' }, replaced: undefined as string | undefined };
  readonly #clock = new ManualClock();
  #monitor: ReplacementMonitor | undefined;

  constructor(state: Partial<World> = {}) {
    Object.assign(this, state);
  }

  async after(seconds: number, change: Partial<World> = {}): Promise<this> {
    Object.assign(this, change);
    this.#monitor ??= this.#start();
    for (let left = seconds; left > 0; left--) {
      for (let turn = 0; turn < 40; turn++) await undefined;
      this.#clock.advance(1000);
    }
    return this;
  }

  #start(): ReplacementMonitor {
    const cluster = new Cluster();
    for (const id of [1n, 2n, 3n])
      cluster.add({ id, name: '', peerUrls: [`http://${id}`], clientUrls: [], isLearner: false });
    const [clock, sink] = [this.#clock, { log() {} }];
    const member = {
      machine: { cluster },
      options: { clusterId: 7n, memberId: 1n },
      describe: () => ({ hears: this.hears }),
      fail: () => (this.isStopped = true),
    };
    const responseOf = (peer: Peer, at: number) => {
      const report = { token: 'own', memberId: `${at + 2}`, pauseMs: peer === '0.10' ? undefined : peer };
      return peer === 'silent' ? [] : [[`http://${at + 2}`, { cluster: { clusterId: 7n }, report }] as const];
    };
    const look = async () => {
      if (this.archive === 'down') throw new Error('no answer');
      return this.archive === 'empty'
        ? []
        : [{ id: 'id', text: 'replaced', isWithdrawn: this.archive === 'withdrawn' }];
    };
    const monitor = new ReplacementMonitor({
      clock,
      sink,
      report: this.report,
      member: Object.defineProperty(member, 'hasLeader', { get: () => this.hasLeader }),
      continuity: new Continuity(clock),
      waits: new CancellableWait(clock, sink),
      poller: { ask: async () => new Map(this.peers.flatMap(responseOf)) },
      records: { intervalMs: 60_000, withdrawal: 'COMMAND', look },
    } as unknown as ReplacementMonitorParts);
    void monitor.freeToUpload.then(() => (this.mayUpload = true));
    void monitor.run();
    return monitor;
  }
}

test('a majority that comes up from a full stop stops before it uploads, even without a leader', async () => {
  const world = await new World({ hasLeader: false }).after(2);
  assert.deepEqual([world.isStopped, world.mayUpload], [true, false]);
  assert.equal((await new World({ archive: 'withdrawn' }).after(2)).isStopped, false);
});

test('a cluster that has been serving reports the record, until half a minute without a leader', async () => {
  const world = await new World({ archive: 'empty' }).after(2);
  await world.after(600, { archive: 'record' });
  assert.match(world.report.replaced!, /COMMAND/);
  await world.after(25, { hasLeader: false });
  assert.equal((await world.after(60, { hasLeader: true })).isStopped, false);
  assert.equal((await world.after(6, { archive: 'withdrawn' })).report.replaced, undefined);
  await world.after(61, { archive: 'record' });
  assert.equal((await world.after(32, { hasLeader: false })).isStopped, true);
});

test('a member that restarts or was cut off learns from a peer that there was no full stop', async () => {
  for (const peer of [0, '0.10'] as const) {
    const world = await new World({ peers: [FULL_STOP_MS, peer] }).after(2);
    await world.after(60, { peers: [FULL_STOP_MS, 'silent'] });
    assert.deepEqual([world.isStopped, world.mayUpload], [false, true]);
    await world.after(60, { hasLeader: false, peers: ['silent', 'silent'], hears: [] });
    assert.equal((await world.after(5, { peers: [FULL_STOP_MS, peer] })).isStopped, false);
  }
});

test('a member waits for the answer of each peer that it is in touch with', async () => {
  const world = await new World({ hears: [2n, 3n] }).after(600);
  assert.equal(world.isStopped, false);
  assert.equal((await world.after(2, { hears: [2n] })).isStopped, true);
});

test('the pause that a peer reports goes on', async () => {
  const world = await new World({ hasLeader: false, peers: [20_000, 'silent'] }).after(1);
  assert.equal((await world.after(12, { peers: [FULL_STOP_MS, 'silent'] })).isStopped, true);
});

test('an answer from before the election does not protect a cluster, but five minutes without one do', async () => {
  for (const [seconds, isStopped] of [
    [280, true],
    [310, false],
  ] as const) {
    const world = await new World({ archive: 'empty', hasLeader: false }).after(10);
    await world.after(seconds, { archive: 'down', hasLeader: true });
    assert.equal(world.mayUpload, true);
    assert.equal((await world.after(10, { archive: 'record' })).isStopped, isStopped);
  }
});
