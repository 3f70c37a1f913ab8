/**
 * Compacts automatically, on the leader only (etcd's `--auto-compaction-mode` and `--auto-compaction-retention`).
 *
 * Periodic mode keeps at least the last `periodMs` of history. It samples the revision ten times per interval (the
 * period, at most an hour) and compacts to the revision of one period ago, once per interval. A member that starts
 * takes over its peers' samples, because it may lead long before it has run for a period.
 *
 * Revision mode compacts all but the newest `revisions` every five minutes.
 */
import type { Clock, LogSink, Timer } from '../../../base/platform/index.ts';
import { CompactionRequest, Reason, RequestKind, refusalFrom } from '../../../rpc/wire/index.ts';
import type { StateMachine } from '../../../store/state-machine/index.ts';
import { SAMPLE_REQUESTS_MAX } from '../limits.ts';
import type { Member } from '../member.ts';
import type { RevisionAge, RevisionSamples } from './revision-samples.ts';

export type AutoCompaction =
  | { readonly mode: 'periodic'; readonly periodMs: number }
  | { readonly mode: 'revision'; readonly revisions: number };

const HOUR_MS = 60 * 60 * 1000;
const SAMPLES_PER_INTERVAL = 10;
const REVISION_CHECK_MS = 5 * 60 * 1000;

/** The part of a member that the compactor needs. */
export type Compactable = Pick<Member, 'isLeader' | 'propose'> & {
  readonly machine: { readonly store: Pick<StateMachine['store'], 'revision'> };
  readonly maintenance: { readonly samples: RevisionSamples };
};

export interface AutoCompactorPorts {
  readonly clock: Clock;
  readonly sink: LogSink;
  readonly askPeers?: (() => Promise<readonly RevisionAge[]>) | undefined;
}

export class AutoCompactor {
  readonly #member: Compactable;
  readonly #clock: Clock;
  readonly #sink: LogSink;
  readonly #policy: AutoCompaction;
  readonly #intervalMs: number;
  readonly #askPeers: AutoCompactorPorts['askPeers'];
  #requests = 0;
  #lastSuccessAt = Number.NEGATIVE_INFINITY;
  #lastRevision = 0;
  #timer: Timer | undefined;
  #stopped = false;

  constructor(member: Compactable, { clock, sink, askPeers }: AutoCompactorPorts, policy: AutoCompaction) {
    this.#member = member;
    this.#clock = clock;
    this.#sink = sink;
    this.#policy = policy;
    const periodMs = policy.mode === 'periodic' ? policy.periodMs : 0;
    this.#intervalMs = Math.min(periodMs, HOUR_MS);
    this.#askPeers = askPeers;
  }

  start(): void {
    if (this.#policy.mode === 'periodic') this.#sample();
    this.#arm();
  }

  stop(): void {
    this.#stopped = true;
    this.#timer?.cancel();
  }

  get #stepMs(): number {
    return this.#policy.mode === 'periodic' ? this.#intervalMs / SAMPLES_PER_INTERVAL : REVISION_CHECK_MS;
  }

  #arm(): void {
    this.#timer = this.#clock.setTimer(this.#stepMs, () => {
      if (this.#stopped) return;
      this.#step();
      this.#arm();
    });
  }

  #sample(): void {
    const { machine, maintenance } = this.#member;
    maintenance.samples.add([[machine.store.revision, 0]]);
    if (this.#requests++ >= SAMPLE_REQUESTS_MAX) return;
    void this.#askPeers?.().then((ages) =>
      maintenance.samples.add(ages.filter(([revision]) => revision <= machine.store.revision)),
    );
  }

  #step(): void {
    const target =
      this.#policy.mode === 'periodic'
        ? this.#periodicTarget(this.#policy)
        : this.#revisionTarget(this.#policy);
    if (target === undefined || target <= 0 || target === this.#lastRevision || !this.#member.isLeader)
      return;
    this.#compact(target);
  }

  /** Sampling continues while another member leads, so that a new leader has a full period of samples. */
  #periodicTarget(policy: { readonly periodMs: number }): number | undefined {
    this.#sample();
    const target = this.#member.maintenance.samples.advanceTo(policy.periodMs);
    return this.#clock.now() - this.#lastSuccessAt < this.#intervalMs ? undefined : target;
  }

  #revisionTarget(policy: { readonly revisions: number }): number {
    return this.#member.machine.store.revision - policy.revisions;
  }

  #compact(revision: number): void {
    const { mode } = this.#policy;
    this.#sink.log('info', `starting auto ${mode} compaction`, { revision });
    const body = CompactionRequest.toBytes({ revision, physical: false });
    const done = (): void => {
      this.#lastRevision = revision;
      this.#lastSuccessAt = this.#clock.now();
      this.#sink.log('info', `completed auto ${mode} compaction`, { revision });
    };
    this.#member.propose(RequestKind.COMPACTION, body, 0, body.length, {
      reply: done,
      finish: (code, message) => {
        // Another member has already compacted this revision, which counts as success.
        if (refusalFrom(code, message) === Reason.COMPACTED) return done();
        this.#sink.log('warn', `failed auto ${mode} compaction`, { revision, error: message });
      },
    });
  }
}
