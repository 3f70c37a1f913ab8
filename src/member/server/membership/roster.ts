/**
 * Applies the membership to this member: its peers, whether it votes, and its shutdown after removal.
 *
 * A member that applies its own removal stays up briefly, because the others may still need to learn from it that the
 * change is committed. If a peer reports the removal instead, that peer already knows, and the member stops at once.
 */

import type { Clock, Timer } from '../../../base/platform/index.ts';
import type { Cluster } from '../../../store/membership/index.ts';
import type { PeerNetwork } from '../peer-network.ts';

/** How many election timeouts a removed member stays up. */
const ELECTION_TIMEOUTS_STAYED = 2;

export class Roster {
  readonly #memberId: bigint;
  readonly #clock: Clock;
  readonly #network: PeerNetwork;
  readonly #stayMs: number;
  readonly #onRemoved: () => void;
  #isLearner = false;
  #timer: Timer | undefined;
  #isOver = false;

  /** `onRemoved` is called once at most. */
  constructor(
    options: { readonly memberId: bigint; readonly electionMs: number },
    clock: Clock,
    network: PeerNetwork,
    onRemoved: () => void,
  ) {
    this.#memberId = options.memberId;
    this.#clock = clock;
    this.#network = network;
    this.#stayMs = ELECTION_TIMEOUTS_STAYED * options.electionMs;
    this.#onRemoved = onRemoved;
  }

  get isLearner(): boolean {
    return this.#isLearner;
  }

  /** Called when the membership may have changed. */
  update(cluster: Cluster): void {
    this.#network.setPeers(cluster.list().filter(({ id }) => id !== this.#memberId));
    this.#network.setRemoved(new Set(cluster.removedIds()));
    this.#isLearner = cluster.get(this.#memberId)?.isLearner ?? false;
    if (this.#timer !== undefined || this.#isOver || !cluster.isRemoved(this.#memberId)) return;
    this.#timer = this.#clock.setTimer(this.#stayMs, () => this.noteRemoved());
  }

  /** Called when a peer reports that this member was removed. */
  noteRemoved(): void {
    if (this.#isOver) return;
    this.stop();
    this.#onRemoved();
  }

  /** Ignores all further membership changes, because the member is stopping. */
  stop(): void {
    this.#isOver = true;
    this.#timer?.cancel();
  }
}
