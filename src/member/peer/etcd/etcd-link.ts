/**
 * The connections to one peer. The reader of a stream opens it, so this member opens two streams to read and writes to
 * the two that the peer opens. Until then, and for guests, each message is posted separately.
 */
import type { Failure } from '../../../base/platform/index.ts';
import type { Message, MessageKind } from '../../../raft/index.ts';
import type { FailoverReceiver, PeerNotice, ProposalRoute } from '../../server/index.ts';
import { incarnationIn } from './admission.ts';
import type { Announcement } from './announcement.ts';
import { LinkRoute } from './detour/link-route.ts';
import type { EtcdPeerEnvironment } from './environment.ts';
import { hasExtensions } from './features.ts';
import { Outage } from './outage.ts';
import { PostLane, type PostLaneOwner } from './post-lane.ts';
import { type ProbedLink, Prober } from './prober.ts';
import { type ListenerOwner, StreamListener } from './stream-listener.ts';
import type { StreamKind, StreamSender } from './stream-sender.ts';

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
  readonly route: LinkRoute<EtcdLink>;
  /** The cluster incarnation that the peer last reported. */
  incarnation: string | undefined;
  readonly #env: EtcdPeerEnvironment;
  readonly #owner: LinkOwner;
  readonly #posts: PostLane;
  #listeners: Readonly<Record<StreamKind, StreamListener>> | undefined;
  #prober: Prober | undefined;
  readonly #senders: Partial<Record<StreamKind, StreamSender>> = {};
  #url: string | undefined;
  #wasActive = false;
  #announced: Announcement | undefined;
  #hasExtensions: boolean | undefined;
  #takesBatches = false;
  /** True if the reader of the latest `message` stream has the extensions. Its successor may be another program. */
  #readsExtensions = false;
  /** Defined from the end of such a stream until the next one. */
  #outage: Outage | undefined;

  constructor(peer: bigint, env: EtcdPeerEnvironment, owner: LinkOwner) {
    this.peer = peer;
    this.#env = env;
    this.#owner = owner;
    this.#posts = new PostLane(env, this);
    this.route = new LinkRoute(env.random);
  }

  /** What the peer said when it last opened a stream. */
  get announced(): Announcement | undefined {
    return this.#announced;
  }

  /** Whether the peer had Quoin's extensions when a stream last opened, in either direction. Undefined until then. */
  get hasExtensions(): boolean | undefined {
    return this.#hasExtensions;
  }

  get takesBatches(): boolean {
    return this.#takesBatches;
  }

  /** The peer has no endpoint for batches of renewals after all, until it next accepts a stream. */
  noteBatchRefused(): void {
    this.#takesBatches = false;
  }

  noteAnnouncement(announced: Announcement): void {
    this.#announced = announced;
    // The peer has found the link broken, perhaps by a packet that is too large for it.
    if (announced.relay !== undefined && this.route.relay === undefined) this.route.isSuspected = true;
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
    return this.#listeners !== undefined && this.#hasExtensions !== false;
  }

  /** True if the link can be one half of a detour: it is direct, connected, and to an address in the member list. */
  get takesPartInDetours(): boolean {
    const isDirect = this.route.relay === undefined && this.#announced?.relay === undefined;
    return (
      this.#hasExtensions === true &&
      isDirect &&
      this.connectedSince !== undefined &&
      this.#owner.isVouchedFor(this.peer, this.url ?? '')
    );
  }

  /** The member on which the link depends, in either direction. */
  get relayId(): bigint | undefined {
    return this.route.relay?.peer ?? (this.#senders.message && this.#announced?.relay);
  }

  /** Anybody can announce a URL, so only one from the member list gets the key. */
  keyFor(url: string): string | undefined {
    const mayHaveKey =
      this.wantsFailover && this.route.relay === undefined && this.#owner.isVouchedFor(this.peer, url);
    return mayHaveKey ? this.route.ownKey : undefined;
  }

  /** Opens new streams, directly at `url` or through a relay. */
  reroute(url: string, relay: EtcdLink | undefined): void {
    this.route.relay = relay;
    this.#listeners?.message.reopen(url);
    this.#listeners?.msgapp.reopen(url);
    this.#url = url;
  }

  /** The peer doubts its streams, so it gets a keepalive on each. */
  showStreams(): void {
    for (const sender of Object.values(this.#senders)) sender.signOfLife();
  }

  onProbed(ms: number | undefined): void {
    this.route.noteProbe(ms);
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
  get proposalRoute(): ProposalRoute {
    if (this.#outage?.isPeerReached === false) return 'wait';
    return this.#readsExtensions && this.#senders.message !== undefined ? 'bound' : 'unbound';
  }

  notify(notice: PeerNotice): void {
    if (this.proposalRoute === 'bound' && !this.#endIfForeign()) this.#senders.message!.notify(notice);
  }

  /** Sends a message. Returns false if it is dropped. */
  send(message: Message): boolean {
    if (this.#endIfForeign()) return false;
    if (message.kind === 'propose' && message.boundTerm !== undefined && this.proposalRoute !== 'bound')
      return false;
    const { msgapp, message: all } = this.#senders;
    const sender = message.kind === 'append' ? (msgapp ?? all) : all;
    return sender === undefined ? this.#posts.send(message) : sender.send(message);
  }

  /** Attaches a stream that the peer opened. It replaces any earlier one, whose last messages may be lost. */
  attach(sender: StreamSender, readsExtensions: boolean): void {
    const replaced = this.#senders[sender.kind];
    replaced?.close();
    this.#senders[sender.kind] = sender;
    this.#hasExtensions = readsExtensions;
    if (sender.kind === 'message') {
      this.#readsExtensions = readsExtensions;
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
    if (sender.kind === 'message' && this.#readsExtensions) this.#outage = new Outage(this.#env.clock.now());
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
    if (this.#outage !== undefined) this.#askIfAlive(this.#outage);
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
    this.#takesBatches = this.#hasExtensions = hasExtensions(header);
    if (this.route.relay === undefined) this.route.noteDirectOutcome(undefined);
    if (this.#hasExtensions) this.#owner.failover?.reopened(this.peer, 'from');
    this.wake();
    this.#noteActivity('');
  }

  onLost(wasOpen: boolean, failure: Failure): void {
    if (!wasOpen) {
      const fields = { 'peer-id': this.peer, 'peer-urls': this.urls(), error: failure.text };
      this.#env.log.warn(`connect ${this.peer}`, 'cannot connect to a peer', fields);
      if (this.route.relay !== undefined) return;
      this.route.noteDirectOutcome(failure);
      if (failure.kind === 'refused') this.#noteRefused();
      return;
    }
    // An address that the peer has only announced may have been that of a clone.
    if (this.#url !== undefined && !this.#owner.isVouchedFor(this.peer, this.#url)) this.#url = undefined;
    this.#noteActivity(failure.text);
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

  /** Only a peer with the extensions has an outage. An etcd leader that was deposed early would go on renewing leases. */
  #noteRefused(): void {
    if (this.#outage === undefined || this.hasOpenStream || this.#senders.msgapp !== undefined) return;
    const { closedAt } = this.#outage;
    // The outcome of a probe that is on its way no longer counts.
    this.#outage = new Outage(closedAt);
    this.#owner.failover?.refused(this.peer, closedAt);
  }

  /** A message proves nothing, because the last ones of a dead peer may arrive long after its stream has closed. */
  #askIfAlive(outage: Outage): void {
    const { clock, electionMs } = this.#env;
    if (this.#prober === undefined || !outage.isProbeDue(clock.now(), electionMs)) return;
    outage.noteAsked();
    this.#prober.probe((hasResponded) => {
      outage.noteOutcome(hasResponded);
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
