/**
 * Ties a database to its log. Each commit of the database records a stamp: the log's salt, which tells logs apart, and the
 * number and checksum of the frame with its last applied entry. A frame's checksum covers all frames before it, so it
 * tells apart two continuations of one copy.
 */
import { ByteReader, ByteWriter } from '../../../base/stdx/index.ts';
import type { Entry } from '../../../raft/index.ts';
import type { Records } from './record.ts';

interface Frame {
  readonly sequence: number;
  readonly crc: number;
  readonly firstIndex: number;
  readonly lastIndex: number;
}

const NO_FRAME: Frame = { sequence: 0, crc: 0, firstIndex: 0, lastIndex: 0 };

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
  /** How the log began, if a release up to 0.8, whose salts are odd, has created it and no member has added an entry. */
  #origin: Pick<Records, 'marker' | 'hardState'> | undefined;
  readonly #frames: Frame[] = [];

  /** Called with the oldest frame that the log still has. */
  begin(sequence: number, { header, hardState, marker }: Records): void {
    this.#salt = header?.salt ?? 0;
    this.#firstSequence = sequence;
    if (sequence === 1 && this.#salt % 2 === 1) this.#origin = { marker, hardState };
  }

  add(sequence: number, crc: number, entries: readonly Entry[]): void {
    if (entries.length === 0) return;
    // The entries that `truncate-log` keeps have earlier terms.
    if (entries.at(-1)!.term >= (this.#origin?.hardState?.term ?? 0)) this.#origin = undefined;
    this.#frames.push({ sequence, crc, firstIndex: entries[0]!.index, lastIndex: entries.at(-1)!.index });
  }

  /**
   * The stamp for a database that has applied up to `index`. It names no later frame, whose loss would not concern that
   * database. Earlier frames are forgotten, so {@link matches} must come first.
   */
  stampAt(index: number): Uint8Array {
    const at = this.#frames.findLastIndex(({ firstIndex }) => firstIndex <= index);
    const frame = this.#frames[at] ?? NO_FRAME;
    if (at > 0) this.#frames.splice(0, at);
    return encodeStamp(this.#salt, frame);
  }

  /** True if a database that ends within the log was written with it, or has no stamp to tell. */
  matches(database: StampedState, markerIndex: number): boolean {
    if (database.stamp === undefined || this.isNewLogOf(database)) return true;
    // After `truncate-log`, a database has the stamps of both logs until its next commit.
    for (const reader = new ByteReader(database.stamp); !reader.done;) {
      const [salt, sequence, crc, frameLastIndex] = [0, 0, 0, 0].map(() => reader.uvarint());
      if (salt !== this.#salt) continue;
      // A segment is released only when the marker has passed its entries.
      if (sequence! < this.#firstSequence) return frameLastIndex! <= markerIndex;
      return this.#frames.some((frame) => frame.sequence === sequence && frame.crc === crc);
    }
    return false;
  }

  /** Releases up to 0.8 leave the stamp as it is when they replace a log, and drop it only once a member runs. */
  isNewLogOf({ stamp, index, term }: StampedState): boolean {
    return stamp !== undefined && this.#origin?.marker?.index === index && this.#origin.marker.term === term;
  }
}

/** A database's stamp, if it has one, and its last applied entry. */
export interface StampedState {
  readonly stamp: Uint8Array | undefined;
  readonly index: number;
  readonly term: number;
}
