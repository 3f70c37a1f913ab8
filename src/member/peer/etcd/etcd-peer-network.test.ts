import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ManualClock } from '../../../../tests/support/fixtures/manual-clock.ts';
import { HttpWeb } from '../../../../tests/support/fixtures/peer/http-web.ts';
import {
  append,
  ChunkReader,
  heartbeat,
  RecordingLog,
  RecordingWriter,
  randomOf,
  snapshotOf,
} from '../../../../tests/support/fixtures/peer/recorders.ts';
import { concatBytes, PieceWriter, Prng } from '../../../base/stdx/index.ts';
import type { Message, SnapshotMessage } from '../../../raft/index.ts';
import type { MemberIncarnation, PeerReceiver } from '../../server/index.ts';
import { REFUSAL_LOG_MS, SNAPSHOT_STALL_FACTOR } from '../limits.ts';
import { EtcdPeerNetwork } from './etcd-peer-network.ts';
import type { ClusterView } from './request-handlers.ts';
import { writeMessage } from './write-message.ts';

const ELECTION_MS = 1000;
const VIEW: ClusterView = {
  members: () => '[]',
  clusterVersion: () => '',
  judgeAdmin: (_, done) => done(undefined),
};

class Member implements PeerReceiver {
  readonly id: bigint;
  readonly url: string;
  readonly network: EtcdPeerNetwork;
  readonly log = new RecordingLog();
  readonly received: Message[] = [];
  readonly unreachables: bigint[] = [];
  removedCount = 0;
  writer: RecordingWriter | undefined;

  constructor(web: HttpWeb, id: bigint, incarnation?: MemberIncarnation) {
    this.id = id;
    this.url = `http://member-${id}:2380`;
    this.network = new EtcdPeerNetwork({
      self: { clusterId: 7n, memberId: id, peerUrls: [this.url] },
      version: () => '3.5.30',
      incarnation,
      remotes: [],
      http: web,
      forwardingPool: web,
      clock: web.clock,
      random: randomOf(Number(id)),
      log: this.log,
      electionMs: ELECTION_MS,
    });
    web.listen(this.url, (request, respond) => {
      if (!this.network.serve(request, respond, VIEW)) respond({ status: 404, headers: {}, body: '' });
    });
  }

  start(...others: readonly Member[]): void {
    this.network.start(this);
    this.network.setPeers(others.map(({ id, url }) => ({ id, peerUrls: [url] })));
  }

  receive(message: Message): void {
    this.received.push(message);
  }

  beginSnapshot(_message: SnapshotMessage): RecordingWriter | undefined {
    return this.writer;
  }

  unreachable(peer: bigint): void {
    this.unreachables.push(peer);
  }

  removed(): void {
    this.removedCount++;
  }
}

async function pair(): Promise<{ web: HttpWeb; a: Member; b: Member }> {
  const web = new HttpWeb(new ManualClock());
  const [a, b] = [new Member(web, 1n), new Member(web, 2n)];
  a.start(b);
  b.start(a);
  await web.run(1000);
  a.unreachables.length = 0;
  b.unreachables.length = 0;
  return { web, a, b };
}

test('streams that have nothing to say stay open', async () => {
  const { web, a, b } = await pair();
  const since = a.network.connectedSince(2n);
  assert.notEqual(since, undefined);
  const streams = web.open('/raft/stream/');
  assert.equal(streams.length, 4);
  await web.run(60_000);
  assert.deepEqual(web.open('/raft/stream/'), streams);
  assert.equal(a.network.counters.of(2n).roundTrips.seconds.count, 2);
  assert.equal(a.network.connectedSince(2n), since);
  assert.deepEqual([a.unreachables, b.unreachables], [[], []]);
});

test('a Quoin peer before 0.10 is served, and reported once', async () => {
  const web = new HttpWeb(new ManualClock());
  const [a, ...peers] = [1n, 2n, 3n, 4n].map((id) => new Member(web, id));
  a!.start(...peers);
  const quoin = (features: string) => ({ 'X-Server-Program': 'quoin', 'X-Quoin-Features': features });
  const old = quoin('failover,priority,locks,shared-leaves,stalls');
  const programs = [old, quoin('failover,priority,locks,shared-leaves,stalls,detours'), {}];
  const statuses: number[] = [];
  for (let round = 0; round < 2; round++) {
    for (const [i, { id }] of peers.entries()) {
      const headers = {
        'X-Etcd-Cluster-ID': '7',
        'X-Server-Version': '3.5.30',
        'X-Raft-To': '1',
        ...programs[i],
      };
      const request = { method: 'GET', server: a!.url, path: `/raft/stream/message/${id}`, headers } as const;
      web.call(
        { ...request, body: new Uint8Array(0), sharesConnection: false },
        { onHead: (status) => void statuses.push(status), onData() {}, onEnd() {} },
      );
    }
    await web.run(2 * REFUSAL_LOG_MS);
  }
  assert.deepEqual(statuses, Array(6).fill(200));
  const reports = a!.log.lines.filter(({ message }) => message.includes('before Quoin 0.10'));
  assert.deepEqual(
    reports.map(({ fields }) => fields['peer-id']),
    [2n],
  );
  assert.match(`${reports[0]!.fields['remedy']}`, /through 0\.10/);
});

test('a stream from another incarnation ends, although a second process with that ID has the right one', async () => {
  const incarnationOf = (id?: string) => {
    const incarnation = {
      ...{
        id,
        instance: `${id}`,
        peers: { admits: () => true },
        hasSplitOff: () => false,
        noteConflict() {},
      },
      differsFrom: (other?: string) =>
        other !== undefined && incarnation.id !== undefined && other !== incarnation.id,
    };
    return incarnation as unknown as MemberIncarnation;
  };
  const [restored, old] = ['a'.repeat(16), 'b'.repeat(16)];
  const web = new HttpWeb(new ManualClock());
  const incarnation = incarnationOf();
  const [a, clone] = [new Member(web, 1n, incarnation), new Member(web, 2n, incarnationOf(old))];
  a.start(clone);
  clone.start(a);
  await web.run(1000);
  Object.assign(incarnation, { id: restored });
  const b = new Member(web, 2n, incarnationOf(restored));
  b.start(a);
  b.network.send(heartbeat(2n, 1n, 1));
  await web.run(0);
  clone.network.send(heartbeat(2n, 1n, 2));
  await web.run(0);
  assert.deepEqual(a.received, [heartbeat(2n, 1n, 1)]);
});

test('a peer that falls silent is given up after five seconds, and found again', async () => {
  const { web, a, b } = await pair();
  for (const call of web.calls) call.isFrozen = true;
  web.onCall = (call) => {
    call.isFrozen = true;
  };
  await web.run(3000);
  assert.notEqual(a.network.connectedSince(2n), undefined);
  await web.run(3000);
  assert.equal(a.network.connectedSince(2n), undefined);
  assert.ok(a.unreachables.includes(2n) && b.unreachables.includes(1n));
  web.onCall = undefined;
  await web.run(4000);
  assert.notEqual(a.network.connectedSince(2n), undefined);
  a.network.send(heartbeat(1n, 2n, 9));
  await web.run(0);
  assert.deepEqual(b.received, [heartbeat(1n, 2n, 9)]);
});

test('a peer that accepts a connection and responds seconds later is reached, by requests and by streams', async () => {
  const web = new HttpWeb(new ManualClock());
  web.onCall = (call) => {
    call.delayMs = 4500;
  };
  const [a, b] = [new Member(web, 1n), new Member(web, 2n)];
  a.start(b);
  b.start(a);
  a.network.send(heartbeat(1n, 2n, 9));
  await web.run(5000);
  assert.deepEqual(b.received, [heartbeat(1n, 2n, 9)]);
  assert.notEqual(a.network.connectedSince(2n), undefined);
  assert.equal(web.calls.filter(({ path }) => path.startsWith('/raft/stream/')).length, 4);
});

test('a new stream from the same peer replaces the old one', async () => {
  const { web, a, b } = await pair();
  const [first] = web.open('/raft/stream/message/2');
  assert.ok(first !== undefined);
  // The reader has lost the stream, and the writer does not know.
  const { request } = first;
  const second = web.call(request, { onHead: () => {}, onData: () => {}, onEnd: () => {} });
  await web.run(0);
  assert.equal(first.isOver, true);
  second.destroy();
  await web.run(1000);
  a.network.send(heartbeat(1n, 2n, 3));
  await web.run(0);
  assert.deepEqual(b.received, [heartbeat(1n, 2n, 3)]);
});

test('a reader that takes nothing any more loses its stream, and before that messages that do not fit', async () => {
  const { web, a } = await pair();
  const [stream] = web.open('/raft/stream/msgapp/2');
  assert.ok(stream !== undefined);
  // The peer keeps sending keepalives, so only the writer can notice.
  stream.isFrozen = true;
  for (let i = 0; i < 70; i++) {
    a.network.send(append(1n, 2n, i + 1, 1_000_000));
    web.settle();
  }
  assert.ok(a.network.counters.of(2n).failedSends > 0);
  assert.deepEqual(a.unreachables.slice(0, 1), [2n]);
  await web.run(25_000);
  assert.equal(stream.isOver, true);
});

test('a peer without streams gets messages by single requests, a few at a time', async () => {
  const web = new HttpWeb(new ManualClock());
  const [a, b] = [new Member(web, 1n), new Member(web, 2n)];
  a.start(b);
  for (let i = 0; i < 100; i++) a.network.send(heartbeat(1n, 2n, i));
  assert.equal(web.open('/raft').filter(({ request }) => request.path === '/raft').length, 4);
  // It is not started, so it receives nothing.
  await web.run(0);
  assert.deepEqual(b.received, []);
  assert.equal(a.network.counters.of(2n).failedSends, 32);
  b.start();
  a.network.send(heartbeat(1n, 2n, 7));
  await web.run(0);
  assert.deepEqual(b.received, [heartbeat(1n, 2n, 7)]);
});

test('a peer that does not know the sender is reached at its second URL if the first is dead', async () => {
  const web = new HttpWeb(new ManualClock());
  const [a, b] = [new Member(web, 1n), new Member(web, 2n)];
  b.start();
  a.start();
  a.network.setPeers([{ id: b.id, peerUrls: ['http://gone:2380', b.url] }]);
  for (let i = 0; i < 3; i++) {
    a.network.send(heartbeat(1n, 2n, i));
    await web.run(100);
  }
  assert.equal(b.received.length, 2);
});

test('a snapshot arrives unchanged, or its failure is reported', async () => {
  const { web, a, b } = await pair();
  const prng = new Prng(1);
  const chunks = Array.from({ length: 9 }, () => prng.bytes(prng.between(1, 3000)));
  const outcomes: boolean[] = [];
  const send = (): ChunkReader => {
    const body = new ChunkReader(chunks);
    a.network.sendSnapshot(snapshotOf(1n, 2n), body, (ok) => outcomes.push(ok));
    return body;
  };
  const refused = send();
  await web.run(100);
  assert.deepEqual([outcomes, refused.closed], [[false], 1], 'the member takes none now');
  b.writer = new RecordingWriter();
  send();
  await web.run(100);
  assert.deepEqual([outcomes, b.writer.outcome], [[false, true], 'finished']);
  assert.deepEqual(Buffer.from(b.writer.content), Buffer.concat(chunks));
  const [toB, fromA] = [a.network.counters.of(2n), b.network.counters.of(1n)];
  assert.ok(toB.sentBytes > b.writer.content.length && toB.sentBytes < 2 * b.writer.content.length);
  assert.deepEqual([fromA.receivedBytes, toB.failedSends], [toB.sentBytes, 1]);
  b.writer = new RecordingWriter();
  b.writer.ready = () => new Promise(() => {});
  send();
  await web.run(20);
  web.open('/raft/snapshot')[0]!.break();
  await web.run(100);
  assert.deepEqual([outcomes, b.writer.outcome], [[false, true, false], 'aborted']);
  assert.equal(a.network.counters.of(2n).sentSnapshots.underWay, 0);
  assert.equal(b.network.counters.of(1n).receivedSnapshots.underWay, 0);
});

test('a snapshot fails if its receiver vanishes without closing the connection', async () => {
  const { web, a } = await pair();
  web.onCall = (call) => {
    if (call.path !== '/raft/snapshot') return;
    call.isFrozen = true;
    call.write = (bytes) => {
      call.bufferedBytes += bytes.length;
      return false;
    };
  };
  const outcomes: boolean[] = [];
  const body = new ChunkReader([new Uint8Array(1000), new Uint8Array(1000)]);
  a.network.sendSnapshot(snapshotOf(1n, 2n), body, (ok) => outcomes.push(ok));
  await web.run((SNAPSHOT_STALL_FACTOR - 1) * ELECTION_MS);
  assert.deepEqual(outcomes, []);
  await web.run(3 * ELECTION_MS);
  assert.deepEqual([outcomes, body.closed], [[false], 1]);
});

test('a member that has stopped takes no posted message, even if the request began earlier', async () => {
  const web = new HttpWeb(new ManualClock());
  const [a, b] = [new Member(web, 1n), new Member(web, 2n)];
  a.start(b);
  b.start();
  web.listen(b.url, (request, respond) => {
    b.network.serve(request, respond, VIEW);
    if (request.path === '/raft') b.network.stop();
  });
  for (let i = 0; i < 2; i++) {
    a.network.send(heartbeat(1n, 2n, i));
    await web.run(0);
  }
  assert.equal(web.calls.filter(({ path }) => path === '/raft').length, 2);
  assert.deepEqual(b.received, []);
});

test('only a listed member can report a removal', async () => {
  const { web, a, b } = await pair();
  a.network.setPeers([]);
  a.network.setRemoved(new Set([2n]));
  await web.run(5000);
  assert.ok(b.removedCount > 0);
  assert.deepEqual([a.removedCount, web.open('/raft/stream/').length], [0, 0]);
});

test('the last message arrives, and nothing remains after a stop', async () => {
  const { web, a, b } = await pair();
  a.network.send(append(1n, 2n, 1, 10));
  a.network.stop();
  await web.run(0);
  assert.deepEqual(b.received, [append(1n, 2n, 1, 10)]);
  b.network.stop();
  await web.run(0);
  assert.deepEqual(web.open('/'), []);
  assert.equal(web.clock.timerCount, 0);
});

const PATHS = [
  '/raft',
  '/raft/snapshot',
  '/raft/probing',
  '/raft/stream/message/2',
  '/raft/stream/msgapp/3',
  '/raft/stream/x',
  '/leases',
  '/leases/internal',
  '/members/hashkv',
  '/members/promote/2',
  '/version',
];
const HEADERS = {
  'X-Server-Version': ['3.5.30', '2.0.0', 'x'],
  'X-Min-Cluster-Version': ['3.0.0', '3.9.0'],
  'X-Etcd-Cluster-ID': ['7', '8', 'x'],
  'X-Server-From': ['2', '3', '0', 'x'],
  'X-Raft-To': ['1', '5'],
  'X-PeerURLs': ['http://member-2:2380', '', 'x,y'],
};

function framed(message: Message): Uint8Array {
  const pieces = new PieceWriter();
  writeMessage(pieces, message, true);
  return concatBytes(pieces.take());
}

test('any request gets a response and leaves the member working', async () => {
  const { web, a, b } = await pair();
  const prng = new Prng(5);
  const writers: RecordingWriter[] = [];
  const statuses = new Map<number, number>();
  for (let round = 0; round < 3000; round++) {
    const headers: Record<string, string> = {};
    for (const [name, values] of Object.entries(HEADERS)) {
      if (prng.chance(0.97)) headers[name] = prng.chance(0.9) ? values[0]! : prng.pick(values);
    }
    const path = prng.pick(PATHS);
    const message =
      path === '/raft' ? framed(heartbeat(2n, 1n, round)).subarray(8) : framed(snapshotOf(2n, 1n));
    const body = concatBytes([message, prng.bytes(prng.below(50))]).slice(
      0,
      prng.chance(0.3) ? prng.below(90) : 200,
    );
    if (prng.chance(0.3) && body.length > 0) body[prng.below(body.length)]! ^= 1 << prng.below(8);
    a.writer = new RecordingWriter();
    writers.push(a.writer);
    const method = prng.chance(0.9) === /stream|probing|hashkv|version/.test(path) ? 'GET' : 'POST';
    let ends = 0;
    const onHead = (status: number): void => void statuses.set(status, (statuses.get(status) ?? 0) + 1);
    const request = { method, server: a.url, path, headers, body, sharesConnection: false } as const;
    const call = web.call(request, { onHead, onData: () => {}, onEnd: () => ends++ });
    await web.run(0);
    if (ends === 0) call.destroy();
  }
  await web.run(5000);
  // Every kind of response occurred, and messages from a real member still arrive.
  for (const status of [200, 204, 400, 404, 405, 408, 412])
    assert.ok((statuses.get(status) ?? 0) > 0, `${status}`);
  assert.ok(!statuses.has(403) && !statuses.has(410), 'these end a member of etcd, and none was removed');
  assert.ok(writers.some(({ outcome }) => outcome === 'finished'));
  assert.ok(writers.every(({ outcome, chunks }) => outcome !== 'open' || chunks.length === 0));
  a.received.length = 0;
  b.network.send(heartbeat(2n, 1n, 4));
  await web.run(0);
  assert.deepEqual(a.received, [heartbeat(2n, 1n, 4)]);
});

test('a posted message counts as traffic once it has arrived, and a lost peer counts once', async () => {
  const web = new HttpWeb(new ManualClock());
  const [a, b] = [new Member(web, 1n), new Member(web, 2n)];
  a.start();
  a.network.setPeers([{ id: b.id, peerUrls: ['http://gone:2380'] }]);
  b.start(a);
  const [toB, fromA] = [a.network.counters.of(2n), b.network.counters.of(1n)];
  a.network.send(heartbeat(1n, 2n, 1));
  assert.equal(toB.sentBytes, 0);
  b.network.send(heartbeat(2n, 1n, 1));
  await web.run(100);
  assert.ok(toB.receivedBytes > 0);
  assert.deepEqual([toB.receivedBytes, toB.failedSends], [fromA.sentBytes, 1]);

  const linked = await pair();
  linked.b.network.stop();
  await linked.web.run(100);
  assert.equal(linked.a.network.counters.of(2n).disconnections, 1);
});
