/**
 * The stream `message`: the length of each message in 8 bytes, and the message. Without messages, a heartbeat without
 * sender and receiver shows that the stream lives.
 */
import type { Message } from '../../raft/index.js';
import { ArrivedBytes } from './arrived-bytes.js';
import { FRAME_BYTES_MAX } from './limits.js';
import { readMessage } from './read-message.js';
import { LENGTH_BYTES } from './write-message.js';

/** The sign of life: its length and its type, which is 8. */
export const MESSAGE_SIGN_OF_LIFE = Uint8Array.of(0, 0, 0, 0, 0, 0, 0, 2, 8, 8);

export class MessageStreamReader {
  readonly #bytes = new ArrivedBytes();
  readonly #onMessage: (message: Message) => void;
  /** Of the message that is arriving. */
  #length: number | undefined;

  constructor(onMessage: (message: Message) => void) {
    this.#onMessage = onMessage;
  }

  /** Takes the chunk over: messages are views of it. Throws MalformedError; the stream is of no use after that. */
  push(chunk: Uint8Array): void {
    const bytes = this.#bytes;
    bytes.push(chunk);
    for (;;) {
      if (this.#length === undefined) {
        if (bytes.length < LENGTH_BYTES) return;
        this.#length = bytes.takeNumber(FRAME_BYTES_MAX);
      }
      if (bytes.length < this.#length) return;
      const message = this.#length === 0 ? undefined : readMessage(bytes.read(this.#length));
      this.#length = undefined;
      if (message !== undefined) this.#onMessage(message);
    }
  }
}
