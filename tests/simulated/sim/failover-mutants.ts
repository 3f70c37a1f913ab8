/** One breach for each rule of failover. Most name the incident that reveals them; the others need random faults. */
import type { ClusterMutant } from './cluster-mutants.ts';
import { INCIDENT_NAMES } from './failover/failover-run.ts';

const RETRIES = 'member/server/failover/proposal-retries';
const ELECTION = 'member/server/failover/early-election';
const STARVED = 'member/server/failover/starved-leader';
const ABANDONED = 'member/server/abandoned-requests';
const LINK = 'member/peer/etcd/etcd-link';

type Row = readonly [name: string, incident: string | undefined, file: string, find: string, replace: string];

const ROWS: readonly Row[] = [
  [
    'a member that was cut off repeats its writes',
    'the leader and a follower are cut off with a write each, and return',
    RETRIES,
    'batch.isStuck ||= batch.term === ledTerm;',
    '',
  ],
  [
    'a late message proves that the leader is alive',
    'the leader is killed, and its last entries arrive late',
    LINK,
    'this.#askIfAlive(this.#outage);',
    '{ this.#outage = undefined; this.#owner.failover?.rerouted(); }',
  ],
  [
    'a member whose disk hangs is chosen',
    'the leader is killed while the disk of a follower hangs',
    ELECTION,
    'stalls.canSaveVote',
    'true',
  ],
  [
    'relayed proposals wait for the member’s own',
    'the disk of a leader with followers like etcd hangs',
    'member/server/request-batcher',
    '!forwarded.isEmpty && forwarded.offer(',
    "!forwarded.isEmpty && this.#parts.retries?.route() !== 'wait' && forwarded.offer(",
  ],
  [
    'a bound proposal is taken in any term',
    'proposals reach the leader after its term',
    'raft/receive/propose',
    'boundTerm !== undefined &&',
    'false &&',
  ],
  [
    'a former leader relays what it has held',
    'the leader stops',
    'member/server/request-batcher',
    'deadlines.passOn(message)',
    "deadlines.passOn(node.role === 'leader' ? message : { ...message, boundTerm: undefined })",
  ],
  [
    'a leader drops proposals during a transfer',
    'a transfer of the leadership fails',
    'member/server/request-batcher',
    "result !== 'ok' && result !== 'other-term'",
    'false',
  ],
  [
    'proposals are bound for a member like etcd',
    'a leader like etcd is killed',
    LINK,
    'this.#readsExtensions = readsExtensions',
    'this.#readsExtensions = true',
  ],
  [
    'proposals are posted to a leader that may be dead',
    'the leader is killed',
    LINK,
    "return 'wait'",
    "return 'unbound'",
  ],
  [
    'proposals wait for a stream for ever',
    'the leader cannot connect to a follower',
    'member/peer/etcd/outage',
    '>= waitMs',
    '>= Infinity',
  ],
  [
    'a write is repeated as soon as a new term begins',
    'a follower misses its own writes, and catches up in small steps',
    RETRIES,
    'batch.term < appliedTerm;',
    'batch.term < this.#parts.node.term;',
  ],
  [
    'a write is repeated although a snapshot may contain it',
    'a follower misses its own writes, and catches up with a snapshot',
    RETRIES,
    '&& !batch.maybeSkipped',
    '',
  ],
  [
    'a write that was overtaken is repeated',
    'the leader loses a few forwarded writes',
    RETRIES,
    'isOver && keepsOrder &&',
    '',
  ],
  [
    'a write is repeated behind a later one without a term',
    'the leader hears a follower only by posts, which arrive late',
    RETRIES,
    '&& requestId > this.#unboundId',
    '',
  ],
  [
    'an unbound write is repeated',
    'a leader like etcd freezes and thaws',
    RETRIES,
    'if (batch.isBound)',
    'if (batch.isBound || (this.#unboundId = 0) === 0)',
  ],
  [
    'new writes do not wait behind repeated ones',
    'the leader freezes',
    RETRIES,
    'sent.some(this.#mayBeRepeated)',
    'false',
  ],
  [
    'a write is proposed after its client has left',
    'the leader is killed',
    ABANDONED,
    'if (hasLeft ||',
    'if (',
  ],
  [
    'a write is proposed after its deadline',
    'the leader is killed',
    ABANDONED,
    '|| now >= this.clientDeadlineOf(requester, now)',
    '',
  ],
  [
    'a write is proposed after the request timeout',
    'the leader is killed',
    ABANDONED,
    'waitedMs > this.#timeoutMs',
    'false',
  ],
  [
    'a write in a snapshot waits for its timeout',
    'a follower is cut off after its last writes, and catches up with a snapshot',
    RETRIES,
    'if (!batches.some(this.#isAwaited))',
    'if (true)',
  ],
  [
    'an unbound write to a dead leader waits for its timeout',
    'a leader like etcd is killed',
    RETRIES,
    '>= this.#electionMs',
    '>= Infinity',
  ],
  [
    'one member’s report starts an election',
    'one follower is told again and again that the leader is dead',
    ELECTION,
    'if (reports.length < needed)',
    'if (reports.length === 0) return this.#campaign(loss); if (false)',
  ],
  ['all members campaign at once', 'the leader is killed', ELECTION, 'reports.some(isBetter)', 'false'],
  [
    'an election waits for every voter',
    'the leader is killed while a follower is frozen',
    ELECTION,
    'hasWaited ||',
    '',
  ],
  [
    'a voter trusts a leader that it has lost',
    'the leader is killed',
    ELECTION,
    "this.#parts.node.step({ kind: 'forget-leader' });",
    '',
  ],
  [
    'Raft’s timeout competes with the chosen candidate',
    'the leader freezes',
    ELECTION,
    'if (peers.length >= needed)',
    'if (false)',
  ],
  [
    'a fault of the whole network counts as a crash',
    'all proxies restart',
    ELECTION,
    '(closedAt === undefined ||',
    '(true ||',
  ],
  [
    'a refused connection alone counts as a crash',
    'the proxy of the leader restarts',
    LINK,
    'if (this.#outage === undefined || this.hasOpenStream || this.#senders.msgapp !== undefined)',
    'this.#owner.failover?.refused(this.peer, this.#env.clock.now()); if (true)',
  ],
  [
    'elections are early without pre-vote',
    'the leader is killed without pre-vote',
    'member/server/failover/failover',
    'options.preVote === true',
    'true',
  ],
  [
    'renewals wait for a frozen leader',
    'the leader freezes',
    'member/server/lease/lease-keeper',
    'this.#withLeader.add(query);\n      query.forward(',
    '; query.forward(',
  ],
  [
    'a leader hands over to a follower with the same limit',
    'all members have a CPU limit, which only the leader reaches',
    STARVED,
    'SUCCESSOR_CPU_FACTOR * cpuShare',
    '0',
  ],
  [
    'a starved follower offers to lead',
    'all members stall in turns, and the followers measure between their stalls',
    'member/server/failover/starvation-meter',
    '< STARVED_RECENTLY_MS',
    '< 0',
  ],
  [
    'a busy leader counts as starved',
    'the leader is busy with its own work',
    'member/server/failover/starvation-meter',
    '|| cpuShare > STARVED_CPU_SHARE',
    '',
  ],
  [
    'a short stall costs the leadership',
    'the leader is starved for two seconds',
    STARVED,
    'starvation.windows < STARVED_WINDOWS',
    'false',
  ],
  [
    'an operator’s choice is undone',
    'an operator moves the leadership to a starved member',
    'member/server/handover/policy',
    'return hasPredecessor &&',
    'return false &&',
  ],
];

/** Makes the search for a mutant play only this incident. */
export function inIncident(incident: string): Pick<ClusterMutant, 'clients' | 'seed'> {
  if (!INCIDENT_NAMES.includes(incident)) throw new Error(`there is no incident "${incident}"`);
  return { clients: { failover: true }, seed: INCIDENT_NAMES.length + INCIDENT_NAMES.indexOf(incident) };
}

function mutantOf([name, incident, file, find, replace]: Row): ClusterMutant {
  const mutant = { name: `failover: ${name}`, patches: [{ file, find, replace }] };
  return incident === undefined ? mutant : { ...mutant, ...inIncident(incident) };
}

export const FAILOVER_MUTANTS: readonly ClusterMutant[] = ROWS.map(mutantOf);
