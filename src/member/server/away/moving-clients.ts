/** Recognizes the clients that are known to repeat a refused call at another member, and to resume their streams there. */
import type { Requester } from '../waiter.ts';

export interface Client {
  readonly kind: 'quoin' | 'go' | 'jetcd' | 'other';
  /** True for etcd's Go client with a password, which logs in before each stream. */
  readonly logsIn: boolean;
}

/** Our client puts its name after the user agent that a program has chosen. */
const OWN_AGENT = /(?:^| )quoin(?:-grpc-proxy)?$/;

export function clientOf(call: Requester): Client {
  const agent = call.metadata?.('user-agent') ?? '';
  const logsIn = agent.includes('grpc-go/') && call.metadata?.('token') !== undefined;
  if (OWN_AGENT.test(agent)) return { kind: 'quoin', logsIn };
  // Only etcd's Go client states the version of its API, and jetcd names only its gRPC library.
  if (call.metadata?.('client-api-version') !== undefined) return { kind: 'go', logsIn };
  return { kind: agent.includes('grpc-java') ? 'jetcd' : 'other', logsIn: false };
}

export function movesOn({ kind }: Client): boolean {
  return kind === 'quoin' || kind === 'go';
}

/** jetcd resumes its watches elsewhere. But it repeats no write, and reports an ended renewal as an error. */
export function movesWatches({ kind }: Client): boolean {
  return kind !== 'other';
}
