import type { AssemblyPorts } from '../../../member/assembly/index.js';
import type { OwnReport, StartPorts } from '../../../member/lifecycle/index.js';
import type { WebProcess } from '../web/connection-end.js';

/** One process on a simulated machine. It opens and closes its member through the machine. */
export interface Program {
  readonly report?: OwnReport;
  start(): void;
  /** Handles SIGTERM. The process exits when this settles. */
  stop(): Promise<void>;
  /** The process is gone. Without power, its operating system is gone too. */
  die(hasPower: boolean): void;
}

/** What a program adds to the ports of the machine when it opens the member. */
export interface OpeningPorts {
  readonly start: StartPorts &
    Pick<AssemblyPorts<never, never>, 'http' | 'closing' | 'actions' | 'closePeerPort'>;
  /** Serves the requests on the peer port that do not belong to the member's network. */
  readonly others?: { readonly serveOthers: WebProcess['serve'] } | undefined;
}
