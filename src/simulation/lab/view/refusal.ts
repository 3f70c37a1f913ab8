/** The errors that a request in the Lab can end with. Those of a member arrive as etcd's texts, which are read only here. */
import { Reason } from '../../../rpc/wire/index.ts';

export const MACHINE_DOWN = 'unavailable';
export const TOO_MANY_MACHINES = 'too many machines';

const KINDS = [
  [MACHINE_DOWN, 'down'],
  [TOO_MANY_MACHINES, 'machines'],
  [Reason.STOPPED.message, 'down'],
  [Reason.TIMEOUT.message, 'timeout'],
  [Reason.DEADLINE_EXCEEDED.message, 'timeout'],
  [Reason.NO_LEADER.message, 'no-leader'],
  [Reason.COMPACTED.message, 'compacted'],
  [Reason.NOT_FOR_LEARNER.message, 'learner'],
  [Reason.TOO_MANY_LEARNERS.message, 'learners'],
  [Reason.LEARNER_NOT_READY.message, 'behind'],
  [Reason.MEMBER_NOT_LEARNER.message, 'voter'],
  [Reason.MEMBER_NOT_FOUND.message, 'not-found'],
] as const;

/** A text may go on with a cause. */
export function refusalKindOf(error: string): (typeof KINDS)[number][1] | 'other' {
  return KINDS.find(([text]) => error.includes(text))?.[1] ?? 'other';
}
