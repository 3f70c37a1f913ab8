/**
 * Disks in memory with a volatile write cache. The writes and cache flushes of all disks go into one recording, from which they can be
 * rebuilt as a power cut at any moment could have left them.
 */
import { Prng } from '../../../../src/base/stdx/prng.ts';

export const BLOCK_BYTES = 4096;
/** XFS needs 300 MiB. Blocks of zeros take no memory. */
export const DISK_BYTES = 512 * 2 ** 20;
const ZEROS = Buffer.alloc(BLOCK_BYTES);

/** A clock that all processes share. */
export const now = (): number => Number(process.hrtime.bigint());

export interface Moment {
  /** The number of recorded events before it. */
  readonly events: number;
  readonly time: number;
}

export interface Cut extends Moment {
  readonly recording: string;
  /** Each sector in the cache survives with the probability `share`. By default none does. */
  readonly torn?: { readonly share: number; readonly sectorBytes: number; readonly seed: number };
}

export interface Moments {
  /** Just before each flush of a cache that held something. */
  readonly flushes: readonly (Moment & { readonly disk: number })[];
  readonly end: Cut;
}

/** Blocks by number. Their buffers never change, so images share them. */
type Image = Map<number, Buffer>;

interface Recording {
  readonly before: Image;
  /** An event without a write is a flush. */
  readonly events: { time: number; disk: number; write?: { offset: number; bytes: Buffer } }[];
}

export class Disks {
  #image: Image = new Map();
  #recording: Recording = { before: new Map(), events: [] };
  readonly #kept = new Map<string, Recording>();
  #failingText: string | undefined;
  #stalled: readonly number[] = [];

  read(disk: number, offset: number, length: number): Buffer[] {
    const parts: Buffer[] = [];
    for (let at = 0; at < length; at += parts.at(-1)!.length) {
      const place = disk * DISK_BYTES + offset + at;
      const block = this.#image.get(Math.floor(place / BLOCK_BYTES)) ?? ZEROS;
      const within = place % BLOCK_BYTES;
      parts.push(
        within === 0 && length - at >= BLOCK_BYTES ? block : block.subarray(within, within + length - at),
      );
    }
    return parts;
  }

  /** Takes ownership of `bytes`. Returns false if the write fails. */
  write(disk: number, offset: number, bytes: Buffer): boolean {
    if (this.#failingText !== undefined && bytes.includes(this.#failingText)) {
      this.#failingText = undefined;
      return false;
    }
    this.#store(disk, offset, bytes);
    this.#recording.events.push({ time: now(), disk, write: { offset, bytes } });
    return true;
  }

  flush(disk: number): void {
    this.#recording.events.push({ time: now(), disk });
  }

  /** The next write that contains the text fails. */
  failOnce(text: string): void {
    this.#failingText = text;
  }

  /** From now on these disks, and no others, hold their writes and flushes. */
  stall(disks: readonly number[]): void {
    this.#stalled = disks;
  }

  isStalled(disk: number): boolean {
    return this.#stalled.includes(disk);
  }

  /** Keeps the recording since the last `rebuild` under a name. */
  keep(recording: string): Moments {
    const { before, events } = this.#recording;
    this.#kept.set(recording, { before, events: [...events] });
    const dirty = new Set<number>();
    const flushes = events.flatMap(({ time, disk, write }, index) => {
      if (write === undefined) return dirty.delete(disk) ? [{ events: index, time, disk }] : [];
      dirty.add(disk);
      return [];
    });
    return { flushes, end: { recording, events: events.length, time: now() } };
  }

  /** Keeps the present contents under a name, including the caches. */
  keepImage(recording: string): Cut {
    this.#kept.set(recording, { before: new Map(this.#image), events: [] });
    return { recording, events: 0, time: now() };
  }

  /** Gives the disks the contents that the cut leaves, and begins a new recording. */
  rebuild({ recording, events: count, torn }: Cut): void {
    const kept = this.#kept.get(recording)!;
    const events = kept.events.slice(0, count);
    const lastFlush = new Map(events.flatMap(({ disk, write }, index) => (write ? [] : [[disk, index]])));
    const random = new Prng(torn?.seed ?? 0);
    this.#image = new Map(kept.before);
    for (const [index, { disk, write }] of events.entries()) {
      if (write === undefined) continue;
      const { offset, bytes } = write;
      if (index < (lastFlush.get(disk) ?? 0)) this.#store(disk, offset, bytes);
      else if (torn !== undefined) {
        // ext4's superblock has one checksum for two sectors, and needs fsck if it is torn.
        const step = offset < BLOCK_BYTES ? BLOCK_BYTES : torn.sectorBytes;
        for (let at = 0; at < bytes.length; at += step)
          if (random.chance(torn.share)) this.#store(disk, offset + at, bytes.subarray(at, at + step));
      }
    }
    this.#recording = { before: new Map(this.#image), events: [] };
    this.#failingText = undefined;
  }

  #store(disk: number, offset: number, bytes: Buffer): void {
    for (let at = 0; at < bytes.length;) {
      const place = disk * DISK_BYTES + offset + at;
      const [number, within] = [Math.floor(place / BLOCK_BYTES), place % BLOCK_BYTES];
      const part = bytes.subarray(at, at + BLOCK_BYTES - within);
      const block = part.length === BLOCK_BYTES ? part : Buffer.from(this.#image.get(number) ?? ZEROS);
      if (block !== part) part.copy(block, within);
      if (block[0] === 0 && block.equals(ZEROS)) this.#image.delete(number);
      else this.#image.set(number, block);
      at += part.length;
    }
  }
}

/** What the harness may ask of the process that serves the disks. */
export type DiskCommand = 'failOnce' | 'keep' | 'keepImage' | 'rebuild' | 'stall';
