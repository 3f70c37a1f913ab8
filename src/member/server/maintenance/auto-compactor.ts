/**
 * Compacts automatically, on the leader only (etcd's `--auto-compaction-mode` and `--auto-compaction-retention`).
 *
 * Periodic mode keeps at least the last `periodMs` of history. It samples the revision ten times per interval (the
 * period, at most an hour) and compacts to the revision of one period ago, first after a full period and then once per
 * interval. Revision mode compacts all but the newest `revisions` every five minutes.
 */
import type { Clock, LogSink, Timer } from '../../../base/platform/index.js';
import { CompactionRequest, Reason, RequestKind } from '../../../rpc/wire/index.js';
import type { StateMachine } from '../../../store/state-machine/index.js';
import type { Member } from '../member.js';

export type AutoCompaction =
  | { readonly mode: 'periodic'; readonly periodMs: number }
  | { readonly mode: 'revision'; readonly revisions: number };

const HOUR_MS = 60 * 60 * 1000;
const NOTES_PER_INTERVAL = 10;
const REVISION_CHECK_MS = 5 * 60 * 1000;

/** The part of a member that the compactor needs. */
export type Compactable = Pick<Member, 'isLeader' | 'propose'> & {
  readonly machine: { readonly store: Pick<StateMachine['store'], 'revision'> };
};

export class AutoCompactor {
  readonly #member: Compactable;
  readonly #clock: Clock;
  readonly #sink: LogSink;
  readonly #policy: AutoCompaction;
  readonly #intervalMs: number;
  /** The sampled revisions, oldest first. There is one for each step of a period, plus one. */
  #notes: number[] = [];
  readonly #notesMax: number;
  #lastSuccessAt: number;
  #lastRevision = 0;
  /** The first compaction waits for a whole period, later ones for an interval. */
  #succeeded = false;
  #timer: Timer | undefined;
  #stopped = false;

  constructor(member: Compactable, clock: Clock, sink: LogSink, policy: AutoCompaction) {
    this.#member = member;
    this.#clock = clock;
    this.#sink = sink;
    this.#policy = policy;
    const periodMs = policy.mode === 'periodic' ? policy.periodMs : 0;
    this.#intervalMs = Math.min(periodMs, HOUR_MS);
    this.#notesMax = policy.mode === 'periodic' ? Math.floor(periodMs / this.#stepMs) + 1 : 0;
    this.#lastSuccessAt = clock.now();
  }

  start(): void {
    if (this.#policy.mode === 'periodic') this.#note();
    this.#arm();
  }

  stop(): void {
    this.#stopped = true;
    this.#timer?.cancel();
  }

  get #stepMs(): number {
    return this.#policy.mode === 'periodic' ? this.#intervalMs / NOTES_PER_INTERVAL : REVISION_CHECK_MS;
  }

  #arm(): void {
    this.#timer = this.#clock.setTimer(this.#stepMs, () => {
      if (this.#stopped) return;
      this.#step();
      this.#arm();
    });
  }

  #note(): void {
    this.#notes.push(this.#member.machine.store.revision);
    if (this.#notes.length > this.#notesMax) this.#notes.shift();
  }

  #step(): void {
    const target =
      this.#policy.mode === 'periodic' ? this.#periodicTarget() : this.#revisionTarget(this.#policy);
    if (target === undefined || target <= 0 || target === this.#lastRevision || !this.#member.isLeader)
      return;
    this.#compact(target);
  }

  /** Sampling continues while another member leads, so that a new leader has a full period of samples. */
  #periodicTarget(): number | undefined {
    if (this.#policy.mode !== 'periodic') return undefined;
    const oldest = this.#notes[0];
    const isFull = this.#notes.length === this.#notesMax;
    this.#note();
    const waitMs = this.#succeeded ? this.#intervalMs : this.#policy.periodMs;
    if (!isFull || this.#clock.now() - this.#lastSuccessAt < waitMs) return undefined;
    return oldest;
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
      this.#succeeded = true;
      this.#lastSuccessAt = this.#clock.now();
      this.#sink.log('info', `completed auto ${mode} compaction`, { revision });
    };
    this.#member.propose(RequestKind.COMPACTION, body, 0, body.length, {
      reply: done,
      finish: (_code, message) => {
        // Another member has already compacted this revision, which counts as success.
        if (message === Reason.COMPACTED.message) return done();
        this.#sink.log('warn', `failed auto ${mode} compaction`, { revision, error: message });
      },
    });
  }
}
