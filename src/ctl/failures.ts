/** Failed requests, in etcdctl's words. */
import type { EtcdError } from '../client/index.js';
import { CommandError } from '../tool/command-error.js';

/** By its shape: the class is loaded with the client only. */
export function isEtcdError(error: unknown): error is EtcdError {
  return error instanceof Error && 'reason' in error && 'code' in error;
}

/** Scripts know etcdctl's text for what did not come in time, whatever stood in the way. */
export function messageOf(error: EtcdError): string {
  return error.reason === 'UNREACHABLE' || error.reason === 'DEADLINE_EXCEEDED'
    ? 'context deadline exceeded'
    : error.message;
}

/** Waits for a request whose failure ends the command with another code, or in a sentence of its own. */
export async function orFail<T>(
  request: Promise<T>,
  exitCode: number,
  sentence: (message: string) => string = (message) => message,
): Promise<T> {
  try {
    return await request;
  } catch (error) {
    if (!isEtcdError(error)) throw error;
    throw new CommandError(sentence(messageOf(error)), exitCode, error);
  }
}

/** True for failures that another connection or another leader mends. */
export function isPassing(reason: EtcdError['reason']): boolean {
  return ['CONNECTION_LOST', 'UNREACHABLE', 'NO_LEADER', 'LEADER_CHANGED', 'STOPPED'].includes(reason);
}
