/** Breaches of the rules by which a follower completes its own write (docs/decisions/0029-one-round-trip.md). */
import type { ClusterMutant } from './cluster-mutants.ts';
import type { Patch } from './patched-simulator.ts';

const LEADER = 'raft/leader/announcements';
const FOLLOWER = 'raft/receive/announcement';
const READS = 'raft/leader/reads';

function mutant(name: string, ...patches: Patch[]): ClusterMutant {
  return { name: `announcements: ${name}`, patches, scenarios: 'announcements' };
}

/** Random seeds must reveal these, which shows that they reach the announcements. */
function unscripted(name: string, patch: Patch): ClusterMutant {
  return { name: `announcements: ${name}`, patches: [patch] };
}

export const ANNOUNCEMENT_MUTANTS: readonly ClusterMutant[] = [
  mutant('the leader announces entries that it does not have on disk', {
    file: LEADER,
    find: 'to.announced = durable;',
    replace: 'to.announced = durable = log.lastIndex();',
  }),
  mutant(
    'the leader announces with five voters',
    { file: LEADER, find: 'hasThreeSettledVoters(raft) &&', replace: 'true &&' },
    { file: LEADER, find: 'raft.tracker.areQuorum(raft.id, to.id)', replace: 'true' },
    { file: 'member/server/follower-pace', find: 'others.length === 2', replace: 'true' },
  ),
  mutant(
    'the leader announces a change of membership',
    { file: LEADER, find: 'pendingConfIndex <= log.applied', replace: 'true' },
    {
      file: 'member/server/follower-pace',
      find: 'data.length === 0) return false;',
      replace: 'data.length === 0) return true;',
    },
  ),
  mutant('a follower commits what it does not have on disk', {
    file: FOLLOWER,
    find: 'Math.min(raft.announced, durableInTerm(raft))',
    replace: 'Math.min(raft.announced, raft.log.lastIndex())',
  }),
  mutant('the leader gives a read an index that is not committed', {
    file: READS,
    find: 'Math.min(index, raft.log.committed)',
    replace: 'index',
  }),
  mutant('a follower uses a tentative index before it is committed', {
    file: 'raft/reads/read-queue',
    find: 'read.index <= committed &&',
    replace: '',
  }),
  unscripted('a read does not wait for the follower that may be ahead', {
    file: READS,
    find: 'read.index <= log.committed ||',
    replace: 'true ||',
  }),
  unscripted("a follower's request confirms the commit index, although the other may be ahead", {
    file: READS,
    find: 'if (isConfirmed && index === raft.log.committed) return confirmRead(raft, from, context, index);',
    replace: 'if (isConfirmed) return confirmRead(raft, from, context, raft.log.committed);',
  }),
  mutant('a follower reports its commit index, which a restart forgets', {
    file: 'raft/receive/heartbeat',
    find: 'response.durable = durableInTerm(raft)',
    replace: 'response.durable = raft.log.committed',
  }),
  mutant('a response without a report counts as one', {
    file: 'raft/receive/heartbeat-response',
    find: 'durable !== undefined && readRound > from.reportedRound',
    replace: 'readRound > from.reportedRound',
  }),
  mutant('the leader announces while the third voter lags', {
    file: 'member/server/follower-pace',
    find: 'followers.some(({ lags }) => lags)',
    replace: 'false',
  }),
  mutant('leases expire while their renewals wait for a follower', {
    file: 'member/server/lease/lease-keeper',
    find: ' || isBlocked',
    replace: '',
  }),
  mutant('short waits for a follower slow down the leases', {
    file: 'member/server/lease/lease-keeper',
    find: ' && blockedRound === this.#blockedRound',
    replace: '',
  }),
  mutant('a renewal counts only once it is confirmed', {
    file: 'member/server/lease/lease-keeper',
    find: 'query.arrive?.(this);',
    replace: ';',
  }),
  mutant('a change of permissions is announced', {
    file: 'member/server/follower-pace',
    find: 'EARLY_KINDS.has(this.#request.kind)',
    replace: 'true',
  }),
];
