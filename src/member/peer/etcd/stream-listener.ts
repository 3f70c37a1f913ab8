/**
 * Reads one stream from a peer. The stream is the endless response to a request, which is retried at each of the peer's
 * URLs in turn whenever the stream is lost.
 */

import { type Failure, type HttpCall, otherFailure, type Timer } from '../../../base/platform/index.ts';
import { MalformedError } from '../../../base/stdx/index.ts';
import type { Message } from '../../../raft/index.ts';
import { DEFAULT_LEADER_PRIORITY, type PeerNotice } from '../../server/index.ts';
import { REFUSED_RETRY_MS } from '../limits.ts';
import { ReconnectDelay } from '../reconnect-delay.ts';
import {
  ID_IN_USE,
  INCARNATION_MISMATCH,
  INSTANCE_HEADER,
  idOf,
  incarnationIn,
  otherIncarnationText,
  PRIORITY_HEADER,
  requestHeaders,
} from './admission.ts';
import { AppendStreamReader } from './append-stream.ts';
import { KEY_HEADER } from './detour/relayed-requests.ts';
import type { EtcdPeerEnvironment } from './environment.ts';
import { FEATURES_HEADER, REQUEST_FEATURES } from './features.ts';
import { DIAL_MS, DOUBT_MS, KEEPALIVE_INTERVAL_MS, RESPONSE_MS, SILENCE_MS } from './limits.ts';
import { MessageStreamReader } from './message-stream.ts';
import { RefusalText } from './refusal-text.ts';
import { NO_RESPONSE } from './requests.ts';
import type { StreamKind } from './stream-sender.ts';

export interface ListenerOwner {
  /** Returns the peer's current URLs in order of preference. */
  urls(): readonly string[];
  onMessage(message: Message, instance: string | undefined): void;
  /** True if this member understands bound proposals and notices. */
  readonly wantsFailover: boolean;
  /** This member's leader priority. */
  readonly ownPriority?: number | undefined;
  /** Returns the key with which the process at the URL may use this member as a relay, if it may. */
  keyFor?(url: string): string | undefined;
  onNotice(notice: PeerNotice): void;
  /** `header` reads the response. */
  onOpen(url: string, header: (name: string) => string | undefined): void;
  onLost(wasOpen: boolean, failure: Failure): void;
  /** Nothing arrived for too long, not even a keepalive. `onLost` is called next. */
  onSilent(reason: string): void;
  /** The member at the URL reports that this member was removed. */
  onRemoved(url: string): void;
}

const SILENT: Failure = { kind: 'silent', text: 'the peer sent nothing for too long' };
const NOT_YET: readonly number[] = [404, 503];
const GONE = 410;

export class StreamListener {
  readonly #kind: StreamKind;
  readonly #peer: bigint;
  readonly #env: EtcdPeerEnvironment;
  readonly #owner: ListenerOwner;
  readonly #backOff: ReconnectDelay;
  /** The current attempt or stream. Handlers compare against it to ignore earlier ones. */
  #call: HttpCall | undefined;
  #openSince: number | undefined;
  #heardAt = 0;
  #closedAt: number;
  #urlIndex = 0;
  #timer: Timer | undefined;
  #mayWake = false;
  #isStopped = false;

  constructor(kind: StreamKind, peer: bigint, env: EtcdPeerEnvironment, owner: ListenerOwner) {
    this.#kind = kind;
    this.#peer = peer;
    this.#env = env;
    this.#owner = owner;
    this.#backOff = new ReconnectDelay(env.random, env.electionMs / 2);
    this.#closedAt = env.clock.now();
    this.#ask();
  }

  get openSince(): number | undefined {
    return this.#openSince;
  }

  isHeardSince(time: number): boolean {
    return this.#openSince !== undefined && this.#heardAt >= time;
  }

  /** Returns since when the stream has failed to bring something, if more than a keepalive has been due since `dueSince`. */
  missedSince(dueSince: number): number {
    if (this.#openSince === undefined) return this.#closedAt;
    return Math.max(this.#heardAt, Math.min(dueSince, this.#heardAt + KEEPALIVE_INTERVAL_MS));
  }

  /** Gives up the stream or the attempt, and asks at `url` at once. */
  reopen(url: string): void {
    if (this.#openSince !== undefined)
      this.#lose(this.#call!, otherFailure('the route to the peer has changed'));
    this.#call?.destroy();
    this.#call = undefined;
    this.#closedAt = this.#env.clock.now();
    this.#urlIndex = Math.max(0, this.#owner.urls().indexOf(url));
    this.#backOff.reset();
    this.#ask();
  }

  /** The peer is known to be up, so a pending retry runs immediately. */
  wake(): void {
    if (!this.#mayWake) return;
    this.#backOff.reset();
    this.#ask();
  }

  stop(): void {
    this.#isStopped = true;
    this.#mayWake = false;
    this.#timer?.cancel();
    this.#openSince = undefined;
    this.#call?.destroy();
    this.#call = undefined;
  }

  #ask(): void {
    this.#timer?.cancel();
    this.#mayWake = false;
    const urls = this.#owner.urls();
    const url = urls[this.#urlIndex % Math.max(1, urls.length)];
    if (url === undefined) {
      this.#retryIn(REFUSED_RETRY_MS);
      return;
    }
    const { self, http, incarnation, electionMs } = this.#env;
    const priority = this.#owner.ownPriority ?? DEFAULT_LEADER_PRIORITY;
    const key = this.#owner.keyFor?.(url);
    let instance: string | undefined;
    const onMessage = (message: Message): void => this.#owner.onMessage(message, instance);
    const stream = new StreamResponse(
      this.#kind === 'msgapp'
        ? new AppendStreamReader(this.#peer, self.memberId, onMessage)
        : new MessageStreamReader(onMessage, (notice) => this.#owner.onNotice(notice)),
    );
    const call: HttpCall = http.call(
      {
        method: 'GET',
        server: url,
        path: `/raft/stream/${this.#kind}/${self.memberId.toString(16)}`,
        headers: {
          ...requestHeaders(this.#env),
          'X-Raft-To': this.#peer.toString(16),
          'X-Server-Program': 'quoin',
          ...(this.#owner.wantsFailover && { [FEATURES_HEADER]: REQUEST_FEATURES }),
          ...(key !== undefined && { [KEY_HEADER]: key }),
          ...(priority !== DEFAULT_LEADER_PRIORITY && { [PRIORITY_HEADER]: `${priority}` }),
        },
        body: new Uint8Array(0),
        sharesConnection: false,
      },
      {
        onConnect: () => this.#expectResponse(call, electionMs + RESPONSE_MS),
        onHead: (status, header) => {
          stream.status = status;
          stream.incarnation = incarnationIn(header);
          instance = header(INSTANCE_HEADER);
          if (status !== 200) return;
          if (idOf(header('x-etcd-cluster-id')) !== self.clusterId)
            this.#lose(call, otherFailure('the response is from another cluster'));
          else if (incarnation?.differsFrom(stream.incarnation) === true)
            this.#loseForeign(call, url, stream.incarnation);
          else this.#open(call, url, header);
        },
        onData: (chunk) => this.#read(call, url, stream, chunk),
        onEnd: (failure) => this.#ended(call, url, stream, failure),
      },
    );
    this.#call = call;
    this.#expectResponse(call, electionMs + DIAL_MS);
  }

  #expectResponse(call: HttpCall, ms: number): void {
    if (this.#call !== call) return;
    this.#timer?.cancel();
    this.#timer = this.#env.clock.setTimer(ms, () => this.#lose(call, NO_RESPONSE));
  }

  #open(call: HttpCall, url: string, header: (name: string) => string | undefined): void {
    if (this.#call !== call) return;
    this.#openSince = this.#env.clock.now();
    this.#heardAt = this.#openSince;
    this.#timer?.cancel();
    this.#watch(call);
    this.#owner.onOpen(url, header);
  }

  /** Closes a silent stream after a grace period. After the process was paused, timers fire before data is read. */
  #watch(call: HttpCall, isDoubted = false): void {
    const { clock } = this.#env;
    const leftMs = SILENCE_MS - (clock.now() - this.#heardAt);
    if (leftMs > 0) {
      this.#timer = clock.setTimer(leftMs, () => this.#watch(call));
    } else if (isDoubted) {
      this.#owner.onSilent(SILENT.text);
      this.#lose(call, SILENT);
    } else {
      this.#timer = clock.setTimer(DOUBT_MS, () => this.#watch(call, true));
    }
  }

  #read(call: HttpCall, url: string, stream: StreamResponse, chunk: Uint8Array): void {
    if (this.#call !== call) return;
    // This member may have had no incarnation when the stream opened, and the link knows only the last process with the peer's ID.
    if (stream.status === 200 && this.#env.incarnation?.differsFrom(stream.incarnation) === true)
      return this.#loseForeign(call, url, stream.incarnation);
    this.#heardAt = this.#env.clock.now();
    const counters = this.#env.counters.of(this.#peer);
    try {
      stream.push(chunk);
      if (stream.status === 200) counters.receivedBytes += chunk.length;
    } catch (error) {
      if (!(error instanceof MalformedError)) throw error;
      counters.failedReceives++;
      this.#lose(call, otherFailure(`malformed stream: ${error.message}`));
    }
  }

  #ended(call: HttpCall, url: string, stream: StreamResponse, failure: Failure | undefined): void {
    if (this.#call !== call) return;
    const { status, refusal } = stream;
    const { incarnation } = this.#env;
    if (status === 0 || status === 200) {
      this.#lose(call, failure ?? otherFailure('the peer closed the stream'));
      return;
    }
    if (
      refusal === INCARNATION_MISMATCH ||
      (status === GONE && incarnation?.differsFrom(stream.incarnation) === true)
    ) {
      this.#loseForeign(call, url, stream.incarnation);
      return;
    }
    if (refusal === ID_IN_USE)
      incarnation?.noteConflict(
        'twin',
        `the member at ${url} is connected to another process with this member's ID`,
      );
    this.#env.log.warn(`${this.#peer} refuses: ${refusal}`, 'a peer refuses this member', {
      'local-member-id': this.#env.self.memberId,
      'remote-peer-id': this.#peer,
      status,
      error: refusal,
    });
    // A peer that has not started yet, or does not know this member yet, soon will.
    this.#lose(call, otherFailure(refusal), NOT_YET.includes(status) ? undefined : REFUSED_RETRY_MS);
    if (status === GONE) this.#owner.onRemoved(url);
  }

  #loseForeign(call: HttpCall, url: string, incarnation: string | undefined): void {
    this.#env.incarnation?.noteConflict('history', otherIncarnationText(url, incarnation));
    this.#lose(call, otherFailure(INCARNATION_MISMATCH), REFUSED_RETRY_MS);
  }

  #lose(call: HttpCall, failure: Failure, retryMs?: number): void {
    if (this.#call !== call) return;
    const since = this.#openSince;
    this.#call = undefined;
    this.#openSince = undefined;
    this.#timer?.cancel();
    call.destroy();
    if (since === undefined) this.#urlIndex++;
    else this.#closedAt = this.#env.clock.now();
    if (since !== undefined && this.#env.clock.now() - since >= this.#env.electionMs) this.#backOff.reset();
    // A stream that opened and then broke does not skip its backoff.
    this.#mayWake = retryMs === undefined && since === undefined;
    this.#retryIn(retryMs ?? this.#backOff.next());
    this.#owner.onLost(since !== undefined, failure);
  }

  #retryIn(ms: number): void {
    if (!this.#isStopped) this.#timer = this.#env.clock.setTimer(ms, () => this.#ask());
  }
}

/** The response to one request, which is either a stream or an error. */
class StreamResponse {
  status = 0;
  incarnation: string | undefined;
  readonly #reader: { push(chunk: Uint8Array): void };
  readonly #refusal = new RefusalText();

  constructor(reader: { push(chunk: Uint8Array): void }) {
    this.#reader = reader;
  }

  push(chunk: Uint8Array): void {
    if (this.status === 200) this.#reader.push(chunk);
    else this.#refusal.push(chunk);
  }

  get refusal(): string {
    return String(this.#refusal) || `status ${this.status}`;
  }
}
