/**
 * Writes lines to one destination, in order, without ever waiting for it. What it does not take is queued. A full queue
 * drops its oldest lines, because the newest explain the present state, and a note takes their place.
 */
import { write, writeSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import type { LogDestination } from './log-destination.ts';
import { type PoolUse, threadPool } from './thread-pool.ts';

/** A pipe takes this much whole or not at all, so lines do not mix with those of another writer. */
const PIPE_BATCH_BYTES = 4096;
const FILE_BATCH_BYTES = 64 * 1024;

/** The pause after a write that failed doubles between these. */
const RETRY_MS_MIN = 1;
const RETRY_MS_MAX = 250;

/** Without the event loop, the end of a write on a thread cannot be seen. A working disk needs far less than this. */
const UNSEEN_WRITE_MS = 100;

const pause = (ms: number): void => void Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);

function countLines(text: string): number {
  let count = 0;
  for (let at = text.indexOf('\n'); at >= 0; at = text.indexOf('\n', at + 1)) count++;
  return count;
}

export interface LogWriterOptions {
  readonly queueBytesMax: number;
  /** The most bytes of one write to a file, and whose threads make it. Default: as for the server's log. */
  readonly batchBytesMax?: number;
  readonly use?: PoolUse;
  /** Called when the destination begins to fail. */
  onBroken?(error: Error): void;
  /** The line that stands for dropped ones. */
  droppedLine(count: number): string;
}

export class LogWriter {
  droppedCount = 0;
  /** While this is set, a file that is not rotated is written at once, and may block the caller. */
  mayBlock = false;
  readonly #destination: LogDestination;
  readonly #options: LogWriterOptions;
  readonly #queue: string[] = [];
  #queuedBytes = 0;
  #unreportedCount = 0;
  /** What has left the queue, and is not yet written. */
  #batch: Buffer | undefined;
  #thread: 'none' | 'awaited' | 'writing' = 'none';
  /** True after an error that waiting does not cure soon, such as a closed pipe or a full disk. */
  #isBroken = false;
  #retry: NodeJS.Timeout | undefined;
  #retryMs = RETRY_MS_MIN;
  #isClosed = false;

  constructor(destination: LogDestination, options: LogWriterOptions) {
    this.#destination = destination;
    this.#options = options;
  }

  get isBroken(): boolean {
    return this.#isBroken;
  }

  /** The lines that the destination has not got, and that no note has reported. */
  get unwrittenCount(): number {
    return this.#unreportedCount + countLines(`${this.#batch ?? ''}${this.#queue.join('')}`);
  }

  /** `line` includes its line feed. */
  write(line: string): void {
    this.writeAll([line]);
  }

  /** Each text has whole lines, which are written or dropped together. */
  writeAll(texts: readonly string[]): void {
    if (this.#isClosed) return;
    for (const text of texts) {
      this.#queue.push(text);
      this.#queuedBytes += Buffer.byteLength(text);
    }
    while (this.#queuedBytes > this.#options.queueBytesMax && this.#queue.length > 1) {
      const dropped = this.#queue.shift()!;
      const count = countLines(dropped);
      this.#queuedBytes -= Buffer.byteLength(dropped);
      this.#unreportedCount += count;
      this.droppedCount += count;
    }
    this.#pump();
  }

  /** Tries to write the rest until `deadline`, a time of `performance.now()`. */
  async close(deadline: number): Promise<void> {
    for (this.#pump(); this.#isWorthWaiting(deadline); this.#pump()) await sleep(RETRY_MS_MIN);
    if (this.#isClosed) return;
    this.#isClosed = true;
    clearTimeout(this.#retry);
    if (this.#thread === 'none') this.#destination.close();
  }

  /** Like {@link close}, for a process that ends without returning to its event loop. */
  closeSync(deadline: number): void {
    if (this.#destination.isNonBlocking) {
      for (this.#pump(); this.#isWorthWaiting(deadline); this.#pump()) pause(RETRY_MS_MIN);
    } else if (!this.#isClosed) {
      if (this.#thread === 'writing') {
        pause(UNSEEN_WRITE_MS);
        this.#batch = undefined;
      }
      const rest = Buffer.concat([this.#batch ?? Buffer.alloc(0), this.#take(Number.POSITIVE_INFINITY)]);
      if (rest.length > 0) {
        write(this.#destination.descriptor, rest, () => {});
        pause(UNSEEN_WRITE_MS);
      }
    }
    this.#isClosed = true;
  }

  #isWorthWaiting(deadline: number): boolean {
    return this.#batch !== undefined && !this.#isBroken && !this.#isClosed && performance.now() < deadline;
  }

  #pump(): void {
    const { isNonBlocking, makeRoom } = this.#destination;
    const { batchBytesMax = FILE_BATCH_BYTES } = this.#options;
    const isDirect = isNonBlocking || (this.mayBlock && makeRoom === undefined);
    while (
      !this.#isClosed &&
      this.#thread === 'none' &&
      (this.#batch !== undefined || this.#queue.length > 0)
    ) {
      const batch = (this.#batch ??= this.#take(isNonBlocking ? PIPE_BATCH_BYTES : batchBytesMax));
      if (!isDirect) return void this.#writeOnThread(batch);
      try {
        this.#advance(writeSync(this.#destination.descriptor, batch));
      } catch (error) {
        return this.#retryLater(error);
      }
    }
  }

  /** Takes whole lines from the queue, at least one if there is any. */
  #take(bytesMax: number): Buffer {
    let text = this.#unreportedCount > 0 ? this.#options.droppedLine(this.#unreportedCount) : '';
    this.#unreportedCount = 0;
    for (let bytes = Buffer.byteLength(text); this.#queue.length > 0;) {
      const lineBytes = Buffer.byteLength(this.#queue[0]!);
      if (bytes > 0 && bytes + lineBytes > bytesMax) break;
      text += this.#queue.shift();
      bytes += lineBytes;
      this.#queuedBytes -= lineBytes;
    }
    return Buffer.from(text);
  }

  async #writeOnThread(batch: Buffer): Promise<void> {
    const destination = this.#destination;
    this.#thread = 'awaited';
    try {
      const count = await threadPool.run(this.#options.use ?? 'log', async () => {
        const rotation = destination.makeRoom?.(batch.length);
        if (rotation !== undefined) await rotation;
        this.#thread = 'writing';
        return new Promise<number>((resolve, reject) =>
          write(destination.descriptor, batch, (error, written) =>
            error ? reject(error) : resolve(written),
          ),
        );
      });
      this.#thread = 'none';
      this.#advance(count);
      this.#pump();
    } catch (error) {
      this.#thread = 'none';
      this.#retryLater(error);
    }
  }

  #advance(count: number): void {
    this.#destination.noteWritten?.(count);
    this.#batch = count < (this.#batch?.length ?? 0) ? this.#batch!.subarray(count) : undefined;
    this.#isBroken = false;
    this.#retryMs = RETRY_MS_MIN;
  }

  #retryLater(error: unknown): void {
    const wasBroken = this.#isBroken;
    this.#isBroken = (error as NodeJS.ErrnoException).code !== 'EAGAIN';
    if (this.#isBroken && !wasBroken) this.#options.onBroken?.(error as Error);
    this.#retry ??= setTimeout(() => {
      this.#retry = undefined;
      this.#retryMs = Math.min(2 * this.#retryMs, RETRY_MS_MAX);
      this.#pump();
    }, this.#retryMs).unref();
  }
}
