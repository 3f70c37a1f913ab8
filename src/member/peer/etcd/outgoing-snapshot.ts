/**
 * Sends one snapshot to a peer. The request body is the length of the Raft message in 8 bytes, the message, and then
 * the snapshot data. The peer confirms receipt with 204 No Content.
 */
import type { HttpCall, Timer } from '../../../base/platform/index.ts';
import { copyOf, PieceWriter } from '../../../base/stdx/index.ts';
import type { SnapshotMessage } from '../../../raft/index.ts';
import type { RepairSnapshotMessage, SnapshotReader } from '../../server/index.ts';
import { SNAPSHOT_FINISH_MS, SNAPSHOT_STALL_FACTOR } from '../limits.ts';
import { requestHeaders } from './admission.ts';
import type { EtcdPeerEnvironment } from './environment.ts';
import { RefusalText } from './refusal-text.ts';
import { REPAIR_SNAPSHOT_PATH } from './repair-messages.ts';
import { writeMessage } from './write-message.ts';

const NO_CONTENT = 204;

export class OutgoingSnapshot {
  readonly peer: bigint;
  readonly #env: EtcdPeerEnvironment;
  readonly #body: SnapshotReader;
  readonly #onEnd: (ok: boolean, reason: string) => void;
  readonly #call: HttpCall;
  #timer: Timer;
  #sentBytes = 0;
  /** The bytes that have been sent, and when the last ones were. */
  #leftBytes = 0;
  #leftAt: number;
  #isSent = false;
  #status = 0;
  readonly #refusal = new RefusalText();
  #isOver = false;
  #onDrain: (() => void) | undefined;

  /** `onEnd` is called once, never before the constructor has returned. */
  constructor(
    message: SnapshotMessage | RepairSnapshotMessage,
    body: SnapshotReader,
    server: string,
    env: EtcdPeerEnvironment,
    onEnd: (ok: boolean, reason: string) => void,
  ) {
    this.peer = message.to;
    this.#env = env;
    this.#body = body;
    this.#onEnd = onEnd;
    const headers = { ...requestHeaders(env), 'Content-Type': 'application/octet-stream' };
    const path = 'ticket' in message ? `${REPAIR_SNAPSHOT_PATH}${message.ticket}` : '/raft/snapshot';
    this.#call = env.http.call(
      { method: 'POST', server, path, headers, sharesConnection: false },
      {
        onHead: (status) => {
          if (status === NO_CONTENT && this.#isSent) this.#finish(true, '');
          else this.#status = status;
        },
        onData: (chunk) => this.#refusal.push(chunk),
        onDrain: () => this.#resume(),
        onEnd: (failure) =>
          this.#finish(false, String(this.#refusal) || (failure?.text ?? `status ${this.#status}`)),
      },
    );
    this.#leftAt = env.clock.now();
    this.#timer = env.clock.setTimer(env.electionMs, () => this.#look());
    const pieces = new PieceWriter();
    writeMessage(pieces, message, true);
    for (const piece of pieces.take()) this.#write(piece);
    this.#send().catch((error: unknown) => this.#finish(false, `reading the snapshot: ${String(error)}`));
  }

  get sentBytes(): number {
    return this.#sentBytes;
  }

  cancel(reason: string): void {
    this.#finish(false, reason);
  }

  #write(bytes: Uint8Array): boolean {
    this.#sentBytes += bytes.length;
    return this.#call.write(bytes);
  }

  async #send(): Promise<void> {
    for (;;) {
      const chunk = await this.#body.next();
      if (this.#isOver) return;
      if (chunk === undefined) break;
      // The chunk is copied because the reader reuses its memory.
      if (this.#write(copyOf(chunk))) continue;
      await new Promise<void>((resolve) => {
        this.#onDrain = resolve;
      });
      if (this.#isOver) return;
    }
    this.#isSent = true;
    this.#call.endBody();
  }

  #resume(): void {
    const resume = this.#onDrain;
    this.#onDrain = undefined;
    resume?.();
  }

  /** Aborts if the peer has consumed nothing for too long. */
  #look(): void {
    const { clock, electionMs } = this.#env;
    const heldBytes = this.#call.bufferedBytes;
    const leftBytes = this.#sentBytes - heldBytes;
    const now = clock.now();
    // With an empty buffer the peer waits for this member.
    if (leftBytes > this.#leftBytes || (heldBytes === 0 && !this.#isSent)) {
      this.#leftBytes = leftBytes;
      this.#leftAt = now;
    }
    const waitLimitMs = heldBytes > 0 ? SNAPSHOT_STALL_FACTOR * electionMs : SNAPSHOT_FINISH_MS;
    if (now - this.#leftAt >= waitLimitMs) this.#finish(false, 'the peer has stopped reading');
    else this.#timer = clock.setTimer(electionMs, () => this.#look());
  }

  #finish(ok: boolean, reason: string): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#timer.cancel();
    this.#body.close();
    this.#call.destroy();
    // Wake the send loop so that it sees the transfer has ended.
    this.#resume();
    this.#onEnd(ok, reason);
  }
}
