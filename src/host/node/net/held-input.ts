/**
 * Remembers when the bytes of a held socket arrived. A paused socket goes on reading until its buffer is full, and later
 * delivers the same chunks.
 */
import type { Socket } from 'node:net';
import { systemClock } from '../clock.ts';

/** Chunks that arrive within this time share a mark. */
const MARK_MS = 10;

/** The bytes before `end` had arrived at `time`. */
interface Mark {
  end: number;
  readonly time: number;
}

class HeldInput {
  readonly #socket: Socket;
  readonly #push: Socket['push'];
  readonly #marks: Mark[] = [];
  #hasEnded = false;

  constructor(socket: Socket) {
    this.#socket = socket;
    this.#push = socket.push;
    this.#mark();
    socket.push = (chunk: Buffer | null): boolean => {
      if (chunk === null) this.#hasEnded = true;
      else this.#mark();
      return this.#push.call(socket, chunk);
    };
  }

  release(): void {
    const socket = this.#socket;
    socket.push = this.#push;
    if (socket.readableLength < socket.readableHighWaterMark) return;
    // The rest waits in the kernel until the next poll, and may be as old as the last chunk.
    const last = this.#marks.at(-1)!;
    last.end = Number.POSITIVE_INFINITY;
    systemClock.defer(() =>
      systemClock.defer(() => {
        last.end = socket.bytesRead;
      }),
    );
  }

  get arrivedAt(): number | undefined {
    if (this.#hasEnded) return Number.NEGATIVE_INFINITY;
    const delivered = this.#socket.bytesRead - this.#socket.readableLength;
    return this.#marks.find(({ end }) => delivered <= end)?.time;
  }

  #mark(): void {
    const [end, time, last] = [this.#socket.bytesRead, systemClock.now(), this.#marks.at(-1)];
    if (last !== undefined && time - last.time < MARK_MS) last.end = end;
    else this.#marks.push({ end, time });
  }
}

const HELD = Symbol('held input');
type HeldSocket = Socket & { [HELD]?: HeldInput | undefined };

export function holdInput(socket: HeldSocket): void {
  socket.pause();
  socket[HELD] ??= new HeldInput(socket);
}

/** Call this once, before the socket gets its reader. */
export function releaseInput(socket: HeldSocket): void {
  socket[HELD]?.release();
}

/**
 * Returns when the chunk that was delivered last arrived, or undefined if it was not held. If the client closed the held
 * connection, all its input is infinitely old, so that no write of it is proposed.
 */
export function heldSince(socket: HeldSocket): number | undefined {
  const held = socket[HELD];
  if (held === undefined) return undefined;
  const { arrivedAt } = held;
  if (arrivedAt === undefined) socket[HELD] = undefined;
  return arrivedAt;
}
