import { eventually, WAIT_TIMEOUT_MS } from '../../support/harness/index.ts';
import type { Reading, Subject } from './reading.ts';
import type { Setup, Site } from './site.ts';

/** Causes one event, and rejects unless it has happened. Each call gets a new number. */
export type Event = (serial: number) => Promise<unknown>;

export interface Workload {
  readonly event: Event;
  /** Ends a round: waits for what the events have started, and brings the live data back to what it was. */
  readonly settle?: () => Promise<unknown>;
  /** Default: the members. */
  readonly subjects?: readonly Subject[];
}

export interface Kind {
  readonly name: string;
  /** Consecutive kinds with the same setup share their members. */
  readonly setup: Setup;
  /** In each round. */
  readonly events: number;
  /** The same for `--short`, which leaves out the kinds without it. */
  readonly shortEvents?: number;
  /** How many events run at once. Default: 1. */
  readonly parallel?: number;
  /** What each event is known to leave. The kind says why. */
  readonly leaves?: Partial<Reading>;
  prepare(site: Site): Workload | Promise<Workload>;
}

/** It leaves time for further attempts after one that has timed out. */
const RETRY_MS = 3 * WAIT_TIMEOUT_MS;

let serial = 0;

/** An event that fails is retried, because requests time out on a starved machine. */
export async function repeat(event: Event, count: number, parallel = 1): Promise<void> {
  let left = count;
  const work = async (): Promise<void> => {
    while (left-- > 0) await eventually(async () => void (await event(serial++)), RETRY_MS);
  };
  try {
    await Promise.all(Array.from({ length: parallel }, work));
  } finally {
    left = 0;
  }
}
