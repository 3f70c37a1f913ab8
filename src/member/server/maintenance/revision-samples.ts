/**
 * Remembers when revisions existed, for periodic compaction. Members exchange samples as ages, so only monotonic clocks are
 * involved, and the time in transit makes a sample younger than it is, never older.
 */
import type { Clock } from '../../../base/platform/index.ts';
import { SHARED_SAMPLES_MAX } from '../limits.ts';

/** The cluster had reached the revision at least this long ago. */
export type RevisionAge = readonly [revision: number, ageMs: number];

export function areRevisionAges(value: unknown): value is readonly RevisionAge[] {
  const isCount = (each: unknown): boolean => Number.isSafeInteger(each) && (each as number) >= 0;
  return (
    Array.isArray(value) && value.every((age) => Array.isArray(age) && isCount(age[0]) && isCount(age[1]))
  );
}

export class RevisionSamples {
  readonly #clock: Clock;
  /** Both the times and the revisions ascend. */
  #samples: { readonly revision: number; readonly at: number }[] = [];

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  add(ages: readonly RevisionAge[]): void {
    const now = this.#clock.now();
    const all = [...this.#samples, ...ages.map(([revision, ageMs]) => ({ revision, at: now - ageMs }))];
    this.#samples = [];
    for (const sample of all.sort((a, b) => a.at - b.at))
      if (sample.revision > (this.#samples.at(-1)?.revision ?? 0)) this.#samples.push(sample);
  }

  /** Returns the newest revision that is known to be at least `ageMs` old, and forgets the earlier ones. */
  advanceTo(ageMs: number): number | undefined {
    const latest = this.#clock.now() - ageMs;
    const index = this.#samples.findLastIndex(({ at }) => at <= latest);
    if (index < 0) return undefined;
    this.#samples.splice(0, index);
    return this.#samples[0]!.revision;
  }

  /** Returns evenly spaced samples for a peer, or undefined if there are none. */
  shared(): RevisionAge[] | undefined {
    const [first, second = first] = this.#samples;
    if (second === undefined) return undefined;
    const now = this.#clock.now();
    // After an idle time the first sample is far older than the others.
    const gapMs = (now - second.at) / (SHARED_SAMPLES_MAX - 2);
    const ages: RevisionAge[] = [];
    let last = Number.NEGATIVE_INFINITY;
    for (const { revision, at } of this.#samples) {
      if (at - last <= gapMs) continue;
      last = at;
      ages.push([revision, Math.floor(now - at)]);
    }
    return ages;
  }
}
