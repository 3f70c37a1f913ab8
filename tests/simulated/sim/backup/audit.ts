/** Restores from one moment of the archive in many ways, and compares each result with the model. */
import { demand } from '../../../../src/simulation/sim/violation.ts';
import { ancestorOf, type History, periodAround, type State, stateText } from './model.ts';
import { orRefusal, Reader, type Summary, type Target } from './product.ts';
import { bordersUnseenStep, hasLoneStepBack, isPlainTime, timeProblem } from './time-check.ts';
import { EPOCH_MS, type World } from './world.ts';

/** A member does not notice a smaller step of its clock, and times are no more exact. */
const SLACK_MS = 2000;

const LATEST: Target = { kind: 'latest' };

/** The warnings by which a restore admits that its state may be another cluster's. */
const DOUBTS_CLUSTER =
  /^two clusters .*written to timeline.* revision \d+|so the state may be that of the clone/s;

const CLAIMS_TWO_CLUSTERS = /^two clusters have written/;

interface Result {
  readonly state: State;
  readonly warnings: readonly string[];
}

/** A timeline as `backup list` shows it. */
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

/** The name of a segment that begins before a base does not show whether it continues that base. */
function isForeignBranch({ id, timeline, split }: Summary, refusal: Error): boolean {
  const first = split?.chain[0];
  if (id === timeline.id || first === undefined || first.firstIndex > split!.base.index) return false;
  return refusal.message.includes(`${first.name} was written by another cluster`);
}

const isRestored = ({ summary }: Listed): boolean => summary.timeline.parent?.revision !== undefined;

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
  /** The states that were listed only in a branch of their timeline. */
  readonly #branched = new Set<State>();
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
      const isForeign = tip instanceof Error && this.#world.isContested(id) && isForeignBranch(summary, tip);
      if (this.#world.exempts('refusal in a shared timeline', isForeign)) continue;
      demand(!(tip instanceof Error), () => `${requestText(LATEST, id)} is refused: ${tip}`);
      const listed = { id, summary, tip: tip.state, spans: await this.#reader!.spans(summary) };
      this.#listed.push(listed);
      if (this.#mixed.has(id) || !(await this.#isMixed(listed))) continue;
      this.#mixed.add(id);
      this.#world.count('mixedTimelines');
    }
    await this.#checkPromises();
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
  async #checkPromises(): Promise<void> {
    const restorable = new Map<State, string>();
    for (const { summary, tip, spans } of this.#listed) {
      for (let state: State | undefined = tip; state !== undefined; state = state.previous) {
        const { revision } = state;
        if (spans.some(({ first, last }) => first <= revision && revision <= last))
          restorable.set(state, summary.timeline.id);
        if (summary.id !== summary.timeline.id && state.revision > this.#trunkOf(summary).last.revision)
          this.#branched.add(state);
      }
    }
    for (const [state, id] of this.#promised) {
      if (restorable.has(state)) continue;
      this.#promised.delete(state);
      if (this.#hasExpired(state) || this.#world.exempts('expired branch', this.#isOldBranch(state, id)))
        continue;
      demand(
        this.#mixed.has(id),
        () => `${stateText(state)}, replaced at ${state.replacedAt}, can no longer be restored`,
      );
      await this.#checkLoss(state, id);
    }
    for (const [state, id] of restorable) this.#promised.set(state, id);
  }

  #trunkOf({ timeline }: Summary): Summary {
    return this.#listed.find(({ id }) => id === timeline.id)!.summary;
  }

  /**
   * A member that has listed past an entry does not see a stalled segment arrive there, and stays in the timeline. The
   * branch then expires with that member's own segments, or is no longer listed after a gap.
   */
  #isOldBranch(state: State, id: string): boolean {
    const { bucket, plan, now } = this.#world;
    const { retentionMs } = plan.settings;
    const spans = this.#listed.find((each) => each.id === id)?.spans ?? [];
    const isBeforeGap = spans.slice(1).some(({ first }) => first > state.revision);
    const isOld = isBeforeGap || (retentionMs > 0 && state.at < now - retentionMs);
    return isOld && this.#branched.has(state) && bucket.counts.stalledRequests > 0;
  }

  /** A mixed timeline ends with one history, so only a restore shows what has become of the states of the other. */
  async #checkLoss(state: State, id: string): Promise<void> {
    const target: Target = { kind: 'revision', revision: state.revision };
    const listed = this.#listed.find((each) => each.id === id);
    const restored = listed && (await this.#restore(target, id));
    if (restored === undefined || restored instanceof Error)
      this.#world.exempts('refusal in a shared timeline');
    else if (restored.state !== state) this.#checkOtherCluster(listed!, restored, requestText(target, id));
  }

  /** The restore has given a state of the other cluster that wrote to the timeline. It must warn if the archive shows that. */
  #checkOtherCluster(listed: Listed, { state, warnings }: Result, what: string): void {
    const world = this.#world;
    const { id, tip, spans } = listed;
    const problem = `${what} gives ${stateText(state)}, but the timeline ends with ${stateText(tip)}`;
    demand(this.#mixed.has(id) || (world.isContested(id) && spans.length > 1), () => problem);
    const isWarned = warnings.some((each) => DOUBTS_CLUSTER.test(each));
    demand(isWarned || !this.#showsTwoClusters(listed, state), () => `${problem}, and it does not warn`);
    world.exempts(isWarned ? 'warned shared timeline' : 'unseen shared timeline');
  }

  #showsTwoClusters({ summary, tip, spans }: Listed, state: State): boolean {
    const { timeline, bases, split } = summary;
    if (spans.length > 1) {
      const hasLeft = ({ summary: { timeline: other } }: Listed): boolean =>
        other.parent?.timeline === timeline.id && other.clusterId === timeline.clusterId;
      if (split !== undefined || this.#listed.some((each) => hasLeft(each) && !isRestored(each))) return true;
    }
    // After the last gap, the log that goes on past a base has links that contradict it.
    const base = bases.findLast(({ revision }) => revision <= state.revision)!;
    if (spans.length > 1 && base.revision < spans.at(-1)!.first) return false;
    const isForeign = ancestorOf(state, base.revision) !== ancestorOf(tip, base.revision);
    return split === undefined && base.link !== '' && isForeign && state.revision < tip.revision;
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

  async #restore(target: Target, id: string): Promise<Result | Error> {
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
    const alarm = restored.warnings.find((each) => CLAIMS_TWO_CLUSTERS.test(each));
    demand(alarm === undefined || world.model.histories.length > 1, () => `${what} warns falsely: ${alarm}`);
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
    if (restored instanceof Error) {
      const isListed = spans.some(({ first, last }) => first <= revision && revision <= last);
      return demand(
        !isListed || this.#world.exempts('refusal in a shared timeline', this.#mixed.has(id)),
        () => `${what} is refused, although it is listed: ${restored.message}`,
      );
    }
    if (restored.state !== expected) this.#checkOtherCluster(listed, restored, what);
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
    if (restored instanceof Error) {
      const isPlain =
        isPlainTime(world, time) &&
        !bordersUnseenStep(world, periodAround(tip, time)) &&
        !hasLoneStepBack(listed.summary, target.time);
      return demand(
        !hasTime(listed, time) ||
          world.exempts('time refused beside a wrong clock', !isPlain) ||
          world.exempts('refusal in a shared timeline', world.isContested(id)),
        () => `${what} is refused, although it is in no gap and no step: ${restored.message}`,
      );
    }
    const { state } = restored;
    if (ancestorOf(tip, state.revision) !== state) return this.#checkOtherCluster(listed, restored, what);
    const histories = world.model.histories.filter((each) => each.has(tip));
    const { summary } = listed;
    const problem = timeProblem(world, {
      summary,
      time,
      ...restored,
      histories,
      isArchived: hasTime(listed, time),
    });
    // The state is one that both clusters had, and the other may have stayed with it for longer.
    if (problem !== undefined && this.#mixed.has(id)) this.#checkOtherCluster(listed, restored, what);
    else demand(problem === undefined, () => `${what} ${problem}`);
  }

  async #checkChoice(target: Target): Promise<void> {
    const world = this.#world;
    const restored = await this.#restore(target, '');
    const what = requestText(target, '');
    if (restored instanceof Error) {
      // A member without proof may begin a timeline of its own, until the others recognize it.
      const mayBeApart = world.plan.size > 1 && (!world.hasHealed || !world.plan.asksLeader);
      const isOnly = target.kind === 'latest' && world.model.histories.length === 1;
      return demand(
        !isOnly ||
          world.exempts('fork by a late write', world.hasLateWrite) ||
          world.exempts('fork between members', mayBeApart),
        () => `${what} is refused, although there is only one history: ${restored.message}`,
      );
    }
    const { state } = restored;
    const histories = world.model.histories.filter((each) => each.has(state));
    demand(
      !histories.every((each) => this.#isOutlived(each)) ||
        world.exempts(
          'copy taken for the past',
          histories.some((each) => this.#looksRolledBack(each)),
        ),
      () => `${what} gives ${stateText(state)}, although its parent has written since it began`,
    );
    if (target.kind === 'time') {
      const time = target.time - EPOCH_MS;
      const isArchived = this.#listed.some((each) => covers(each, state) && hasTime(each, time));
      const summary = await this.#reader!.chosen(target);
      const problem = timeProblem(world, { summary, time, ...restored, histories, isArchived });
      demand(problem === undefined, () => `${what} ${problem}`);
    }
    if (target.kind !== 'latest') return;
    const later = this.#listed.find(({ tip }) => tip !== state && ancestorOf(tip, state.revision) === state);
    demand(
      later === undefined || histories.length > 1,
      () => `${what} gives ${stateText(state)}, although ${later!.id} goes further`,
    );
  }

  /** True if the archive has a write that the parent of this history made after this one began. */
  #isOutlived({ parent, beganAt }: History): boolean {
    return this.#listed.some(({ tip }) => tip.owner === parent && tip.at > beganAt + SLACK_MS);
  }

  /** A cluster that starts after its copy's last upload looks like a disk that was rolled back. */
  #looksRolledBack(history: History): boolean {
    const resumedAt = history.parent?.resumedAt ?? 0;
    return (
      history.origin === 'copied' && !this.#listed.some(({ tip }) => history.has(tip) && tip.at > resumedAt)
    );
  }
}
