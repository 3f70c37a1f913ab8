/**
 * Receives one snapshot. Data that arrives during a write is buffered, and the sender is paused when there is too much.
 */
import type { BodyFlow } from '../../../base/platform/index.ts';
import { MalformedError } from '../../../base/stdx/index.ts';
import type { SnapshotMessage } from '../../../raft/index.ts';
import type { SnapshotWriter } from '../../server/index.ts';
import { refusal, responseHeaders } from './admission.ts';
import { ArrivedBytes } from './arrived-bytes.ts';
import type { EtcdPeerEnvironment } from './environment.ts';
import type { IncomingRequest, Respond } from './incoming-request.ts';
import { SNAPSHOT_HEAD_BYTES_MAX, SNAPSHOT_WAITING_BYTES } from './limits.ts';
import { readMessage } from './read-message.ts';
import { LENGTH_BYTES } from './write-message.ts';

export type SnapshotEnvironment = Pick<EtcdPeerEnvironment, 'self' | 'version' | 'clock' | 'log'>;

export interface IncomingSnapshotOwner {
  beginSnapshot(message: SnapshotMessage): SnapshotWriter | undefined;
  onEnd(state: IncomingSnapshot, ok: boolean): void;
}

export class IncomingSnapshot {
  readonly from: bigint;
  /** When the transfer began, on the environment's clock. */
  readonly began: number;
  receivedBytes = 0;
  readonly #env: SnapshotEnvironment;
  readonly #owner: IncomingSnapshotOwner;
  readonly #respond: Respond;
  readonly #flow: BodyFlow;
  readonly #bytes = new ArrivedBytes();
  /** The length of the Raft message, once it is known. */
  #headBytes: number | undefined;
  #writer: SnapshotWriter | undefined;
  #isWriting = false;
  #hasEnded = false;
  #isOver = false;

  constructor(
    from: bigint,
    request: IncomingRequest,
    respond: Respond,
    env: SnapshotEnvironment,
    owner: IncomingSnapshotOwner,
  ) {
    this.from = from;
    this.began = env.clock.now();
    this.#env = env;
    this.#owner = owner;
    this.#respond = respond;
    request.onGone = () => this.end(500, 'the sender disconnected');
    this.#flow = request.readBody({
      onChunk: (chunk) => {
        if (this.#isOver) return;
        this.receivedBytes += chunk.length;
        this.#bytes.push(chunk);
        if (this.#isWriting && this.#bytes.length >= SNAPSHOT_WAITING_BYTES) this.#flow.pause();
        else this.#proceed();
      },
      onEnd: () => {
        this.#hasEnded = true;
        this.#proceed();
      },
    });
  }

  /** Fails the transfer, and responds to the sender if it is still connected. */
  end(status: number, reason: string): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#env.log.warn(`snapshot from ${this.from}`, 'failed to receive a snapshot', {
      'remote-peer-id': this.from,
      error: reason,
    });
    this.#writer?.abort();
    this.#respond(refusal(this.#env, status, reason));
    // Further chunks are read and discarded.
    this.#flow.resume();
    this.#owner.onEnd(this, false);
  }

  #proceed(): void {
    if (this.#isOver || this.#isWriting) return;
    try {
      if (this.#writer === undefined && !this.#begin()) return;
    } catch (error) {
      if (!(error instanceof MalformedError)) throw error;
      return this.end(400, `malformed snapshot: ${error.message}`);
    }
    const writer = this.#writer;
    if (writer === undefined || this.#isOver) return;
    if (this.#bytes.length > 0) {
      const chunk = this.#bytes.takeChunk();
      this.#await(writer.write(chunk), 'writing the snapshot', () => this.#proceed());
    } else if (this.#hasEnded) {
      this.#await(writer.finish(), 'finishing the snapshot', () => this.#succeed());
    }
  }

  /** Reads the Raft message that precedes the data. Returns false if it is incomplete or rejected. */
  #begin(): boolean {
    const bytes = this.#bytes;
    if (this.#headBytes === undefined) {
      if (bytes.length < LENGTH_BYTES) return this.#missing();
      this.#headBytes = bytes.takeNumber(SNAPSHOT_HEAD_BYTES_MAX);
    }
    if (bytes.length < this.#headBytes) return this.#missing();
    const message = readMessage(bytes.read(this.#headBytes));
    if (message?.kind !== 'snapshot' || message.to !== this.#env.self.memberId) {
      throw new MalformedError('the message is not a snapshot for this member');
    }
    this.#writer = this.#owner.beginSnapshot(message);
    if (this.#writer === undefined) this.end(503, 'the member cannot take a snapshot now');
    return this.#writer !== undefined;
  }

  #missing(): false {
    if (this.#hasEnded) throw new MalformedError('the snapshot is truncated');
    return false;
  }

  #await(work: Promise<void>, doing: string, then: () => void): void {
    this.#isWriting = true;
    work.then(
      () => {
        this.#isWriting = false;
        if (this.#isOver) return;
        if (this.#bytes.length < SNAPSHOT_WAITING_BYTES) this.#flow.resume();
        then();
      },
      (error: unknown) => {
        this.#isWriting = false;
        this.end(500, `${doing}: ${String(error)}`);
      },
    );
  }

  #succeed(): void {
    this.#isOver = true;
    this.#respond({ status: 204, headers: responseHeaders(this.#env), body: '' });
    this.#owner.onEnd(this, true);
  }
}
