/** Restricts the calls on a reserved connection: one of the few that are accepted beyond the memory limit for connections. */
import type { Refusals } from '../../../base/platform/index.ts';
import { Status } from '../../../base/stdx/index.ts';
import type { MethodHandler, ServerCall, ServiceTable } from '../../../rpc/transport/index.ts';

/** The calls that last as long as their clients want, in gRPC and in the JSON gateway. */
const WAITING_PATH = /(watch|\/lock|campaign|observe)$/i;
const KEEP_ALIVE_PATH = /keepalive$/i;

export const isShortCall = (path: string): boolean => !WAITING_PATH.test(path) && !KEEP_ALIVE_PATH.test(path);

/** Refuses the calls that wait, with the code that makes a client try another member. A renewal is useful even if it is the only one. */
export function forShortCalls(
  services: ServiceTable,
  isInReserve: () => boolean,
  refusals: Refusals,
): ServiceTable {
  const admits = (call: ServerCall): boolean => {
    if (!isInReserve()) return true;
    const error = 'etcdserver: too many open connections for the memory';
    refusals.note('connection-memory', 'refused a request', { error });
    call.finish(Status.UNAVAILABLE, error);
    return false;
  };
  const guarded = ({ kind, handle }: MethodHandler): MethodHandler =>
    kind === 'stream'
      ? { kind, handle: (call) => admits(call) && handle(call) }
      : { kind, handle: (call, message, start, end) => admits(call) && handle(call, message, start, end) };
  return new Map(
    [...services].map(([path, handler]) => [path, WAITING_PATH.test(path) ? guarded(handler) : handler]),
  );
}
