/** Members on loopback ports of their own, each a network with its peer port, and a record of its messages. */

import { parseMemberUrl } from '../../../src/embed/config/urls.js';
import { PeerListeners } from '../../../src/embed/listeners/peer-listener.js';
import { peerEndpoints } from '../../../src/embed/peer-endpoints.js';
import type { PeerNetworkParts, ServedPeerNetwork } from '../../../src/embed/peer-network.js';
import { createHttpServer } from '../../../src/node/http/http-server.js';
import { ReloadingFiles } from '../../../src/node/tls/reloading-files.js';
import type { LogSink } from '../../../src/platform/index.js';
import { EntryKind, type Message, type SnapshotMessage } from '../../../src/raft/index.js';
import type {
  LeaseResponder,
  MemberResponder,
  PeerReceiver,
  PromotionOutcome,
  SnapshotWriter,
} from '../../../src/server/index.js';
import { encodeLeaseKeys, Reason } from '../../../src/wire/index.js';
import { TestAuthority } from '../../harness/index.js';

export const CLUSTER_ID = 0xabcdef0123456789n;
const ELECTION_MS = 1000;
const SILENT: LogSink = { log: () => {} };

/** Answers for learners 0 (from a member that does not lead), 1, 2 and so on. */
const promotions: readonly (PromotionOutcome | undefined)[] = [
  undefined,
  { refusal: undefined },
  { refusal: Reason.MEMBER_NOT_FOUND },
  // As it comes out of the log: another object.
  { refusal: { ...Reason.MEMBER_NOT_LEARNER } },
  { refusal: Reason.LEARNER_NOT_READY },
];

export class SocketMember<Network extends ServedPeerNetwork = ServedPeerNetwork> implements PeerReceiver {
  readonly id: bigint;
  readonly port: number;
  readonly url: string;
  readonly network: Network;
  readonly received: Message[] = [];
  readonly unreachables: bigint[] = [];
  readonly chunks: Uint8Array[] = [];
  readonly snapshots: SnapshotMessage[] = [];
  finished = 0;
  removedCount = 0;
  readonly leases: LeaseResponder = {
    renewForPeer: (ids, done) => done(ids.map(Number)),
    timeToLiveForPeer: (id, keys, done) =>
      done({
        ttl: Number(id),
        grantedTtl: 60,
        keys: keys ? [{ bytes: encodeLeaseKeys([Uint8Array.of(7)]), block: undefined }] : [],
      }),
  };
  readonly answers: MemberResponder = {
    promoteForPeer: (learner, done) => done(promotions[Number(learner)]),
    hashKvForPeer: (revision, done) =>
      done(
        revision > 100 ? Reason.FUTURE_REVISION : { revision: 100, compactRevision: -1, hash: 4_000_000_000 },
      ),
  };
  #waiting: (() => boolean) | undefined;
  #resolve: (() => void) | undefined;
  readonly #listeners: PeerListeners;
  readonly #clusterId: bigint;

  constructor(
    id: bigint,
    port: number,
    open: (parts: PeerNetworkParts) => Network,
    options: MemberOptions = {},
  ) {
    this.id = id;
    this.port = port;
    const { tls, clusterId = CLUSTER_ID } = options;
    this.url = `${tls === undefined ? 'http' : 'https'}://127.0.0.1:${port}`;
    this.#clusterId = clusterId;
    const config = {
      electionMs: ELECTION_MS,
      maxRequestBytes: 1_572_864,
      advertisePeerUrls: [this.url],
      listenPeerUrls: [parseMemberUrl(this.url)],
    };
    this.network = open({
      config,
      clusterId,
      memberId: id,
      remotes: [],
      log: SILENT,
      tls,
    });
    this.#listeners = new PeerListeners(config, tls, SILENT);
  }

  async open(others: readonly Pick<SocketMember, 'id' | 'url'>[]): Promise<this> {
    await this.#listeners.bind();
    this.network.start(this);
    this.network.setPeers(others.map(({ id, url }) => ({ id, peerUrls: [url] })));
    const members = [this, ...others].map(({ id, url }) => ({
      id,
      name: `m${id}`,
      peerUrls: [url],
      clientUrls: id === 1n ? ['http://client:1'] : [],
      isLearner: id === 3n,
    }));
    this.#listeners.serve({
      services: this.network.services,
      messageBytesMax: this.network.messageBytesMax,
      http: createHttpServer(
        peerEndpoints({
          version: '3.6.0',
          clusterId: this.#clusterId,
          members: () => members,
          clusterVersion: () => '3.5.0',
          isDowngrading: (done) => done(false),
          judgeAdmin: (_, done) => done(undefined),
          network: this.network,
        }),
      ),
      onHandlerError: (error) => {
        throw error;
      },
    });
    return this;
  }

  async close(): Promise<void> {
    this.network.stop();
    await this.#listeners.close();
  }

  /** Resolves once a condition holds, looked at whenever something arrives. */
  until(condition: () => boolean): Promise<void> {
    if (condition()) return Promise.resolve();
    this.#waiting = condition;
    return new Promise((resolve) => {
      this.#resolve = resolve;
    });
  }

  receive(message: Message): void {
    this.received.push(message);
    this.#look();
  }

  beginSnapshot(message: SnapshotMessage): SnapshotWriter {
    this.snapshots.push(message);
    return {
      write: async (chunk) => {
        this.chunks.push(chunk);
      },
      finish: async () => {
        this.finished++;
      },
      abort: () => {},
    };
  }

  unreachable(peer: bigint): void {
    this.unreachables.push(peer);
    this.#look();
  }

  removed(): void {
    this.removedCount++;
    this.#look();
  }

  #look(): void {
    if (this.#waiting?.() !== true) return;
    this.#waiting = undefined;
    this.#resolve?.();
  }
}

export interface MemberOptions {
  readonly tls?: ReloadingFiles;
  readonly clusterId?: bigint;
}

export function heartbeat(from: bigint, to: bigint, commit: number): Message {
  return { kind: 'heartbeat', from, to, term: 1, commit, readRound: 0 };
}

export function append(from: bigint, to: bigint, index: number, data: Uint8Array): Message {
  const entries = [{ index, term: 1, kind: EntryKind.NORMAL, data }];
  return { kind: 'append', from, to, term: 1, prevIndex: index - 1, prevTerm: 1, commit: 0, entries };
}

export async function connected(a: SocketMember, b: SocketMember): Promise<void> {
  while (a.network.connectedSince(b.id) === undefined || b.network.connectedSince(a.id) === undefined) {
    await new Promise((resolve) => setTimeout(resolve, 5));
  }
}

/** A certificate that members show one another, as flags have it, too. */
export async function peerTls(): Promise<{
  readonly files: ReloadingFiles;
  readonly flags: readonly string[];
}> {
  const authority = await TestAuthority.make('peers');
  const { cert, key } = await authority.issue();
  const settings = {
    certFile: cert,
    keyFile: key,
    clientCertFile: '',
    clientKeyFile: '',
    trustedCaFile: authority.ca,
    clientCertAuth: true,
    crlFile: '',
    allowedNames: [],
    allowedHostnames: [],
    skipClientSanVerification: false,
    isSelfSigned: false,
    versions: { min: 'TLSv1.2', max: 'TLSv1.3', ciphers: undefined },
  } as const;
  const flags = await authority.peerFlags();
  return { files: new ReloadingFiles(settings, SILENT), flags };
}
