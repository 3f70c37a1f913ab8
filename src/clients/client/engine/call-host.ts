/** The engine as the calls that it makes see it. */
import type { EtcdError } from '../errors.ts';
import type { CallOptions, MethodTraits } from './call-options.ts';
import type { Link } from './link.ts';
import type { Links } from './links.ts';
import type { Login } from './login.ts';
import type { ClientPorts, TimeLimit } from './ports.ts';

export interface CallHost {
  readonly ports: ClientPorts;
  readonly links: Links;
  readonly login: Login;
  /** A call also waits beyond `offlineMs` while a first attempt to connect is still in progress. */
  readonly waitsForFirstDial: boolean;
  /** The time limit of requests that have none of their own; Infinity for none. */
  readonly timeoutMs: number;
  readonly isClosed: boolean;
  /** Aborted when the client is closed. */
  readonly closing: AbortSignal;
  /** Milliseconds that a call has; Infinity for as many as it takes. */
  timeoutOf(method: MethodTraits, options: CallOptions): number;
  /** On the clock of the ports. */
  deadlineOf(method: MethodTraits, options: CallOptions): number;
  /** How long a call waits while no endpoint can be reached, unless its deadline comes first. */
  offlineMsOf(options: CallOptions): number;
  linkOf(endpoint: string): Link;
  closedError(): EtcdError;
  isMisconfigured(link?: Link): boolean;
  /** The error of a call whose wait for a connection was ended by `limit`, or was useless. */
  gaveUpError(options: CallOptions, limit: TimeLimit | undefined, link?: Link): EtcdError;
}
