/** The metrics of where the leader is and why it has moved, which etcd does not have. */
import { HANDOVER_REASONS, type Member, STAY_REASONS } from '../../server/index.ts';
import type { Exposition } from './exposition.ts';

export function writeHandoverMetrics(out: Exposition, { handovers, counters }: Member): void {
  const { priorities, stayReason } = handovers;
  out.series(
    'quoin_leader_priority',
    'gauge',
    'The leader priority of this member and of each member that has connected to it.',
    [...priorities].map(([id, priority]) => [{ Remote: id.toString(16) }, priority]),
  );
  out.series(
    'quoin_leader_misplaced',
    'gauge',
    'If this member is the leader although another voter has a higher priority, 1 for the reason why. 0 for all other reasons.',
    STAY_REASONS.map((reason) => [{ reason }, Number(reason === stayReason)]),
  );
  out.series(
    'quoin_leader_handovers_total',
    'counter',
    'The number of leadership transfers that this member has started, by reason.',
    HANDOVER_REASONS.map((reason) => [{ reason }, counters.handovers.get(reason) ?? 0]),
  );
}
