/**
 * The etcd releases that the other members run. A few requests are applied differently from one release to the next, and this
 * member must do what its peers do. The knowledge is local, because the log does not carry it. It is stored, since a restart
 * replays entries before any peer has connected.
 */

import { decodeUtf8, encodeUtf8 } from '../../base/stdx/index.ts';
import { type Cluster, hasQuirk, type Quirk, UNKNOWN_RELEASE } from '../membership/index.ts';
import type { BackendReader, BackendTransaction } from '../mvcc/index.ts';

export const ETCD_PEERS_KEY = encodeUtf8('etcd_peers');

/** Releases up to 0.8 ignore the last element, and drop it when they meet an etcd member. */
type Stored = [former: string, present: [id: string, release: string][], areLeasesSettled?: boolean];

export class EtcdPeers {
  /** How many contested requests this process has applied. */
  contestedCount = 0;
  /** Rises whenever {@link describe} may have changed. */
  changeCount = 0;
  /** The members that run etcd, and their releases. */
  readonly #present = new Map<bigint, string>();
  /** The members that have not reconnected, and so have not restarted, since this member applied an alarm. */
  #sinceAlarm = new Set<bigint>();
  #former = '';
  #isChanged = false;
  #areLeasesSettled = false;

  /**
   * True if a lease may have been renewed although its record says otherwise. etcd logs no renewals and does not store ours,
   * and its records spread with snapshots. So this holds from the first etcd member until every lease has a newer entry.
   */
  get areLeasesInDoubt(): boolean {
    return !this.#areLeasesSettled && this.lastRelease !== '';
  }

  set areLeasesInDoubt(areInDoubt: boolean) {
    this.#isChanged ||= this.#areLeasesSettled === areInDoubt;
    this.#areLeasesSettled = !areInDoubt;
  }

  has(id: bigint): boolean {
    return this.#present.has(id);
  }

  get count(): number {
    return this.#present.size;
  }

  /** A release that has written to the log, for members that replay it later. Empty if none is known. */
  get lastRelease(): string {
    return this.#present.values().next().value ?? this.#former;
  }

  /** A member has connected. `release` is undefined if it runs Quoin. */
  noteConnected(id: bigint, release: string | undefined): void {
    this.changeCount++;
    this.#sinceAlarm.delete(id);
    if (release === undefined) return this.#forget(id);
    this.#isChanged ||= this.#present.get(id) !== release;
    this.#present.set(id, release);
  }

  forgetRemoved(cluster: Cluster): void {
    for (const id of this.#present.keys()) if (cluster.isRemoved(id)) this.#forget(id);
  }

  #forget(id: bigint): void {
    const release = this.#present.get(id);
    if (release === undefined) return;
    this.changeCount++;
    this.#present.delete(id);
    this.#former = release;
    this.#isChanged = true;
  }

  /** Takes the {@link lastRelease} of a Quoin peer, unless this member knows one itself. */
  noteFormer(release: string): void {
    if (release === this.lastRelease || !['', UNKNOWN_RELEASE].includes(this.lastRelease)) return;
    this.changeCount++;
    this.#former = release;
    this.#isChanged = true;
  }

  noteAlarmRaised(): void {
    this.changeCount++;
    this.#sinceAlarm = new Set(this.#present.keys());
  }

  /** Returns this knowledge as text, so that a replay elsewhere can apply entries as this member does. */
  describe(): string {
    const present = [...this.#present].map(([id, release]) => [
      String(id),
      release,
      this.#sinceAlarm.has(id),
    ]);
    return JSON.stringify([this.#former, present]);
  }

  /** Replaces this knowledge with what {@link describe} returned. */
  adopt(description: string): void {
    const [former, present] = JSON.parse(description) as [string, [string, string, boolean][]];
    this.#former = former;
    this.#present.clear();
    this.#sinceAlarm.clear();
    for (const [id, release, isSinceAlarm] of present) {
      this.#present.set(BigInt(id), release);
      if (isSinceAlarm) this.#sinceAlarm.add(BigInt(id));
    }
  }

  /**
   * True if an entry must be applied with this quirk. Entries from etcd keep their quirks after the last etcd member
   * has left.
   */
  follows(quirk: Quirk, isFromEtcd: boolean): boolean {
    const present = [...this.#present];
    if (quirk === 'alarm-disables-auth') {
      return (
        present.length > 0 &&
        present.every(([id, release]) => this.#sinceAlarm.has(id) && hasQuirk(release, quirk))
      );
    }
    if (present.length === 0) return isFromEtcd && hasQuirk(this.#former, quirk);
    return present.some(([, release]) => hasQuirk(release, quirk));
  }

  /** A snapshot from the leader lacks this record, so what this member knows is then written again. */
  restore(backend: BackendReader): void {
    this.#isChanged = this.lastRelease !== '';
    this.#areLeasesSettled = false;
    const stored = backend.get('meta', ETCD_PEERS_KEY);
    if (stored === undefined || this.#isChanged) return;
    const [former, present, areLeasesSettled] = JSON.parse(decodeUtf8(stored, 0, stored.length)) as Stored;
    this.#former = former || UNKNOWN_RELEASE;
    this.#areLeasesSettled = areLeasesSettled === true;
    for (const [id, release] of present) this.#present.set(BigInt(id), release);
  }

  write(tx: BackendTransaction): void {
    if (!this.#isChanged) return;
    this.#isChanged = false;
    const present = [...this.#present].map(([id, release]): [string, string] => [String(id), release]);
    // Release 0.8 would take the placeholder for a release, and ask its peers for none. The record's presence stands for it.
    const stored: Stored = [
      this.#former === UNKNOWN_RELEASE ? '' : this.#former,
      present,
      this.#areLeasesSettled,
    ];
    tx.put('meta', ETCD_PEERS_KEY, encodeUtf8(JSON.stringify(stored)));
  }
}
