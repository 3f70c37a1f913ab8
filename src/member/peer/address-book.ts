/**
 * The peer URLs of members. Most come from the configuration. A guest is a member that the configuration does not name:
 * a member of the cluster that this one is joining, or one that has connected to it. Guests exist because a member that
 * is still replaying old entries must respond to members it does not know yet. URLs that a configured member announces
 * itself are tried after its configured URLs.
 */

import { includesUrl } from '../../base/stdx/index.ts';
import type { Peer } from '../server/index.ts';
import { GUESTS_MAX } from './limits.ts';

export class AddressBook {
  readonly #peers = new Map<bigint, readonly string[]>();
  readonly #announced = new Map<bigint, readonly string[]>();
  /** The URLs of the other members, as a joiner learned them. */
  readonly #remotes = new Map<bigint, readonly string[]>();
  #removed: ReadonlySet<bigint> = new Set();

  setPeers(peers: readonly Peer[]): void {
    this.#peers.clear();
    for (const { id, peerUrls } of peers) this.#peers.set(id, peerUrls);
  }

  setRemoved(ids: ReadonlySet<bigint>): void {
    this.#removed = ids;
    for (const id of ids) this.#announced.delete(id);
  }

  isRemoved(id: bigint): boolean {
    return this.#removed.has(id);
  }

  isPeer(id: bigint): boolean {
    return this.#peers.has(id);
  }

  /** True if the cluster has named the member, in its configuration or in the list given to a joiner. */
  isMember(id: bigint): boolean {
    return !this.#removed.has(id) && (this.#peers.has(id) || this.#remotes.has(id));
  }

  members(): bigint[] {
    return [...new Set([...this.#peers.keys(), ...this.#remotes.keys()])].filter(
      (id) => !this.#removed.has(id),
    );
  }

  peers(): IterableIterator<bigint> {
    return this.#peers.keys();
  }

  /** The members of the cluster that this one joins. */
  setRemotes(remotes: readonly Peer[]): void {
    for (const { id, peerUrls } of remotes) {
      this.#remotes.set(id, peerUrls);
      this.announce(id, peerUrls);
    }
  }

  /** True if the URL comes from the cluster, rather than only from a connection that claims to be the member. */
  isVouchedFor(id: bigint, url: string): boolean {
    return [this.#peers, this.#remotes].some((urls) => includesUrl(urls.get(id) ?? [], url));
  }

  /** Records the URLs that a member announces. Returns the member whose URLs were evicted to make room, if any. */
  announce(id: bigint, urls: readonly string[]): bigint | undefined {
    if (urls.length === 0 || this.#removed.has(id)) return undefined;
    this.#announced.delete(id);
    this.#announced.set(id, urls);
    if (this.#announced.size <= GUESTS_MAX) return undefined;
    const [oldest] = this.#announced.keys();
    this.#announced.delete(oldest!);
    return oldest;
  }

  /** Returns the URLs in order of preference, or none for an unknown member. */
  urlsOf(id: bigint): readonly string[] {
    const written = this.#peers.get(id);
    const announced = this.#announced.get(id);
    if (announced === undefined) return written ?? [];
    if (written === undefined) return announced;
    return [...written, ...announced.filter((url) => !includesUrl(written, url))];
  }
}
