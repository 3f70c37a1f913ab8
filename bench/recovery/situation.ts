import type { Entrant } from '../failover/testbed.ts';
import type { Figures } from '../paired-loads.ts';

/** A bound on the median of one figure of Quoin. */
export interface Bound {
  readonly figure: string;
  /** True if the bounds are multiples of etcd's figure in the same run. */
  readonly isRatio?: boolean;
  readonly min?: number;
  readonly max?: number;
}

export interface Situation {
  readonly name: string;
  readonly bounds: readonly Bound[];
  /** Why this machine cannot play it, if so. */
  whyNot?(): string | undefined;
  /** Sets a program up, and returns what plays one round. Both programs are set up before the first round. */
  prepare(entrant: Entrant, after: (cleanUp: () => unknown) => void): Promise<() => Promise<Figures>>;
}
