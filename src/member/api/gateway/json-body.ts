/**
 * Sends messages as JSON in a response's body. A long one is converted one part at a time, as the client reads it.
 *
 * Clients such as etcd3gw parse each HTTP chunk of a stream as one message. A chunk begins with its length, so a long
 * message is measured first. Its JSON is never in memory as a whole.
 */
import type { BodyWriter, Clock } from '../../../base/platform/index.ts';
import {
  assert,
  ByteWriter,
  copyOf,
  heldBytesOfPieces,
  LostPieceError,
  type Piece,
} from '../../../base/stdx/index.ts';
import type { Outlet, UnsentBytes } from '../../../rpc/transport/index.ts';
import type { MessageType } from '../../../rpc/wire/index.ts';
import { JsonWriter, writeAscii } from './json-writer.ts';
import { JSON_PART_BYTES, ONE_CHUNK_BYTES_MAX } from './limits.ts';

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

interface LongMessage {
  readonly json: JsonWriter;
  /** Present until the length of the chunk is known. */
  measurer: JsonWriter | undefined;
  /** Undefined if each part is written by itself. */
  chunkBytes: number | undefined;
  sentBytes: number;
}

export class JsonBody implements Outlet {
  /** Called when the buffer can take data again after a method has returned false. */
  onDrain: (() => void) | undefined;
  readonly #type: MessageType<unknown>;
  readonly #envelope: Envelope;
  readonly #writer: BodyWriter;
  readonly #clock: Clock;
  readonly #unsent: UnsentBytes | undefined;
  readonly #queue: LongMessage[] = [];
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
    return this.#queue.reduce((sum, { json }) => sum + json.restBytes, this.#writer.bufferedBytes);
  }

  get unsentBytes(): number {
    const fileBytes = this.#queue.reduce((sum, { json }) => sum + json.input.fileBytes, 0);
    return this.bufferedBytes - fileBytes + (this.#out?.buf.length ?? 0);
  }

  evict(): void {
    this.abandon();
    this.#writer.destroy?.();
  }

  /** Frees the messages, because the client is gone. */
  abandon(): void {
    for (const { json } of this.#queue.splice(0)) json.input.discard();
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
    const json = new JsonWriter(this.#type, pieces);
    const envelopeBytes = this.#envelope[0].length + this.#envelope[1].length;
    // Only the messages of a stream have an envelope.
    const isOneChunk =
      envelopeBytes > 0 && this.#writer.writePart !== undefined && json.restBytes <= ONE_CHUNK_BYTES_MAX;
    this.#queue.push({
      json,
      measurer: isOneChunk ? new JsonWriter(this.#type, pieces, true) : undefined,
      chunkBytes: isOneChunk ? envelopeBytes : undefined,
      sentBytes: 0,
    });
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
    this.#clock.defer(this.#advance);
  }

  readonly #advance = (): void => {
    this.#isScheduled = false;
    const message = this.#queue[0];
    if (message === undefined) return;
    let hasRoom: boolean;
    try {
      hasRoom = !measurePart(message) || this.#sendPart(message);
    } catch (error) {
      if (!(error instanceof LostPieceError)) throw error;
      return this.evict();
    }
    if (!this.isIdle) return hasRoom ? this.#schedule() : undefined;
    this.#out = undefined;
    if (this.#last !== undefined) this.end(this.#last);
    else if (hasRoom) this.onDrain?.();
  };

  /** Returns whether the buffer can take more. */
  #sendPart(message: LongMessage): boolean {
    const { json, chunkBytes, sentBytes } = message;
    // The last part's memory is free once the client has taken it.
    if (this.#out === undefined || this.#writer.bufferedBytes > 0)
      this.#out = new ByteWriter(2 * JSON_PART_BYTES);
    const out = this.#out;
    out.reset();
    if (sentBytes === 0) writeAscii(out, this.#envelope[0]);
    const { fileBytes } = json.input;
    const isComplete = json.write(out, JSON_PART_BYTES);
    if (fileBytes > 0) this.#unsent?.add(this, fileBytes - json.input.fileBytes);
    if (isComplete) {
      writeAscii(out, this.#envelope[1]);
      this.#queue.shift();
    }
    message.sentBytes += out.len;
    if (chunkBytes === undefined) return this.#writer.write(out.view());
    assert(isComplete === (message.sentBytes === chunkBytes), 'a message is as long as it was measured');
    return this.#writer.writePart!(out.view(), sentBytes, chunkBytes);
  }
}

/** Returns true if nothing is left to measure. */
function measurePart(message: LongMessage): boolean {
  const { measurer } = message;
  if (measurer === undefined) return true;
  scratch.reset();
  const isComplete = measurer.write(scratch, JSON_PART_BYTES);
  message.chunkBytes! += scratch.len + measurer.omittedBytes;
  if (isComplete) message.measurer = undefined;
  return isComplete;
}
