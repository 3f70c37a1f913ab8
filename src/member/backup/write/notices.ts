/** Reports what endangers a backup without making it fail: a wrong clock, a lost timeline and a versioned bucket. */
import { durationText, type LogSink } from '../../../base/platform/index.ts';
import type { Archive } from '../archive.ts';
import { CLOCK_OFFSET_MS_MAX, LOSS_REPORT_MS_MAX, STEP_REPORT_MS } from '../limits.ts';
import type { BackupSettings, BackupStatus } from './settings.ts';
import type { Source } from './source.ts';
import type { Tail } from './tail.ts';

export interface NoticeParts {
  readonly archive: Archive;
  readonly source: Source;
  readonly log: LogSink;
  readonly settings: BackupSettings;
  readonly status: BackupStatus;
}

export class Notices {
  readonly #parts: NoticeParts;
  #steppedAt = Number.NEGATIVE_INFINITY;
  #isOffset = false;
  #isVersioned = false;

  constructor(parts: NoticeParts) {
    this.#parts = parts;
  }

  /** `ids` are the timelines in the archive. */
  update(tail: Tail | undefined, ids: readonly string[]): void {
    const { archive, settings, status, log } = this.#parts;
    const { store } = archive;
    this.#updateClock();
    if (store.isVersioned === true && !this.#isVersioned && settings.retentionMs > 0) {
      this.#isVersioned = true;
      const message =
        'the bucket of the backup keeps versions, so retention frees space only with a lifecycle rule for noncurrent versions';
      log.log('warn', message, { url: store.url });
    }
    if (tail === undefined) return;
    const { lost } = tail.timeline;
    const isMissed = tail.ageMs < Math.min(settings.retentionMs || LOSS_REPORT_MS_MAX, LOSS_REPORT_MS_MAX);
    status.lostTimeline = lost !== undefined && isMissed && !ids.includes(lost) ? lost : undefined;
  }

  noteSkew(aheadMs: number): void {
    const { source, log } = this.#parts;
    this.#steppedAt = source.clock.now();
    log.log('warn', 'the clock differs from the last times in the backup, so one of them is wrong', {
      [aheadMs > 0 ? 'ahead' : 'behind']: durationText(Math.abs(aheadMs)),
    });
  }

  #updateClock(): void {
    const { archive, source, status, log } = this.#parts;
    const { steps, lastStepMs } = source.recorder.clockMonitor;
    if (steps > status.clockSteps) {
      status.clockSteps = steps;
      this.#steppedAt = source.clock.now();
      log.log(
        'warn',
        'the clock has stepped; the backup may not be able to restore the times within the step',
        {
          direction: lastStepMs > 0 ? 'forward' : 'back',
          step: durationText(Math.abs(lastStepMs)),
        },
      );
    }
    const { clockOffsetMs = 0, url } = archive.store;
    const isOffset = Math.abs(clockOffsetMs) > CLOCK_OFFSET_MS_MAX;
    if (isOffset && !this.#isOffset) {
      const direction = clockOffsetMs > 0 ? 'ahead' : 'behind';
      log.log('warn', "the clock differs from that of the backup's bucket", {
        url,
        [direction]: durationText(Math.abs(clockOffsetMs)),
      });
    }
    this.#isOffset = isOffset;
    status.isClockSuspect = isOffset || source.clock.now() - this.#steppedAt < STEP_REPORT_MS;
  }
}
