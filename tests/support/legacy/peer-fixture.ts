/** Members that talk over a memory web: each a network, its peer port, and a record of its messages. */

import type { SnapshotChecksum } from '../../../src/legacy/peer/environment.js';
import { GrpcPeerNetwork, type PeerNetworkOptions } from '../../../src/legacy/peer/grpc-peer-network.js';
import type { Message, SnapshotMessage } from '../../../src/raft/index.js';
import type { LeaseResponder, Peer, PeerReceiver, SnapshotWriter } from '../../../src/server/index.js';
import { crc32c } from '../../../src/stdx/index.js';
import { ServerConnection } from '../../../src/transport/grpc/server-connection.js';
import { RecordingLog, type RecordingWriter, randomOf } from '../peer/recorders.js';
import type { MemoryWeb } from './memory-web.js';

export const CLUSTER_ID = 0xc1n;
export const ELECTION_MS = 1000;

export const TEST_CHECKSUM: SnapshotChecksum = {
  id: 9,
  update: (bytes, seed, start, end) => crc32c(bytes, seed, start, end),
};

export class TestMember implements PeerReceiver {
  readonly id: bigint;
  readonly url: string;
  readonly network: GrpcPeerNetwork;
  readonly log = new RecordingLog();
  readonly received: Message[] = [];
  readonly unreachables: bigint[] = [];
  readonly snapshots: SnapshotMessage[] = [];
  removedCount = 0;
  leases: LeaseResponder = {
    renewForPeer: (_ids, done) => done(undefined),
    timeToLiveForPeer: (_id, _keys, done) => done(undefined),
  };
  /** The next snapshot goes there; without it snapshots are not taken. */
  writer: RecordingWriter | undefined;
  readonly #web: MemoryWeb;
  readonly #connections = new Set<ServerConnection>();

  constructor(web: MemoryWeb, id: bigint, options: Partial<PeerNetworkOptions> = {}) {
    this.id = id;
    this.url = `http://member-${id}:2380`;
    this.#web = web;
    this.network = new GrpcPeerNetwork({
      self: { clusterId: CLUSTER_ID, memberId: id, version: '0.0.1', peerUrls: [this.url] },
      remotes: [],
      connect: web.connect,
      clock: web.clock,
      random: randomOf(1000 * Number(id) + web.lives),
      log: this.log,
      checksum: TEST_CHECKSUM,
      electionMs: ELECTION_MS,
      entryBytesMax: 1_572_864,
      ...options,
    });
    web.listen(this.url, (stream) => {
      const connection: ServerConnection = new ServerConnection(stream, {
        services: this.network.services,
        clock: web.clock,
        maxRecvMessageBytes: this.network.messageBytesMax,
        maxConcurrentStreams: 16,
        keepalive: { minTimeMs: 0, permitWithoutStream: true, intervalMs: 5000, timeoutMs: 5000 },
        gunzip: () => undefined,
        onHandlerError: (error) => {
          throw error;
        },
        onConnectionClose: () => this.#connections.delete(connection),
      });
      this.#connections.add(connection);
    });
  }

  get asPeer(): Peer {
    return { id: this.id, peerUrls: [this.url] };
  }

  start(...others: readonly TestMember[]): this {
    this.network.start(this);
    this.network.setPeers(others.map((other) => other.asPeer));
    return this;
  }

  /** The process is gone. */
  kill(): void {
    this.#web.close(this.url);
    this.network.stop();
  }

  get kinds(): string[] {
    return this.received.map((message) => message.kind);
  }

  receive(message: Message): void {
    this.received.push(message);
  }

  beginSnapshot(message: SnapshotMessage): SnapshotWriter | undefined {
    if (this.writer !== undefined) this.snapshots.push(message);
    return this.writer;
  }

  unreachable(peer: bigint): void {
    this.unreachables.push(peer);
  }

  removed(): void {
    this.removedCount++;
  }
}

/** Two members that know each other, connected. */
export function pairOf(web: MemoryWeb): [TestMember, TestMember] {
  const a = new TestMember(web, 1n);
  const b = new TestMember(web, 2n);
  a.start(b);
  b.start(a);
  web.run(20);
  return [a, b];
}
