/** One request and its response, over as many attempts as it takes and may take. */
import type { Timer } from '../../../base/platform/index.ts';
import { type ClientCall, Status } from '../../../rpc/transport/index.ts';
import { onAbort } from '../abort.ts';
import { CancelledError, EtcdError } from '../errors.ts';
import { reasonOf } from '../reasons.ts';
import type { CallHost } from './call-host.ts';
import type { CallOptions, MethodTraits } from './call-options.ts';
import { isMemberUnfit, mayHaveBeenDone, nextStep } from './fate.ts';
import type { Link } from './link.ts';
import { loginTimeout, outlastsRequest, waitForLink, waitsLonger } from './link-wait.ts';
import { AUTHENTICATE_PATH, loginMetadata } from './login.ts';
import type { CallTrace } from './ports.ts';
import { backOffMs, pauseUnlessClosed } from './timers.ts';

/** Makes the response of its bytes, which it may keep. */
export type Decode<A> = (message: Uint8Array, start: number, end: number) => A;

/** Limits how often one call authenticates in a row. If a new token has not helped, another one will not help either. */
const LOGINS_MAX = 2;

const NO_OPTIONS: CallOptions = {};

export class UnaryCall<A> {
  readonly #engine: CallHost;
  readonly #method: MethodTraits;
  readonly #request: Uint8Array;
  readonly #decode: Decode<A>;
  readonly #options: CallOptions;
  readonly #resolve: (response: A) => void;
  readonly #reject: (error: unknown) => void;
  /** For the whole call. */
  readonly #timeoutMs: number;
  /** Known once the clock had to be asked: after the first attempt, or before it if that has to wait. */
  #deadlineAt = 0;
  #trace: CallTrace | undefined;
  #link: Link | undefined;
  #wire: ClientCall | undefined;
  /** The token with which the current attempt was sent. */
  #token: string | undefined;
  #failures = 0;
  #logins = 0;
  #lastError: EtcdError | undefined;
  #timer: Timer | undefined;
  #hasEnded = false;
  #unsubscribe: (() => void) | undefined;

  constructor(
    engine: CallHost,
    method: MethodTraits,
    request: Uint8Array,
    decode: Decode<A>,
    options: CallOptions | undefined,
    resolve: (response: A) => void,
    reject: (error: unknown) => void,
  ) {
    this.#engine = engine;
    this.#method = method;
    this.#request = request;
    this.#decode = decode;
    this.#options = options ?? NO_OPTIONS;
    this.#resolve = resolve;
    this.#reject = reject;
    this.#timeoutMs = engine.timeoutOf(method, this.#options);
    // A malformed endpoint must throw here, and not later in the callback of an authentication request.
    if (this.#options.endpoint !== undefined) engine.linkOf(this.#options.endpoint);
  }

  start(): void {
    const { signal } = this.#options;
    if (signal !== undefined) {
      if (signal.aborted) {
        this.#reject(new CancelledError(signal.reason));
        return;
      }
      this.#unsubscribe = onAbort(signal, () => this.#abort());
    }
    this.#trace = this.#engine.ports.tracer?.begin(this.#method.path, this.#fail.bind(this));
    this.#attempt();
  }

  /** An authentication request must not wait for authentication, because it might wait for itself. */
  get #isLogin(): boolean {
    return this.#method.path === AUTHENTICATE_PATH;
  }

  #attempt(): void {
    const engine = this.#engine;
    if (engine.login.isNeeded && !this.#isLogin) {
      if (waitsLonger(engine, this.#options) && engine.links.pick() === undefined)
        this.#waitForLink(undefined);
      else this.#logIn();
      return;
    }
    const { endpoint, metadata, requireLeader } = this.#options;
    const link = endpoint === undefined ? engine.links.pick(this.#link) : engine.linkOf(endpoint);
    const connection = link?.connection;
    if (connection === undefined) {
      this.#waitForLink(link);
      return;
    }
    this.#link = link;
    this.#token = engine.login.token;
    const needsLeader = requireLeader ?? this.#method.needsLeader;
    const fields = this.#isLogin
      ? loginMetadata(needsLeader, metadata)
      : engine.login.metadata(needsLeader, metadata);
    const leftMs = this.#deadlineAt === 0 ? this.#timeoutMs : this.#deadlineAt - engine.ports.clock.now();
    this.#wire = connection.unary(
      this.#method.path,
      this.#request,
      this.#trace === undefined || this.#trace.metadata.length === 0
        ? fields
        : [...fields, ...this.#trace.metadata],
      this.#onDone,
      leftMs,
      this.#method.isRepeatable,
    );
    if (this.#deadlineAt === 0) this.#deadlineAt = this.#wire.deadlineAt;
  }

  readonly #onDone = (code: number, text: string, message: Uint8Array, start: number, end: number): void => {
    if (this.#hasEnded) return;
    if (code !== Status.OK) {
      this.#onFailure(code, text);
      return;
    }
    try {
      const response = this.#decode(message, start, end);
      this.#end(code, '');
      this.#resolve(response);
    } catch (error) {
      const problem = `malformed response: ${(error as Error).message}`;
      this.#fail(
        new EtcdError(Status.INTERNAL, problem, {
          mayHaveBeenDone: !this.#method.isRepeatable,
          cause: error,
        }),
      );
    }
  };

  #onFailure(code: number, text: string): void {
    const { isRepeatable } = this.#method;
    const reason = this.#engine.isClosed && code === Status.UNAVAILABLE ? 'CLOSED' : reasonOf(code, text);
    const failure = { code, reason, untouched: this.#wire?.untouched === true };
    const endpoint = this.#link?.endpoint.name;
    const error = new EtcdError(code, text, {
      reason,
      endpoint,
      mayHaveBeenDone: !isRepeatable && (reason === 'CLOSED' ? !failure.untouched : mayHaveBeenDone(failure)),
    });
    if (reason === 'CLOSED') {
      this.#fail(error);
      return;
    }
    if (this.#link !== undefined && isMemberUnfit(reason)) this.#engine.links.rest(this.#link);
    const { login } = this.#engine;
    // Users and roles can change any number of times during a call, so only the deadline limits these attempts.
    const isAuthChange = reason === 'AUTH_OLD_REVISION';
    const canLogIn = login.hasUser && !this.#isLogin && (isAuthChange || this.#logins < LOGINS_MAX);
    const step =
      isAuthChange && login.survivesAuthChange(this.#options.metadata)
        ? 'retry'
        : nextStep(failure, isRepeatable, canLogIn);
    if (step === 'give-up') {
      // The deadline came while an earlier refusal was being waited out: that says more.
      this.#fail(
        reason === 'DEADLINE_EXCEEDED' && this.#lastError !== undefined && isRepeatable
          ? this.#lastError
          : error,
      );
      return;
    }
    // A refused token is replaced, so it cannot explain a later failure.
    this.#lastError = step === 'log-in' ? undefined : error;
    if (step === 'log-in') return this.#logIn();
    // The next attempt may reach a member that has restarted, and needs a new token for that reason.
    this.#logins = 0;
    this.#retry();
  }

  #logIn(): void {
    this.#logins++;
    // Other calls share the authentication request, and it has its own deadline.
    const leftMs = this.#leftMs();
    if (leftMs !== Number.POSITIVE_INFINITY) {
      this.#timer = this.#engine.ports.clock.setTimer(leftMs, () =>
        this.#fail(loginTimeout(this.#engine, this.#options)),
      );
    }
    this.#engine.login.renew(this.#token).then(
      () => {
        this.#timer?.cancel();
        if (!this.#hasEnded) this.#attempt();
      },
      (error: unknown) => {
        if (this.#hasEnded || !outlastsRequest(this.#engine, this.#options, error)) return this.#fail(error);
        this.#timer?.cancel();
        this.#logins--;
        this.#waitForLink(undefined);
      },
    );
  }

  /** Until the deadline, which is set now if there was no attempt yet. */
  #leftMs(): number {
    const now = this.#engine.ports.clock.now();
    if (this.#deadlineAt === 0) this.#deadlineAt = now + this.#timeoutMs;
    return Math.max(0, this.#deadlineAt - now);
  }

  #retry(): void {
    const { clock } = this.#engine.ports;
    const pauseMs = backOffMs(this.#engine.ports, this.#failures++);
    if (clock.now() + pauseMs >= this.#deadlineAt) {
      this.#fail(this.#lastError);
      return;
    }
    this.#timer = pauseUnlessClosed(this.#engine, pauseMs, () => this.#attempt());
  }

  /** Until an endpoint can be reached, or the time that a request may wait for that is over. */
  #waitForLink(link: Link | undefined): void {
    const engine = this.#engine;
    if (engine.isClosed) {
      this.#fail(engine.closedError());
      return;
    }
    this.#timer = waitForLink(engine, link, this.#options, this.#leftMs(), (error) => {
      if (error === undefined) this.#attempt();
      else this.#fail(this.#explained(error));
    });
  }

  /** The failure of an earlier attempt says more than that of the wait. A server's own text must stay as it is. */
  #explained(waitError: EtcdError): EtcdError {
    const last = this.#lastError;
    if (last?.reason !== 'CONNECTION_LOST') return last ?? waitError;
    const { code, message, reason, endpoint } = last;
    return new EtcdError(code, `${message}; ${waitError.message}`, { reason, endpoint });
  }

  #abort(): void {
    const wire = this.#wire;
    const wasSent = wire !== undefined && !wire.finished;
    this.#fail(new CancelledError(this.#options.signal?.reason, wasSent && !this.#method.isRepeatable));
    wire?.cancel();
  }

  #fail(error: unknown): void {
    if (this.#hasEnded) return;
    if (error instanceof EtcdError) this.#end(error.code, error.message);
    else this.#end(Status.UNKNOWN, String(error));
    this.#reject(error);
  }

  #end(code: number, message: string): void {
    this.#hasEnded = true;
    this.#timer?.cancel();
    this.#unsubscribe?.();
    this.#trace?.end(code, message, this.#link?.endpoint.name);
  }
}
