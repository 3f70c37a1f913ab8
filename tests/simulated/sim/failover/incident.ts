/** One thing that goes wrong, and what clients may notice of it. */
import type { ClusterOptions, FailoverCluster } from './cluster.ts';
import type { Scene } from './faults.ts';

export interface Incident {
  readonly options?: Partial<ClusterOptions>;
  /** Called before the members start. */
  prepare?(cluster: FailoverCluster): void;
  /** True if the first host must be the leader. */
  readonly startsWithFirst?: true;
  /** True if the last follower is affected, and has no client. */
  readonly hasVictim?: true;
  /** True if the puts do not fit into one packet. */
  readonly hasLargeValues?: boolean;
  /** True if a link breaks. Any other fault must cause no detour. */
  readonly mayTakeDetours?: true;
  /** The load goes on until it resolves. */
  play(scene: Scene): Promise<void>;
  /** The number of new terms. By default there may be any. */
  readonly elections?: number;
  /** No request takes longer, apart from a few round trips. */
  readonly slowestMs: number;
  /** Requests may take this much longer if a second election was needed. */
  readonly secondElectionMs?: number;
  /** Puts may fail, but not those of the last half second. */
  readonly losesPuts?: true;
}
