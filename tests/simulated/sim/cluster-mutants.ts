/** Breaches of consensus, each as the smallest change to the product's text that causes it. */
import type { Patch } from './patched-simulator.ts';

export interface ClusterMutant {
  readonly name: string;
  readonly patches: readonly Patch[];
  /** The clients and options without which the mutant would go unnoticed. */
  readonly clients?: {
    readonly leaseClients?: number;
    readonly guests?: number;
    readonly autopilot?: boolean;
    readonly mistakes?: boolean;
    readonly backup?: boolean;
    readonly failover?: boolean;
    readonly latency?: boolean;
    readonly impatient?: boolean;
    readonly limits?: boolean;
    readonly light?: boolean;
  };
  /** A seed that has revealed it. The search begins there. */
  readonly seed?: number;
  /** For a situation that random faults do not reach: the file in `tests/simulated/scenarios` that must fail. */
  readonly scenarios?: string;
}

function mutant(name: string, ...patches: Patch[]): ClusterMutant {
  return { name, patches };
}

const LEASE_TTL_RESET: ClusterMutant = {
  ...mutant('a new leader gives leases no time', {
    file: 'store/lease/deadlines',
    find: 'lease.deadlineMs = countedFrom + lease.believedTtl * 1000 + this.#extensionMs;',
    replace: 'lease.deadlineMs = now;',
  }),
  clients: { leaseClients: 4 },
};

/** Of puts; other requests need no rights at all then, which only a user without any would notice. */
const RIGHTS_AT_PROPOSE: ClusterMutant = {
  ...mutant(
    'rights are asked for when a put is proposed, and not when it is applied',
    {
      file: 'store/state-machine/state-machine',
      find: 'const refusal = this.#entryPermissions.check(request, this.protocol.usesEtcdFormat);',
      replace: 'const refusal = undefined;',
    },
    {
      file: 'member/api/v3/kv/kv',
      find: 'if (!putView.prevKv && !putView.ignoreValue)',
      replace: `const who = context.logins.known(call.metadata('token'));
      const key = buf.subarray(putView.keyStart, putView.keyEnd);
      const denied = context.machine.auth.enabled && context.machine.permissions.put(who, { key, lease: 0n, prevKv: false });
      if (denied) return refuse(call, authReason(denied));
      if (!putView.prevKv && !putView.ignoreValue)`,
    },
  ),
  clients: { guests: 4 },
};

export const CLUSTER_MUTANTS: readonly ClusterMutant[] = [
  LEASE_TTL_RESET,
  {
    ...mutant('a converted member trusts its records of leases', {
      file: 'store/lease/deadlines',
      find: 'this.#isInDoubt = isInDoubt;',
      replace: '',
    }),
    scenarios: 'leases',
  },
  RIGHTS_AT_PROPOSE,
  mutant('a vote is not persisted', {
    file: 'member/server/log/log-writer',
    find: 'wal.append(hardState, entries,',
    replace: 'wal.append(hardState && { ...hardState, vote: 0n }, entries,',
  }),
  mutant('the term is not persisted without entries', {
    file: 'member/server/log/log-writer',
    find: 'wal.append(hardState, entries,',
    replace: 'wal.append(entries.length > 0 ? hardState : undefined, entries,',
  }),
  mutant('a vote is given twice in a term', {
    file: 'raft/receive/vote',
    find: 'const canVote = vote === message.from || free ||',
    replace: 'const canVote = true ||',
  }),
  mutant('a vote is given to a shorter log', {
    file: 'raft/receive/vote',
    find: 'const granted = canVote && log.isUpToDate(candidateLast);',
    replace: 'const granted = canVote;',
  }),
  mutant('votes are asked for before the term is durable', {
    file: 'raft/election',
    find: "raft.sendAfterAppend({ kind: 'vote', ...request });",
    replace: "raft.send({ kind: 'vote', ...request });",
  }),
  mutant('entries of earlier terms are committed by counting', {
    file: 'raft/leader/replication',
    find: '|| raft.log.term(index) !== raft.term)',
    replace: ')',
  }),
  mutant('a term begins without an empty entry', {
    file: 'raft/election',
    find: 'const appended = appendProposed(raft, NO_OPS);',
    replace: 'const appended = NO_OPS.length > 0;',
  }),
  mutant('a leader counts itself before its own write is durable', {
    file: 'raft/leader/proposals',
    find: 'raft.log.append(entries);',
    replace: 'raft.log.append(entries); raft.tracker.get(raft.id)?.acked(index);',
  }),
  mutant('an append truncates the log before the match is checked', {
    file: 'raft/receive/append',
    find: 'const from = log.firstDifference(entries);',
    replace:
      'const start = entries.length > 0 ? Math.max(entries[0].index, log.committed + 1) : 0; const from = entries.length > 0 && start <= entries[entries.length - 1].index ? start : null;',
  }),
  mutant(
    'a heartbeat commits what the follower may not hold',
    {
      file: 'raft/leader/replication',
      find: 'progress.match < committed ? progress.match : committed',
      replace: 'committed',
    },
    {
      file: 'raft/receive/heartbeat',
      find: 'raft.log.commitTo(message.commit);',
      replace: 'raft.log.commitTo(Math.min(message.commit, raft.log.lastIndex()));',
    },
  ),
  mutant('a follower acknowledges before its write is durable', {
    file: 'raft/receive/append',
    find: 'index: number): void {\n  const { id, term } = raft;\n  raft.sendAfterAppend({',
    replace: 'index: number): void {\n  const { id, term } = raft;\n  raft.send({',
  }),
  mutant('a read index is given before the first commit of the term', {
    file: 'raft/leader/reads',
    find: 'if (!raft.committedInTerm)',
    replace: 'if (raft.id === 0n)',
  }),
  mutant('a read index is given without asking the others', {
    file: 'raft/leader/reads',
    find: 'raft.tracker.isOnlyVoter(raft.id) ||',
    replace: 'true ||',
  }),
  {
    name: 'the request of one follower confirms a read, although the two are no quorum',
    patches: [{ file: 'raft/leader/reads', find: 'raft.tracker.areQuorum(raft.id, from)', replace: 'true' }],
    scenarios: 'reads',
  },
  mutant(
    'reads rest on a lease without check-quorum',
    { file: 'raft/config', find: "readOnly: 'safe',", replace: "readOnly: 'lease'," },
    { file: 'raft/config', find: 'checkQuorum: true,', replace: 'checkQuorum: false,' },
    {
      file: 'raft/config',
      find: "assert(config.readOnly !== 'lease' || config.checkQuorum,",
      replace: 'assert(true,',
    },
  ),
  mutant(
    'a read context is used again',
    { file: 'member/server/read-barrier', find: '= ++this.#context', replace: '= this.#context' },
    {
      file: 'raft/reads/read-queue',
      find: "assert(context > this.#lastContext, 'read contexts ascend');",
      replace: '',
    },
  ),
  mutant('a read does not wait for the state', {
    file: 'member/server/read-barrier',
    find: 'this.#confirmed[0]!.index! <= appliedIndex',
    replace: 'this.#confirmed[0]!.index! >= 0',
  }),
  mutant('a leader serves reads without a quorum', {
    file: 'member/server/sole-voter',
    find: 'machine.appliedIndex === node.commitIndex &&',
    replace: 'machine.appliedIndex === node.commitIndex ||',
  }),
  mutant('two conf changes are in flight', {
    file: 'raft/leader/proposals',
    find: 'if (raft.pendingConfIndex > applied) {',
    replace: 'if (raft.id === 0n) {',
  }),
  {
    ...mutant(
      'a snapshot older than the log is installed',
      {
        file: 'raft/receive/snapshot',
        find: 'if (snapshot.index <= log.committed)',
        replace: 'if (raft.id === 0n)',
      },
      {
        file: 'raft/receive/snapshot',
        find: 'if (log.matches(snapshot))',
        replace: 'if (raft.id === 0n)',
      },
      {
        file: 'raft/log/log',
        find: "assert(snapshot.index > this.committed, 'a snapshot never takes committed entries back');",
        replace: '',
      },
    ),
    scenarios: 'late-snapshot',
  },
  mutant('a compaction drops a tombstone that a watch may still ask for', {
    file: 'store/mvcc/compaction',
    find: 'else if (log.isDelete && log.main < this.#target) {',
    replace: 'else if (log.isDelete && log.main <= this.#target) {',
  }),
  mutant('an acknowledgement overtakes the write that it speaks for', {
    file: 'member/server/update-handler',
    find: 'if (isAcknowledging && this.#parts.writer.busy)',
    replace: 'if (false)',
  }),
  mutant('stall: the backend commits without waiting for the log', {
    file: 'member/server/maintenance/backend-flusher',
    find: ' || commit.marker.index > this.#options.loggedIndex()',
    replace: '',
  }),
  mutant('stall: a member acknowledges entries while its log is stalled', {
    file: 'member/server/update-handler',
    find: 'if (mustWrite) {',
    replace: `if (mustWrite) {
      if (append !== null && this.#parts.writer.stalledMs(this.#parts.clock.now()) > 500)
        this.#sendOthers(append.responses.filter(({ kind }) => kind === 'append-response'));`,
  }),
];
