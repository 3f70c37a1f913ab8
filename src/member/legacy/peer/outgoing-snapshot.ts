/**
 * Sends one snapshot to a peer, on a separate connection. The body is read only after the peer has accepted it, and no
 * faster than the peer consumes it. The peer ends the stream with OK when it has everything. Any error or stall ends
 * the transfer, which restarts from the beginning when Raft asks again.
 */

import type { ByteStream, Clock, Timer } from '../../../base/platform/index.js';
import { ByteWriter } from '../../../base/stdx/index.js';
import type { SnapshotMessage } from '../../../raft/index.js';
import type { ClientStream } from '../../../rpc/transport/index.js';
import { ClientConnection, Status } from '../../../rpc/transport/index.js';
import { SNAPSHOT_FINISH_MS, SNAPSHOT_STALL_FACTOR } from '../../peer/index.js';
import type { SnapshotReader } from '../../server/index.js';
import type { PeerEnvironment } from './environment.js';
import { greetingMetadata, SNAPSHOT_PATH } from './handshake.js';
import { BULK_SILENCE_FACTOR, SNAPSHOT_CHUNK_BYTES } from './limits.js';
import { authorityOf } from './outgoing-lane.js';
import { SnapshotContent, writeHead } from './snapshot-frames.js';

export class OutgoingSnapshot {
  readonly peer: bigint;
  readonly #body: SnapshotReader;
  readonly #onEnd: (ok: boolean, reason: string) => void;
  readonly #content: SnapshotContent;
  readonly #out = new ByteWriter(SNAPSHOT_CHUNK_BYTES + 64);
  readonly #wire: ByteStream;
  readonly #stream: ClientStream;
  readonly #clock: Clock;
  readonly #electionMs: number;
  /** The timeout for the peer's response, and afterwards the timer of the next progress check. */
  #timer: Timer;
  #sentBytes = 0;
  /** The bytes that have been sent, and when the last ones were. */
  #leftBytes = 0;
  #leftAt = 0;
  #isTaken = false;
  #isSent = false;
  #isOver = false;
  #onDrain: (() => void) | undefined;

  /** `onEnd` is called once, never before the constructor has returned. */
  constructor(
    message: SnapshotMessage,
    body: SnapshotReader,
    wire: ByteStream,
    url: string,
    env: PeerEnvironment,
    onEnd: (ok: boolean, reason: string) => void,
  ) {
    this.peer = message.to;
    this.#body = body;
    this.#onEnd = onEnd;
    this.#content = new SnapshotContent(env.checksum);
    this.#wire = wire;
    const { electionMs } = env;
    this.#clock = env.clock;
    this.#electionMs = electionMs;
    const connection = new ClientConnection(wire, {
      clock: env.clock,
      flushQueue: env.flushQueue,
      authority: authorityOf(url),
      userAgent: `quoin/${env.self.version}`,
      keepalive: { intervalMs: electionMs, timeoutMs: BULK_SILENCE_FACTOR * electionMs },
    });
    const stream = connection.stream(
      SNAPSHOT_PATH,
      greetingMetadata(env.self, message.to, 'snapshot', env.nextStream()),
    );
    this.#stream = stream;
    stream.onMessage = () => this.#taken();
    stream.onDrain = () => this.#resumeSending();
    stream.onStatus = (code, text) => this.#finish(code === Status.OK && this.#isSent, text);
    this.#timer = env.clock.setTimer(2 * electionMs, () => this.#finish(false, 'no response in time'));
    writeHead(this.#out, message, env.checksum);
    this.#flush();
  }

  get sentBytes(): number {
    return this.#sentBytes;
  }

  cancel(reason: string): void {
    this.#finish(false, reason);
  }

  #taken(): void {
    if (this.#isTaken || this.#isOver) return;
    this.#isTaken = true;
    this.#timer.cancel();
    this.#leftAt = this.#clock.now();
    this.#look();
    this.#sendBody().catch((error: unknown) => this.#finish(false, `reading the snapshot: ${String(error)}`));
  }

  async #sendBody(): Promise<void> {
    for (;;) {
      const chunk = await this.#body.next();
      if (this.#isOver) return;
      if (chunk === undefined) break;
      for (let at = 0; at < chunk.length; at += SNAPSHOT_CHUNK_BYTES) {
        this.#content.writeChunk(this.#out, chunk, at, Math.min(chunk.length, at + SNAPSHOT_CHUNK_BYTES));
        if (this.#flush()) continue;
        await this.#drained();
        if (this.#isOver) return;
      }
    }
    this.#content.writeEnd(this.#out);
    this.#flush();
    this.#isSent = true;
    this.#stream.halfClose();
  }

  /** Periodically checks that the peer still consumes data. */
  #look(): void {
    const heldBytes = this.#stream.bufferedBytes + this.#wire.bufferedBytes;
    const leftBytes = this.#sentBytes - heldBytes;
    const now = this.#clock.now();
    // With an empty buffer the peer is waiting for this member.
    if (leftBytes > this.#leftBytes || (heldBytes === 0 && !this.#isSent)) {
      this.#leftBytes = leftBytes;
      this.#leftAt = now;
    }
    const stallMs = SNAPSHOT_STALL_FACTOR * this.#electionMs;
    if (now - this.#leftAt >= (heldBytes > 0 ? stallMs : SNAPSHOT_FINISH_MS)) {
      this.#finish(false, 'the peer has stopped reading');
      return;
    }
    this.#timer = this.#clock.setTimer(this.#electionMs, () => this.#look());
  }

  #flush(): boolean {
    this.#sentBytes += this.#out.len;
    const more = this.#stream.send(this.#out.buf, 0, this.#out.len);
    this.#out.reset();
    return more;
  }

  #drained(): Promise<void> {
    return new Promise((resolve) => {
      this.#onDrain = resolve;
    });
  }

  #resumeSending(): void {
    const resume = this.#onDrain;
    this.#onDrain = undefined;
    resume?.();
  }

  #finish(ok: boolean, reason: string): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#timer.cancel();
    this.#body.close();
    this.#wire.destroy();
    // Wake the send loop so that it sees the transfer has ended.
    this.#resumeSending();
    this.#onEnd(ok, reason);
  }
}
