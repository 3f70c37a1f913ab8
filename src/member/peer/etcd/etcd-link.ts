/**
 * The connections to one peer. The reader of a stream opens it, so this member opens two streams to read and writes to
 * the two that the peer opens. Until then, and for guests, each message is posted separately.
 */
import type { Message, MessageKind } from '../../../raft/index.js';
import type { FailoverReceiver, PeerNotice, ProposalRoute } from '../../server/index.js';
import {
  FAILOVER_FEATURE,
  FEATURES_HEADER,
  incarnationIn,
  LOCKS_FEATURE,
  PRIORITY_FEATURE,
  STALLS_FEATURE,
} from './admission.js';
import type { EtcdPeerEnvironment } from './environment.js';
import { REOPEN_MS } from './limits.js';
import { PostLane, type PostLaneOwner } from './post-lane.js';
import { Prober } from './prober.js';
import { RENEWALS_FEATURE } from './renew-batch.js';
import { type ListenerOwner, StreamListener } from './stream-listener.js';
import type { StreamKind, StreamSender } from './stream-sender.js';

const PASSED_ON: readonly MessageKind[] = ['propose', 'read-index', 'transfer-leader'];

export interface LinkOwner {
  /** Returns the peer's URLs in order of preference. */
  urlsOf(peer: bigint): readonly string[];
  /** True if the cluster itself lists the URL for the peer. */
  isVouchedFor(id: bigint, url: string): boolean;
  readonly failover: FailoverReceiver | undefined;
  onMessage(message: Message, instance: string | undefined): void;
  onConnected(peer: bigint, header: (name: string) => string | undefined, isRequest: boolean): void;
  onUnreachable(peer: bigint): void;
  onRemoved(): void;
  /** The peer has turned out to belong to another cluster incarnation. */
  onForeign(peer: bigint): void;
}

export class EtcdLink implements ListenerOwner, PostLaneOwner {
  readonly peer: bigint;
  /** The program that the peer ran when it last opened a stream. */
  program: 'quoin' | 'etcd' | undefined;
  /** The leader priority that the peer had when it last opened a stream. */
  peerPriority: number | undefined;
  /** The cluster incarnation that the peer last reported. */
  incarnation: string | undefined;
  /** The URLs that the peer announced when it last opened a stream. */
  streamUrls: readonly string[] = [];
  /** True if the peer announced batches of renewals when it last accepted a stream. */
  takesBatches = false;
  rewritesLocks = false;
  hidesStalls = false;
  readonly #env: EtcdPeerEnvironment;
  readonly #owner: LinkOwner;
  readonly #posts: PostLane;
  #listeners: Readonly<Record<StreamKind, StreamListener>> | undefined;
  #prober: Prober | undefined;
  readonly #senders: Partial<Record<StreamKind, StreamSender>> = {};
  #url: string | undefined;
  #wasActive = false;
  /** True if the reader of the latest `message` stream understands bound proposals and notices. */
  #knowsFailover = false;
  /** True if it also understands the notices of leader priorities. */
  #knowsPriorities = false;
  /** Defined from the end of such a stream until the next one. Posts reach the peer if it has responded since. */
  #outage: { readonly closedAt: number; peer: 'unknown' | 'asked' | 'reached' } | undefined;

  constructor(peer: bigint, env: EtcdPeerEnvironment, owner: LinkOwner) {
    this.peer = peer;
    this.#env = env;
    this.#owner = owner;
    this.#posts = new PostLane(env, this);
  }

  /** Opens the peer's streams. This is done for members, but not for guests. */
  listen(): void {
    this.#prober ??= new Prober(this.peer, this.#env, () => this.url);
    this.#listeners ??= {
      message: new StreamListener('message', this.peer, this.#env, this),
      msgapp: new StreamListener('msgapp', this.peer, this.#env, this),
    };
  }

  /** When both directions had a stream, or undefined while one of them has none. */
  get connectedSince(): number | undefined {
    const heard = this.#listeners?.message.openSince;
    const spoken = this.#senders.message?.openSince;
    return heard === undefined || spoken === undefined ? undefined : Math.max(heard, spoken);
  }

  /** The URL at which the peer was last reached, or else its first URL. */
  get url(): string | undefined {
    const urls = this.urls();
    return this.#url !== undefined && urls.includes(this.#url) ? this.#url : urls[0];
  }

  urls(): readonly string[] {
    return this.#owner.urlsOf(this.peer);
  }

  get wantsFailover(): boolean {
    return this.#owner.failover !== undefined;
  }

  get ownPriority(): number | undefined {
    return this.#owner.failover?.priority;
  }

  /** A posted message may reach a new process, of any release, so only a stream can carry what is bound to a term. */
  get route(): ProposalRoute {
    if (this.#outage !== undefined && this.#outage.peer !== 'reached') return 'wait';
    return this.#knowsFailover && this.#senders.message !== undefined ? 'bound' : 'unbound';
  }

  notify(notice: PeerNotice): void {
    if ((notice.kind === 'health' || notice.kind === 'handover') && !this.#knowsPriorities) return;
    if (notice.kind === 'lock-abandoned' && !this.rewritesLocks) return;
    if (this.route === 'bound' && !this.#endIfForeign()) this.#senders.message!.notify(notice);
  }

  /** Sends a message. Returns false if it is dropped. */
  send(message: Message): boolean {
    if (this.#endIfForeign()) return false;
    if (message.kind === 'propose' && message.boundTerm !== undefined && this.route !== 'bound') return false;
    const { msgapp, message: all } = this.#senders;
    const sender = message.kind === 'append' ? (msgapp ?? all) : all;
    return sender === undefined ? this.#posts.send(message) : sender.send(message);
  }

  /** Attaches a stream that the peer opened. It replaces any earlier one, whose last messages may be lost. */
  attach(sender: StreamSender, features: readonly string[]): void {
    const replaced = this.#senders[sender.kind];
    replaced?.close();
    this.#senders[sender.kind] = sender;
    this.hidesStalls = features.includes(STALLS_FEATURE);
    if (sender.kind === 'message') {
      this.#knowsFailover = features.includes(FAILOVER_FEATURE);
      this.#knowsPriorities = features.includes(PRIORITY_FEATURE);
      this.rewritesLocks = features.includes(LOCKS_FEATURE);
      if (this.#outage !== undefined) this.#owner.failover?.rerouted();
      this.#outage = undefined;
    }
    if (replaced !== undefined) this.#owner.onUnreachable(this.peer);
    this.wake();
    this.#noteActivity('');
  }

  /** Closes a stream that the peer no longer reads. */
  detach(sender: StreamSender, reason: string): void {
    sender.close();
    if (this.#senders[sender.kind] !== sender) return;
    delete this.#senders[sender.kind];
    this.#env.counters.of(this.peer).failedSends++;
    if (sender.kind === 'message' && this.#knowsFailover)
      this.#outage = { closedAt: this.#env.clock.now(), peer: 'unknown' };
    this.#owner.onUnreachable(this.peer);
    this.#noteActivity(reason);
  }

  /** The peer is known to be up, so streams that are backing off reconnect immediately. */
  wake(): void {
    this.#listeners?.message.wake();
    this.#listeners?.msgapp.wake();
  }

  /** Sends the queued messages before closing, because they may tell the peer that it was removed or should lead. */
  stop(): void {
    this.#prober?.stop();
    this.#posts.stop();
    this.#listeners?.message.stop();
    this.#listeners?.msgapp.stop();
    for (const sender of Object.values(this.#senders)) sender.end();
  }

  /** Accepts a message from a sender other than the peer only if it is of a kind that may be forwarded. */
  onMessage(message: Message, instance: string | undefined): void {
    if (this.#endIfForeign()) return;
    if (this.#outage?.peer === 'unknown') this.#askIfAlive();
    if (message.kind === 'propose' || message.kind === 'read-index') this.#senders.msgapp?.hurry();
    if (message.from === this.peer || PASSED_ON.includes(message.kind))
      this.#owner.onMessage(message, instance);
  }

  onNotice(notice: PeerNotice): void {
    if (notice.from === this.peer && !this.#endIfForeign()) this.#owner.failover?.notice(notice);
  }

  onOpen(url: string, header: (name: string) => string | undefined): void {
    this.#owner.onConnected(this.peer, header, false);
    this.incarnation = incarnationIn(header);
    this.#url = url;
    this.takesBatches = (header(FEATURES_HEADER) ?? '').split(',').includes(RENEWALS_FEATURE);
    this.wake();
    this.#noteActivity('');
  }

  onLost(wasOpen: boolean, reason: string): void {
    if (!wasOpen) {
      const fields = { 'peer-id': this.peer, 'peer-urls': this.urls(), error: reason };
      this.#env.log.warn(`connect ${this.peer}`, 'cannot connect to a peer', fields);
      if (reason.includes('ECONNREFUSED')) this.#noteRefused();
      return;
    }
    // An address that the peer has only announced may have been that of a clone.
    if (this.#url !== undefined && !this.#owner.isVouchedFor(this.peer, this.#url)) this.#url = undefined;
    this.#noteActivity(reason);
  }

  /** A silent peer may not be receiving either, so messages use new connections until it reopens its streams. */
  onSilent(reason: string): void {
    for (const sender of Object.values(this.#senders)) this.detach(sender, reason);
  }

  onRemoved(url: string): void {
    if (this.#owner.isVouchedFor(this.peer, url)) this.#owner.onRemoved();
  }

  onFailed(reason: string, url?: string): void {
    // A peer that does not know this member opens no stream and accepts none, so only posts can find its working URL.
    if (url !== undefined && url === this.url && this.#listeners?.message.openSince === undefined) {
      const urls = this.urls();
      this.#url = urls[(urls.indexOf(url) + 1) % urls.length];
    }
    this.#env.counters.of(this.peer).failedSends++;
    this.#env.log.warn(`post ${this.peer}`, 'failed to send a message to a peer', {
      'peer-id': this.peer,
      error: reason,
    });
    this.#owner.onUnreachable(this.peer);
  }

  /** Only a peer that knows failover has an outage. An etcd leader that was deposed early would go on renewing leases. */
  #noteRefused(): void {
    const { message, msgapp } = this.#listeners!;
    const isOpen = (message.openSince ?? msgapp.openSince ?? this.#senders.msgapp) !== undefined;
    if (this.#outage === undefined || isOpen) return;
    const { closedAt } = this.#outage;
    this.#outage = { closedAt, peer: 'unknown' };
    this.#owner.failover?.refused(this.peer, closedAt);
  }

  /** A message proves nothing, because the last ones of a dead peer may arrive long after its stream has closed. */
  #askIfAlive(): void {
    const outage = this.#outage!;
    if (this.#prober === undefined || this.#env.clock.now() - outage.closedAt < REOPEN_MS) return;
    outage.peer = 'asked';
    this.#prober.probe((hasResponded) => {
      outage.peer = hasResponded ? 'reached' : 'unknown';
      if (hasResponded) this.#owner.failover?.rerouted();
    });
  }

  /** This member may have had no incarnation yet when a stream was opened, in either direction. */
  #endIfForeign(): boolean {
    const isForeign = this.#env.incarnation?.differsFrom(this.incarnation) === true;
    if (isForeign) this.#owner.onForeign(this.peer);
    return isForeign;
  }

  #noteActivity(reason: string): void {
    const isActive = this.connectedSince !== undefined;
    if (isActive === this.#wasActive) return;
    this.#wasActive = isActive;
    if (!isActive) this.#env.counters.of(this.peer).disconnections++;
    if (isActive) this.#env.log.note('peer became active', { 'peer-id': this.peer, url: this.url });
    else
      this.#env.log.warn(`inactive ${this.peer}`, 'peer became inactive', {
        'peer-id': this.peer,
        error: reason,
      });
  }
}
