/** What the files of the groups define. */
import type { MemberOptions } from '../../tests/support/harness/index.ts';
import type { Server } from './server.ts';

/** One measured operation. If it resolves with a function, that is a check whose time does not count. */
export type Step = (i: number) => Promise<unknown>;

export interface Work {
  readonly step: Step;
  /** Precedes each round, which then has a single step. */
  before?(): Promise<unknown>;
  /** Follows each round. */
  after?(): Promise<unknown>;
  /** Follows the last round. */
  end?(): unknown;
  /** The CPU time so far of what is measured, if that is not the member or a tool. */
  cpuMs?(): number;
}

export interface Traits {
  /** Steps in flight at once. Default: 1. */
  readonly clients?: number;
  /** Its commit comes after the response, and must be waited for. */
  readonly writes?: boolean;
  /** The CPU time is that of the programs that the step runs. */
  readonly isTool?: boolean;
  /** It takes seconds, so it gets no warm-up and a third of the rounds. */
  readonly isSlow?: boolean;
}

export interface Row extends Traits {
  /** `GROUP/WHAT/SIZE` */
  readonly name: string;
  /** Runs once for each contender, and is not timed. */
  prepare(server: Server): Step | Work | Promise<Step | Work>;
}

/** Rows that share a member. Each of them also works alone. */
export interface Group {
  readonly options?: Pick<MemberOptions, 'flags' | 'tls'>;
  fill?(server: Server): Promise<unknown>;
  readonly rows: readonly Row[];
}

export const row = (name: string, traits: Traits, prepare: Row['prepare']): Row => ({
  name,
  ...traits,
  prepare,
});

export const ALONE: Traits = {};
export const WRITER: Traits = { writes: true };
export const READERS: Traits = { clients: 8 };
export const WRITERS: Traits = { ...READERS, ...WRITER };

/** A single client is enough to keep a member busy with large responses. */
export const readersOf = (items: number): Traits => ({ clients: items <= 200 ? 8 : 1 });

/** For what several rows need: whichever comes first makes it. */
export function oncePerServer<T>(make: (server: Server) => Promise<T>): (server: Server) => Promise<T> {
  const made = new WeakMap<Server, Promise<T>>();
  return (server) => made.getOrInsertComputed(server, make);
}
