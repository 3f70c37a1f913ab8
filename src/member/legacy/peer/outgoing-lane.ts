/**
 * One outgoing connection to a peer, with a single stream. Whenever it is lost it is reopened, trying the peer's URLs
 * in turn.
 *
 * Messages written while connecting are buffered. After a lost connection it is unknown which messages arrived, so
 * every loss is reported. Nothing is kept for the next connection, because Raft resends what still matters.
 */

import type { ByteStream, Timer } from '../../../base/platform/index.js';
import type { ClientStream, KeepaliveOptions } from '../../../rpc/transport/index.js';
import { ClientConnection, Status } from '../../../rpc/transport/index.js';
import type { PeerCounters } from '../../peer/index.js';
import { REFUSED_RETRY_MS, ReconnectDelay } from '../../peer/index.js';
import type { PeerEnvironment } from './environment.js';
import { greetingMetadata, isRefusedFor, isRemoved, STREAM_PATH } from './handshake.js';
import {
  BULK_SILENCE_FACTOR,
  GREETING_FACTOR,
  LOST_ATTEMPT_FRACTION,
  ROUND_TRIPS_AVERAGED,
  SILENCE_FACTOR_MAX,
  SILENT_ROUND_TRIPS,
} from './limits.js';

/** The only response is a short greeting. */
const RESPONSE_BYTES_MAX = 1024;

export interface LaneOwner {
  /** The peer's URLs, best first; may change. */
  urls(): readonly string[];
  onOpen(lane: OutgoingLane, url: string): void;
  /** The connection is gone. False if it shall not be made again. */
  onLost(lane: OutgoingLane, wasOpen: boolean, reason: string): boolean;
  /** The member at the URL refuses us as removed. */
  onRemoved(url: string): void;
}

export function authorityOf(url: string): string {
  const at = url.indexOf('://');
  return at < 0 ? url : url.slice(at + 3);
}

export class OutgoingLane {
  readonly kind: 'control' | 'bulk';
  readonly #peer: bigint;
  readonly #counters: PeerCounters;
  readonly #env: PeerEnvironment;
  readonly #owner: LaneOwner;
  readonly #queueBytesMax: number;
  readonly #backOff: ReconnectDelay;
  /** When the peer returned the greeting. */
  #openSince: number | undefined;
  #wire: ByteStream | undefined;
  #connection: ClientConnection | undefined;
  /** The current attempt or connection. Callbacks compare against it to ignore earlier ones. */
  #stream: ClientStream | undefined;
  #timer: Timer | undefined;
  /** The size of the largest message on the current stream. */
  #largestBytes = 0;
  #urlIndex = 0;
  #begunAt = 0;
  /** The average time to a response to a ping. */
  #roundTripMs = 0;
  #stopped = false;
  /**
   * True while backing off after a connection failure rather than a rejection. Hearing from the peer then ends the
   * wait.
   */
  #mayWake = false;

  constructor(
    kind: 'control' | 'bulk',
    peer: bigint,
    queueBytesMax: number,
    env: PeerEnvironment,
    owner: LaneOwner,
  ) {
    this.kind = kind;
    this.#peer = peer;
    this.#queueBytesMax = queueBytesMax;
    this.#env = env;
    this.#counters = env.counters.of(peer);
    this.#owner = owner;
    this.#backOff = new ReconnectDelay(env.random, env.electionMs / 2);
  }

  get openSince(): number | undefined {
    return this.#openSince;
  }

  /** The first attempt. */
  start(): void {
    this.#connect();
  }

  /** Queues a message. Returns false if there is no connection or it is too slow. */
  send(bytes: Uint8Array, length: number): boolean {
    const stream = this.#stream;
    if (stream === undefined) return false;
    const queued = stream.bufferedBytes;
    if (queued > 0 && queued + length > this.#queueBytesMax) return false;
    stream.send(bytes, 0, length);
    this.#largestBytes = Math.max(this.#largestBytes, length);
    this.#counters.sentBytes += length;
    return true;
  }

  /**
   * The peer is known to be up. An attempt that has gone unanswered for long is restarted, because its first packet was
   * lost on a path that works again and the kernel would retransmit it only after a second. An answered attempt is left
   * to finish.
   */
  wake(): void {
    const attempt = this.#stream;
    const isOld = this.#attemptMs >= this.#env.electionMs / LOST_ATTEMPT_FRACTION;
    if (attempt !== undefined && this.#wire?.connecting === true && isOld) {
      this.#lost(attempt, false, 'begun anew');
    }
    if (!this.#mayWake) return;
    this.#backOff.reset();
    this.#connect();
  }

  get #attemptMs(): number {
    return this.#env.clock.now() - this.#begunAt;
  }

  /** Gives the connection up and makes a new one soon. */
  drop(reason: string): void {
    if (this.#stream !== undefined) this.#lost(this.#stream, false, reason);
  }

  /** Sends what is written, then ends for good. */
  stop(): void {
    this.#stopped = true;
    this.#mayWake = false;
    this.#timer?.cancel();
    this.#stream = undefined;
    this.#openSince = undefined;
    this.#connection?.close();
  }

  #connect(): void {
    this.#timer?.cancel();
    this.#mayWake = false;
    const urls = this.#owner.urls();
    const url = urls[this.#urlIndex % Math.max(1, urls.length)];
    const wire = url === undefined ? undefined : this.#env.connect(url);
    if (url === undefined || wire === undefined) {
      this.#urlIndex++;
      const goesOn = this.#owner.onLost(this, false, `no way to connect by the URL ${url}`);
      if (goesOn && !this.#stopped) this.#retryIn(REFUSED_RETRY_MS);
      return;
    }
    this.#wire = wire;
    this.#begunAt = this.#env.clock.now();
    const connection = new ClientConnection(wire, {
      clock: this.#env.clock,
      flushQueue: this.#env.flushQueue,
      authority: authorityOf(url),
      userAgent: `quoin/${this.#env.self.version}`,
      maxRecvMessageBytes: RESPONSE_BYTES_MAX,
      keepalive: this.#keepalive(),
      onRoundTrip: (ms) => this.#noteRoundTrip(ms),
    });
    this.#connection = connection;
    const stream = connection.stream(
      STREAM_PATH,
      greetingMetadata(this.#env.self, this.#peer, this.kind, this.#env.nextStream()),
    );
    this.#stream = stream;
    this.#largestBytes = 0;
    stream.onMessage = () => this.#opened(stream, url);
    stream.onStatus = (code, text) => this.#ended(stream, url, code, text);
    this.#limitAttempt(stream, this.#env.electionMs);
  }

  /** Silence after which the peer counts as gone. */
  #keepalive(): KeepaliveOptions {
    const { electionMs } = this.#env;
    if (this.kind === 'bulk') return { intervalMs: electionMs, timeoutMs: BULK_SILENCE_FACTOR * electionMs };
    const waitLimitMs = (): number =>
      Math.min(SILENT_ROUND_TRIPS * this.#roundTripMs, SILENCE_FACTOR_MAX * electionMs);
    return {
      intervalMs: electionMs / 4,
      get timeoutMs() {
        return (3 * electionMs) / 4 + waitLimitMs();
      },
    };
  }

  #noteRoundTrip(ms: number): void {
    // The other lane's pings wait behind its entries.
    if (this.kind === 'bulk') return;
    this.#counters.roundTrips.noteResponse(ms, this.#env.clock.now());
    this.#roundTripMs += (ms - this.#roundTripMs) / (this.#roundTripMs === 0 ? 1 : ROUND_TRIPS_AVERAGED);
  }

  /** A live peer accepts a connection within an election timeout. The handshakes may take several more. */
  #limitAttempt(stream: ClientStream, ms: number): void {
    this.#timer = this.#env.clock.setTimer(ms, () => {
      const leftMs = GREETING_FACTOR * this.#env.electionMs - this.#attemptMs;
      if (this.#wire?.connecting !== true && leftMs > 0) return this.#limitAttempt(stream, leftMs);
      // It has been waited for long enough: another attempt would not be faster.
      this.#backOff.reset();
      this.#lost(stream, false, 'no response in time');
    });
  }

  #opened(stream: ClientStream, url: string): void {
    if (this.#stream !== stream || this.#openSince !== undefined) return;
    this.#timer?.cancel();
    this.#openSince = this.#env.clock.now();
    this.#owner.onOpen(this, url);
  }

  #ended(stream: ClientStream, url: string, code: number, text: string): void {
    if (this.#stream !== stream) return;
    const isRefused = isRefusedFor(code);
    if (isRefused) {
      this.#env.log.warn(`${this.#peer} refuses: ${text}`, 'a peer refuses this member', {
        'local-member-id': this.#env.self.memberId,
        'remote-peer-id': this.#peer,
        error: text,
      });
    }
    if (code === Status.RESOURCE_EXHAUSTED) this.#noteTooLarge(text);
    this.#lost(stream, isRefused, text);
    if (isRemoved(code, text)) this.#owner.onRemoved(url);
  }

  /** Raft will keep resending the message in vain, so the operator must learn which limits do not match. */
  #noteTooLarge(text: string): void {
    this.#env.log.warn(`too large for ${this.#peer}`, 'a peer does not take messages that are so large', {
      'local-member-id': this.#env.self.memberId,
      'remote-peer-id': this.#peer,
      'largest-message-bytes': this.#largestBytes,
      error: text,
    });
  }

  #lost(stream: ClientStream, isRefused: boolean, reason: string): void {
    if (this.#stream !== stream) return;
    const since = this.#openSince;
    const wasOpen = since !== undefined;
    this.#stream = undefined;
    this.#connection = undefined;
    this.#openSince = undefined;
    this.#timer?.cancel();
    this.#wire?.destroy();
    if (this.kind === 'control') this.#counters.roundTrips.noteFailure(this.#env.clock.now());
    if (!wasOpen) this.#urlIndex++;
    else if (this.#env.clock.now() - since >= this.#env.electionMs) this.#backOff.reset();
    const goesOn = this.#owner.onLost(this, wasOpen, reason);
    if (!goesOn || this.#stopped) return;
    this.#mayWake = !isRefused;
    this.#retryIn(isRefused ? REFUSED_RETRY_MS : this.#backOff.next());
  }

  #retryIn(ms: number): void {
    this.#timer = this.#env.clock.setTimer(ms, () => this.#connect());
  }
}
