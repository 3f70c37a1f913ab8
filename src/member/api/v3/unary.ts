/** Unary methods whose messages go through the table-driven codec: everything that is not hot. */
import type { MethodHandler, ServerCall } from '../../../rpc/transport/index.ts';
import type { MessageType } from '../../../rpc/wire/index.ts';
import { SMALL_RESPONSE_BYTES } from '../fairness/limits.ts';
import { identify, type Needed, refusalOf } from './auth/credentials.ts';
import {
  admit,
  emptyScratch,
  type ReadContext,
  refuse,
  refuseMalformed,
  refuseOverloaded,
} from './context.ts';

/** Sends the response of a call. */
export function replyWith<T>(
  context: ReadContext,
  call: ServerCall,
  type: MessageType<T>,
  response: T,
): void {
  const scratch = emptyScratch(context);
  type.encode(scratch, response);
  // Only lists are that long, and a client can ask for them again.
  if (scratch.len > SMALL_RESPONSE_BYTES && !context.traffic.responses.hasRoomFor(scratch.len))
    refuseOverloaded(context, call, 'response-memory');
  else call.reply(scratch.buf, 0, scratch.len);
}

export interface MethodAccess {
  /** True if a learner serves the method too. */
  readonly servesLearner?: boolean;
  /** The caller that the method requires while auth is enabled. */
  readonly needs?: Needed;
  /** True if the request's strings need not be UTF-8, like passwords up to etcd 3.6. */
  readonly takesAnyBytes?: boolean;
}

/** Wraps a handler that takes a decoded request and may respond later. */
export function unaryMethod<T>(
  context: ReadContext,
  type: MessageType<T>,
  handle: (call: ServerCall, request: T) => void,
  { servesLearner = false, needs = 'nothing', takesAnyBytes = false }: MethodAccess = {},
): MethodHandler {
  const { auth } = context.machine;
  return {
    kind: 'unary',
    handle(call, buf, start, end) {
      try {
        const request = takesAnyBytes ? type.decodeUnchecked(buf, start, end) : type.decode(buf, start, end);
        if (!admit(context, call, servesLearner)) return;
        if (needs === 'nothing' || !auth.enabled) return handle(call, request);
        identify(context, call, (caller) => {
          const refusal = refusalOf(context, caller, needs);
          if (refusal !== undefined) refuse(call, refusal);
          else handle(call, request);
        });
      } catch (error) {
        refuseMalformed(call, error);
      }
    },
  };
}
