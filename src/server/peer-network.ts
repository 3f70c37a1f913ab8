/**
 * The network between members, as a member sees it. `peer` goes over gRPC, the simulator over a network that it
 * breaks. Messages may get lost, come late, twice, or in another order: raft is made for that; but proposals come once
 * at the most, for their callers wait for one outcome. Never delivered are messages of another cluster, for another
 * member, or of a member that was removed.
 */
import type { Message, SnapshotMessage } from '../raft/index.js';
import type { EtcdPeers } from '../state-machine/index.js';
import type { Refusal, StateHash } from '../wire/index.js';
import type { LeaseForwarder, LeaseResponder } from './lease/lease-forwarder.js';

/** Another member and where it listens for its peers. */
export interface Peer {
  readonly id: bigint;
  readonly peerUrls: readonly string[];
}

export interface PeerNetwork {
  /** Begins to deliver. Once, before anything else. */
  start(receiver: PeerReceiver): void;
  /** Replaces the peers (all members but this one); connections to others end soon. */
  setPeers(peers: readonly Peer[]): void;
  /** Removed members are refused, with that reason. */
  setRemoved(ids: ReadonlySet<bigint>): void;
  /**
   * Hands over a message, which is immutable from here on; no snapshots. Never throws and never waits: what a slow peer's
   * bounded queue does not hold is dropped and reported as unreachable. Heartbeats, votes and their answers never wait
   * behind entries.
   */
  send(message: Message): void;
  /**
   * Sends a snapshot with its bytes, on a stream of its own. `done` is called once: true when the peer has taken the
   * whole of it. Ends `body`.
   */
  sendSnapshot(message: SnapshotMessage, body: SnapshotReader, done: (ok: boolean) => void): void;
  /** Since when the peer is connected, on the member's clock; undefined while it is not. */
  connectedSince(peer: bigint): number | undefined;
  /** What the peer ran when it last connected; undefined if it has not. Without this method all are Quoin's. */
  programOf?(peer: bigint): 'quoin' | 'etcd' | undefined;
  /** The way to the leader for questions about leases; without it a member that does not lead cannot answer them. */
  readonly leases?: LeaseForwarder;
  /** Further questions between members of etcd's; undefined where the log carries the answers. */
  readonly questions?: MemberQuestions | undefined;
  /** Delivers nothing any more and closes all connections. */
  stop(): void;
}

/** The member, as its network sees it. Calls come between turns of the member, never from within `send`. */
export interface PeerReceiver {
  /** `isEtcds`: proposals that came from another member by etcd's protocol are in etcd's words. */
  receive(message: Message, isEtcds?: boolean): void;
  /** Takes a snapshot's bytes; undefined if it cannot now (one is under way): the sender will try again. */
  beginSnapshot(message: SnapshotMessage): SnapshotWriter | undefined;
  /** The last messages to the peer are lost for sure. */
  unreachable(peer: bigint): void;
  /** A peer said that this member was removed from the cluster. */
  removed(): void;
  /** Answers, while this member leads, what the others ask about leases. */
  readonly leases?: LeaseResponder;
  /** Told which program each peer runs, before any of its messages is delivered. */
  readonly etcdPeers?: Pick<EtcdPeers, 'noteConnected' | 'noteFormer' | 'lastRelease'>;
  /** Answers {@link MemberQuestions}. */
  readonly answers?: MemberAnswers;
}

/** Questions to one other member. Without an answer (no connection, too late) `done` is called with undefined. */
export interface MemberQuestions {
  /** Has the leader promote a learner, with the client's token. */
  promote(
    leader: bigint,
    learner: bigint,
    token: string | undefined,
    done: (outcome: PromotionOutcome | undefined) => void,
  ): void;
  /** The peer's checksum of its keys at `revision`. */
  hashKv(peer: bigint, revision: number, done: (hash: StateHash | undefined) => void): void;
  versions(peer: bigint, done: (versions: MemberVersions | undefined) => void): void;
}

/** `refusal` is undefined if the learner votes now. */
export interface PromotionOutcome {
  readonly refusal: Refusal | undefined;
}

export interface MemberVersions {
  /** `major.minor.patch` of the member's program. */
  readonly server: string;
  /** Of the cluster, as far as the member knows. */
  readonly cluster: string | undefined;
}

export interface MemberAnswers {
  promoteForPeer(learner: bigint, done: (outcome: PromotionOutcome | undefined) => void): void;
  /** A refusal says that the revision is compacted, or not there yet. */
  hashKvForPeer(revision: number, done: (hash: StateHash | Refusal) => void, isForEtcd?: boolean): void;
}

/** A state as a sequence of chunks; pulled, so that a slow receiver holds back the reader. */
export interface SnapshotReader {
  /** The next chunk, which stays as it is until the next call; undefined at the end. */
  next(): Promise<Uint8Array | undefined>;
  /** Gives up what is held open; may be called at any time, also after the end. */
  close(): void;
}

/** The receiving end of a snapshot. `write` calls do not overlap. */
export interface SnapshotWriter {
  write(chunk: Uint8Array): Promise<void>;
  /** All has arrived, unharmed as far as the transport knows. Rejects if the content is not what it should be. */
  finish(): Promise<void>;
  /** It will not be finished. */
  abort(): void;
}

/**
 * True if a leader may count on a peer. `recentActive` alone is not enough: raft resets it once an election time-out.
 */
export function isWithinReach(network: PeerNetwork, { id, recentActive }: PeerActivity): boolean {
  return recentActive || network.connectedSince(id) !== undefined;
}

interface PeerActivity {
  readonly id: bigint;
  readonly recentActive: boolean;
}

/** The network of a member that has no peers. */
export const NO_NETWORK: PeerNetwork = {
  start: () => {},
  setPeers: () => {},
  setRemoved: () => {},
  send: () => {},
  sendSnapshot: (_message, body, done) => {
    body.close();
    done(false);
  },
  connectedSince: () => undefined,
  stop: () => {},
};
