import type { Facts } from './facts.ts';

/** One problem of a cluster: what it is, why it matters, and how to fix it. */
export interface Finding {
  /**
   * `error`: something does not work, or is about to fail. `warning`: it works, but not as it should. `note`: it may be
   * intended, so the cluster counts as healthy.
   */
  readonly severity: 'error' | 'warning' | 'note';
  /** A stable identifier for scripts. */
  readonly code: string;
  /** Distinguishes cases of one code that need different remedies. */
  readonly variant?: string;
  /** The members or endpoints in question; empty for the cluster as a whole. */
  readonly subjects: readonly string[];
  readonly problem: string;
  readonly reason: string;
  readonly remedy: string;
  /** Command lines of this program for it, without its name. */
  readonly commands: readonly string[];
}

export type Check = (facts: Facts) => readonly Finding[];
