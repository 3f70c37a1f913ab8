/** The simulated network as one member process sees it. */

import { assert, ByteWriter, copyOf } from '../../../base/stdx/index.ts';
import { readRaftMessage, writeRaftMessage } from '../../../member/peer/index.ts';
import type {
  FailoverNetwork,
  LeaseForwarder,
  MemberRequests,
  Peer,
  PeerNetwork,
  PeerReceiver,
  SnapshotReader,
  SnapshotWriter,
} from '../../../member/server/index.ts';
import type { Message, SnapshotMessage } from '../../../raft/index.ts';
import type { Machine } from './machine.ts';
import { type MessageParcel, messageIn, type NoticeParcel, type Parcel } from './parcel.ts';
import { SimFailover } from './sim-failover.ts';
import type { Listener, SimNetwork } from './sim-network.ts';
import { SnapshotTransfer } from './snapshot-transfer.ts';

/** The sender; a real transport learns it when a connection begins. */
export interface Identity {
  readonly clusterId: bigint;
  readonly memberId: bigint;
  /** Peers that it may speak to before it knows the members. */
  readonly remotes: readonly Peer[];
  etcdVersion(): string;
}

/** Lets the checks see every message between members. */
export type Eavesdropper = (message: Message) => void;

const REPORT_MS_MAX = 50;
const CALL_TIMEOUT_MS = 2000;
/** The size of a request or a response. */
const CALL_BYTES = 100;

function isUrgent(message: Message): boolean {
  return message.kind !== 'append' && message.kind !== 'propose';
}

const out = new ByteWriter(1024);

/** etcd's encoding has no joint configurations, which the Lab shows. */
export function encodeMessage(message: Message): Uint8Array {
  out.reset();
  writeRaftMessage(out, message);
  return copyOf(out.buf, 0, out.len);
}

export class SimPeerNetwork implements PeerNetwork, Listener {
  readonly machine: Machine;
  readonly openedAt: number;
  readonly leases: LeaseForwarder = {
    renew: (leader, ids, done) =>
      this.#call(leader, done, (there, back) => there.leases?.renewForPeer(ids, back)),
    timeToLive: (leader, id, keys, done) =>
      this.#call(leader, done, (there, back) => there.leases?.timeToLiveForPeer(id, keys, back)),
  };
  readonly queries: MemberRequests;
  readonly #network: SimNetwork;
  readonly #eavesdrop: Eavesdropper;
  readonly #failover: SimFailover;
  readonly #peers = new Map<bigint, number>();
  /**
   * Members that have sent something here, or were named at the start: they can be answered even if the member does not
   * know them.
   */
  readonly #guests = new Map<bigint, number>();
  #removed: ReadonlySet<bigint> = new Set();
  #receiver: PeerReceiver | undefined;
  #stopped = false;

  readonly #clusterId: bigint;
  readonly #memberId: bigint;

  constructor(network: SimNetwork, machine: Machine, self: Identity, eavesdrop: Eavesdropper) {
    this.queries = this.#requests(self.etcdVersion);
    this.#network = network;
    this.machine = machine;
    this.#clusterId = self.clusterId;
    this.#memberId = self.memberId;
    for (const peer of self.remotes) this.#enter(this.#guests, peer);
    this.openedAt = network.queue.now;
    this.#eavesdrop = eavesdrop;
    this.#failover = new SimFailover({
      network,
      machine,
      clusterId: self.clusterId,
      addressOf: (peer) => this.#addressOf(peer),
      receiver: () => this.responder()?.failover,
    });
  }

  get knowsFailover(): boolean {
    return this.#receiver?.failover !== undefined;
  }

  get priority(): number | undefined {
    return this.#receiver?.failover?.priority;
  }

  get failover(): FailoverNetwork | undefined {
    return this.knowsFailover ? this.#failover : undefined;
  }

  start(receiver: PeerReceiver): void {
    assert(this.#receiver === undefined, 'a network is started once');
    this.#receiver = receiver;
    this.#network.listen(this.machine.address, this);
  }

  setPeers(peers: readonly Peer[]): void {
    this.#peers.clear();
    for (const peer of peers) this.#enter(this.#peers, peer);
  }

  #enter(book: Map<bigint, number>, { id, peerUrls }: Peer): void {
    const address = peerUrls.map((url) => this.#network.addressOf(url)).find((each) => each !== undefined);
    if (address !== undefined) book.set(id, address);
  }

  #addressOf(id: bigint): number | undefined {
    return this.#peers.get(id) ?? (this.#removed.has(id) ? undefined : this.#guests.get(id));
  }

  setRemoved(ids: ReadonlySet<bigint>): void {
    this.#removed = ids;
  }

  send(message: Message): void {
    assert(message.kind !== 'snapshot', 'snapshots travel on streams of their own');
    this.#eavesdrop(message);
    const to = this.#addressOf(message.to);
    if (this.#stopped || to === undefined) return;
    const boundTerm = message.kind === 'propose' ? message.boundTerm : undefined;
    if (boundTerm !== undefined && this.failover?.routeTo(message.to) !== 'bound') return;
    const parcel = {
      clusterId: this.#clusterId,
      from: this.machine.address,
      bytes: encodeMessage(message),
      boundTerm,
    };
    // A duplicated proposal would be applied twice. The real transport never resends, so this cannot happen.
    const isRepeatable = message.kind !== 'propose';
    if (!this.#network.transmit(to, parcel, isUrgent(message), isRepeatable)) this.#maybeReport(message.to);
  }

  sendSnapshot(message: SnapshotMessage, body: SnapshotReader, done: (ok: boolean) => void): void {
    this.#eavesdrop(message);
    const to = this.#addressOf(message.to);
    const receiver = to === undefined ? undefined : this.#network.listenerAt(to);
    const isCut = to !== undefined && this.#network.isCut(this.machine.address, to);
    if (this.#stopped || receiver === undefined || isCut) {
      body.close();
      this.machine.later(1, 'snapshot-failed', () => done(false));
      return;
    }
    const bytes = encodeMessage(message);
    new SnapshotTransfer({
      network: this.#network,
      sender: this.machine,
      receiver,
      bytes,
      body,
      done,
    }).start();
  }

  connectedSince(peer: bigint): number | undefined {
    const to = this.#peers.get(peer);
    if (to === undefined || this.#stopped) return undefined;
    const since = this.#network.connectedSince(this.machine.address, to);
    return since === undefined ? undefined : this.machine.localTime() - (this.#network.queue.now - since);
  }

  /** All simulated members run the same version. */
  #requests(version: () => string): MemberRequests {
    return {
      promote: (leader, learner, _token, done) =>
        this.#call(leader, done, (there, back) => there.answers?.promoteForPeer(learner, back)),
      hashKv: (peer, revision, done) =>
        this.#call(peer, done, (there, back) =>
          there.answers?.hashKvForPeer(revision, (hash) => back('message' in hash ? undefined : hash)),
        ),
      versions: (peer, done) =>
        this.#call(peer, done, (_there, back) => back({ server: version(), cluster: version() })),
    };
  }

  /** Sends a request and returns its response, if both arrive. */
  #call<T>(
    peer: bigint,
    done: (response: T | undefined) => void,
    ask: (there: PeerReceiver, back: (response: T | undefined) => void) => void,
  ): void {
    const network = this.#network;
    const from = this.machine.address;
    const to = this.#addressOf(peer);
    let isDone = false;
    const settle = (response: T | undefined): void => {
      if (isDone || network.listenerAt(from) !== this) return;
      isDone = true;
      done(response);
    };
    this.machine.later(CALL_TIMEOUT_MS, 'call-timeout', () => settle(undefined));
    if (this.#stopped || to === undefined) return;
    network.queue.after(network.transitMs(from, to, CALL_BYTES), 'call', () => {
      const there = network.isCut(from, to) ? undefined : network.listenerAt(to);
      there?.machine.whenAwake('call', () => {
        const responder = there.responder();
        if (responder === undefined) return;
        ask(responder, (response) => {
          network.queue.after(network.transitMs(to, from, CALL_BYTES), 'call-answer', () => {
            if (!network.isCut(to, from)) this.machine.whenAwake('call-answer', () => settle(response));
          });
        });
      });
    });
  }

  responder(): PeerReceiver | undefined {
    return this.#stopped ? undefined : this.#receiver;
  }

  /** Its process is gone. Without power, nothing tells the peers. */
  die(hasPower: boolean): void {
    this.stop();
    if (!hasPower || !this.knowsFailover) return;
    for (const address of this.#peers.values())
      this.#network.listenerAt(address)?.noteExit(this, this.#memberId);
  }

  noteExit(process: Listener, memberId: bigint): void {
    const isPeer = this.#peers.get(memberId) === process.machine.address;
    if (isPeer && this.knowsFailover) this.#failover.noteExit(process, memberId);
  }

  stop(): void {
    this.#stopped = true;
    const { address } = this.machine;
    if (this.#network.listenerAt(address) === this) this.#network.listen(address, undefined);
  }

  /** A message has reached this machine. */
  arrive(parcel: Parcel): void {
    if (parcel.clusterId !== this.#clusterId) return;
    this.machine.whenAwake('message', () => {
      if (this.#stopped) return;
      if ('notice' in parcel) this.#receiveNotice(parcel);
      else this.#receiveMessage(parcel);
    });
  }

  #receiveNotice({ notice }: NoticeParcel): void {
    if (this.knowsFailover && notice.to === this.#memberId && !this.#removed.has(notice.from))
      this.#receiver?.failover?.notice(notice);
  }

  #receiveMessage(parcel: MessageParcel): void {
    const { from, boundTerm } = parcel;
    const message = messageIn(parcel);
    if (message.to !== this.#memberId) return;
    // It was meant for an earlier process, and this one might relay it.
    if (boundTerm !== undefined && !this.knowsFailover) return;
    if (this.#removed.has(message.from)) {
      this.#network.listenerAt(from)?.refuse(message.from);
      return;
    }
    if (!this.#peers.has(message.from)) this.#guests.set(message.from, from);
    this.#failover.noteHeard(from);
    this.#receiver?.receive(message);
  }

  /** The receiver of a snapshot's stream; undefined: not now. */
  beginSnapshot(bytes: Uint8Array): SnapshotWriter | undefined {
    const message = readRaftMessage(copyOf(bytes));
    assert(message.kind === 'snapshot', 'a snapshot stream begins with its message');
    const isMine = !this.#stopped && message.to === this.#memberId && !this.#removed.has(message.from);
    return isMine ? this.#receiver?.beginSnapshot(message) : undefined;
  }

  /** Called when another member rejects this one because it was removed. */
  refuse(memberId: bigint): void {
    if (memberId !== this.#memberId) return;
    this.machine.later(1, 'removed', () => {
      if (!this.#stopped) this.#receiver?.removed();
    });
  }

  #maybeReport(peer: bigint): void {
    const { prng, options } = this.#network;
    if (!prng.chance(options.reportChance)) return;
    this.machine.later(prng.float() * REPORT_MS_MAX, 'unreachable', () => {
      if (!this.#stopped) this.#receiver?.unreachable(peer);
    });
  }
}
