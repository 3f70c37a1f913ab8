/** The client's ports: its platform. */
import {
  type ByteStream,
  type Clock,
  type Failure,
  FailureError,
  type Random,
} from '../../../base/platform/index.ts';
import type { ClientConnection, Metadata } from '../../../rpc/transport/index.ts';
import type { Endpoint } from './endpoint.ts';

/** What can end a wait for a connection: the call's own `timeoutMs`, the client's, or `offlineMs`. */
export type TimeLimit = 'call' | 'client' | 'offline';

export interface ClientPorts {
  readonly clock: Clock;
  /** For the timers of connections (pings, redials), if they differ from the others. */
  readonly connectionClock?: Clock | undefined;
  /** Lowers what a server may send to a stream that is paused. */
  readonly streamWindowBytes?: number;
  readonly random: Random;
  /**
   * Opens a connection, with TLS if the endpoint says so, until `signal` is aborted. Rejects with an error whose message
   * describes the problem; with a {@link MisconfiguredError} if waiting will not solve it.
   */
  connect(endpoint: Endpoint, signal: AbortSignal): Promise<ByteStream>;
  /** Checks each new connection before any call uses it. A rejection counts as a failure to connect. */
  readonly admit?: ((connection: ClientConnection) => Promise<void>) | undefined;
  /** True if the user has configured TLS, whatever the schemes of the endpoints are. */
  readonly hasTlsSettings?: boolean | undefined;
  /** Called when a server accepted the connection but did not speak HTTP/2. Resolves with the reason, if it finds one. */
  readonly diagnose?: ((endpoint: Endpoint, signal: AbortSignal) => Promise<Failure | undefined>) | undefined;
  /** Reports a mistake of the program that does not stop it. */
  readonly warn?: ((message: string) => void) | undefined;
  /** The names of the time limits in errors, for a program whose users do not set `timeoutMs` and `offlineMs`. */
  readonly limitNames?: Readonly<Record<TimeLimit, string>> | undefined;
  /** Records what calls do; without it nothing is recorded. */
  readonly tracer?: Tracer | undefined;
  readonly simulation?: Simulation | undefined;
}

/** The client's settings do not fit the server: a wrong scheme, an unreadable file, a certificate that is not trusted. */
export class MisconfiguredError extends FailureError {}

export interface Tracer {
  /**
   * A call begins; undefined if it is not to be recorded. `path` is `/package.Service/Method`. `fail` ends a unary call with
   * an error.
   */
  begin(path: string, fail?: (error: Error) => void): CallTrace | undefined;
}

export interface CallTrace {
  /** Carried to the server with the call: `traceparent` and the like. */
  readonly metadata: Metadata;
  /** The call is over; `code` is its gRPC status, `message` its text if it failed. */
  end(code: number, message: string, endpoint: string | undefined): void;
}

/**
 * Tells a simulated cluster what the program waits for. Both functions settle like `work`, or reject when the simulation is
 * stuck.
 */
export interface Simulation {
  /** `work` ends by itself when time passes. */
  busy<T>(what: string, work: Promise<T>): Promise<T>;
  /** `work` ends only when someone else acts. `loop` identifies a `for await` loop, which may run in the background. */
  wait<T>(what: string, work: Promise<T>, loop?: object): Promise<T>;
}
