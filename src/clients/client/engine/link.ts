/** The connection to one endpoint: made when it is needed, and again after it was lost. */
import {
  type ByteStream,
  type Clock,
  FailureError,
  type FailureKind,
  type Timer,
} from '../../../base/platform/index.ts';
import { ClientConnection, type FlushQueue } from '../../../rpc/transport/index.ts';
import { onAbort, unlessAborted } from '../abort.ts';
import {
  DIAL_TIMEOUT_MS,
  MISCONFIGURED_REDIAL_MS_MAX,
  PING_INTERVAL_MS,
  PING_TIMEOUT_MS,
  REDIAL_MS_MAX,
  REDIAL_MS_MIN,
} from '../limits.ts';
import type { Endpoint } from './endpoint.ts';
import { type ClientPorts, MisconfiguredError } from './ports.ts';
import { setPatientTimer } from './timers.ts';

export interface LinkOptions {
  /** The time limit for each attempt to connect. Default: 3 seconds. 0 means no limit. */
  readonly dialTimeoutMs?: number | undefined;
  /** The client pings a server that has been silent for this long while a call is open. Default: 5 seconds. */
  readonly pingIntervalMs?: number | undefined;
  /** The connection is closed if a ping gets no response in this time. Default: 2.5 seconds. */
  readonly pingTimeoutMs?: number | undefined;
  /** The name of the program. The client adds `quoin`, by which a member knows that it can send the client elsewhere. */
  readonly userAgent?: string | undefined;
  /** Also ping when no call is open. The server must allow that. Default: false. */
  readonly pingsWhenIdle?: boolean | undefined;
  /** The largest response that the client accepts. Default: no limit. */
  readonly maxRecvMessageBytes?: number | undefined;
}

function withOwnName(userAgent: string): string {
  return /^quoin(?:-grpc-proxy)?$/.test(userAgent) ? userAgent : `${userAgent} quoin`;
}

export class Link {
  readonly endpoint: Endpoint;
  /** The member has said that it has no leader, or that it is a learner: others are preferred until then. */
  restsUntil = 0;
  /** Why there is no connection, as last seen. */
  problem = 'not connected yet';
  failureKind: FailureKind = 'other';
  /** The last attempt failed in a way that waiting does not solve. Reset when the next attempt is due. */
  isMisconfigured = false;
  readonly #ports: ClientPorts;
  readonly #clock: Clock;
  readonly #options: LinkOptions;
  readonly #flushQueue: FlushQueue;
  /** Called when a connection is made or lost, and when an attempt has failed. */
  readonly #onChange: () => void;
  #connection: ClientConnection | undefined;
  /** The connections that take no new calls after a GOAWAY, but may have open ones. */
  #draining: ClientConnection[] = [];
  /** The attempt to connect that is in progress. */
  #attempt: AbortController | undefined;
  #failures = 0;
  #redial: Timer | undefined;
  #closed = false;

  constructor(
    endpoint: Endpoint,
    ports: ClientPorts,
    options: LinkOptions,
    flushQueue: FlushQueue,
    onChange: () => void,
  ) {
    this.endpoint = endpoint;
    this.#ports = ports;
    this.#clock = ports.connectionClock ?? ports.clock;
    this.#options = options;
    this.#flushQueue = flushQueue;
    this.#onChange = onChange;
  }

  /** The connection if it takes calls; without one, begins to make it. */
  get connection(): ClientConnection | undefined {
    const connection = this.#connection;
    if (connection?.usable === true) return connection;
    this.wake();
    return undefined;
  }

  get isConnected(): boolean {
    return this.#connection?.usable === true;
  }

  /** An attempt has failed, and none has succeeded since. */
  get hasFailed(): boolean {
    return this.#failures > 0;
  }

  /** Connects, unless it is connected, at it, or in the pause after a failure. */
  wake(): void {
    if (this.#attempt !== undefined || this.#redial !== undefined || this.#closed) return;
    if (this.#connection?.usable === true) return;
    void this.#dial();
  }

  async #dial(): Promise<void> {
    const attempt = new AbortController();
    const { signal } = attempt;
    this.#attempt = attempt;
    const timeoutMs = (this.#options.dialTimeoutMs ?? DIAL_TIMEOUT_MS) || Number.POSITIVE_INFINITY;
    const late = setPatientTimer(this.#clock, timeoutMs, () =>
      attempt.abort(new Error(`no response in ${timeoutMs} ms`)),
    );
    let outcome: ClientConnection | Error;
    try {
      outcome = await unlessAborted(this.#connect(signal), signal);
      if (this.#ports.admit !== undefined) await this.#admit(outcome, signal);
    } catch (error) {
      outcome = error as Error;
    }
    late.cancel();
    this.#attempt = undefined;
    if (outcome instanceof ClientConnection) this.#dialled(outcome);
    else this.#failed(outcome);
  }

  async #connect(signal: AbortSignal): Promise<ClientConnection> {
    const stream = await this.#ports.connect(this.endpoint, signal);
    const unsubscribe = onAbort(signal, () => stream.destroy());
    try {
      signal.throwIfAborted();
      return await new Promise<ClientConnection>((resolve, reject) => {
        const made = this.#converse(
          stream,
          () => resolve(made),
          (text) => reject(new FailureError({ kind: this.failureKind, text })),
        );
      });
    } catch (error) {
      const reason = signal.aborted ? undefined : await this.#ports.diagnose?.(this.endpoint, signal);
      throw reason === undefined ? error : new MisconfiguredError(reason);
    } finally {
      unsubscribe();
    }
  }

  async #admit(connection: ClientConnection, signal: AbortSignal): Promise<void> {
    try {
      await unlessAborted(this.#ports.admit!(connection), signal);
    } catch (error) {
      connection.close();
      throw error;
    }
  }

  #converse(stream: ByteStream, onReady: () => void, onClose: (reason: string) => void): ClientConnection {
    const { endpoint } = this;
    const { pingIntervalMs, pingTimeoutMs, userAgent, pingsWhenIdle, maxRecvMessageBytes } = this.#options;
    return new ClientConnection(stream, {
      clock: this.#clock,
      authority: 'path' in endpoint.address ? 'localhost' : endpoint.name,
      scheme: endpoint.isSecure ? 'https' : 'http',
      flushQueue: this.#flushQueue,
      streamWindowBytes: this.#ports.streamWindowBytes,
      keepalive: {
        restsWhenIdle: pingsWhenIdle !== true,
        intervalMs: pingIntervalMs ?? PING_INTERVAL_MS,
        timeoutMs: pingTimeoutMs ?? PING_TIMEOUT_MS,
      },
      ...(userAgent === undefined ? {} : { userAgent: withOwnName(userAgent) }),
      ...(maxRecvMessageBytes === undefined ? {} : { maxRecvMessageBytes }),
      onReady,
      onClose: (reason) => {
        this.problem = reason;
        this.failureKind = stream.failureKind ?? 'other';
        onClose(reason);
        if (this.#connection !== undefined && !this.#closed) this.#onChange();
      },
    });
  }

  #dialled(connection: ClientConnection): void {
    if (this.#closed) {
      connection.close();
      return;
    }
    this.#failures = 0;
    this.restsUntil = 0;
    if (this.#connection !== undefined) this.#draining.push(this.#connection);
    this.#draining = this.#draining.filter(({ closed }) => !closed);
    this.#connection = connection;
    this.#onChange();
  }

  #failed(error: Error): void {
    this.problem = error.message;
    this.failureKind = error instanceof FailureError ? error.kind : 'other';
    if (this.#closed) return;
    this.#failures++;
    this.isMisconfigured = error instanceof MisconfiguredError;
    const limitMs = this.isMisconfigured ? MISCONFIGURED_REDIAL_MS_MAX : REDIAL_MS_MAX;
    const pauseMs = Math.min(limitMs, REDIAL_MS_MIN * 2 ** (this.#failures - 1));
    this.#redial = this.#clock.setTimer(pauseMs * (0.5 + this.#ports.random.float()), () => {
      this.#redial = undefined;
      this.isMisconfigured = false;
      this.#onChange();
    });
    this.#onChange();
  }

  /** Calls still open end with UNAVAILABLE. */
  close(): void {
    this.#closed = true;
    this.#attempt?.abort(new Error('the connection is no longer needed'));
    this.#redial?.cancel();
    this.#redial = undefined;
    for (const connection of this.#draining.splice(0)) connection.close();
    this.#connection?.close();
    this.#connection = undefined;
  }
}
