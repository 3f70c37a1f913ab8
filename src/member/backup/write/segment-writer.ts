/** Writes a member's entries to its timeline, with the notes about its clock and the heads that belong to them. */
import { assert, giveBlockBack, takeBlockFor } from '../../../base/stdx/index.ts';
import type { Archive } from '../archive.ts';
import { RefusedError } from '../errors.ts';
import {
  gapName,
  headName,
  type Point,
  type Position,
  type SegmentName,
  segmentName,
  writeOnceFlagName,
  writeOnceHeadName,
} from '../format/names.ts';
import { jumpName } from '../format/notes.ts';
import type { Head } from '../format/records.ts';
import { type Block, encodeSegment, entriesAfter, firstTimeOf } from '../format/segment.ts';
import { ANNOUNCED_PAUSE_MS_MIN, PAUSE_MS_MIN, SEGMENT_BYTES, TIME_PRECISION_MS } from '../limits.ts';
import { isPause, type Jump } from './clock-monitor.ts';
import type { BackupStatus, Timings } from './settings.ts';
import type { Source } from './source.ts';
import type { Tail } from './tail.ts';

export interface SegmentWriterParts {
  readonly archive: Archive;
  readonly source: Source;
  readonly status: BackupStatus;
  readonly timings: Timings;
  /** Called before and after the upload of a segment. */
  readonly onProgress: () => void;
  /** Called if this member's clock is ahead of the timeline's times, or behind them. */
  readonly onSkew: (aheadMs: number) => void;
}

/** A period in which the times at the end of the timeline come from this member's clock alone. */
interface Stint {
  readonly tail: Tail;
  index: number;
  /** The last time that it has put into the archive. */
  time: number;
  /** The names of the notes that remain to be written. A retry must use the same. */
  readonly notes: string[];
  /** The last head, unless there is news for the next. */
  head: Head | undefined;
}

interface NextSegment {
  readonly segment: SegmentName;
  readonly blocks: readonly Block[];
  /** The pooled memory that the blocks' bodies are in. */
  readonly bodies: Uint8Array;
}

export class SegmentWriter {
  readonly #parts: SegmentWriterParts;
  #stint: Stint | undefined;
  #writtenAt = Number.NEGATIVE_INFINITY;
  /** True once the bucket has refused to overwrite the head. */
  isWriteOnce = false;
  /** The end of the first upload since the last success. It may have arrived without a response. */
  attempted: Position | undefined;
  written: SegmentName | undefined;
  /** The size of the segments before compression. */
  logBytes = 0;

  constructor(parts: SegmentWriterParts) {
    this.#parts = parts;
  }

  /** Another member may have written since this one did. */
  interrupt(): void {
    this.#stint = undefined;
  }

  /** The log of a new timeline begins after the entry `index`. */
  beginLog(tail: Tail, index: number): void {
    assert(tail.index === 0, 'a log that has begun skips entries only with a gap');
    tail.skipTo(index);
  }

  /** The log continues after the entry `index`. The state before the gap has lasted until `time`. */
  async writeGap(tail: Tail, index: number, time: number): Promise<void> {
    assert(index > tail.index, 'a gap has at least one entry');
    const gap = { afterIndex: tail.index, index, time };
    await this.#parts.archive.writeRecord(gapName(tail.timeline.id, gap), gap);
    tail.skipTo(index);
  }

  /** Uploads the entries that are applied now. */
  async upload(tail: Tail): Promise<void> {
    const { archive, source } = this.#parts;
    source.collect();
    for (const { index } = source.recorder; ;) {
      const next = tail.index < index ? this.#nextSegment(tail) : undefined;
      const stint = this.#stintOf(tail) ?? (await this.#begin(tail, next?.blocks[0]));
      if (stint === undefined) return;
      for (const jump of source.recorder.clockMonitor.take(tail.index)) this.#queue(stint, jump);
      for (; stint.notes.length > 0; stint.notes.shift()) await archive.writeRecord(stint.notes[0]!, {});
      if (next === undefined) return;
      const isFirst = tail.last === undefined;
      await this.#write(stint, next);
      if (isFirst) this.#queueEarlierSteps(stint);
    }
  }

  /** True if the member's present times can be compared with those at the end of the timeline. */
  isInStep(tail: Tail): boolean {
    return (
      this.#stintOf(tail)?.notes.length === 0 && this.#parts.source.recorder.clockMonitor.jumps.length === 0
    );
  }

  #stintOf(tail: Tail): Stint | undefined {
    return this.#stint?.tail === tail && this.#stint.index === tail.index ? this.#stint : undefined;
  }

  /** Notes the pause since the timeline's last time. A member that has nothing to say about the time waits. */
  async #begin(tail: Tail, next: Block | undefined): Promise<Stint | undefined> {
    const { archive, source } = this.#parts;
    const { clockMonitor, confirmedAt, index } = source.recorder;
    const isInTouch = index === tail.index && source.clock.now() - confirmedAt <= TIME_PRECISION_MS;
    if (next === undefined && !isInTouch) return undefined;
    const to = next === undefined ? clockMonitor.timeAt(confirmedAt) : firstTimeOf(next);
    clockMonitor.take(tail.index);
    const stint: Stint = { tail, index: tail.index, time: to, notes: [], head: undefined };
    const { last, head } = tail;
    if (last !== undefined) {
      const leadMs = this.#aheadOf(last);
      const note = (await archive.jumps(tail.timeline.id, last.index)).findLast(
        (each) => each.index === last.index,
      );
      const isHeadLater = head?.index === last.index && (head.ageMs ?? 0) >= (note?.order ?? 0);
      const headTime = head?.ageMs === undefined ? Math.max(head?.time ?? 0, last.time) : head.time;
      const from = isHeadLater ? headTime : (note?.to ?? last.time);
      tail.ageMs = Math.max(tail.ageMs, note?.order ?? 0);
      const aheadMs = Math.min(note === undefined ? leadMs : 0, to - from);
      if (Math.abs(aheadMs) > PAUSE_MS_MIN) this.#parts.onSkew(aheadMs);
      const isStep = aheadMs > PAUSE_MS_MIN;
      if (isPause(from, to))
        this.#queue(stint, { index: last.index, from: isStep ? to - aheadMs : from, to, isStep });
    }
    this.#stint = stint;
    return stint;
  }

  /** This member knows a time before which the entry was not committed. An earlier time in the archive is from a slower clock. */
  #aheadOf({ index, time }: Point): number {
    const { blocks, clockMonitor } = this.#parts.source.recorder;
    const block = blocks.find((each) => each.firstIndex <= index && index <= each.index);
    if (block === undefined || !Number.isFinite(block.confirmedAt)) return 0;
    // The entries that wait for upload are from before the jumps that wait too.
    return Math.max(
      (clockMonitor.jumps.length > 0 ? block.since : clockMonitor.timeAt(block.confirmedAt)) - time,
      0,
    );
  }

  /** The first entries of a timeline can be older than steps that were noted in the timeline before. */
  #queueEarlierSteps(stint: Stint): void {
    const { blocks, clockMonitor } = this.#parts.source.recorder;
    const { index, time: from } = stint;
    const block = blocks.find((each) => each.index === index);
    if (block === undefined || !Number.isFinite(block.confirmedAt) || clockMonitor.jumps.length > 0) return;
    const stepMs = clockMonitor.timeAt(block.beganAt) - firstTimeOf(block);
    if (Math.abs(stepMs) > PAUSE_MS_MIN) this.#queue(stint, { index, from, to: from + stepMs, isStep: true });
  }

  #queue(stint: Stint, jump: Jump): void {
    const { tail } = stint;
    const order = Math.floor(++tail.ageMs);
    stint.notes.push(jumpName(tail.timeline.id, { ...jump, order, writer: this.#parts.source.writer }));
    stint.time = jump.to;
    stint.head = undefined;
  }

  #nextSegment({ timeline, index, last }: Tail): NextSegment | undefined {
    const { recorder, writer } = this.#parts.source;
    const recorded = recorder.blocksAfter(index, SEGMENT_BYTES);
    if (recorded.length === 0) return undefined;
    // The bodies are copied now, because the recorder may drop the blocks while the upload waits.
    const bodies = takeBlockFor(recorded.reduce((sum, { bytes }) => sum + bytes, 0));
    const copied = recorder.copyOf(recorded, bodies);
    const isContinuation = last?.index === index;
    const blocks = isContinuation ? entriesAfter(copied, index, last.revision) : copied;
    const { firstIndex } = blocks[0]!;
    const { index: lastIndex, revision, time, link } = recorded.at(-1)!;
    // After a restart, the member knows no link until it applies a request.
    const linkBefore = recorder.linkAt(firstIndex - 1) || (isContinuation ? last.link : '');
    const links = { linkBefore, link: link || linkBefore };
    const fields = { index: lastIndex, firstIndex, revision, time, writer, ...links };
    const segment = { ...fields, level: 0, firstTime: time, coveredBytes: 0, isHollow: false };
    const name = segmentName(timeline.id, segment, this.#parts.archive.linkCipher);
    return { segment: { ...segment, name }, blocks, bodies };
  }

  async #write(stint: Stint, { segment, blocks, bodies }: NextSegment): Promise<void> {
    const { archive, status, onProgress } = this.#parts;
    const { index, link } = segment;
    assert(stint.index === stint.tail.index, 'nothing else moves the end of the log during an upload');
    assert(segment.firstIndex <= stint.index + 1 && index > stint.index, 'a segment continues the log');
    assert(
      blocks.every(({ firstIndex }, i) => i === 0 || firstIndex === blocks[i - 1]!.index + 1),
      'the entries of a segment are consecutive',
    );
    assert(stint.notes.length === 0, 'a jump of the clock is noted before the entries that follow it');
    let memory: Uint8Array | undefined;
    const content = encodeSegment(blocks, (bytes) => (memory = takeBlockFor(bytes)));
    giveBlockBack(bodies);
    if (this.attempted === undefined || this.attempted.index <= stint.index) this.attempted = { index, link };
    onProgress();
    const storedBytes = await archive.write(segment.name, content);
    status.uploadedBytes += storedBytes;
    this.logBytes += content.length;
    giveBlockBack(memory!);
    this.written = segment;
    stint.tail.add(segment);
    const now = this.#parts.source.clock.now();
    if (now - this.#writtenAt >= ANNOUNCED_PAUSE_MS_MIN) stint.head = undefined;
    this.#writtenAt = now;
    stint.index = index;
    stint.time = segment.time;
    onProgress();
  }

  /** Writes the head if it has news. As a heartbeat, a later time is news enough. Resolves with whether it did. */
  async writeHead(tail: Tail, isHeartbeat: boolean): Promise<boolean> {
    const { source, status, timings } = this.#parts;
    const stint = this.#stintOf(tail);
    if (stint === undefined || stint.notes.length > 0 || !tail.isRestorable) return false;
    const { index } = tail;
    const { verification } = status;
    const before = stint.head;
    // The safe time has already moved with a step that the archive does not have yet.
    const time = Math.max(this.isInStep(tail) ? status.safeTime : (before?.time ?? 0), stint.time);
    const isNews = before === undefined || before.verification?.time !== verification?.time;
    // A member that is cut off must not replace the newer head of another.
    if (!isNews && !(isHeartbeat && (index > before.index || time > before.time + 1))) return false;
    const link = tail.last?.index === index ? tail.last.link : undefined;
    const ageMs = Math.floor(++tail.ageMs);
    const head: Head = {
      index,
      time,
      writer: source.writer,
      verification,
      link,
      ageMs,
      lookMs: timings.pollMs,
      timeline: tail.timeline.clusterId === '' ? undefined : tail.timeline,
    };
    await this.#putHead(tail.timeline.id, head);
    tail.head = head;
    stint.head = head;
    return true;
  }

  async #putHead(timeline: string, head: Head): Promise<void> {
    const { archive } = this.#parts;
    if (!this.isWriteOnce) {
      try {
        return void (await archive.writeRecord(headName(timeline), head));
      } catch (error) {
        if (!(error instanceof RefusedError) || error.isFull) throw error;
      }
    }
    const flag = writeOnceFlagName(timeline);
    if (!(await archive.has(flag))) await archive.writeRecord(flag, {});
    await archive.writeRecord(writeOnceHeadName(timeline, head.ageMs!, head.writer), head);
    this.isWriteOnce = true;
  }
}
