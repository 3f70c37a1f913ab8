/** Recognizes the clients that are known to repeat a refused call at another member, and to resume their streams there. */
import type { Requester } from '../waiter.ts';

/** Our client puts its name after the user agent that a program has chosen. */
const OWN_AGENT = /(?:^| )quoin(?:-grpc-proxy)?$/;

export function isOwnClient(call: Requester): boolean {
  return OWN_AGENT.test(call.metadata?.('user-agent') ?? '');
}

/** Only etcd's Go client states the version of its API. */
export function movesOn(call: Requester): boolean {
  return call.metadata?.('client-api-version') !== undefined || isOwnClient(call);
}

/** jetcd, which names only its gRPC library, resumes its watches elsewhere. But it repeats no write, and reports an ended renewal as an error. */
export function movesWatches(call: Requester): boolean {
  return movesOn(call) || call.metadata?.('user-agent')?.includes('grpc-java') === true;
}
