/** Reports the events of a server call to the counters, to the log of slow calls, and to its trace. */
import type { Clock } from '../../../base/platform/index.ts';
import { Status } from '../../../base/stdx/index.ts';
import type { GrpcServerCall } from './server-call.ts';

/** As in etcd, a unary call starts once its request has arrived. One that ends before that is not counted. */
export function countStart(call: GrpcServerCall, clock: Clock): void {
  const { counters, client } = call.head;
  counters.started++;
  client!.count++;
  if (counters.handlingSeconds !== undefined) call.startedAt = clock.now();
}

export function countSent(call: GrpcServerCall, bytes: number): void {
  const { counters } = call.head;
  counters.sent++;
  counters.sentBytes += bytes;
}

export function countEnd(call: GrpcServerCall, code: number, clock: Clock): void {
  const { counters, handler, timeoutMs } = call.head;
  if (handler?.kind === 'unary' && !call.dispatched) return;
  const { handlingSeconds } = counters;
  counters.countEnd(code, call.endMessage, timeoutMs);
  if (handlingSeconds !== undefined) handlingSeconds.observe((clock.now() - call.startedAt) / 1000);
}

/** Call it once the response is written or queued. */
export function reportEnd(call: GrpcServerCall, code: number, responseBytes: number): void {
  if (call.dispatchedAt !== 0) call.owner.slowCalls!.end(call, code, responseBytes, call.endPending);
  else call.trace?.end(code, call.endMessage);
}

export function reportCancel(call: GrpcServerCall): void {
  if (call.dispatchedAt !== 0) call.owner.slowCalls!.report(call, Status.CANCELLED, 0);
  else call.trace?.end(Status.CANCELLED, '');
}

/** A call that the server refuses before its request has arrived has failed, and etcd's alerts must see that. */
export function countRefused(
  { head: { counters, handler }, dispatched }: GrpcServerCall,
  code: number,
): void {
  if (handler?.kind !== 'unary' || dispatched) return;
  counters.started++;
  counters.handled[code]!++;
}
