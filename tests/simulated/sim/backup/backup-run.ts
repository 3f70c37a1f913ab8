/** One simulation of a continuous backup: incidents with audits between them, and then a calm in which all must heal. */
import type { SimulationResult } from '../../../../src/simulation/sim/index.ts';
import { demand, Violation } from '../../../../src/simulation/sim/violation.ts';
import { environment } from '../environment.ts';
import { Auditor, covers, type Listed } from './audit.ts';
import type { BackupCluster } from './cluster.ts';
import { EXEMPTIONS } from './exemptions.ts';
import { isUndecidable } from './fork-check.ts';
import { Incidents } from './incidents.ts';
import { type State, stateText } from './model.ts';
import type { Incident, Plan } from './plan.ts';
import { isForked, orRefusal, reportsFork, Standby } from './product.ts';
import { EPOCH_MS, World } from './world.ts';

/** A long run has a tenth as many. This many means an endless exchange. */
const EVENTS_MAX = 1_000_000;
/** Members notice some things only at a heartbeat, of which this is five. */
const HEALING_INTERVALS_MAX = 300;
const POLL_INTERVALS = 6;
const AUDITS = 3;
/** A run does not wait for a longer retention to pass. */
const EXPIRY_INTERVALS_MAX = 70;

export interface BackupResult extends SimulationResult {
  /** How often each incident, fault and kind of restore has happened. */
  readonly backup: Readonly<Record<string, number>>;
  /** 1 for each exemption that the run has used, and 0 for the others. */
  readonly exemptions: Readonly<Record<string, number>>;
}

class BackupRun {
  readonly #world: World;
  readonly #auditor: Auditor;
  readonly #incidents: Incidents;
  readonly #standby: Standby | undefined;
  #standbyState: State | undefined;
  #recoveryMs = 0;

  constructor(seed: number, plan: Plan | undefined) {
    const world = new World(seed, plan);
    this.#world = world;
    this.#auditor = new Auditor(world);
    this.#incidents = new Incidents(world, this.#auditor);
    const log = (level: string, message: string, fields = {}): void =>
      world.tell('standby', `${level} ${message} ${JSON.stringify(fields)}`);
    const clock = { now: () => world.now, wallTime: () => EPOCH_MS + Math.floor(world.now) };
    if (world.plan.hasStandby)
      this.#standby = new Standby(world.bucket.connect({ isAlive: () => true }), clock, { log });
  }

  async run(seed: number): Promise<BackupResult> {
    const world = this.#world;
    const { queue, fail } = world;
    let isOver = false;
    if (this.#standby !== undefined) this.#follow(this.#standby).catch(fail);
    this.#play().then(() => {
      isOver = true;
    }, fail);
    while (!isOver && world.violation === undefined) {
      try {
        queue.step();
      } catch (error) {
        fail(error as Error);
      }
      if (queue.executed > EVENTS_MAX) fail(new Violation('the members never come to rest'));
      await environment.settle();
    }
    return this.#result(seed);
  }

  async #play(): Promise<void> {
    const world = this.#world;
    const { plan, bucket } = world;
    const incidents = this.#incidents;
    while (incidents.production.machines.some(({ host }) => host.state !== 'up')) await world.sleep(500);
    const playAll = async (list: readonly Incident[]): Promise<void> => {
      for (const incident of list) {
        await world.sleep(0, plan.durationMs / list.length);
        await incidents.play(incident);
      }
    };
    await Promise.all([
      this.#keepAuditing(),
      playAll(plan.newHistories),
      ...plan.incidents.map((each) => playAll([each])),
    ]);
    if (plan.fillsUp) await incidents.fillUp();
    bucket.faults = { ...bucket.faults, failureChance: 0, stallChance: 0 };
    await bucket.idle();
    world.tell('operator', 'the faults are over');
    const calmAt = world.now;
    await this.#heal();
    world.hasHealed = true;
    this.#recoveryMs = world.now - calmAt;
    await this.#auditor.audit(4);
  }

  async #keepAuditing(): Promise<void> {
    for (let audit = 0; audit < AUDITS; audit++) {
      await this.#world.sleep(this.#world.plan.durationMs / AUDITS);
      await this.#auditor.audit(1);
    }
  }

  async #follow(standby: Standby): Promise<void> {
    const world = this.#world;
    for (let lastError = ''; ; await world.wait(2)) {
      const error = (await orRefusal(standby.poll()))?.message ?? '';
      if (error !== lastError && error !== '') world.tell('standby', `error ${error}`);
      lastError = error;
      const { store } = standby;
      this.#standbyState = store && world.model.identify(store, 'the standby');
      if (world.prng.chance(0.01)) standby.restart();
    }
  }

  async #heal(): Promise<void> {
    const world = this.#world;
    let { living } = this.#incidents;
    const calmAt = world.now;
    // Every cluster writes on, so that two of them are a fork beyond doubt.
    await world.wait(POLL_INTERVALS);
    await this.#until(() => {
      living = living.filter(({ isRefused }) => !world.exempts('copy without a timeline', isRefused));
      const idle = living.find(({ history }) => (history.path.at(-1)?.at ?? 0) < calmAt);
      const silent = living.find(
        ({ machines }) => !machines.some(({ uploader }) => uploader && reportsFork(uploader)),
      );
      if (idle !== undefined) return `${idle.history.name} takes no writes`;
      return living.length > 1 && silent !== undefined ? `${silent.history.name} reports no fork` : undefined;
    });
    if (world.model.histories.length === 1) {
      await this.#until(async () => {
        const summaries = (await this.#auditor.list()).map(({ summary }) => summary);
        if (!isForked(summaries) || world.exempts('fork by a late write', world.hasLateWrite))
          return undefined;
        return 'one cluster has a fork';
      });
    }
    await this.#awaitExpiry(living);
    for (const cluster of living) cluster.pauses++;
    await this.#until(async () => {
      const listed = await this.#auditor.list();
      const lost = living.find(
        ({ history, isRefused }) =>
          !listed.some(({ tip }) => tip === history.last) &&
          !world.exempts('copy without a timeline', isRefused),
      );
      return lost && `the last state of ${lost.history.name} cannot be restored`;
    });
    await this.#until(() => this.#standbyProblem());
  }

  async #awaitExpiry(living: readonly BackupCluster[]): Promise<void> {
    const world = this.#world;
    const { retentionMs, baseIntervalMs, intervalMs } = world.plan.settings;
    const isSoon = retentionMs > 0 && retentionMs + baseIntervalMs <= EXPIRY_INTERVALS_MAX * intervalMs;
    if (!isSoon || world.plan.bucket.forbids === 'overwriting and deleting') return;
    const old = living.map(({ history }) => ({ history, state: history.path.at(-3)?.state ?? history.last }));
    world.count('awaitedExpiries');
    await world.sleep(retentionMs);
    await this.#until(async () => {
      const listed = await this.#auditor.list();
      const isFreed = (own: Listed[], state: State): boolean => own.some((each) => !covers(each, state));
      const kept = old.find(({ history, state }) => {
        const own = listed.filter(({ tip }) => history.has(tip) && tip.at > state.at + retentionMs);
        return !isFreed(own, state);
      });
      return kept && `retention does not delete ${stateText(kept.state)}`;
    }, 2 * POLL_INTERVALS);
  }

  #standbyProblem(): string | undefined {
    const state = this.#standbyState;
    const { history, isRefused, isAlive } = this.#incidents.production;
    if (this.#standby === undefined || state === history.last || isRefused || !isAlive) return undefined;
    const isExempt = this.#standby.isForked && isUndecidable(this.#world, history, state);
    if (this.#world.exempts('standby in a fork', isExempt)) return undefined;
    return `the standby has ${state === undefined ? 'nothing' : stateText(state)}, not ${stateText(history.last)}`;
  }

  async #until(
    findProblem: () => string | undefined | Promise<string | undefined>,
    pause = POLL_INTERVALS,
  ): Promise<void> {
    for (let waited = 0; ; waited += pause) {
      await this.#world.wait(waited === 0 ? 2 : pause);
      const problem = await findProblem();
      if (problem === undefined) return;
      demand(waited < HEALING_INTERVALS_MAX, () => `long after the faults, ${problem}`);
    }
  }

  #result(seed: number): BackupResult {
    const { plan, hash, queue, violation, log, faults, model, counts, bucket, exemptions } = this.#world;
    const hosts = this.#incidents.clusters.flatMap(({ machines }) => machines.map(({ host }) => host));
    for (const name of bucket.names) hash.text(name);
    return {
      ...{ seed, violation, faults },
      members: plan.size,
      hash: hash.hex,
      log: [JSON.stringify(plan), ...log],
      events: queue.executed,
      lives: hosts.reduce((sum, host) => sum + host.lives, 0),
      simulatedMs: queue.now,
      recoveryMs: this.#recoveryMs,
      revisions: model.stateCount,
      ...{ answered: 0, unknown: 0, elections: 0, membershipChanges: 0, watchEvents: 0, compactions: 0 },
      ...{ leases: { granted: 0, renewed: 0, ended: 0 }, revocations: 0, denials: 0 },
      backup: { ...counts, ...bucket.counts },
      exemptions: Object.fromEntries(EXEMPTIONS.map((each) => [each, Number(exemptions.has(each))])),
    };
  }
}

/** Runs one seed, which draws the plan unless one is given. The result says what went wrong, if anything. */
export function simulateBackup(seed: number, plan?: Plan): Promise<BackupResult> {
  return new BackupRun(seed, plan).run(seed);
}
