/**
 * Keeps the entries that a member has applied, with their times, until the archive has them. Every member records, so
 * that any of them can take over the upload.
 */
import type { Clock } from '../../platform/index.js';
import type { Entry } from '../../raft/index.js';
import { cursorAt } from '../format/fingerprint.js';
import type { Point } from '../format/names.js';
import { type Block, BodyWriter, UNKNOWN_STEP } from '../format/segment.js';
import { BLOCK_BYTES, BLOCK_OVERHEAD_BYTES, MARKS_MAX } from '../limits.js';

/** The position and times of a block. Marks survive a restart, while the entries are read back from the log. */
export type Mark = Omit<RecordedBlock, 'rules' | 'body' | 'beganAt'>;

export interface RecordedBlock extends Block {
  readonly term: number;
  /** When the block was begun, on the monotonic clock. */
  readonly beganAt: number;
}

export interface RecorderParts {
  readonly clock: Pick<Clock, 'now' | 'wallTime'>;
  /** Returns the current rules as JSON. It returns the same string while they do not change. */
  readonly rules: () => string;
  readonly bytesMax: number;
}

const sizeOf = ({ body }: Block): number => body.length + BLOCK_OVERHEAD_BYTES;

export class Recorder {
  readonly #parts: RecorderParts;
  readonly #body = new BodyWriter();
  readonly #blocks: RecordedBlock[] = [];
  #open: Omit<RecordedBlock, keyof Point | 'term' | 'body'> | undefined;
  /** The marks from before a restart that later entries may still fall under. */
  #recalled: Mark[] = [];
  #term = 0;
  #time = 0;
  #revision: number;
  /** The last applied entry. */
  index: number;
  /** The size of the closed blocks. */
  bytes = 0;
  /** Everything that was committed before this time has been applied. */
  confirmedAt = 0;

  constructor(parts: RecorderParts, index: number, revision: number) {
    this.#parts = parts;
    this.index = index;
    this.#revision = revision;
  }

  get isHalfFull(): boolean {
    return this.bytes >= this.#parts.bytesMax / 2;
  }

  /**
   * Reads back the entries that an earlier run had applied. `log` is what the Raft log still has of them, up to the
   * current index. It must be called before any entry is applied.
   */
  recall(marks: readonly Mark[], log: readonly Entry[]): void {
    const { index } = this;
    const revision = this.#revision;
    this.#recalled = [...marks];
    this.confirmedAt = marks.at(-1)?.since ?? 0;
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
  }

  #markOf({ index, term }: Entry): Mark | undefined {
    const recalled = this.#recalled;
    while (recalled.length > 0 && recalled[0]!.index < index) recalled.shift();
    const [mark] = recalled;
    // `--force-new-cluster` can put entries of a later term in the place of marked ones.
    return mark !== undefined && mark.firstIndex <= index && term <= mark.term ? mark : undefined;
  }

  #add(entry: Entry, step: number, mark: Mark | undefined): void {
    const { clock, rules } = this.#parts;
    this.#time = mark === undefined ? Math.floor(clock.wallTime()) : mark.time;
    this.#open ??= {
      firstIndex: entry.index,
      revisionBefore: this.#revision,
      since: mark?.since ?? this.confirmedAt,
      rules: rules(),
      beganAt: clock.now(),
    };
    this.#body.add(entry, step, this.#time);
    this.index = entry.index;
    this.#term = entry.term;
  }

  closeBlock(): void {
    if (this.#open === undefined) return;
    const last = { index: this.index, term: this.#term, revision: this.#revision, time: this.#time };
    const block = { ...this.#open, ...last, body: this.#body.take(4 * BLOCK_BYTES) };
    this.#open = undefined;
    this.#blocks.push(block);
    this.bytes += sizeOf(block);
    while (this.bytes > this.#parts.bytesMax && this.#blocks.length > 1) this.#dropOldest();
  }

  #dropOldest(): void {
    this.bytes -= sizeOf(this.#blocks.shift()!);
  }

  /** The closed blocks, oldest first. Entries may be missing between two of them. */
  get blocks(): readonly RecordedBlock[] {
    return this.#blocks;
  }

  /** Drops what the archive has. The last two such blocks stay, so that the member can recognize the archive's end. */
  release(index: number): void {
    while (this.#blocks.length > 2 && this.#blocks[2]!.index <= index) this.#dropOldest();
  }

  /** Returns the consecutive blocks from the one with entry `index + 1`, about `bytesMax` of them. */
  blocksAfter(index: number, bytesMax: number): RecordedBlock[] {
    const run: RecordedBlock[] = [];
    let bytes = 0;
    for (const block of this.#blocks) {
      if (block.index <= index) continue;
      if (block.firstIndex > (run.at(-1)?.index ?? index) + 1 || (run.length > 0 && bytes >= bytesMax)) break;
      run.push(block);
      bytes += block.body.length;
    }
    return run;
  }

  /** Returns the state after an entry, if its revision is known. */
  pointAt(index: number): Point | undefined {
    this.closeBlock();
    const entry = cursorAt(this.#blocks, index);
    if (entry?.revision !== undefined) return { index, revision: entry.revision, time: entry.time };
    if (index !== this.index) return undefined;
    return { index, revision: this.#revision, time: Math.floor(this.#parts.clock.wallTime()) };
  }

  marks(): Mark[] {
    const blocksPerMark = Math.ceil(this.#blocks.length / MARKS_MAX);
    const marks: Mark[] = [];
    let first: RecordedBlock | undefined;
    for (const [i, block] of this.#blocks.entries()) {
      first ??= block;
      const { index, term, revision, time } = block;
      if ((i + 1) % blocksPerMark !== 0 && this.#blocks[i + 1]?.firstIndex === index + 1) continue;
      const { firstIndex, revisionBefore, since } = first;
      marks.push({ firstIndex, index, term, revisionBefore, revision, since, time });
      first = undefined;
    }
    return marks.slice(-2 * MARKS_MAX);
  }
}
