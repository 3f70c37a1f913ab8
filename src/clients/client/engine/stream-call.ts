/**
 * One stream to a member. Until the first response has come, a stream that fails for no fault of the request is opened
 * again, elsewhere, with what was sent; after that its owner must know how to go on.
 */
import type { Timer } from '../../../base/platform/index.ts';
import { type ClientStream, Status } from '../../../rpc/transport/index.ts';
import { onAbort } from '../abort.ts';
import { CancelledError, EtcdError } from '../errors.ts';
import { reasonOf } from '../reasons.ts';
import type { CallHost } from './call-host.ts';
import type { CallOptions, MethodTraits } from './call-options.ts';
import { isMemberUnfit, nextStep } from './fate.ts';
import type { Link } from './link.ts';
import { loginTimeout, outlastsRequest, waitForLink, waitsLonger } from './link-wait.ts';
import type { CallTrace } from './ports.ts';
import { backOffMs, pauseUnlessClosed } from './timers.ts';

export interface StreamHandlers {
  /** The bytes may be kept. */
  onMessage(message: Uint8Array, start: number, end: number): void;
  /** The stream is over; without an error the server has ended it in order. Called once, nothing follows. */
  onEnd(error: EtcdError | undefined): void;
}

const LOGINS_MAX = 2;

export class StreamCall {
  readonly #host: CallHost;
  readonly #method: MethodTraits;
  readonly #handlers: StreamHandlers;
  readonly #options: CallOptions;
  readonly #deadlineAt: number;
  #trace: CallTrace | undefined;
  #wire: ClientStream | undefined;
  #link: Link | undefined;
  #token: string | undefined;
  /** Sent, or to be sent, while the stream may still be opened anew; undefined once a response has come. */
  #unanswered: Uint8Array[] | undefined = [];
  #isHalfClosed = false;
  #isPaused = false;
  #hasEnded = false;
  #failures = 0;
  #logins = 0;
  #timer: Timer | undefined;
  #unsubscribe: (() => void) | undefined;

  constructor(host: CallHost, method: MethodTraits, handlers: StreamHandlers, options: CallOptions) {
    this.#host = host;
    this.#method = method;
    this.#handlers = handlers;
    this.#options = options;
    this.#deadlineAt = host.deadlineOf(method, options);
    if (options.endpoint !== undefined) host.linkOf(options.endpoint);
    // Not before the owner has the stream in its hands.
    host.ports.clock.defer(() => this.#begin());
  }

  #begin(): void {
    if (this.#hasEnded) return;
    const { signal } = this.#options;
    if (signal?.aborted === true) {
      this.#end(new CancelledError(signal.reason));
      return;
    }
    this.#unsubscribe = onAbort(signal, this.#onAbort);
    this.#trace = this.#host.ports.tracer?.begin(this.#method.path);
    this.#open();
  }

  /** The endpoint that answers. */
  get endpoint(): string | undefined {
    return this.#link?.endpoint.name;
  }

  get hasEnded(): boolean {
    return this.#hasEnded;
  }

  /** Sends one message, which must not change until a response has come. */
  send(message: Uint8Array): void {
    if (this.#hasEnded) return;
    this.#unanswered?.push(message);
    this.#wire?.send(message, 0, message.length);
  }

  /** No more messages from us. */
  halfClose(): void {
    this.#isHalfClosed = true;
    this.#wire?.halfClose();
  }

  /** Holds the server back. */
  pause(): void {
    this.#isPaused = true;
    this.#wire?.pause();
  }

  resume(): void {
    this.#isPaused = false;
    this.#wire?.resume();
  }

  /** Later calls prefer another member. The stream stays open. */
  blame(): void {
    if (this.#link !== undefined) this.#host.links.rest(this.#link);
  }

  /** Ends the stream; no handler is called any more. */
  cancel(): void {
    if (this.#hasEnded) return;
    this.#finish(Status.CANCELLED, 'cancelled');
    this.#wire?.cancel();
  }

  #open(): void {
    const host = this.#host;
    if (host.login.isNeeded) {
      if (waitsLonger(host, this.#options) && host.links.pick() === undefined) this.#waitForLink(undefined);
      else this.#logIn();
      return;
    }
    const { endpoint, metadata, requireLeader } = this.#options;
    const link = endpoint === undefined ? host.links.pick(this.#link) : host.linkOf(endpoint);
    const connection = link?.connection;
    if (connection === undefined) {
      this.#waitForLink(link);
      return;
    }
    this.#link = link;
    this.#token = host.login.token;
    const fields = host.login.metadata(requireLeader ?? this.#method.needsLeader, metadata);
    const wire = connection.stream(
      this.#method.path,
      this.#trace === undefined ? fields : [...fields, ...this.#trace.metadata],
      this.#deadlineAt === Number.POSITIVE_INFINITY
        ? this.#deadlineAt
        : this.#deadlineAt - host.ports.clock.now(),
      this.#isHalfClosed,
    );
    this.#wire = wire;
    wire.onMessage = (message, start, end) => {
      if (this.#hasEnded) return;
      this.#unanswered = undefined;
      this.#handlers.onMessage(message, start, end);
    };
    wire.onStatus = (code, text) => {
      if (this.#wire === wire) this.#onStatus(code, text, wire.untouched);
    };
    if (this.#isPaused) wire.pause();
    for (const message of this.#unanswered ?? []) wire.send(message, 0, message.length);
    if (this.#isHalfClosed) wire.halfClose();
  }

  #onStatus(code: number, text: string, untouched: boolean): void {
    if (this.#hasEnded) return;
    if (code === Status.OK) {
      this.#end(undefined);
      return;
    }
    const host = this.#host;
    const reason = host.isClosed ? 'CLOSED' : reasonOf(code, text);
    const error = new EtcdError(code, text, { reason, endpoint: this.endpoint });
    if (this.#link !== undefined && isMemberUnfit(reason)) host.links.rest(this.#link);
    // The owner may open another stream, which would fail only in its messages.
    if (reason === 'INVALID_AUTH_TOKEN') host.login.forget(this.#token);
    const canLogIn = host.login.hasUser && this.#logins < LOGINS_MAX;
    const step = nextStep({ code, reason, untouched }, this.#method.isRepeatable, canLogIn);
    if (step === 'give-up' || this.#unanswered === undefined || reason === 'CLOSED') this.#end(error);
    else if (step === 'log-in') this.#logIn();
    else this.#retry(error);
  }

  #logIn(): void {
    this.#logins++;
    // Other calls share the authentication request, and it has its own deadline.
    if (this.#deadlineAt !== Number.POSITIVE_INFINITY) {
      const { clock } = this.#host.ports;
      const leftMs = Math.max(0, this.#deadlineAt - clock.now());
      this.#timer = clock.setTimer(leftMs, () => this.#end(loginTimeout(this.#host, this.#options)));
    }
    this.#host.login.renew(this.#token).then(
      () => {
        this.#timer?.cancel();
        if (!this.#hasEnded) this.#open();
      },
      (error: EtcdError) => {
        if (this.#hasEnded || !outlastsRequest(this.#host, this.#options, error)) return this.#end(error);
        this.#timer?.cancel();
        this.#logins--;
        this.#waitForLink(undefined);
      },
    );
  }

  #retry(error: EtcdError): void {
    const { clock } = this.#host.ports;
    const pauseMs = backOffMs(this.#host.ports, this.#failures++);
    if (clock.now() + pauseMs >= this.#deadlineAt) this.#end(error);
    else this.#timer = pauseUnlessClosed(this.#host, pauseMs, () => this.#open());
  }

  #waitForLink(link: Link | undefined): void {
    const host = this.#host;
    if (host.isClosed) {
      this.#end(host.closedError());
      return;
    }
    this.#timer = waitForLink(
      host,
      link,
      this.#options,
      this.#deadlineAt - host.ports.clock.now(),
      (error) => {
        if (error === undefined) this.#open();
        else this.#end(error);
      },
    );
  }

  readonly #onAbort = (): void => {
    const wire = this.#wire;
    this.#end(new CancelledError(this.#options.signal?.reason));
    wire?.cancel();
  };

  #end(error: EtcdError | undefined): void {
    if (this.#hasEnded) return;
    this.#finish(error?.code ?? Status.OK, error?.message ?? '');
    this.#handlers.onEnd(error);
  }

  #finish(code: number, message: string): void {
    this.#hasEnded = true;
    this.#timer?.cancel();
    this.#unsubscribe?.();
    this.#trace?.end(code, message, this.endpoint);
  }
}
