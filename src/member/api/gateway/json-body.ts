/** Sends messages as JSON in a response's body. A long one is converted one chunk at a time, as the client reads it. */
import type { BodyWriter, Clock } from '../../../base/platform/index.js';
import {
  ByteWriter,
  copyOf,
  heldBytesOfPieces,
  LostPieceError,
  type Piece,
} from '../../../base/stdx/index.js';
import type { Outlet, UnsentBytes } from '../../../rpc/transport/index.js';
import type { MessageType } from '../../../rpc/wire/index.js';
import { JsonWriter, writeAscii } from './json-writer.js';
import { JSON_CHUNK_BYTES } from './limits.js';

/** The text before and after each message. */
export type Envelope = readonly [string, string];

const scratch = new ByteWriter(4096);

/** Converts a message of at most `JSON_AT_ONCE_BYTES_MAX` bytes. */
export function shortJson(type: MessageType<unknown>, bytes: Uint8Array, envelope: Envelope): Uint8Array {
  scratch.reset();
  writeAscii(scratch, envelope[0]);
  new JsonWriter(type, [{ bytes, block: undefined }]).write(scratch, Number.POSITIVE_INFINITY);
  writeAscii(scratch, envelope[1]);
  return copyOf(scratch.buf, 0, scratch.len);
}

export interface BodyParts {
  readonly clock: Clock;
  readonly unsent?: UnsentBytes | undefined;
}

export class JsonBody implements Outlet {
  /** Called when the buffer can take data again after a method has returned false. */
  onDrain: (() => void) | undefined;
  readonly #type: MessageType<unknown>;
  readonly #envelope: Envelope;
  readonly #writer: BodyWriter;
  readonly #clock: Clock;
  readonly #unsent: UnsentBytes | undefined;
  readonly #queue: JsonWriter[] = [];
  #isFirstChunk = true;
  #isScheduled = false;
  #out: ByteWriter | undefined;
  /** The text to end the body with, once it is known. */
  #last: string | undefined;

  constructor(
    type: MessageType<unknown>,
    envelope: Envelope,
    writer: BodyWriter,
    { clock, unsent }: BodyParts,
  ) {
    this.#unsent = unsent;
    this.#type = type;
    this.#envelope = envelope;
    this.#writer = writer;
    this.#clock = clock;
    writer.onDrain = () => (this.isIdle ? this.onDrain?.() : this.#schedule());
  }

  /** True if no long message is waiting. */
  get isIdle(): boolean {
    return this.#queue.length === 0;
  }

  get bufferedBytes(): number {
    return this.#queue.reduce((sum, { restBytes }) => sum + restBytes, this.#writer.bufferedBytes);
  }

  get unsentBytes(): number {
    const fileBytes = this.#queue.reduce((sum, { input }) => sum + input.fileBytes, 0);
    return this.bufferedBytes - fileBytes + (this.#out?.buf.length ?? 0);
  }

  evict(): void {
    this.abandon();
    this.#writer.destroy?.();
  }

  /** Frees the messages, because the client is gone. */
  abandon(): void {
    for (const { input } of this.#queue.splice(0)) input.discard();
    this.#out = undefined;
    this.#unsent?.forget(this);
  }

  /** Sends a short message while the body is idle. Returns whether the buffer can take more. */
  sendShort(bytes: Uint8Array): boolean {
    return this.#writer.write(shortJson(this.#type, bytes, this.#envelope));
  }

  /** Queues a message, whose pieces must not change any more. */
  sendLong(pieces: readonly Piece[]): false {
    if (this.isIdle) this.#schedule();
    this.#queue.push(new JsonWriter(this.#type, pieces));
    this.#unsent?.add(this, heldBytesOfPieces(pieces));
    return false;
  }

  /** Ends the body with `text`, after the queued messages. */
  end(text: string): void {
    this.#last = text;
    if (!this.isIdle) return;
    if (text !== '') this.#writer.write(text);
    this.#writer.end();
  }

  #schedule(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    this.#clock.defer(this.#sendChunk);
  }

  readonly #sendChunk = (): void => {
    this.#isScheduled = false;
    if (this.isIdle) return;
    // The last chunk's memory is free once the client has taken it.
    if (this.#out === undefined || this.#writer.bufferedBytes > 0)
      this.#out = new ByteWriter(2 * JSON_CHUNK_BYTES);
    const out = this.#out;
    out.reset();
    if (this.#isFirstChunk) writeAscii(out, this.#envelope[0]);
    const message = this.#queue[0]!;
    const { fileBytes } = message.input;
    try {
      this.#isFirstChunk = message.write(out, JSON_CHUNK_BYTES);
    } catch (error) {
      if (!(error instanceof LostPieceError)) throw error;
      return this.evict();
    }
    if (fileBytes > 0) this.#unsent?.add(this, fileBytes - message.input.fileBytes);
    if (this.#isFirstChunk) {
      writeAscii(out, this.#envelope[1]);
      this.#queue.shift();
    }
    const hasRoom = this.#writer.write(out.view());
    if (!this.isIdle) return hasRoom ? this.#schedule() : undefined;
    this.#out = undefined;
    if (this.#last !== undefined) this.end(this.#last);
    else if (hasRoom) this.onDrain?.();
  };
}
