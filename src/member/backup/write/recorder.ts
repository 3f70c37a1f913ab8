/**
 * Keeps the entries that a member has applied, with their times, until the archive has them. Every member records, so
 * that any of them can take over the upload.
 */
import type { Clock } from '../../../base/platform/index.ts';
import { assert, ByteQueue } from '../../../base/stdx/index.ts';
import type { Entry } from '../../../raft/index.ts';
import { cursorAt } from '../format/fingerprint.ts';
import { isRequest, linkAt, linkOf } from '../format/link.ts';
import type { Point } from '../format/names.ts';
import { type Block, BodyWriter, UNKNOWN_STEP } from '../format/segment.ts';
import { BLOCK_BYTES, BLOCK_OVERHEAD_BYTES, MARKS_MAX } from '../limits.ts';
import { ClockMonitor, type Jump } from './clock-monitor.ts';

/** The position and times of a block. Marks survive a restart, while the entries are read back from the log. */
export interface Mark extends Omit<Block, 'rules' | 'body'> {
  readonly term: number;
  /** Release 0.3 does not record it. */
  readonly linkBefore?: string;
}

/** Reading its body makes a copy, and is possible only while the recorder has the block. */
export interface RecordedBlock extends Block {
  /** Where its body is in the recorder's queue. */
  readonly start: number;
  readonly bytes: number;
  readonly term: number;
  /** The links of the entry before the block and of its last entry. They are empty if they are unknown. */
  readonly linkBefore: string;
  readonly link: string;
  /** When the block was begun, on the monotonic clock. */
  readonly beganAt: number;
  /** `since` on the monotonic clock. It is minus infinity if that was before the start. */
  readonly confirmedAt: number;
}

export interface RecorderParts {
  readonly clock: Pick<Clock, 'now' | 'wallTime'>;
  /** Returns the current rules as JSON. It returns the same string while they do not change. */
  readonly rules: () => string;
  readonly bytesMax: number;
}

const sizeOf = ({ bytes }: RecordedBlock): number => bytes + BLOCK_OVERHEAD_BYTES;

function keep(
  bodies: ByteQueue,
  body: Uint8Array,
  fields: Omit<RecordedBlock, 'body' | 'start' | 'bytes'>,
): RecordedBlock {
  const [start, bytes] = [bodies.end, body.length];
  bodies.push(body);
  return {
    ...fields,
    start,
    bytes,
    get body() {
      return bodies.copy(start, bytes);
    },
  };
}

export class Recorder {
  readonly #parts: RecorderParts;
  readonly #body = new BodyWriter();
  readonly #blocks: RecordedBlock[] = [];
  /** A body lives for seconds, after which only a major collection would free a buffer of its own. */
  readonly #bodies = new ByteQueue();
  #open: Omit<RecordedBlock, keyof Point | 'term' | 'link' | 'body' | 'start' | 'bytes'> | undefined;
  /** The marks from before a restart that later entries may still fall under. */
  #recalled: Mark[] = [];
  #term = 0;
  #time = 0;
  #revision: number;
  #link = '';
  /** The last request in the open block, and where its data ends in the body. */
  readonly #request = { index: 0, term: 0, bytes: 0, end: 0 };
  /** The last confirmation of an earlier run, on the wall clock. */
  #recalledSince = 0;
  readonly clockMonitor: ClockMonitor;
  /** The last applied entry. */
  index: number;
  /** The size of the closed blocks. */
  bytes = 0;
  /** Everything that was committed before this time on the monotonic clock has been applied. */
  confirmedAt = Number.NEGATIVE_INFINITY;

  constructor(parts: RecorderParts, index: number, revision: number) {
    this.#parts = parts;
    this.index = index;
    this.#revision = revision;
    this.clockMonitor = new ClockMonitor(parts.clock, () => {
      this.closeBlock();
      return this.index;
    });
  }

  get isHalfFull(): boolean {
    return this.bytes >= this.#parts.bytesMax / 2;
  }

  /**
   * Reads back the entries that an earlier run had applied. `log` is what the Raft log still has of them, up to the
   * current index. It must be called before any entry is applied.
   */
  recall(marks: readonly Mark[], log: readonly Entry[], jumps: readonly Jump[] = []): void {
    const { index } = this;
    const revision = this.#revision;
    this.#recalled = [...marks];
    this.#recalledSince = marks.at(-1)?.since ?? 0;
    this.clockMonitor.recall(jumps, marks.at(-1));
    const logStart = log[0]?.index ?? Number.POSITIVE_INFINITY;
    const first = marks.find((mark) => mark.firstIndex >= logStart && mark.firstIndex <= index);
    if (first === undefined) return;
    this.index = first.firstIndex - 1;
    this.#revision = first.revisionBefore;
    for (const entry of log.slice(first.firstIndex - logStart)) {
      const mark = this.#markOf(entry);
      const known =
        entry.index === index ? revision : entry.index === mark?.index ? mark.revision : undefined;
      this.#add(entry, UNKNOWN_STEP, mark);
      if (known === undefined) continue;
      this.#revision = known;
      this.closeBlock();
    }
  }

  applied(entry: Entry, revision: number): void {
    if (entry.index !== this.index + 1) return this.skipTo(entry.index, revision);
    if (this.#open !== undefined && this.#open.rules !== this.#parts.rules()) this.closeBlock();
    const mark = this.#recalled.length === 0 ? undefined : this.#markOf(entry);
    this.#add(entry, Math.min(revision - this.#revision, UNKNOWN_STEP), mark);
    this.#revision = revision;
    if (this.#body.length >= BLOCK_BYTES || entry.index === mark?.index) this.closeBlock();
  }

  /** The member has reached this state without applying the entries before it, for example by a snapshot. */
  skipTo(index: number, revision: number): void {
    this.closeBlock();
    this.index = index;
    this.#revision = revision;
    this.#link = '';
  }

  #markOf({ index, term }: Entry): Mark | undefined {
    const recalled = this.#recalled;
    while (recalled.length > 0 && recalled[0]!.index < index) recalled.shift();
    const [mark] = recalled;
    // `--force-new-cluster` can put entries of a later term in the place of marked ones.
    return mark !== undefined && mark.firstIndex <= index && term <= mark.term ? mark : undefined;
  }

  #add(entry: Entry, step: number, mark: Mark | undefined): void {
    const time = mark === undefined ? this.clockMonitor.read() : mark.time;
    if (this.#open === undefined) this.#openBlock(entry.index, mark);
    this.#body.add(entry, step, time);
    if (isRequest(entry)) {
      const request = this.#request;
      request.index = entry.index;
      request.term = entry.term;
      request.bytes = entry.data.length;
      request.end = this.#body.length;
    }
    this.index = entry.index;
    this.#term = entry.term;
    this.#time = time;
  }

  #openBlock(firstIndex: number, mark: Mark | undefined): void {
    const { clock, rules } = this.#parts;
    const confirmedAt = mark === undefined ? this.confirmedAt : Number.NEGATIVE_INFINITY;
    if (mark?.firstIndex === firstIndex) this.#link ||= mark.linkBefore ?? '';
    this.#open = {
      firstIndex,
      revisionBefore: this.#revision,
      linkBefore: this.#link,
      since: Number.isFinite(confirmedAt)
        ? this.clockMonitor.timeAt(confirmedAt)
        : (mark?.since ?? this.#recalledSince),
      confirmedAt,
      rules: rules(),
      beganAt: clock.now(),
    };
  }

  closeBlock(): void {
    if (this.#open === undefined) return;
    const last = { index: this.index, term: this.#term, revision: this.#revision, time: this.#time };
    const body = this.#body.take(4 * BLOCK_BYTES);
    const { index, term, bytes, end } = this.#request;
    if (index >= this.#open.firstIndex) this.#link = linkOf(index, term, body.subarray(end - bytes, end));
    const block = keep(this.#bodies, body, { ...this.#open, ...last, link: this.#link });
    this.#open = undefined;
    this.#blocks.push(block);
    this.bytes += sizeOf(block);
    while (this.bytes > this.#parts.bytesMax && this.#blocks.length > 1) this.#dropOldest();
  }

  #dropOldest(): void {
    const block = this.#blocks.shift()!;
    this.bytes -= sizeOf(block);
    this.#bodies.dropBefore(block.start + block.bytes);
  }

  /** The closed blocks, oldest first. Entries may be missing between two of them. */
  get blocks(): readonly RecordedBlock[] {
    return this.#blocks;
  }

  /** Drops what the archive has. The last two such blocks stay, so that the member can recognize the archive's end. */
  release(index: number): void {
    while (this.#blocks.length > 2 && this.#blocks[2]!.index <= index) this.#dropOldest();
  }

  /** Returns the consecutive blocks from the one with entry `index + 1`, up to about `bytesMax` or a jump of the clock. */
  blocksAfter(index: number, bytesMax: number): RecordedBlock[] {
    const run: RecordedBlock[] = [];
    let bytes = 0;
    for (const block of this.#blocks) {
      if (block.index <= index) continue;
      if (block.firstIndex > (run.at(-1)?.index ?? index) + 1) break;
      run.push(block);
      bytes += block.bytes;
      if (bytes >= bytesMax || this.clockMonitor.jumpsAfter(block.index)) break;
    }
    return run;
  }

  /** Returns blocks that outlast their time in the recorder. Their bodies are in `into`, which has room for all. */
  copyOf(blocks: readonly RecordedBlock[], into: Uint8Array): Block[] {
    let at = 0;
    return blocks.map(({ firstIndex, index, revisionBefore, revision, since, time, rules, start, bytes }) => {
      const body = this.#bodies.copyInto(into.subarray(at, (at += bytes)), start);
      assert(body.length === bytes, 'there is room for the body');
      return { firstIndex, index, revisionBefore, revision, since, time, rules, body };
    });
  }

  /** Returns the link of an entry in the closed blocks or just before them. It is empty if it is unknown. */
  linkAt(index: number): string {
    const block = this.#blocks.findLast(({ firstIndex }) => firstIndex <= index + 1);
    if (block === undefined || block.index < index) return '';
    return block.index === index ? block.link : linkAt([block], index, block.linkBefore);
  }

  /** Returns the state after an entry, if its revision is known. */
  pointAt(index: number): Point | undefined {
    this.closeBlock();
    const entry = cursorAt(this.#blocks, index);
    if (entry?.revision !== undefined) return { index, revision: entry.revision, time: entry.time };
    if (index !== this.index) return undefined;
    return { index, revision: this.#revision, time: this.clockMonitor.read() };
  }

  marks(): Mark[] {
    const blocksPerMark = Math.ceil(this.#blocks.length / MARKS_MAX);
    const marks: Mark[] = [];
    let first: RecordedBlock | undefined;
    for (const [i, block] of this.#blocks.entries()) {
      first ??= block;
      const { index, term, revision, time } = block;
      const isContinued =
        this.#blocks[i + 1]?.firstIndex === index + 1 && !this.clockMonitor.jumpsAfter(index);
      if ((i + 1) % blocksPerMark !== 0 && isContinued) continue;
      const { firstIndex, revisionBefore, linkBefore, since } = first;
      marks.push({ firstIndex, index, term, revisionBefore, revision, linkBefore, since, time });
      first = undefined;
    }
    return marks.slice(-2 * MARKS_MAX);
  }
}
