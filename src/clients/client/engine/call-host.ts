/** The engine as the calls that it makes see it. */
import type { EtcdError } from '../errors.js';
import type { CallOptions, MethodTraits } from './call-options.js';
import type { Link } from './link.js';
import type { Links } from './links.js';
import type { Login } from './login.js';
import type { ClientPorts } from './ports.js';

export interface CallHost {
  readonly ports: ClientPorts;
  readonly links: Links;
  readonly login: Login;
  /** How long a call waits while no endpoint can be reached. */
  readonly offlineMs: number;
  /** A call also waits beyond `offlineMs` while a first attempt to connect is still in progress. */
  readonly waitsForFirstDial: boolean;
  readonly isClosed: boolean;
  /** Aborted when the client is closed. */
  readonly closing: AbortSignal;
  /** Milliseconds that a call has; Infinity for as many as it takes. */
  timeoutOf(method: MethodTraits, options: CallOptions): number;
  /** On the clock of the ports. */
  deadlineOf(method: MethodTraits, options: CallOptions): number;
  linkOf(endpoint: string): Link;
  closedError(): EtcdError;
  unreachableError(link?: Link): EtcdError;
}
