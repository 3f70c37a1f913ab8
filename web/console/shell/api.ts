/** Calls the console's server. */
import { createSignal, untrack } from 'solid-js';
import {
  type Calls,
  type Failure,
  HTTP_STATUS,
  type RequestOf,
  type ResponseOf,
} from '../../../src/admin/console/protocol.ts';

/** `gone`: the console's own server does not respond. `blocked`: a proxy has rejected the request, with the status in `message`. */
export class CallError extends Error {
  readonly code: Failure['code'] | 'gone' | 'blocked';
  readonly reason: Failure['reason'];

  constructor(code: CallError['code'], message: string, reason?: Failure['reason']) {
    super(message);
    this.code = code;
    this.reason = reason;
  }
}

export const isFromProxy = (failure: CallError | undefined): boolean =>
  failure?.code === 'proxy' || failure?.code === 'blocked';

export function asCallError(error: unknown): CallError {
  return error instanceof CallError
    ? error
    : new CallError('other', String((error as Error)?.message ?? error));
}

/** The session's token; empty without one. */
export const [token, setToken] = createSignal('');

/** A request that takes longer may never end, as with a hung member or a proxy that holds the connection. */
const OVERDUE_MS = 5000;
const [overdue, setOverdue] = createSignal(0);
let waiting = new AbortController();

export const isOverdue = (): boolean => overdue() > 0;

/** Fails the calls that have no signal of their own, which includes every change. The server may still carry them out. */
export function stopWaiting(reason: string): void {
  waiting.abort(new Error(reason));
  waiting = new AbortController();
}

/**
 * A call without a signal never settles if a later session has begun meanwhile, so the work that awaits it neither goes on
 * as the next user nor reports to them. Whoever passes a signal ends that work itself.
 */
export async function call<Name extends keyof Calls>(
  name: Name,
  request: RequestOf<Name>,
  signal?: AbortSignal,
): Promise<ResponseOf<Name>> {
  if (signal !== undefined) return send(name, request, signal);
  const own = untrack(token);
  let isLate = false;
  const timer = setTimeout(() => {
    isLate = true;
    setOverdue((n) => n + 1);
  }, OVERDUE_MS);
  try {
    return await send(name, request, waiting.signal);
  } finally {
    clearTimeout(timer);
    if (isLate) setOverdue((n) => n - 1);
    if (name !== 'login' && ![own, ''].includes(untrack(token))) await new Promise(() => {});
  }
}

async function send<Name extends keyof Calls>(
  name: Name,
  request: RequestOf<Name>,
  signal: AbortSignal,
): Promise<ResponseOf<Name>> {
  const used = untrack(token);
  const headers = { 'Content-Type': 'application/json', 'X-Quoin-Session': used };
  let response: Response;
  let body: unknown;
  try {
    response = await fetch(`api/${name}`, {
      method: 'POST',
      headers,
      body: JSON.stringify(request),
      signal,
    });
    body = await response.json().catch((error) => (response.ok ? Promise.reject(error) : undefined));
  } catch (error) {
    throw new CallError('gone', (error as Error).message);
  }
  if (response.ok) return body as ResponseOf<Name>;
  const { code, message, reason } = (body ?? {}) as Failure;
  // After a proxy's 5xx, the request may have been carried out.
  if (!Object.hasOwn(HTTP_STATUS, code))
    throw new CallError(response.status < 500 ? 'blocked' : 'gone', String(response.status));
  if (code === 'session' && used === token()) setToken('');
  throw new CallError(code, message, reason);
}

export function sleep(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}
