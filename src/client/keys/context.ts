/** The parts that everything above the engine shares. */
import type { Engine } from '../engine/engine.js';
import type { Rpcs } from '../rpc/rpc.js';
import type { WatchHub } from '../watch/watch-hub.js';
import type { RequestWriter } from './hot-requests.js';
import type { ServerAbilities } from './list.js';

export interface ClientContext {
  readonly engine: Engine;
  readonly rpc: Rpcs;
  readonly watches: WatchHub;
  readonly requests: RequestWriter;
  readonly abilities: ServerAbilities;
}
