/** Endpoints that follow the cluster's member list. */
import type { Member } from '../../../rpc/wire/index.ts';
import { CALL_TIMEOUT_MS } from '../limits.ts';
import type { CallOptions } from './call-options.ts';
import { type Endpoint, mayFollow, parseEndpoint } from './endpoint.ts';
import type { Engine } from './engine.ts';
import { sleep } from './timers.ts';

export type ListMembers = (options: CallOptions) => Promise<readonly Member[]>;

/** As Go's client does: the client URLs of the members that have started and are not learners. A client never leaves TLS. */
export function endpointsToFollow(engine: Engine, members: readonly Member[]): Endpoint[] {
  return members
    .filter(({ name, isLearner }) => name !== '' && !isLearner)
    .flatMap(({ clientUrls }) => clientUrls.flatMap(parsed))
    .filter((endpoint) => mayFollow(endpoint, engine.named, engine.ports.hasTlsSettings === true));
}

export async function syncEndpoints(engine: Engine, list: ListMembers, options: CallOptions): Promise<void> {
  const endpoints = endpointsToFollow(engine, await list(options));
  if (endpoints.length > 0 && !engine.isClosed) engine.links.setEndpoints(endpoints, CALL_TIMEOUT_MS);
}

function parsed(url: string): Endpoint[] {
  try {
    return [parseEndpoint(url)];
  } catch {
    return [];
  }
}

/** Syncs until the client is closed. While that fails, the endpoints that the client started with are tried as well. */
export async function keepSyncing(engine: Engine, list: ListMembers, intervalMs: number): Promise<void> {
  const seeds = engine.endpoints;
  while (!engine.isClosed) {
    try {
      await syncEndpoints(engine, list, { timeoutMs: Math.min(CALL_TIMEOUT_MS, engine.timeoutMs) });
    } catch {
      const known = new Set(engine.endpoints.map(({ name }) => name));
      engine.links.setEndpoints([...engine.endpoints, ...seeds.filter(({ name }) => !known.has(name))]);
    }
    await sleep(engine.ports.clock, intervalMs, engine.closing);
  }
}
