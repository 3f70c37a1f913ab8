/** Reports failed requests with etcdctl's messages. */
import type { EtcdError } from '../../clients/client/index.ts';
import { CommandError } from '../tool/command-error.ts';

/** Checks by shape, because the class is loaded only with the client. */
export function isEtcdError(error: unknown): error is EtcdError {
  return error instanceof Error && 'reason' in error && 'code' in error;
}

/** Scripts expect etcdctl's text for a time-out, whatever its cause. */
export function messageOf(error: EtcdError): string {
  return error.reason === 'UNREACHABLE' || error.reason === 'DEADLINE_EXCEEDED'
    ? 'context deadline exceeded'
    : error.message;
}

/** Awaits a request whose failure needs its own exit code or message. */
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

/** True for transient failures, which a new connection or a new leader resolves. */
export function isPassing(reason: EtcdError['reason']): boolean {
  return ['CONNECTION_LOST', 'UNREACHABLE', 'NO_LEADER', 'LEADER_CHANGED', 'STOPPED'].includes(reason);
}
