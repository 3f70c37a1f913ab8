/**
 * Decides whose waiting messages may borrow free memory. A sender that is there but does not go on may be blocked by a message
 * that waits, even on another of its connections. Other senders borrow nothing, because their writes' time would begin early.
 */
import type { Account, Claimant } from './claims.ts';

/** Once a sender is found to be blocked, it may borrow for so many checks. */
const LENDING_CHECKS = 10;

/** The connections of one proxy share this. A sender that cannot be probed may only have paused, so it speaks for none that can. */
export function originOf({ address = '', probe }: Claimant): string {
  return `${address.replace(/:\d+$/, '')} ${probe === undefined ? 'unprobed' : 'probed'}`;
}

export class BlockedSenders {
  /** The accounts that have answered a probe since the last check. */
  readonly #answered = new Set<Account>();
  /** The checks for which each origin may still borrow. */
  readonly #checksLeft = new Map<string, number>();

  get isEmpty(): boolean {
    return this.#answered.size + this.#checksLeft.size === 0;
  }

  mayBorrow({ origin, isProbed }: Account): boolean {
    return !isProbed && this.#checksLeft.has(origin);
  }

  noteAnswer(account: Account): void {
    this.#answered.add(account);
  }

  check(): void {
    for (const [origin, left] of this.#checksLeft) {
      if (left > 1) this.#checksLeft.set(origin, left - 1);
      else this.#checksLeft.delete(origin);
    }
    for (const account of this.#answered) {
      if (!account.isProbed) continue;
      account.isProbed = false;
      this.#checksLeft.set(account.origin, LENDING_CHECKS);
    }
    this.#answered.clear();
  }
}
