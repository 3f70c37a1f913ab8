import { Status } from '../../base/stdx/index.ts';
import { EtcdError } from '../../clients/client/index.ts';
import { isSizeRefusal } from '../key-file/index.ts';
import { UndoError } from '../undo/index.ts';
import type { Failure } from './protocol.ts';

/** An expected failure of a call. */
export class ConsoleError extends Error {
  override readonly name = 'ConsoleError';
  readonly code: Failure['code'];
  readonly reason: Failure['reason'];

  constructor(code: Failure['code'], message: string, reason?: Failure['reason']) {
    super(message);
    this.code = code;
    this.reason = reason;
  }
}

/** Returns undefined for an error that is not expected. */
export function failureOf(error: unknown): Failure | undefined {
  if (error instanceof ConsoleError)
    return { code: error.code, message: error.message, reason: error.reason };
  if (error instanceof UndoError) return { code: 'other', message: error.message, reason: error.reason };
  if (!(error instanceof EtcdError)) return undefined;
  return { code: codeOf(error), message: error.message, reason: reasonOf(error) };
}

function reasonOf(error: EtcdError): Failure['reason'] {
  if (error.reason === 'USER_NOT_FOUND') return error.reason;
  return isSizeRefusal(error) ? 'TOO_LARGE' : undefined;
}

function codeOf(error: EtcdError): Failure['code'] {
  const { code, reason, mayHaveBeenDone } = error;
  if (mayHaveBeenDone && !isSizeRefusal(error)) return 'unknown-outcome';
  if (reason === 'PERMISSION_DENIED' || reason === 'USER_EMPTY') return 'denied';
  if (reason === 'COMPACTED') return 'compacted';
  return code === Status.UNAVAILABLE || code === Status.DEADLINE_EXCEEDED ? 'unavailable' : 'other';
}
