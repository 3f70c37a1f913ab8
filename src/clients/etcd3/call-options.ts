/** Options of single calls, and where their defaults come from. */
import type { CallContext } from './rpc/calls.ts';

/** gRPC's call options. Only `deadline` has an effect. */
export interface CallOptions {
  /** The time at which the call fails: a date, or milliseconds since the epoch. */
  deadline?: Date | number | undefined;
  host?: unknown;
  parent?: unknown;
  propagate_flags?: unknown;
  credentials?: unknown;
  interceptors?: unknown;
  interceptor_providers?: unknown;
}

export type CallOptionsFactory = CallOptions | ((context: CallContext) => CallOptions);

/** Those of the call over the defaults. */
export function mergeCallOptions(
  own: CallOptions | undefined,
  defaults: CallOptionsFactory | undefined,
  context: CallContext,
): CallOptions {
  return { ...(typeof defaults === 'function' ? defaults(context) : defaults), ...own };
}
