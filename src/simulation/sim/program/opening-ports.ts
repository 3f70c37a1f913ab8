import type { AssemblyPorts } from '../../../member/assembly/index.ts';
import type { StartPorts } from '../../../member/lifecycle/index.ts';
import type { Routes } from '../../../member/peer/index.ts';
import type { WebProcess } from '../web/connection-end.ts';

/** What a program adds to the ports of the machine when it opens the member. */
export interface OpeningPorts {
  readonly start: StartPorts &
    Pick<AssemblyPorts<never, never>, 'http' | 'closing' | 'actions' | 'closePeerPort'>;
  /** Serves the requests on the peer port that do not belong to the member's network, and makes requests of its own. */
  readonly others?: { readonly serveOthers: WebProcess['serve']; readonly routes: Routes } | undefined;
}
