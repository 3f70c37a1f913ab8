/**
 * The connections to one peer. The reader of a stream opens it, so this member opens two streams to read and writes to
 * the two that the peer opens. Until then, and for guests, each message is posted separately.
 */
import type { Message, MessageKind } from '../../../raft/index.ts';
import type { FailoverReceiver, PeerNotice, ProposalRoute } from '../../server/index.ts';
import {
  DETOURS_FEATURE,
  FAILOVER_FEATURE,
  FEATURES_HEADER,
  incarnationIn,
  LOCKS_FEATURE,
  PRIORITY_FEATURE,
  STALLS_FEATURE,
} from './admission.ts';
import type { EtcdPeerEnvironment } from './environment.ts';
import { REOPEN_MS } from './limits.ts';
import { PostLane, type PostLaneOwner } from './post-lane.ts';
import { type ProbedLink, Prober } from './prober.ts';
import { RENEWALS_FEATURE } from './renew-batch.ts';
import { type ListenerOwner, StreamListener } from './stream-listener.ts';
import type { StreamKind, StreamSender } from './stream-sender.ts';

const KEY_BYTES = 16;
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

export class EtcdLink implements ListenerOwner, PostLaneOwner, ProbedLink {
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
  /** Undefined until a stream has opened in either direction. */
  knowsDetours: boolean | undefined;
  /** The link to the member through which this one's requests reach the peer. */
  relay: EtcdLink | undefined;
  /** The member through which the peer last opened a stream. */
  peerRelay: bigint | undefined;
  /** The keys with which the peer may use this member as a relay, and this member the peer. */
  readonly ownKey: string;
  peerKey: string | undefined;
  /** True if something other than silence suggests that the route is broken, until a search begins. */
  isSuspected = false;
  /** True if the last direct connection failed for a certificate. A detour must not get around that. */
  isDistrusted = false;
  /** The recent time of a round trip on the direct link, without outliers. */
  roundTripMs = 0;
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
  /** True if it also drops the proposals that it has already. */
  #takesRepeats = false;
  /** Defined from the end of such a stream until the next one. Posts reach the peer if it has responded since. */
  #outage: { readonly closedAt: number; peer: 'unknown' | 'asked' | 'reached' } | undefined;

  constructor(peer: bigint, env: EtcdPeerEnvironment, owner: LinkOwner) {
    this.peer = peer;
    this.#env = env;
    this.#owner = owner;
    this.#posts = new PostLane(env, this);
    this.ownKey = env.random.bytes(KEY_BYTES).toHex();
  }

  /** Opens the peer's streams. This is done for members, but not for guests. */
  listen(): void {
    this.#prober ??= new Prober(this.#env, this);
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

  get hasOpenStream(): boolean {
    return (this.#listeners?.message.openSince ?? this.#listeners?.msgapp.openSince) !== undefined;
  }

  /** True if both streams from the peer have brought something since then. */
  isHeardSince(time: number): boolean {
    return this.#listeners!.message.isHeardSince(time) && this.#listeners!.msgapp.isHeardSince(time);
  }

  /** See {@link StreamListener.missedSince}. */
  missedSince(dueSince: Readonly<Record<StreamKind, number>>): number {
    const { message, msgapp } = this.#listeners!;
    return Math.min(message.missedSince(dueSince.message), msgapp.missedSince(dueSince.msgapp));
  }

  /** A peer that has not connected yet may, because its relay knows what it runs. */
  get mayTakeDetours(): boolean {
    return this.#listeners !== undefined && this.knowsDetours !== false;
  }

  /** True if the link can be one half of a detour: it is direct, connected, and to an address in the member list. */
  get takesPartInDetours(): boolean {
    const isDirect = this.relay === undefined && this.peerRelay === undefined;
    return (
      this.knowsDetours === true &&
      isDirect &&
      this.connectedSince !== undefined &&
      this.#owner.isVouchedFor(this.peer, this.url ?? '')
    );
  }

  /** The member on which the link depends, in either direction. */
  get relayId(): bigint | undefined {
    return this.relay?.peer ?? (this.#senders.message && this.peerRelay);
  }

  /** Anybody can announce a URL, so only one from the member list gets the key. */
  keyFor(url: string): string | undefined {
    const mayHaveKey =
      this.wantsFailover && this.relay === undefined && this.#owner.isVouchedFor(this.peer, url);
    return mayHaveKey ? this.ownKey : undefined;
  }

  /** Opens new streams, directly at `url` or through a relay. */
  reroute(url: string, relay: EtcdLink | undefined): void {
    this.relay = relay;
    this.#listeners?.message.reopen(url);
    this.#listeners?.msgapp.reopen(url);
    this.#url = url;
  }

  /** The peer doubts its streams, so it gets a keepalive on each. */
  showStreams(): void {
    for (const sender of Object.values(this.#senders)) sender.signOfLife();
  }

  /** `problem` is undefined if a direct connection has worked. */
  noteDirectOutcome(problem: string | undefined): void {
    this.isDistrusted = problem !== undefined && /certificate|x509/i.test(problem);
  }

  onProbed(ms: number | undefined): void {
    this.isSuspected = ms === undefined;
    if (ms !== undefined && this.relay === undefined)
      this.roundTripMs = Math.min(ms, 2 * this.roundTripMs || ms);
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

  get takesRepeats(): boolean {
    return this.#takesRepeats && this.route === 'bound';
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
    this.knowsDetours = features.includes(DETOURS_FEATURE);
    if (sender.kind === 'message') {
      this.#takesRepeats = this.knowsDetours;
      this.#knowsFailover = features.includes(FAILOVER_FEATURE);
      this.#knowsPriorities = features.includes(PRIORITY_FEATURE);
      this.rewritesLocks = features.includes(LOCKS_FEATURE);
      this.#outage = undefined;
      this.#owner.failover?.reopened(this.peer, 'to');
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
    const features = (header(FEATURES_HEADER) ?? '').split(',');
    this.takesBatches = features.includes(RENEWALS_FEATURE);
    this.knowsDetours = features.includes(DETOURS_FEATURE);
    if (this.relay === undefined) this.noteDirectOutcome(undefined);
    if (this.knowsDetours) this.#owner.failover?.reopened(this.peer, 'from');
    this.wake();
    this.#noteActivity('');
  }

  onLost(wasOpen: boolean, reason: string): void {
    if (!wasOpen) {
      const fields = { 'peer-id': this.peer, 'peer-urls': this.urls(), error: reason };
      this.#env.log.warn(`connect ${this.peer}`, 'cannot connect to a peer', fields);
      if (this.relay !== undefined) return;
      this.noteDirectOutcome(reason);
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
    if (this.#outage === undefined || this.hasOpenStream || this.#senders.msgapp !== undefined) return;
    const { closedAt } = this.#outage;
    this.#outage = { closedAt, peer: 'unknown' };
    this.#owner.failover?.refused(this.peer, closedAt);
  }

  /** A message proves nothing, because the last ones of a dead peer may arrive long after its stream has closed. */
  #askIfAlive(): void {
    const outage = this.#outage!;
    // A posted write would overtake the lost ones, and could not be repeated itself.
    const waitMs = this.#takesRepeats ? this.#env.electionMs : REOPEN_MS;
    if (this.#prober === undefined || this.#env.clock.now() - outage.closedAt < waitMs) return;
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
