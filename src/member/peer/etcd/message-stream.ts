/**
 * The `message` stream carries each message after its length in 8 bytes. When it is idle, a heartbeat without sender or
 * receiver serves as a keepalive.
 */
import type { Message } from '../../../raft/index.ts';
import type { PeerNotice } from '../../server/index.ts';
import { ArrivedBytes } from './arrived-bytes.ts';
import { FRAME_BYTES_MAX } from './limits.ts';
import { readMessage } from './read-message.ts';
import { LENGTH_BYTES } from './write-message.ts';

/** The keepalive frame: its length and its type, which is 8. */
export const MESSAGE_KEEPALIVE = Uint8Array.of(0, 0, 0, 0, 0, 0, 0, 2, 8, 8);

export class MessageStreamReader {
  readonly #bytes = new ArrivedBytes();
  readonly #onMessage: (message: Message) => void;
  readonly #onNotice: ((notice: PeerNotice) => void) | undefined;
  /** The length of the message that is arriving. */
  #length: number | undefined;

  constructor(onMessage: (message: Message) => void, onNotice?: (notice: PeerNotice) => void) {
    this.#onMessage = onMessage;
    this.#onNotice = onNotice;
  }

  /** Takes ownership of the chunk, because messages are views of it. After a MalformedError the stream is unusable. */
  push(chunk: Uint8Array): void {
    const bytes = this.#bytes;
    bytes.push(chunk);
    for (;;) {
      if (this.#length === undefined) {
        if (bytes.length < LENGTH_BYTES) return;
        this.#length = bytes.takeNumber(FRAME_BYTES_MAX);
      }
      if (bytes.length < this.#length) return;
      const message = this.#length === 0 ? undefined : readMessage(bytes.read(this.#length), this.#onNotice);
      this.#length = undefined;
      if (message !== undefined) this.#onMessage(message);
    }
  }
}
