/**
 * Tracks calls that last as long as their clients want: watches, keep-alives, and waits for a lock or an election. A
 * shutdown cannot wait for them, so it ends them. etcd lets them run for its grace period of 7 s and then disconnects.
 * Either way clients get UNAVAILABLE and continue with another member.
 */

import { must } from '../../../base/stdx/index.js';
import type { MethodHandler, ServerCall, ServiceTable } from '../../../rpc/transport/index.js';
import { Reason } from '../../../rpc/wire/index.js';
import { refuse } from './context.js';

export const OPEN_ENDED_METHODS: readonly string[] = [
  '/etcdserverpb.Watch/Watch',
  '/etcdserverpb.Lease/LeaseKeepAlive',
  '/v3lockpb.Lock/Lock',
  '/v3electionpb.Election/Campaign',
  '/v3electionpb.Election/Observe',
  '/grpc.health.v1.Health/Watch',
];

/** Finished calls are pruned when this many are tracked, or twice as many as survived the last pruning. */
const FORGET_AT_MIN = 64;

export class OpenEndedCalls {
  readonly #calls = new Set<ServerCall>();
  #forgetAt = FORGET_AT_MIN;
  #isOver = false;

  /** The number of open calls, plus a limited number of finished ones. */
  get rememberedCount(): number {
    return this.#calls.size;
  }

  /** The same services, whose open-ended calls are remembered. */
  follow(services: ServiceTable): ServiceTable {
    const followed = new Map(services);
    for (const path of OPEN_ENDED_METHODS) {
      followed.set(path, this.#followed(must(services.get(path), 'open-ended methods are served')));
    }
    return followed;
  }

  /** Ends all open calls, and every call that begins afterwards. */
  end(): void {
    this.#isOver = true;
    const calls = [...this.#calls];
    this.#calls.clear();
    for (const call of calls) {
      if (call.finished) continue;
      // A service is not normally notified when its call is finished, but it did not finish this one itself.
      const { onCancel } = call;
      call.onCancel = undefined;
      refuse(call, Reason.STOPPED);
      onCancel?.();
    }
  }

  #followed(handler: MethodHandler): MethodHandler {
    if (handler.kind === 'stream') {
      const { kind, handle } = handler;
      return { kind, handle: (call) => this.#isTaken(call) && handle(call) };
    }
    const { kind, handle } = handler;
    return {
      kind,
      handle: (call, message, start, end) => this.#isTaken(call) && handle(call, message, start, end),
    };
  }

  #isTaken(call: ServerCall): boolean {
    if (this.#isOver) {
      refuse(call, Reason.STOPPED);
      return false;
    }
    if (this.#calls.size >= this.#forgetAt) this.#forgetEnded();
    this.#calls.add(call);
    return true;
  }

  #forgetEnded(): void {
    for (const call of this.#calls) if (call.finished) this.#calls.delete(call);
    this.#forgetAt = Math.max(FORGET_AT_MIN, 2 * this.#calls.size);
  }
}
