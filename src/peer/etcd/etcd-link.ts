/**
 * The connections with one other member. The reader of a stream asks for it: two are read here, and two are written to
 * once the peer has asked for them. Until then, and to members that are only guests, messages go one by one.
 */
import type { Message, MessageKind } from '../../raft/index.js';
import type { EtcdPeerEnvironment } from './environment.js';
import { PostLane, type PostLaneOwner } from './post-lane.js';
import { Prober } from './prober.js';
import { type ListenerOwner, StreamListener } from './stream-listener.js';
import type { StreamKind, StreamSender } from './stream-sender.js';

const PASSED_ON: readonly MessageKind[] = ['propose', 'read-index', 'transfer-leader'];

export interface LinkOwner {
  /** The peer's URLs, best first. */
  urlsOf(peer: bigint): readonly string[];
  /** True if the URL is the peer's by the word of the cluster itself. */
  isVouchedFor(id: bigint, url: string): boolean;
  onMessage(message: Message): void;
  onConnected(peer: bigint, header: (name: string) => string | undefined, isRequest: boolean): void;
  onUnreachable(peer: bigint): void;
  onRemoved(): void;
}

export class EtcdLink implements ListenerOwner, PostLaneOwner {
  readonly peer: bigint;
  /** As of its last request for a stream. */
  program: 'quoin' | 'etcd' | undefined;
  readonly #env: EtcdPeerEnvironment;
  readonly #owner: LinkOwner;
  readonly #posts: PostLane;
  #listeners: Readonly<Record<StreamKind, StreamListener>> | undefined;
  #prober: Prober | undefined;
  readonly #senders: Partial<Record<StreamKind, StreamSender>> = {};
  #url: string | undefined;
  #wasActive = false;

  constructor(peer: bigint, env: EtcdPeerEnvironment, owner: LinkOwner) {
    this.peer = peer;
    this.#env = env;
    this.#owner = owner;
    this.#posts = new PostLane(env, this);
  }

  /** Asks for the peer's streams: it is a member, and no guest. */
  listen(): void {
    this.#prober ??= new Prober(this.peer, this.#env, () => this.url);
    this.#listeners ??= {
      message: new StreamListener('message', this.peer, this.#env, this),
      msgapp: new StreamListener('msgapp', this.peer, this.#env, this),
    };
  }

  /** When the later of both directions got its stream; undefined while one has none. */
  get connectedSince(): number | undefined {
    const heard = this.#listeners?.message.openSince;
    const spoken = this.#senders.message?.openSince;
    return heard === undefined || spoken === undefined ? undefined : Math.max(heard, spoken);
  }

  /** The URL by which the peer was reached last, or else the first it has. */
  get url(): string | undefined {
    const urls = this.urls();
    return this.#url !== undefined && urls.includes(this.#url) ? this.#url : urls[0];
  }

  urls(): readonly string[] {
    return this.#owner.urlsOf(this.peer);
  }

  /** Takes a message; false if it is dropped. */
  send(message: Message): boolean {
    const { msgapp, message: all } = this.#senders;
    const sender = message.kind === 'append' ? (msgapp ?? all) : all;
    return sender === undefined ? this.#posts.send(message) : sender.send(message);
  }

  /** The peer has asked for a stream. It replaces an earlier one, of which the last messages may be lost. */
  attach(sender: StreamSender): void {
    const replaced = this.#senders[sender.kind];
    replaced?.close();
    this.#senders[sender.kind] = sender;
    if (replaced !== undefined) this.#owner.onUnreachable(this.peer);
    this.wake();
    this.#noteActivity('');
  }

  /** The peer reads the stream no more. */
  detach(sender: StreamSender, reason: string): void {
    sender.close();
    if (this.#senders[sender.kind] !== sender) return;
    delete this.#senders[sender.kind];
    this.#owner.onUnreachable(this.peer);
    this.#noteActivity(reason);
  }

  /** The peer has given a sign of life: streams that wait for another attempt are asked for at once. */
  wake(): void {
    this.#listeners?.message.wake();
    this.#listeners?.msgapp.wake();
  }

  /** The last messages may matter most: that the peer was removed, or shall lead. */
  stop(): void {
    this.#prober?.stop();
    this.#posts.stop();
    this.#listeners?.message.stop();
    this.#listeners?.msgapp.stop();
    for (const sender of Object.values(this.#senders)) sender.end();
  }

  /** Takes nothing in another member's name but what may have been passed on. */
  onMessage(message: Message): void {
    if (message.kind === 'propose' || message.kind === 'read-index') this.#senders.msgapp?.hurry();
    if (message.from === this.peer || PASSED_ON.includes(message.kind)) this.#owner.onMessage(message);
  }

  onOpen(url: string, header: (name: string) => string | undefined): void {
    this.#owner.onConnected(this.peer, header, false);
    this.#url = url;
    this.wake();
    this.#noteActivity('');
  }

  onLost(wasOpen: boolean, reason: string): void {
    if (!wasOpen) {
      const fields = { 'peer-id': this.peer, 'peer-urls': this.urls(), error: reason };
      this.#env.log.warn(`connect ${this.peer}`, 'cannot connect to a peer', fields);
      return;
    }
    this.#noteActivity(reason);
  }

  /** A peer that is not heard may not hear, either: messages go by new connections until it asks for streams again. */
  onSilent(reason: string): void {
    for (const sender of Object.values(this.#senders)) this.detach(sender, reason);
  }

  onRemoved(url: string): void {
    if (this.#owner.isVouchedFor(this.peer, url)) this.#owner.onRemoved();
  }

  onFailed(reason: string): void {
    this.#env.counters.of(this.peer).failedSends++;
    this.#env.log.warn(`post ${this.peer}`, 'failed to send a message to a peer', {
      'peer-id': this.peer,
      error: reason,
    });
    this.#owner.onUnreachable(this.peer);
  }

  #noteActivity(reason: string): void {
    const isActive = this.connectedSince !== undefined;
    if (isActive === this.#wasActive) return;
    this.#wasActive = isActive;
    if (isActive) this.#env.log.note('peer became active', { 'peer-id': this.peer, url: this.url });
    else
      this.#env.log.warn(`inactive ${this.peer}`, 'peer became inactive', {
        'peer-id': this.peer,
        error: reason,
      });
  }
}
