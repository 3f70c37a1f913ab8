/** Observes the cluster, and remembers fifteen minutes of figures and events in memory. */
import { setTimeout as sleep } from 'node:timers/promises';
import { type MemberFacts, type Metrics, nameOf, recentActions } from '../doctor/index.ts';
import { Identity } from './identity.ts';
import {
  EVENTS_MAX,
  FINGERPRINT_MS,
  OBSERVATION_FRESH_MS,
  OBSERVATION_REST_MS,
  SAMPLE_MS_MIN,
  TIMELINE_MS,
} from './limits.ts';
import { isBlind, memberStateOf, type Picture, pictureOf } from './picture.ts';
import type { ClusterEvent, Sample } from './protocol.ts';
import { RevisionClock } from './revision-clock.ts';
import type { Source } from './source.ts';

const DURATIONS = 'etcd_server_request_duration_seconds';

export class Monitor {
  readonly clock = new RevisionClock();
  readonly identity = new Identity();
  readonly #samples: Sample[] = [];
  /** Oldest first. */
  readonly #events: ClusterEvent[] = [];
  readonly #lastSeenMs = new Map<bigint, number>();
  #picture: Picture | undefined;
  #takenAt = 0;
  /** The source's fingerprint at the start of the last observation. */
  #fingerprint: string | undefined;
  /** The picture at the last sample. */
  #sampled: Picture | undefined;
  #pending: Promise<Picture> | undefined;

  /** Returns a picture that is at most `ageMsMax` old. */
  async picture(source: Source, ageMsMax = OBSERVATION_FRESH_MS): Promise<Picture> {
    if (this.#picture !== undefined && performance.now() - this.#takenAt < ageMsMax) return this.#picture;
    this.#pending ??= this.#observe(source).finally(() => {
      this.#pending = undefined;
    });
    return this.#pending;
  }

  /** Waits for up to `waitMs`, but not if the cluster's state has changed since the last picture. */
  async whileUnchanged({ fingerprint }: Source, waitMs: number): Promise<void> {
    const seen = this.#fingerprint;
    for (
      let restMs = waitMs;
      restMs > 0 && fingerprint !== undefined && fingerprint() === seen;
      restMs -= FINGERPRINT_MS
    )
      await sleep(FINGERPRINT_MS);
  }

  async #observe(source: Source): Promise<Picture> {
    const fingerprint = source.fingerprint?.();
    const observation = await source.observe();
    await sleep(OBSERVATION_REST_MS);
    const picture = this.#record(pictureOf(observation));
    this.#fingerprint = fingerprint;
    return sleep(OBSERVATION_REST_MS, picture);
  }

  samplesSince(atMs: number): Sample[] {
    return this.#samples.filter((sample) => sample.atMs > atMs);
  }

  /** The observed events and the members' automatic actions, newest first. */
  events({ facts }: Picture, withReasons: boolean): ClusterEvent[] {
    const actions = recentActions(facts).map(
      ({ atMs, member, action, message }): ClusterEvent => ({
        atMs,
        kind: 'action',
        name: member,
        action,
        reason: withReasons ? message : '',
      }),
    );
    return [...actions, ...this.#events.toReversed()].sort((a, b) => b.atMs - a.atMs).slice(0, EVENTS_MAX);
  }

  lastSeenMs({ id }: MemberFacts): number | undefined {
    return this.#lastSeenMs.get(id);
  }

  #record(picture: Picture): Picture {
    const { nowMs, members } = picture.facts;
    const before = this.#picture;
    this.identity.note(picture);
    if (before !== undefined && before.facts.members.length > 0) {
      this.#events.push(...eventsBetween(before, picture).map((event) => ({ ...event, atMs: nowMs })));
      this.#events.splice(0, this.#events.length - EVENTS_MAX);
    }
    for (const member of members) if (isUp(picture, member)) this.#lastSeenMs.set(member.id, nowMs);
    const sampled = this.#sampled;
    if (sampled === undefined || Math.abs(nowMs - sampled.facts.nowMs) >= SAMPLE_MS_MIN) {
      this.#samples.push(sampleOf(sampled, picture));
      while (this.#samples[0]!.atMs < nowMs - TIMELINE_MS) this.#samples.shift();
      this.#sampled = picture;
    }
    this.clock.note(picture.revision, nowMs);
    this.#picture = picture;
    this.#takenAt = performance.now();
    return picture;
  }
}

function isUp(picture: Picture, member: MemberFacts): boolean {
  return !['down', 'refused', 'unstarted', 'waiting', 'repairing'].includes(memberStateOf(picture, member));
}

function eventsBetween(before: Picture, after: Picture): Omit<ClusterEvent, 'atMs'>[] {
  const events: Omit<ClusterEvent, 'atMs'>[] = [];
  if (before.state === 'refused' || after.state === 'refused') return events;
  const find = ({ facts }: Picture, { id }: MemberFacts) => facts.members.find((member) => member.id === id);
  for (const member of before.facts.members) {
    if (find(after, member) === undefined) events.push({ kind: 'removed', name: nameOf(member) });
  }
  for (const member of after.facts.members) {
    const earlier = find(before, member);
    const name = nameOf(member);
    if (earlier === undefined) events.push({ kind: 'added', name });
    else if (isUp(before, earlier) !== isUp(after, member))
      events.push({ kind: isUp(after, member) ? 'up' : 'down', name });
  }
  if (isBlind(after)) return events;
  if (before.leader?.id !== after.leader?.id) {
    events.push(
      after.leader === undefined
        ? { kind: 'no-leader', name: '' }
        : { kind: 'leader', name: nameOf(after.leader) },
    );
  }
  if (isBlind(before)) return events;
  for (const name of after.alarms) if (!before.alarms.includes(name)) events.push({ kind: 'alarm', name });
  for (const name of before.alarms) if (!after.alarms.includes(name)) events.push({ kind: 'disarmed', name });
  return events;
}

function sampleOf(before: Picture | undefined, after: Picture): Sample {
  const leader = after.leader ? nameOf(after.leader) : isBlind(after) ? undefined : '';
  const sample = { atMs: after.facts.nowMs, leader };
  if (before === undefined) return sample;
  const seconds = (after.facts.nowMs - before.facts.nowMs) / 1000;
  const pairs = after.facts.members.flatMap(({ id, metrics }) => {
    const earlier = before.facts.members.find((member) => member.id === id)?.metrics;
    return metrics === undefined || earlier === undefined ? [] : [[earlier, metrics] as const];
  });
  // A member that has restarted has reset its counters.
  const requests = pairs.reduce(
    (sum, [earlier, later]) => sum + Math.max(0, requestsOf(later) - requestsOf(earlier)),
    0,
  );
  const slowest = pairs.flatMap(
    ([earlier, later]) => later.histogram(DURATIONS).since(earlier.histogram(DURATIONS)).quantile(0.99) ?? [],
  );
  const isKnown = before.revision > 0 && after.revision > 0;
  return {
    ...sample,
    requestsPerSecond: pairs.length === 0 ? undefined : requests / seconds,
    revisionsPerSecond: isKnown ? Math.max(0, after.revision - before.revision) / seconds : undefined,
    p99Ms: slowest.length === 0 ? undefined : 1000 * Math.max(...slowest),
  };
}

/** etcd 3.5 does not time its requests. */
function requestsOf(metrics: Metrics): number {
  return (
    metrics.sum(`${DURATIONS}_count`) ??
    metrics.sum('grpc_server_handled_total', { grpc_service: 'etcdserverpb.KV' }) ??
    0
  );
}
