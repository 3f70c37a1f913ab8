/**
 * Refuses the calls that a member with a stalled disk cannot serve, so that their clients try another member. Clients repeat even
 * a write after this error, so a call gets it only before anything of it is proposed.
 */
import type { MethodHandler, ServerCall, ServiceTable } from '../../../rpc/transport/index.js';
import { type ReadContext, refuse } from './context.js';

/**
 * Every call of these needs new entries. The services for keys and leases, and the list of members, also have calls that go on, and
 * check each one themselves.
 */
const DEPENDENT =
  /^\/(etcdserverpb\.(Auth\/|Watch\/|Cluster\/Member(?!List)|Maintenance\/(Alarm|Downgrade))|v3lockpb\.|v3electionpb\.)/;

/** Returns true if the call has been refused. */
export function isTurnedAway({ member: { turningAway } }: ReadContext, call: ServerCall): boolean {
  if (turningAway?.isOn !== true) return false;
  refuse(call, turningAway.refusal());
  return true;
}

/** Returns the same services, with that check before the methods that always need it. */
export function turningAway(context: ReadContext, services: ServiceTable): ServiceTable {
  const guard = (handler: MethodHandler): MethodHandler => {
    if (handler.kind === 'stream') {
      const { kind, handle } = handler;
      return { kind, handle: (call) => isTurnedAway(context, call) || handle(call) };
    }
    const { kind, handle } = handler;
    return {
      kind,
      handle: (call, buf, start, end) => isTurnedAway(context, call) || handle(call, buf, start, end),
    };
  };
  return new Map(
    [...services].map(([path, handler]) => [path, DEPENDENT.test(path) ? guard(handler) : handler]),
  );
}
