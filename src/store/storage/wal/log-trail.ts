/**
 * Ties a database to its log. Each commit of the database records a stamp: the log's salt, which tells logs apart, and the
 * number and checksum of the frame with its last applied entry. A frame's checksum covers all frames before it, so it
 * tells apart two continuations of one copy.
 */
import { ByteReader, ByteWriter } from '../../../base/stdx/index.js';
import type { Entry } from '../../../raft/index.js';
import type { Records } from './record.js';

interface Frame {
  readonly sequence: number;
  readonly crc: number;
  readonly firstIndex: number;
  readonly lastIndex: number;
}

const NO_FRAME: Frame = { sequence: 0, crc: 0, firstIndex: 0, lastIndex: 0 };

/** The term of the first entries of a new or restored cluster. */
const FIRST_TERM = 1;

function encodeStamp(salt: number, { sequence, crc, lastIndex }: Frame): Uint8Array {
  const out = new ByteWriter(32);
  for (const number of [salt, sequence, crc, lastIndex]) out.varint(number);
  return out.finish();
}

export const stampOfNewLog = (salt: number): Uint8Array => encodeStamp(salt, NO_FRAME);

/** The durable frames of a log that hold entries. */
export class LogTrail {
  #salt = 0;
  #firstSequence = 0;
  /** The state for which a repair or `truncate-log` of a release up to 0.8, whose salts are odd, has created this log. */
  #origin: Records['marker'];
  readonly #frames: Frame[] = [];

  /** Called with the oldest frame that the log still has. */
  begin(sequence: number, { header, hardState, marker }: Records): void {
    this.#salt = header?.salt ?? 0;
    this.#firstSequence = sequence;
    if (sequence === 1 && this.#salt % 2 === 1 && (hardState?.term ?? 0) > FIRST_TERM) this.#origin = marker;
  }

  add(sequence: number, crc: number, entries: readonly Entry[]): void {
    if (entries.length === 0) return;
    this.#frames.push({ sequence, crc, firstIndex: entries[0]!.index, lastIndex: entries.at(-1)!.index });
  }

  /**
   * The stamp for a database that has applied up to `index`. It names no later frame, whose loss would not concern that
   * database. Earlier frames are forgotten, so {@link isForeignTo} must come first.
   */
  stampAt(index: number): Uint8Array {
    const at = this.#frames.findLastIndex(({ firstIndex }) => firstIndex <= index);
    const frame = this.#frames[at] ?? NO_FRAME;
    if (at > 0) this.#frames.splice(0, at);
    return encodeStamp(this.#salt, frame);
  }

  /**
   * True if the log has the entries that would continue a database, but is not the log that it was written with. The log
   * reaches from `markerIndex` to `lastIndex`. A database outside that range is damage, which a repair handles.
   */
  isForeignTo(database: StampedState, markerIndex: number, lastIndex: number): boolean {
    const { stamp, index, term } = database;
    if (stamp === undefined || index < Math.max(1, markerIndex) || index > lastIndex) return false;
    // After `truncate-log`, a database has two stamps until its next commit.
    for (const reader = new ByteReader(stamp); !reader.done; )
      if (!this.#contradicts(reader, index, term, markerIndex)) return false;
    return true;
  }

  #contradicts(reader: ByteReader, index: number, term: number, markerIndex: number): boolean {
    const [salt, sequence, crc, frameLastIndex] = [0, 0, 0, 0].map(() => reader.uvarint());
    // Releases up to 0.8 leave the stamp as it is when they replace a log.
    if (salt !== this.#salt) return this.#origin?.index !== index || this.#origin.term !== term;
    // A segment is released only when the marker has passed its entries.
    if (sequence! < this.#firstSequence) return frameLastIndex! > markerIndex;
    return !this.#frames.some((frame) => frame.sequence === sequence && frame.crc === crc);
  }
}

/** A database's stamp, if it has one, and its last applied entry. */
export interface StampedState {
  readonly stamp: Uint8Array | undefined;
  readonly index: number;
  readonly term: number;
}
