/** A row of the table: what is done to a cluster, what is measured, and what Quoin must achieve. */
import type { Request } from './steady-client.ts';
import type { Testbed, Wiring } from './testbed.ts';

/** Times have names that end in ` ms` and are combined as medians. All other figures are counts, which are summed. */
export type Figures = Readonly<Record<string, number>>;

export interface Trace {
  readonly requests: readonly Request[];
  readonly faultAt: number;
}

export interface Round {
  /** Resolves when the last request has ended. The cluster is not used again before that. */
  readonly figures: Promise<Figures>;
  /** Only in rows with a single fault. */
  readonly trace?: Promise<Trace>;
}

export interface Row {
  /** `group/case`, for `--only`. */
  readonly name: string;
  readonly wiring?: Wiring;
  /** The row is one long run instead of several rounds. */
  readonly isOneRun?: boolean;
  /** The highest value that Quoin may have, by figure. */
  readonly must: Figures;
  /** Why the row cannot run on this machine, if so. */
  whyNot?(): string | undefined;
  run(testbed: Testbed): Promise<Round>;
}
