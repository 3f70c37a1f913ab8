/** The greedy connections of an overload run. They have a thread of their own, so that they do not delay the polite client. */
import { parentPort, workerData } from 'node:worker_threads';
import { Prng } from '../../../src/base/stdx/index.ts';
import { sleep } from '../../support/harness/index.ts';
import { GreedyClient, type Protocol } from './greedy-client.ts';
import { pickRequest } from './large-requests.ts';

export interface FloodOptions {
  readonly url: string;
  readonly seed: number;
  readonly seconds: number;
  readonly connections: number;
  readonly only: string;
  /** Holds a revision that has not been compacted. */
  readonly oldRevision: Int32Array;
}

export interface FloodResult {
  /** The number of requests, by kind and outcome. */
  readonly outcomes: ReadonlyMap<string, number>;
  readonly receivedBytes: number;
}

const PROTOCOLS: readonly Protocol[] = ['grpc', 'grpc', 'grpc', 'json', 'websocket'];
const GRPC_CALLS = 3;
const RETRY_MS = 100;

const { url, seed, seconds, connections, only, oldRevision } = workerData as FloodOptions;
const outcomes = new Map<string, number>();
const clients: GreedyClient[] = [];

async function sendForEver(client: GreedyClient, prng: Prng): Promise<void> {
  for (;;) {
    const request = pickRequest(prng, oldRevision[0]!, only);
    const outcome = await client.send(request);
    const name = `${request.kind}: ${outcome}`;
    outcomes.set(name, (outcomes.get(name) ?? 0) + 1);
    if (outcome !== 'ok') await sleep(RETRY_MS);
  }
}

const seeds = new Prng(seed);
for (let n = 0; n < connections; n++) {
  const protocol = PROTOCOLS[n % PROTOCOLS.length]!;
  const client = new GreedyClient(url, protocol, new Prng(seeds.uint32()));
  clients.push(client);
  for (let calls = protocol === 'grpc' ? GRPC_CALLS : 1; calls > 0; calls--)
    void sendForEver(client, new Prng(seeds.uint32()));
}
await sleep(seconds * 1000);
const receivedBytes = clients.reduce((sum, client) => sum + client.receivedBytes, 0);
parentPort!.postMessage({ outcomes, receivedBytes } satisfies FloodResult);
