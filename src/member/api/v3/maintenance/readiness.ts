/** The checks of liveness and readiness, which the HTTP endpoints, the gRPC health service and the status share. */
import { AlarmType } from '../../../../rpc/wire/index.ts';
import type { ApiContext } from '../context.ts';

const DISK_STALLED = 'the disk of this member is stalled, and lacks committed entries';
const CUT_OFF = 'this member is cut off from the leader, and sends its clients elsewhere';

/**
 * Why the cluster cannot count on this member, if that is known without a read. A member that hides a stall can read, but the
 * cluster has one replica less, and must not lose another.
 */
export function knownFault({ member: { turningAway, stalls } }: ApiContext): string | undefined {
  if (stalls.isLogFarBehind) return DISK_STALLED;
  if (!turningAway.isOn) return undefined;
  return turningAway.cause === 'cut-off' ? CUT_OFF : DISK_STALLED;
}

/** Calls back with undefined when healthy, else with what is wrong. */
type Check = (context: ApiContext, done: (failure: string | undefined) => void) => void;

/** Only one end of a broken link fails, and never the leader, so that the other stays in a load balancer. */
function brokenLink({ member }: ApiContext): string | undefined {
  const { id, leader, detours } = member.describe();
  const detour = detours.find(({ to }) => to === leader || (id !== leader && to < id));
  return detour && `this member reaches ${detour.to.toString(16)} only through ${detour.via.toString(16)}`;
}

/** By etcd's names, in the order of `/readyz`. The last is Quoin's own, and runs only on request. */
export const CHECKS = {
  data_corruption: ({ machine }, done) =>
    done(machine.alarms.list(AlarmType.CORRUPT).length > 0 ? 'alarm activated: CORRUPT' : undefined),
  serializable_read: (_context, done) => done(undefined),
  linearizable_read(context, done) {
    const fault = knownFault(context);
    if (fault !== undefined) done(fault);
    else context.member.readBarrier((refusal) => done(refusal?.message ?? knownFault(context)));
  },
  non_learner: ({ member, machine }, done) =>
    done(machine.cluster.get(member.options.memberId)?.isLearner ? 'not supported for learner' : undefined),
  direct_links: (context, done) => done(brokenLink(context)),
} satisfies Record<string, Check>;

export type CheckName = keyof typeof CHECKS;

export const READYZ = Object.keys(CHECKS).filter((name) => name !== 'direct_links') as readonly CheckName[];

export interface CheckResult {
  readonly name: CheckName;
  readonly failure: string | undefined;
}

/** Runs the checks one after another. */
export function runChecks(
  context: ApiContext,
  [name, ...rest]: readonly CheckName[],
  done: (results: readonly CheckResult[]) => void,
): void {
  if (name === undefined) return done([]);
  CHECKS[name](context, (failure) =>
    runChecks(context, rest, (others) => done([{ name, failure }, ...others])),
  );
}
