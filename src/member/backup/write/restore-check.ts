/**
 * Decides whether the archive can be restored, as far as this member can tell. A read that fails in any task is a fault,
 * and only a check that reads everything back clears it: most rounds of uploads read nothing, so their success proves nothing.
 */
import type { LogSink } from '../../../base/platform/index.ts';
import type { Archive } from '../archive.ts';
import { ArchiveDamageError, BackupError, ColdObjectError, type RestoreFault } from '../errors.ts';
import { type BaseName, parseSegment, type SegmentName } from '../format/names.ts';
import { CHECK_INTERVAL_MS, CHECK_RETRY_MS_MAX, COLD_BASE_PAUSE_MS, OUTAGE_MS_MAX } from '../limits.ts';
import { readBack, readBackLatest } from './read-back.ts';
import type { SegmentWriter } from './segment-writer.ts';
import type { BackupStatus, Timings } from './settings.ts';
import type { Source } from './source.ts';
import type { Tail } from './tail.ts';

const CHECK = 'check';
const NO_RESPONSE: RestoreFault = { cause: 'unavailable', detail: 'no response' };

export interface CheckParts {
  readonly archive: Archive;
  readonly source: Source;
  readonly log: LogSink;
  readonly timings: Timings;
  readonly status: BackupStatus;
  readonly writer: SegmentWriter;
  readonly currentTail: () => Tail | undefined;
  /** Runs `work`, reports a failure, and resolves with whether it succeeded. */
  readonly attempt: (task: string, work: () => Promise<void>) => Promise<boolean>;
}

export class RestoreCheck {
  readonly #parts: CheckParts;
  /** The fault of each task, and when its reads began to fail. */
  readonly #faults = new Map<string, { readonly fault: RestoreFault; readonly since: number }>();
  /** Times on the monotonic clock. */
  #runningSince: number | undefined;
  #notBefore = 0;
  #coldBaseNotBefore = 0;
  #passes = 0;
  /** The newest base snapshot when damage was first found, and the last segment that was found damaged. */
  #damage: { readonly base: string | undefined; readonly segment: SegmentName | undefined } | undefined;

  constructor(parts: CheckParts) {
    this.#parts = parts;
  }

  /** Starts the check if it is due. */
  start(tail: Tail): void {
    const { archive, source, timings, writer, attempt } = this.#parts;
    const { clock } = source;
    const { id } = tail.timeline;
    const written = writer.written?.name.startsWith(id) ? writer.written : undefined;
    const isSuspect = this.#faults.has(CHECK);
    if (this.#runningSince !== undefined || clock.now() < this.#notBefore) return;
    if (!tail.isRestorable || (written === undefined && !isSuspect)) return;
    this.#runningSince = clock.now();
    // To find its timeline, the member has just read the rest of what a restore needs.
    const isFirst = !isSuspect && this.#passes === 0;
    const work = () =>
      isFirst
        ? readBack(archive, id, tail.base!, written)
        : readBackLatest(archive, tail, written, this.#damage?.segment, this.#passes);
    void attempt(CHECK, work).then((isGood) => {
      const retryMs = Math.min(timings.taskPauseMs, CHECK_RETRY_MS_MAX);
      this.#notBefore = clock.now() + (isGood && !this.#faults.has(CHECK) ? CHECK_INTERVAL_MS : retryMs);
      this.#runningSince = undefined;
    });
  }

  /** Called at each tick. A member that has seen a fault checks until it is gone, even if another member uploads by then. */
  update(): void {
    const tail = this.#parts.currentTail();
    if (tail !== undefined && this.#faults.has(CHECK)) this.start(tail);
    this.#judge();
  }

  /** True if only a newer base snapshot gets a restore past the damage. */
  needsNewer({ name, index }: BaseName): boolean {
    const { base, segment } = this.#damage ?? {};
    const isSameTimeline = segment?.name.split('/')[0] === name.split('/')[0];
    return name === base || (isSameTimeline && index < segment!.index);
  }

  /** The member has begun or ceased to upload. */
  interrupt(): void {
    for (const task of this.#faults.keys()) if (task !== CHECK) this.#faults.delete(task);
  }

  noteSuccess(task: string): void {
    this.#faults.delete(task);
    if (task === CHECK) {
      this.#passes++;
      this.#damage = undefined;
      // The outage is over, although a task may wait much longer for its retry.
      for (const [each, { fault }] of this.#faults)
        if (fault.cause === 'unavailable') this.#faults.delete(each);
    }
    this.#judge();
  }

  noteFailure(task: string, error: unknown): void {
    const { source, currentTail } = this.#parts;
    const tail = currentTail();
    if (error instanceof BackupError && error.fault !== undefined) {
      const { fault, cause } = error;
      const beganAt = source.clock.now() - error.lastedMs;
      if (cause instanceof ArchiveDamageError) this.#noteDamage(cause, tail?.base?.name);
      if (tail?.isRestorable === true) {
        if (!this.#faults.has(CHECK)) this.#notBefore = 0;
        this.#add(CHECK, fault, beganAt);
      }
      this.#add(task, fault, beganAt);
    } else if (task !== CHECK) {
      this.#faults.delete(task);
    }
    this.#judge();
  }

  #noteDamage(error: ArchiveDamageError, newest: string | undefined): void {
    const { archive, source } = this.#parts;
    const isCold = error instanceof ColdObjectError;
    if (isCold && source.clock.now() < this.#coldBaseNotBefore) return;
    if (isCold) this.#coldBaseNotBefore = source.clock.now() + COLD_BASE_PAUSE_MS;
    const { base = newest, segment } = this.#damage ?? {};
    this.#damage = {
      base: isCold ? newest : base,
      segment: parseSegment(error.object, archive.linkCipher) ?? segment,
    };
  }

  #add(task: string, fault: RestoreFault, beganAt: number): void {
    const before = this.#faults.get(task);
    // A timeout does not show that an earlier refusal is over.
    if (fault.cause === 'unavailable' && before !== undefined && before.fault.cause !== 'unavailable') return;
    this.#faults.set(task, { fault, since: before?.since ?? beganAt });
  }

  #judge(): void {
    const { archive, source, status, log, currentTail } = this.#parts;
    const isLong = (since: number): boolean => source.clock.now() - since >= OUTAGE_MS_MAX;
    const known = [...this.#faults.values()];
    const isStuck = this.#runningSince !== undefined && isLong(this.#runningSince);
    const lasting =
      known.find(({ fault }) => fault.cause !== 'unavailable') ?? known.find(({ since }) => isLong(since));
    const fault = lasting?.fault ?? (isStuck ? NO_RESPONSE : undefined);
    const { url } = archive.store;
    if (fault !== undefined && fault.cause !== status.restoreFault?.cause)
      log.log('error', 'the backup cannot be restored', { url, ...fault });
    if (fault === undefined && status.restoreFault !== undefined)
      log.log('info', 'the archive of the backup can be read again', { url });
    status.restoreFault = fault;
    status.isRestorable = fault === undefined && currentTail()?.isRestorable === true;
  }
}
