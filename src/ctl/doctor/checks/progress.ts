/** Members that are behind the leader's log, and learners that could vote by now. */
import { type Facts, type MemberFacts, nameOf } from '../facts.js';
import type { Finding } from '../finding.js';

/** How many entries a member may lag behind the leader's recent commit index. The limit allows for bursts. */
export const LAG_ENTRIES_MAX = 1000;

export function checkProgress({ members }: Facts): Finding[] {
  return members.flatMap((member) => {
    if (member.status === undefined || member.lag === undefined) return [];
    if (member.lag > LAG_ENTRIES_MAX) return [member.isLearner ? laggingLearner(member) : lagging(member)];
    return member.isLearner ? [readyLearner(member)] : [];
  });
}

function lagging(member: MemberFacts): Finding {
  return {
    severity: 'warning',
    code: 'member-lags',
    subjects: [nameOf(member)],
    problem: `is ${member.lag} entries behind the leader`,
    reason: 'Its serializable reads and watches return stale data, and it cannot become the leader.',
    remedy: 'Check its disk, CPU and network. This command shows whether it is catching up:',
    commands: ['endpoint status --cluster --write-out=table'],
  };
}

function laggingLearner(member: MemberFacts): Finding {
  return {
    severity: 'warning',
    code: 'learner-lags',
    subjects: [nameOf(member)],
    problem: `is a learner, and is ${member.lag} entries behind the leader`,
    reason: 'It cannot be promoted until it has caught up.',
    remedy: 'Wait. If the lag does not shrink, its disk or the network is too slow for the load:',
    commands: ['endpoint status --cluster --write-out=table'],
  };
}

function readyLearner(member: MemberFacts): Finding {
  return {
    severity: 'warning',
    code: 'learner-not-promoted',
    subjects: [nameOf(member)],
    problem: 'has caught up, but is still a learner',
    reason: 'A learner has no vote, so it does not improve fault tolerance.',
    remedy: 'Promote it:',
    commands: [`member promote ${member.id.toString(16)}`],
  };
}
