/** What all parts of a run with a backup share. */

import { Prng } from '../../../../src/base/stdx/index.ts';
import { EventHash, EventQueue, noFaults } from '../../../../src/simulation/sim/index.ts';
import { Bucket } from './bucket.ts';
import type { Exemption } from './exemptions.ts';
import { type History, Model } from './model.ts';
import { drawPlan, type Plan } from './plan.ts';

/** What a right wall clock shows when a run begins. */
export const EPOCH_MS = 1_700_000_000_000;

const LOG_LINES_KEPT = 150;

/** A period in which a machine's wall clock was wrong. */
export interface ClockError {
  readonly machine: { readonly lastPutAt: number };
  readonly offsetMs: number;
  readonly from: number;
  until: number;
  /** True if the clock was set while the member was down, or was not the one that uploads. */
  readonly beginsUnseen: boolean;
  endsUnseen?: boolean;
  /** True if the clock was wrong in another way afterwards. */
  isFollowed?: boolean;
}

export class World {
  readonly hash = new EventHash();
  readonly queue = new EventQueue(this.hash);
  readonly faults = noFaults();
  readonly model = new Model();
  readonly prng: Prng;
  readonly plan: Plan;
  readonly bucket: Bucket;
  readonly clockErrors: ClockError[] = [];
  /** The history that first wrote each object. */
  readonly writers = new Map<string, History>();
  /** How often each thing has happened: a run in which nothing does proves nothing. */
  readonly counts: Record<string, number> = {};
  readonly exemptions = new Set<Exemption>();
  readonly log: string[] = [];
  /** When a member was last started. */
  openedAt = 0;
  /** True once a write of a dead process has arrived after a later one had started. It looks like a living cluster's. */
  hasLateWrite = false;
  hasHealed = false;
  violation: Error | undefined;

  constructor(seed: number, plan?: Plan) {
    this.prng = new Prng(seed);
    this.plan = plan ?? drawPlan(this.prng);
    this.bucket = new Bucket(this.queue, this.prng, this.plan.bucket);
  }

  get now(): number {
    return this.queue.now;
  }

  readonly fail = (error: Error): void => {
    this.violation ??= error;
  };

  /** True if a copy of the disks and its original have both written to the timeline. */
  isContested(id: string): boolean {
    const folder = `${id.split('+')[0]}/`;
    return (
      new Set([...this.writers].flatMap(([name, history]) => (name.startsWith(folder) ? [history] : [])))
        .size > 1
    );
  }

  count(name: string): void {
    this.counts[name] = (this.counts[name] ?? 0) + 1;
  }

  /** Returns whether the exemption applies, and notes its use if so. */
  exempts(exemption: Exemption, applies = true): boolean {
    if (applies && !this.exemptions.has(exemption)) this.tell('checker', `accepts: ${exemption}`);
    if (applies) this.exemptions.add(exemption);
    return applies;
  }

  tell(who: string, text: string): void {
    if (this.log.push(`${this.now.toFixed(1)} ${who} ${text}`) > LOG_LINES_KEPT) this.log.shift();
  }

  /** Resolves after a random time between the two bounds. */
  sleep(msMin: number, msMax = msMin): Promise<void> {
    const ms = msMin + this.prng.float() * (msMax - msMin);
    return new Promise((resolve) => this.queue.after(ms, 'operator', resolve));
  }

  /** Like {@link sleep}, in intervals of the backup, on which most of its timings depend. */
  wait(intervalsMin: number, intervalsMax = intervalsMin): Promise<void> {
    const { intervalMs } = this.plan.settings;
    return this.sleep(intervalsMin * intervalMs, intervalsMax * intervalMs);
  }
}
