/** Restores from one moment of the archive in many ways, and compares each result with the model. */
import { demand } from '../../../../src/simulation/sim/violation.js';
import { ancestorOf, type History, periodAround, type State, stateText } from './model.js';
import { orRefusal, Reader, type Summary, type Target } from './product.js';
import { bordersUnseenStep, checkTime, isPlainTime } from './time-check.js';
import { EPOCH_MS, type World } from './world.js';

/** A member does not notice a smaller step of its clock, and times are no more exact. */
const SLACK_MS = 2000;

const LATEST: Target = { kind: 'latest' };

/** A timeline as `backup list` shows it. */
const TWO_CLOCKS = /^two clusters have written to timeline/;

export interface Listed {
  readonly id: string;
  readonly summary: Summary;
  /** What a restore to its latest state gives. */
  readonly tip: State;
  readonly spans: readonly { readonly first: number; readonly last: number }[];
}

export const covers = ({ tip, spans }: Listed, state: State): boolean =>
  spans.some(({ first, last }) => first <= state.revision && state.revision <= last) &&
  ancestorOf(tip, state.revision) === state;

/** True if the true time is well within a span of the timeline. */
const hasTime = ({ tip, spans }: Listed, time: number): boolean =>
  spans.some(
    ({ first, last }) =>
      (ancestorOf(tip, first + 1)?.at ?? time) < time - SLACK_MS &&
      time + SLACK_MS < (ancestorOf(tip, last)?.at ?? time),
  );

function requestText(target: Target, id: string): string {
  const to =
    target.kind === 'time' ? target.time - EPOCH_MS : target.kind === 'revision' ? target.revision : 'state';
  return `a restore to ${target.kind} ${to} ${id === '' ? 'without a timeline' : `on ${id}`}`;
}

export class Auditor {
  readonly #world: World;
  /** The states that were restorable at some time, with a timeline that had each. */
  readonly #promised = new Map<State, string>();
  /** The timelines into which a stalled request has let a copy and its original both put a base. */
  readonly #mixed = new Set<string>();
  #reader: Reader | undefined;
  #listed: Listed[] = [];

  constructor(world: World) {
    this.#world = world;
  }

  /** Lists the archive, and checks that it has lost nothing. It takes no simulated time. */
  async list(): Promise<readonly Listed[]> {
    const { bucket, now } = this.#world;
    const reader = await orRefusal(Reader.open(bucket.direct(), EPOCH_MS + Math.ceil(now)));
    this.#reader = reader instanceof Error ? undefined : reader;
    this.#listed = [];
    for (const summary of this.#reader?.summaries ?? []) {
      const { id } = summary;
      const tip = await this.#restore(LATEST, id);
      demand(!(tip instanceof Error), () => `${requestText(LATEST, id)} is refused: ${tip}`);
      const listed = { id, summary, tip: tip.state, spans: await this.#reader!.spans(summary) };
      this.#listed.push(listed);
      if (this.#mixed.has(id) || !(await this.#isMixed(listed))) continue;
      this.#mixed.add(id);
      this.#world.count('mixedTimelines');
    }
    this.#checkPromises();
    return this.#listed;
  }

  /** Like {@link list}, with `rounds` restores of each kind. */
  async audit(rounds: number): Promise<readonly Listed[]> {
    const { prng } = this.#world;
    const listed = await this.list();
    if (listed.length === 0) return listed;
    await this.#checkChoice(LATEST);
    for (let round = 0; round < rounds; round++) {
      await this.#checkRevision(prng.pick(listed));
      await this.#checkTime(prng.pick(listed));
    }
    return listed;
  }

  /** Without conditional writes, nothing keeps a base out whose upload was decided before the other history showed. */
  async #isMixed({ id, summary, tip, spans }: Listed): Promise<boolean> {
    const { writers, bucket, model } = this.#world;
    const hasCopy = model.histories.some(({ origin }) => origin === 'copied');
    if (!hasCopy || summary.split !== undefined || bucket.counts.stalledRequests === 0) return false;
    for (const { name, revision } of summary.bases) {
      const state = ancestorOf(tip, revision);
      if (state === undefined || !writers.get(name)!.has(state)) return true;
    }
    for (const { last: revision } of spans.slice(0, -1)) {
      const restored = await this.#restore({ kind: 'revision', revision }, id);
      if (!(restored instanceof Error) && restored.state !== ancestorOf(tip, revision)) return true;
    }
    return false;
  }

  /** The listing stands for the restores here, and {@link #checkRevision} holds it to its word. */
  #checkPromises(): void {
    const restorable = new Map<State, string>();
    for (const { summary, tip, spans } of this.#listed) {
      for (let state: State | undefined = tip; state !== undefined; state = state.previous) {
        const { revision } = state;
        if (spans.some(({ first, last }) => first <= revision && revision <= last))
          restorable.set(state, summary.timeline.id);
      }
    }
    for (const [state, id] of this.#promised) {
      if (restorable.has(state)) continue;
      demand(
        this.#hasExpired(state) || this.#mixed.has(id),
        () => `${stateText(state)}, replaced at ${state.replacedAt}, can no longer be restored`,
      );
      this.#promised.delete(state);
    }
    for (const [state, id] of restorable) this.#promised.set(state, id);
  }

  /** Only a history that had a state may delete it, so nothing expires once they have all ended. */
  #hasExpired(state: State): boolean {
    const { model, plan, now } = this.#world;
    const { retentionMs } = plan.settings;
    const ends = model.histories
      .filter((each) => each.has(state))
      .map(({ endedAt }) => Math.min(endedAt, now));
    return retentionMs > 0 && state.replacedAt < Math.max(...ends) - retentionMs + SLACK_MS;
  }

  async #restore(target: Target, id: string): Promise<{ state: State; warnings: readonly string[] } | Error> {
    const world = this.#world;
    const reader = this.#reader!;
    // Members find a time in another way than the tools do.
    const isMember = target.kind === 'time' && world.prng.chance(0.3);
    const restored = await orRefusal(
      isMember ? reader.restoreForMember(target, id) : reader.restore(target, id),
    );
    world.count(restored instanceof Error ? 'refusedRestores' : 'restores');
    if (restored instanceof Error) return restored;
    const what = requestText(target, id);
    const state = world.model.identify(restored.store, what);
    world.hash.number(state.at);
    demand(
      target.kind !== 'revision' || target.revision === state.revision,
      () => `${what} gives ${stateText(state)}`,
    );
    return { state, warnings: restored.warnings };
  }

  async #checkRevision(listed: Listed): Promise<void> {
    const { prng } = this.#world;
    const { id, tip, spans } = listed;
    const span = prng.pick(spans);
    const anywhere = prng.between(spans[0]!.first - 1, tip.revision + 1);
    const revision = prng.pick([span.first, span.last, prng.between(span.first, span.last), anywhere]);
    const target: Target = { kind: 'revision', revision };
    if (prng.chance(0.25)) return this.#checkChoice(target);
    const expected = ancestorOf(tip, revision);
    const restored = await this.#restore(target, id);
    const what = requestText(target, id);
    if (this.#mixed.has(id)) return;
    if (restored instanceof Error) {
      const isListed = spans.some(({ first, last }) => first <= revision && revision <= last);
      return demand(!isListed, () => `${what} is refused, although it is listed: ${restored.message}`);
    }
    demand(
      restored.state === expected || (this.#world.isContested(id) && spans.length > 1),
      () => `${what} gives ${stateText(restored.state)}, but the timeline ends with ${stateText(tip)}`,
    );
  }

  async #checkTime(listed: Listed): Promise<void> {
    const world = this.#world;
    const { prng } = world;
    const { id, tip, spans } = listed;
    const span = prng.pick(spans);
    const near = prng.chance(0.7) ? ancestorOf(tip, prng.between(span.first, span.last)) : undefined;
    const time = Math.floor(
      near === undefined ? prng.float() * world.now : Math.min(near.at + prng.below(1500), world.now),
    );
    const target: Target = { kind: 'time', time: EPOCH_MS + time };
    if (prng.chance(0.3)) return this.#checkChoice(target);
    const restored = await this.#restore(target, id);
    const what = requestText(target, id);
    if (this.#mixed.has(id)) return;
    if (restored instanceof Error) {
      const isDue =
        !world.isContested(id) &&
        isPlainTime(world, time) &&
        hasTime(listed, time) &&
        !bordersUnseenStep(world, periodAround(tip, time));
      return demand(
        !isDue,
        () => `${what} is refused, although it is in no gap and no step: ${restored.message}`,
      );
    }
    const { state } = restored;
    demand(
      ancestorOf(tip, state.revision) === state,
      () => `${what} gives ${stateText(state)}, but the timeline ends with ${stateText(tip)}`,
    );
    const histories = world.model.histories.filter((each) => each.has(tip));
    if (restored.warnings.some((each) => TWO_CLOCKS.test(each))) return;
    checkTime(world, { what, time, ...restored, histories, isArchived: hasTime(listed, time) });
  }

  async #checkChoice(target: Target): Promise<void> {
    const world = this.#world;
    const restored = await this.#restore(target, '');
    const what = requestText(target, '');
    if (restored instanceof Error) {
      // A member without proof may begin a timeline of its own, until the others recognize it.
      const mayBeApart = world.plan.size > 1 && (!world.hasHealed || !world.plan.asksLeader);
      const isOnly =
        target.kind === 'latest' && world.model.histories.length === 1 && !world.hasLateWrite && !mayBeApart;
      return demand(
        !isOnly,
        () => `${what} is refused, although there is only one history: ${restored.message}`,
      );
    }
    const { state } = restored;
    const histories = world.model.histories.filter((each) => each.has(state));
    demand(
      !histories.every((each) => this.#isOutlived(each)),
      () => `${what} gives ${stateText(state)}, although its parent has written since it began`,
    );
    if (target.kind === 'time' && !restored.warnings.some((each) => TWO_CLOCKS.test(each))) {
      const time = target.time - EPOCH_MS;
      const isArchived = this.#listed.some((each) => covers(each, state) && hasTime(each, time));
      checkTime(world, { what, time, ...restored, histories, isArchived });
    }
    if (target.kind !== 'latest') return;
    const later = this.#listed.find(({ tip }) => tip !== state && ancestorOf(tip, state.revision) === state);
    demand(
      later === undefined || histories.length > 1,
      () => `${what} gives ${stateText(state)}, although ${later!.id} goes further`,
    );
  }

  /** True if the archive has a write that the parent of this history made after this one began. */
  #isOutlived(history: History): boolean {
    const { parent, origin, beganAt } = history;
    const goesOn = this.#listed.some(({ tip }) => history.has(tip) && tip.at > (parent?.resumedAt ?? 0));
    // A cluster that starts after its copy's last upload looks like a disk that was rolled back.
    if (origin === 'copied' && !goesOn) return false;
    return this.#listed.some(({ tip }) => tip.owner === parent && tip.at > beganAt + SLACK_MS);
  }
}
