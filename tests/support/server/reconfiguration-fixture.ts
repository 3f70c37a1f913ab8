import assert from 'node:assert/strict';
import { type Member as ClusterMember, HEALTHY_AFTER_MS } from '../../../src/membership/index.js';
import {
  type ConfChange,
  EntryKind,
  NOBODY,
  type ProposedEntry,
  type RaftEvent,
  type RaftNode,
} from '../../../src/raft/index.js';
import {
  type ClusterProtocol,
  type EntryFormat,
  type LegacyProtocol,
  MemberCounters,
  NO_NETWORK,
} from '../../../src/server/index.js';
import {
  Reconfiguration,
  type ReconfigurationOptions,
} from '../../../src/server/membership/reconfiguration.js';
import { Proposals } from '../../../src/server/proposals.js';
import { MemberChange, type Refusal } from '../../../src/wire/index.js';
import { ManualClock } from '../manual-clock.js';
import { StateMachineFixture } from '../state-machine/state-machine-fixture.js';
import { etcdFormats } from './follower-fixture.js';
import { sha1 } from './member-fixture.js';

const OPTIONS: ReconfigurationOptions = {
  clusterId: 77n,
  memberId: 1n,
  strictReconfigCheck: true,
  maxLearners: 1,
};

interface Progress {
  readonly id: bigint;
  readonly match: number;
}

/** Member 1 of three started voters, all connected for long, with its log in the hands of the test. */
export class Setting {
  readonly clock = new ManualClock();
  readonly proposals: Proposals;
  readonly #entries: EntryFormat;
  readonly state = new StateMachineFixture();
  readonly connectedAt = new Map<bigint, number>();
  readonly lines: string[] = [];
  readonly outcomes: string[] = [];
  role: 'leader' | 'follower' = 'leader';
  progress: Progress[] = [];
  scheduled = 0;
  leader = 1n;
  successor = NOBODY;
  readonly transfers: bigint[] = [];
  readonly reconfiguration: Reconfiguration;

  constructor(options: Partial<ReconfigurationOptions> = {}, legacyProtocol?: LegacyProtocol) {
    for (const id of [1n, 2n, 3n]) {
      this.addMember(id, `m${id}`);
      this.connectedAt.set(id, this.clock.now());
    }
    this.clock.advance(HEALTHY_AFTER_MS);
    const role = (): string => this.role;
    const progress = (): readonly Progress[] => (this.role === 'leader' ? this.progress : []);
    const leader = (): bigint => this.leader;
    const node = {
      id: 1n,
      get role() {
        return role();
      },
      get leader() {
        return leader();
      },
      step: (event: RaftEvent) => void (event.kind === 'transfer-leader' && this.transfers.push(event.to)),
      status: () => ({ progress: progress() }),
    };
    const { machine } = this.state;
    const parts = { node: node as unknown as RaftNode, machine };
    const etcdFor = (): ClusterProtocol => etcdFormats();
    const { entries, transcoder } =
      legacyProtocol?.open({ ...parts, strictReconfigCheck: true, etcdFor }) ?? etcdFor();
    this.#entries = entries;
    this.proposals = new Proposals(1000, entries);
    this.reconfiguration = new Reconfiguration(
      { ...OPTIONS, ...options },
      {
        ...parts,
        network: { ...NO_NETWORK, connectedSince: (id) => this.connectedAt.get(id) },
        proposals: this.proposals,
        clock: this.clock,
        sha1,
        counters: new MemberCounters(),
        entries,
        transcoder,
        sink: { log: (level, message) => void this.lines.push(`${level}: ${message}`) },
        readBarrier: (read) => read(undefined),
        schedule: () => void this.scheduled++,
        successor: () => this.successor,
      },
    );
  }

  addMember(id: bigint, name: string, isLearner = false): void {
    const member: ClusterMember = { id, name, peerUrls: [`http://m${id}:1`], clientUrls: [], isLearner };
    this.state.cluster.add(member);
  }

  /** Notes the outcome of a request, under a name. */
  note(name: string): (refusal: Refusal | undefined) => void {
    return (refusal) => void this.outcomes.push(`${name}: ${refusal?.message ?? 'done'}`);
  }

  /** The present proposals, as the leader takes them. */
  taken(): readonly ProposedEntry[] {
    return this.reconfiguration.judge(this.proposals.takeBatch());
  }

  change(): { change: ConfChange; context: MemberChange } {
    const taken = this.taken();
    assert.equal(taken.length, 1);
    return this.read(taken[0]!);
  }

  /** Applies an entry here, as it would be on any member. */
  apply(entry: ProposedEntry): void {
    const { change } = this.read(entry);
    const { machine } = this.state;
    const outcome = machine.applyConfChange(
      this.state.entry(new Uint8Array(0)),
      change,
      () => machine.confState,
    );
    this.reconfiguration.applied(change, outcome);
  }

  read(entry: ProposedEntry): { change: ConfChange; context: MemberChange } {
    assert.equal(entry.kind, EntryKind.CONF_CHANGE);
    const change = this.#entries.decodeChange({ ...entry, index: 1, term: 1 });
    return { change, context: MemberChange.decode(change.context) };
  }
}
