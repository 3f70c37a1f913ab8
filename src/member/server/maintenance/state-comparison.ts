/**
 * Compares keys in a cluster that uses the legacy protocol. `peer-comparison.ts` serves all other clusters. The leader
 * puts its HashKV into the log, and each member that applies the entry hashes its own keys at that revision.
 */
import type { Clock, Timer } from '../../../base/platform/index.js';
import type { StateHash } from '../../../rpc/wire/index.js';
import type { StateMachine } from '../../../store/state-machine/index.js';
import { COMPARED_BYTES_MAX, COMPARISON_INTERVAL_MS } from '../limits.js';
import { hashInSlices } from './sliced-hash.js';

export interface StateComparisonParts {
  readonly machine: StateMachine;
  readonly clock: Clock;
  /** Default: {@link COMPARISON_INTERVAL_MS}, and not for a store of more than {@link COMPARED_BYTES_MAX}. */
  readonly intervalMs?: number | undefined;
  /** Replicates the leader's hash so that the other members compare theirs. */
  readonly announce: (own: StateHash) => void;
  /** Called when this member's keys differ from the leader's. */
  readonly onDifference: (leader: StateHash, own: StateHash) => void;
}

export class StateComparison {
  readonly #parts: StateComparisonParts;
  readonly #intervalMs: number;
  #timer: Timer | undefined;
  #isLeader = false;
  #nextAt: number;
  /** The leader's last hash: unchanged keys are not hashed again. */
  #seen: StateHash | undefined;
  #stopped = false;
  #isHashing = false;

  constructor(parts: StateComparisonParts) {
    this.#parts = parts;
    this.#intervalMs = parts.intervalMs ?? COMPARISON_INTERVAL_MS;
    this.#nextAt = parts.clock.now() + this.#intervalMs;
    parts.machine.onStateHash = (leader) => this.#compare(leader);
  }

  /** Called at each tick of the member. */
  tick(isLeader: boolean): void {
    this.#isLeader = isLeader;
    const { clock, machine } = this.#parts;
    if (!isLeader || this.#isHashing || clock.now() < this.#nextAt) return;
    this.#nextAt = clock.now() + this.#intervalMs;
    if (!this.#isWorthwhile()) return;
    const { revision, compactedRevision } = machine.store;
    const seen = this.#seen;
    if (seen?.revision === revision && seen.compactRevision === compactedRevision) return;
    this.#hash(0, (own) => {
      this.#seen = own;
      if (this.#isLeader) this.#parts.announce(own);
    });
  }

  /** A sole member has no peer to compare with. */
  #isWorthwhile(): boolean {
    const { machine, intervalMs } = this.#parts;
    const isAsked = intervalMs !== undefined;
    return machine.cluster.list().length !== 1 && (isAsked || machine.store.sizeBytes <= COMPARED_BYTES_MAX);
  }

  stop(): void {
    this.#stopped = true;
    this.#timer?.cancel();
  }

  #compare(leader: StateHash): void {
    // Skip the hash that this member announced itself as the leader.
    if (this.#seen?.revision === leader.revision && this.#seen.hash === leader.hash) return;
    this.#hash(leader.revision, (own) => {
      if (own.compactRevision !== leader.compactRevision || own.hash === leader.hash) return;
      this.#parts.onDifference(leader, own);
    });
  }

  /** Only one hash runs at a time. A new one cancels the previous one. */
  #hash(revision: number, done: (own: StateHash) => void): void {
    if (this.#stopped) return;
    this.#timer?.cancel();
    const { clock, machine } = this.#parts;
    this.#isHashing = true;
    this.#timer = hashInSlices({ clock }, machine.store.hashKv(revision), (own) => {
      this.#isHashing = false;
      if (typeof own !== 'string') done(own);
    });
  }
}
