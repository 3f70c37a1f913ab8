/** The parts that everything above the engine shares. */
import type { Engine } from '../engine/engine.ts';
import { Cleanup } from '../lease/cleanup.ts';
import { Fallback } from '../lease/fallback.ts';
import { Leases } from '../lease/leases.ts';
import { Rpcs } from '../rpc/rpc.ts';
import { WatchHub } from '../watch/watch-hub.ts';
import { RequestWriter } from './hot-requests.ts';
import { ServerAbilities } from './list.ts';

export interface ClientContext {
  readonly engine: Engine;
  readonly rpc: Rpcs;
  readonly watches: WatchHub;
  readonly leases: Leases;
  readonly cleanup: Cleanup;
  readonly fallback: Fallback;
  readonly requests: RequestWriter;
  readonly abilities: ServerAbilities;
}

export function contextOf(engine: Engine): ClientContext {
  const rpc = new Rpcs(engine);
  const fallback = new Fallback(engine, rpc);
  const cleanup = new Cleanup(engine, rpc, fallback);
  const watches = new WatchHub(engine);
  const leases = new Leases(engine, rpc, cleanup, fallback);
  watches.onHistoryChange(() => leases.renewAll());
  return {
    engine,
    rpc,
    cleanup,
    fallback,
    watches,
    leases,
    requests: new RequestWriter(),
    abilities: new ServerAbilities(),
  };
}
