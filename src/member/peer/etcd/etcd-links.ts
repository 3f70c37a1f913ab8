/** The links to all members and guests. */

import { assert } from '../../../base/stdx/index.ts';
import type { Message } from '../../../raft/index.ts';
import { parseRelease, UNKNOWN_RELEASE } from '../../../store/membership/index.ts';
import type {
  FailoverNetwork,
  FailoverReceiver,
  PeerNotice,
  PeerReceiver,
  ProposalRoute,
} from '../../server/index.ts';
import type { AddressBook } from '../address-book.ts';
import { LostPeers } from '../lost-peers.ts';
import type { Members } from './admission.ts';
import type { EtcdPeerEnvironment } from './environment.ts';
import { EtcdLink, type LinkOwner } from './etcd-link.ts';
import { hasExtensions } from './features.ts';

/** Whoever keeps the links on routes that work. */
export interface LinkWatcher {
  tick(member: FailoverReceiver, lateMs: number): void;
  forget(link: EtcdLink): void;
}

export class EtcdLinks implements LinkOwner, Members, FailoverNetwork {
  readonly #env: EtcdPeerEnvironment;
  readonly #book: AddressBook;
  readonly #links = new Map<bigint, EtcdLink>();
  readonly #lost: LostPeers;
  readonly #watcher: LinkWatcher;
  /** The peers that have been reported as too old. */
  readonly #tooOld = new Set<bigint>();
  #receiver: PeerReceiver | undefined;
  #isStopped = false;

  constructor(env: EtcdPeerEnvironment, book: AddressBook, watcher: LinkWatcher) {
    this.#watcher = watcher;
    this.#env = env;
    this.#book = book;
    this.#lost = new LostPeers(env.clock, (peer) => {
      if (!this.#isStopped) this.#receiver?.unreachable(peer);
    });
  }

  start(receiver: PeerReceiver): void {
    this.#receiver = receiver;
    this.connectMembers();
    this.#reopenAfterVetting();
  }

  /**
   * Cluster incarnations are compared when a stream opens, and a restored member opens its first streams before it has
   * one.
   */
  #reopenAfterVetting(): void {
    const peers = this.#env.incarnation?.peers;
    if (peers?.isVetting !== true) return;
    peers.onVetting(() => {
      if (peers.isVetting) return;
      for (const id of [...this.#links.keys()]) if (!peers.isVetted(id)) this.disconnect(id);
      this.connectMembers();
    });
  }

  /** Opens the streams of all members that have none yet. */
  connectMembers(): void {
    if (this.#receiver === undefined || this.#isStopped) return;
    for (const id of this.#book.members()) this.linkTo(id)?.listen();
  }

  send(message: Message): void {
    if (this.#isStopped) return;
    assert(message.kind !== 'snapshot', 'snapshots are sent with sendSnapshot');
    // etcd's protocol cannot reject a read. The requester will retry.
    if (message.kind === 'read-index-response' && message.reject) return;
    if (this.#env.incarnation?.peers.admits(message.to) === false) return;
    if (this.linkTo(message.to)?.send(message) === true) return;
    this.#env.counters.of(message.to).failedSends++;
    this.onUnreachable(message.to);
  }

  get failover(): FailoverReceiver | undefined {
    return this.#isStopped ? undefined : this.#receiver?.failover;
  }

  routeTo(peer: bigint): ProposalRoute {
    return this.#links.get(peer)?.proposalRoute ?? 'unbound';
  }

  takesRepeats(peer: bigint): boolean {
    return this.routeTo(peer) === 'bound';
  }

  checkLinks(lateMs: number): void {
    if (this.failover !== undefined) this.#watcher.tick(this.failover, lateMs);
  }

  all(): Iterable<EtcdLink> {
    return this.#links.values();
  }

  /** Unlike {@link linkTo}, this creates no link. */
  find(id: bigint | undefined): EtcdLink | undefined {
    return id === undefined ? undefined : this.#links.get(id);
  }

  priorityOf(peer: bigint): number | undefined {
    return this.#links.get(peer)?.announced?.leaderPriority;
  }

  rewritesLocks(peer: bigint): boolean {
    return this.#links.get(peer)?.hasExtensions === true;
  }

  letsCallsTimeOut(peer: bigint): boolean {
    return this.#links.get(peer)?.hasExtensions === false;
  }

  hidesStalls(peer: bigint): boolean {
    return this.#links.get(peer)?.hasExtensions === true;
  }

  notify(notice: PeerNotice): void {
    this.#links.get(notice.to)?.notify(notice);
  }

  /** Returns the link to a member or guest, creating it if necessary. */
  linkTo(id: bigint): EtcdLink | undefined {
    const known = this.#links.get(id);
    if (known !== undefined) return known;
    if (this.#isStopped || this.#book.isRemoved(id) || this.#book.urlsOf(id).length === 0) return undefined;
    const link = new EtcdLink(id, this.#env, this);
    this.#links.set(id, link);
    return link;
  }

  programOf(id: bigint): 'quoin' | 'etcd' | undefined {
    return this.#links.get(id)?.announced?.program;
  }

  incarnationOf(id: bigint): string | undefined {
    return this.#links.get(id)?.incarnation;
  }

  connectedSince(id: bigint): number | undefined {
    return this.#links.get(id)?.connectedSince;
  }

  disconnect(id: bigint): void {
    const link = this.#links.get(id);
    if (link === undefined) return;
    this.#links.delete(id);
    this.#watcher.forget(link);
    link.stop();
  }

  stop(): void {
    this.#isStopped = true;
    for (const id of this.#links.keys()) this.disconnect(id);
  }

  isRemoved(id: bigint): boolean {
    return this.#book.isRemoved(id);
  }

  isMember(id: bigint): boolean {
    return this.#book.isMember(id);
  }

  isVouchedFor(id: bigint, url: string): boolean {
    return this.#book.isVouchedFor(id, url);
  }

  urlsOf(peer: bigint): readonly string[] {
    return this.#book.urlsOf(peer);
  }

  isTwin(id: bigint, peerUrls: readonly string[]): boolean {
    const link = this.#links.get(id);
    if (link?.connectedSince === undefined || peerUrls.length === 0) return false;
    const isRegistered = (url: string): boolean => this.#book.isVouchedFor(id, url);
    return link.announced?.urls.some(isRegistered) === true && !peerUrls.some(isRegistered);
  }

  onHeardOf(id: bigint, peerUrls: readonly string[], incarnation: string | undefined): void {
    const forgotten = this.#book.announce(id, peerUrls);
    if (forgotten !== undefined && this.#book.urlsOf(forgotten).length === 0) this.disconnect(forgotten);
    const link = this.#links.get(id);
    if (link === undefined) return;
    link.incarnation = incarnation;
    link.wake();
  }

  /** Drops messages for another member or from a removed one, and snapshot messages, which need their data. */
  onMessage(message: Message, instance: string | undefined): void {
    if (this.#isStopped || message.to !== this.#env.self.memberId || message.kind === 'snapshot') return;
    if (this.#book.isRemoved(message.from)) return;
    if (instance !== undefined && this.#receiver?.admitsInstance?.(message, instance) === false) return;
    this.#receiver?.receive(message);
  }

  /** `header` reads the peer's request for a stream, or its response to ours. */
  onConnected(peer: bigint, header: (name: string) => string | undefined, isRequest: boolean): void {
    const etcdPeers = this.#receiver?.etcdPeers;
    const version = header('x-server-version') ?? '';
    const former = header('x-etcd-release') ?? '';
    if (header('x-server-program') === 'quoin') {
      etcdPeers?.noteConnected(peer, undefined);
      if (isRequest && !hasExtensions(header)) this.#warnOfOldRelease(peer);
      if (former === UNKNOWN_RELEASE || parseRelease(former) !== undefined) etcdPeers?.noteFormer(former);
    } else {
      etcdPeers?.noteConnected(peer, version);
    }
  }

  #warnOfOldRelease(peer: bigint): void {
    if (this.#tooOld.has(peer)) return;
    this.#tooOld.add(peer);
    this.#env.log.warn(`too old ${peer}`, 'a peer runs a release before Quoin 0.10, which is not supported', {
      'peer-id': peer,
      remedy:
        'upgrade the cluster one release at a time, through 0.10, or stop all members and start them with this release',
    });
  }

  /** Returns the headers that distinguish a Quoin member from an etcd member. */
  programHeaders(): Record<string, string> {
    const release = this.#receiver?.etcdPeers?.lastRelease ?? '';
    return { 'X-Server-Program': 'quoin', ...(release !== '' && { 'X-Etcd-Release': release }) };
  }

  onUnreachable(peer: bigint): void {
    this.#lost.add(peer);
  }

  /** The new streams are refused by one side or the other. */
  onForeign(peer: bigint): void {
    this.disconnect(peer);
    this.connectMembers();
  }

  onRemoved(): void {
    if (!this.#isStopped) this.#receiver?.removed();
  }
}
