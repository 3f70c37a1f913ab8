/** Members that are behind the leader's log, and learners that could vote by now. */
import { throughSoundMembers } from '../commands.ts';
import { type Facts, type MemberFacts, nameOf } from '../facts.ts';
import type { Finding } from '../finding.ts';
import { isBackupLearner } from './backup.ts';
import { damagedMembers } from './hashes.ts';

/** How many entries a member may lag behind the leader's recent commit index. The limit allows for bursts. */
export const LAG_ENTRIES_MAX = 1000;

export function checkProgress(facts: Facts): Finding[] {
  const damaged = damagedMembers(facts);
  return facts.members.flatMap((member) => {
    if (member.status === undefined || member.lag === undefined || damaged.includes(member)) return [];
    if (member.lag > LAG_ENTRIES_MAX) return [member.isLearner ? laggingLearner(member) : lagging(member)];
    if (isBackupLearner(facts, member)) return [];
    return member.isLearner && member.status.leader !== 0n ? [readyLearner(facts, member)] : [];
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

function readyLearner(facts: Facts, member: MemberFacts): Finding {
  return {
    severity: 'warning',
    code: 'learner-not-promoted',
    subjects: [nameOf(member)],
    problem: 'has caught up, but is still a learner',
    reason: 'A learner has no vote, so it does not improve fault tolerance.',
    remedy: 'Promote it, unless it is meant to remain a learner:',
    commands: [`member promote ${member.id.toString(16)}${throughSoundMembers(facts)}`],
  };
}
