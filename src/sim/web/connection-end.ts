/** One end of a connection, and the process that holds it. */
import type { IncomingRequest, Respond } from '../../peer/index.js';
import type { Machine } from '../network/machine.js';

/** One life of a member, and its ends of connections. */
export interface WebProcess {
  readonly machine: Machine;
  readonly ends: Set<ConnectionEnd>;
  serve(request: IncomingRequest, respond: Respond): void;
}

export interface ConnectionEnd {
  readonly address: number;
  /** Undefined until a server has accepted the connection. */
  process: WebProcess | undefined;
  /** By the process, or because it knows that the connection is lost. */
  isClosed: boolean;
  onLost: ((problem: string) => void) | undefined;
  /** The process is over. Its system closes the end, unless the power has failed. */
  abandon(hasPower: boolean): void;
}
