/** Writes a stream that a peer reads. The messages of one event-loop iteration are sent together. */
import { type BytesWriter, setAlignedTimer, type Timer } from '../../../base/platform/index.ts';
import { PieceWriter } from '../../../base/stdx/index.ts';
import type { AppendMessage, AppendResponseMessage, Message } from '../../../raft/index.ts';
import type { Flushable } from '../../../rpc/transport/index.ts';
import type { PeerNotice } from '../../server/index.ts';
import { APPEND_SIGN_OF_LIFE, AppendStreamWriter } from './append-stream.ts';
import { CommitNotifier } from './commit-notifier.ts';
import type { EtcdPeerEnvironment } from './environment.ts';
import { BUSY_ACCEPTED_APPENDS, KEEPALIVE_INTERVAL_MS, STALL_MS, STREAM_QUEUE_BYTES_MAX } from './limits.ts';
import { MESSAGE_KEEPALIVE } from './message-stream.ts';
import { writeMessage, writeNotice } from './write-message.ts';

/** `msgapp` carries only appends. `message` carries everything else, and appends while `msgapp` is down. */
export type StreamKind = 'msgapp' | 'message';

export class StreamSender implements Flushable {
  readonly kind: StreamKind;
  readonly openSince: number;
  readonly #peer: bigint;
  readonly #env: EtcdPeerEnvironment;
  readonly #writer: BytesWriter;
  readonly #onStalled: (sender: StreamSender) => void;
  readonly #pieces = new PieceWriter();
  readonly #appends = new AppendStreamWriter();
  readonly #notifier: CommitNotifier;
  #isDue = false;
  #timer: Timer;
  /** The bytes written, the bytes sent, and when the last ones were sent. */
  #writtenBytes = 0;
  #leftBytes = 0;
  #leftAt: number;
  #isOver = false;
  /** The last message, if it accepted an append. */
  #accepted: AppendResponseMessage | undefined;
  #acceptedCount = 0;
  #isBusy = false;

  /** `onStalled` is called when the reader has stopped consuming data. */
  constructor(
    kind: StreamKind,
    peer: bigint,
    writer: BytesWriter,
    env: EtcdPeerEnvironment,
    onStalled: (sender: StreamSender) => void,
  ) {
    this.kind = kind;
    this.#peer = peer;
    this.#writer = writer;
    this.#env = env;
    this.#onStalled = onStalled;
    this.openSince = env.clock.now();
    this.#leftAt = this.openSince;
    this.#notifier = new CommitNotifier(env.clock, (message) => this.#writeAppend(message));
    this.#timer = setAlignedTimer(env.clock, KEEPALIVE_INTERVAL_MS, () => this.#look());
    this.signOfLife();
  }

  /** Queues a message. Returns false if the queue is full. */
  send(message: Message): boolean {
    const pieces = this.#pieces;
    // A write over TLS ends after `flush` has returned, so its memory becomes free only now.
    this.#reuseSent();
    if (pieces.bytes + this.#writer.bufferedBytes > STREAM_QUEUE_BYTES_MAX) return false;
    if (this.kind === 'msgapp' && message.kind === 'append') {
      this.#notifier.send(message, this.#appends.isContinuedBy(message));
      return true;
    }
    if (this.#isRepetition(message)) return true;
    const isOfLeader = message.kind === 'heartbeat' || message.kind === 'append';
    writeMessage(pieces, message, true, isOfLeader ? this.#env.timestamp?.() : 0);
    // Heartbeats are all that an idle member sends, so they do without the deferred call.
    const isHeartbeat = message.kind === 'heartbeat' || message.kind === 'heartbeat-response';
    if (isHeartbeat && !this.#isDue) this.flush();
    else this.#due();
    return true;
  }

  /**
   * Raft answers a commit notification by repeating its last response, which would wake the leader for nothing. A leader that
   * needs the response again asks for it after a heartbeat, so only the first, direct repetition is left out, and only under load.
   */
  #isRepetition(message: Message): boolean {
    const last = this.#accepted;
    this.#accepted = undefined;
    if (message.kind !== 'append-response' || message.reject) return false;
    this.#acceptedCount++;
    if (this.#isBusy && last?.index === message.index && last.term === message.term) return true;
    this.#accepted = message;
    return false;
  }

  notify(notice: PeerNotice): void {
    if (this.#pieces.bytes + this.#writer.bufferedBytes > STREAM_QUEUE_BYTES_MAX) return;
    writeNotice(this.#pieces, notice);
    this.#due();
  }

  /** The peer has forwarded a client request, so commit notifications must not be delayed. */
  hurry(): void {
    this.#notifier.hurry();
  }

  #writeAppend(message: AppendMessage): void {
    this.#appends.write(this.#pieces, message, this.#env.timestamp);
    this.#due();
  }

  #due(): void {
    if (!this.#isDue) this.#env.flushQueue.add(this);
    this.#isDue = true;
  }

  flush(): void {
    this.#isDue = false;
    if (this.#isOver) return;
    this.#write(this.#pieces.take());
    this.#reuseSent();
  }

  #reuseSent(): void {
    // A closed connection does not show that its write has ended.
    if (this.#isOver) return;
    if (this.#pieces.bytes === 0 && this.#writer.bufferedBytes === 0) this.#pieces.reuseTaken();
  }

  /** Sends the queued messages and then ends the stream. */
  end(): void {
    if (this.#isOver) return;
    this.#notifier.release();
    this.flush();
    this.#isOver = true;
    this.#notifier.stop();
    this.#timer.cancel();
    this.#writer.end();
  }

  /** Closes the stream immediately. Its reader will open another. */
  close(): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#notifier.stop();
    this.#timer.cancel();
    this.#writer.destroy();
  }

  #write(pieces: readonly Uint8Array[]): void {
    let bytes = 0;
    for (const piece of pieces) bytes += piece.length;
    this.#writtenBytes += bytes;
    this.#env.counters.of(this.#peer).sentBytes += bytes;
    this.#writer.writeAll(pieces);
  }

  /** Writes a keepalive. */
  signOfLife(): void {
    this.#write([this.kind === 'msgapp' ? APPEND_SIGN_OF_LIFE : MESSAGE_KEEPALIVE]);
  }

  #look(): void {
    this.#isBusy = this.#acceptedCount >= BUSY_ACCEPTED_APPENDS;
    this.#acceptedCount = 0;
    const now = this.#env.clock.now();
    const { bufferedBytes } = this.#writer;
    const leftBytes = this.#writtenBytes - bufferedBytes;
    if (leftBytes > this.#leftBytes || bufferedBytes === 0) {
      this.#leftBytes = leftBytes;
      this.#leftAt = now;
    } else if (now - this.#leftAt >= STALL_MS) {
      this.#onStalled(this);
      return;
    }
    this.signOfLife();
    this.#timer = setAlignedTimer(this.#env.clock, KEEPALIVE_INTERVAL_MS, () => this.#look());
  }
}
