/** What the store may hold after a cut at any time, given what one client has sent and what was acknowledged. */
import { now } from './machine/disks.ts';

export interface State {
  revision: number;
  /** A description of each key, lease, user and role, under a name such as `key a` or `lease 7`. */
  readonly items: Map<string, string>;
}

/** A state is possible from the request that leads to it, until a later one is acknowledged or read. */
interface Period {
  readonly state: State;
  readonly from: number;
  until: number;
}

export class History {
  /** The state that was last acknowledged or read. */
  latest: State = { revision: 1, items: new Map() };
  #periods: Period[] = [{ state: this.latest, from: 0, until: Infinity }];
  #finishedAt = Infinity;

  /** Whether the operation itself has reported success. */
  get isFinished(): boolean {
    return this.#finishedAt < Infinity;
  }

  finish(): void {
    this.#finishedAt = Math.min(this.#finishedAt, now());
  }

  /** Records a change that is about to be sent, and returns its result. */
  propose(change: (state: State) => void): State {
    const state = { revision: this.latest.revision, items: new Map(this.latest.items) };
    change(state);
    this.#periods.push({ state, from: now(), until: Infinity });
    return state;
  }

  acknowledge(state: State): void {
    const time = now();
    for (const period of this.#periods) period.until = Math.min(period.until, time);
    this.#periods.push({ state, from: time, until: Infinity });
    this.latest = state;
  }

  /** Throws unless the state is possible now. What a read has shown must survive too. */
  observe(found: State, mayRaiseRevision = false): void {
    const differences = this.#periods
      .filter(({ until }) => until === Infinity)
      .map(({ state }) => differenceOf(found, state, mayRaiseRevision));
    if (!differences.includes(undefined)) throw new Error(`wrong data: ${differences[0]}`);
    this.acknowledge(found);
  }

  /** The history with which a recovery from a cut at that time begins. */
  cutAt(time: number): History {
    const history = new History();
    history.#periods = this.#periods
      .filter(({ from, until }) => from <= time && time < until)
      .map(({ state }) => ({ state, from: 0, until: Infinity }));
    history.latest = history.#periods[0]!.state;
    history.#finishedAt = this.#finishedAt <= time ? 0 : Infinity;
    return history;
  }

  /** Equal for two times at which a cut has the same requirements. */
  phaseAt(time: number): string {
    return `${this.#periods.findLastIndex(({ from }) => from <= time)} ${this.#finishedAt <= time}`;
  }
}

function differenceOf(found: State, expected: State, mayRaiseRevision: boolean): string | undefined {
  if (mayRaiseRevision ? found.revision < expected.revision : found.revision !== expected.revision)
    return `the revision is ${found.revision}, but ${expected.revision} was acknowledged`;
  for (const name of [...expected.items.keys(), ...found.items.keys()]) {
    const [is, was] = [found.items.get(name) ?? 'absent', expected.items.get(name) ?? 'absent'];
    if (is !== was) return `${name} is "${is}" instead of "${was}"`;
  }
  return undefined;
}
