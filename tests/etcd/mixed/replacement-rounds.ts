/**
 * A cluster whose members are replaced one by one under load, from etcd to Quoin and back: each time a learner of the other
 * kind joins, catches up and votes, and one of the old kind goes. There are never fewer than three voters, what was
 * acknowledged is in the history once, and at every stop all members are equal.
 */
import { Prng } from '../../../src/base/stdx/index.ts';
import { currentRevision } from '../../faults/robustness/history.ts';
import { Ledger } from '../../faults/robustness/ledger.ts';
import { useEveryService } from '../../faults/robustness/upgrade-services.ts';
import { Writer } from '../../faults/robustness/writer.ts';
import {
  ClusterProcess,
  type MemberProcess,
  type Program,
  RawClient,
  sleep,
  TestAuthority,
} from '../../support/harness/index.ts';
import { untilEqual } from './equality.ts';

export interface ReplacementOptions {
  /** There and back is one round. */
  readonly rounds: number;
  readonly seed: number;
  readonly writers: number;
  /** Members show certificates to one another. */
  readonly peerTls?: boolean;
  readonly onStep?: (text: string) => void;
}

export interface ReplacementResult {
  readonly faults: readonly string[];
  readonly acknowledged: number;
  readonly steps: number;
  /** Calls that failed; none may while the lead stays. */
  readonly interruptions: number;
}

const VALUE_BYTES_MAX = 4000;
const LOAD_MS = 1000;
const READY_MS = 120_000;
const AGREE_MS = 60_000;
/** A call that ends so may be asked again: the lead moves, or the member that was asked has left. */
const INTERRUPTED =
  /leader changed|no leader|timed out|too many requests|removed|server stopped|unavailable/i;

export async function replacementRounds(options: ReplacementOptions): Promise<ReplacementResult> {
  const { peerTls = false } = options;
  const flags = peerTls ? await (await TestAuthority.make('peers')).peerFlags() : [];
  const cluster = await ClusterProcess.launch('etcd', {
    flags,
    tls: { peers: peerTls },
    readyTimeoutMs: READY_MS,
  });
  const run = new Replacement(cluster, options);
  try {
    for (let round = 1; round <= options.rounds && run.faults.length === 0; round++) {
      await run.replaceAll(`round ${round}, there`, 'quoin');
      await run.replaceAll(`round ${round}, back`, 'etcd');
    }
  } catch (error) {
    run.faults.push(`${(error as Error).message}\n${cluster.describe()}`);
  } finally {
    await cluster.stop();
  }
  return run.result();
}

class Replacement {
  readonly faults: string[] = [];
  readonly #cluster: ClusterProcess;
  readonly #options: ReplacementOptions;
  readonly #prng: Prng;
  readonly #writers: readonly Writer[];
  readonly #ledger: Ledger;
  #steps = 0;
  #interruptions = 0;

  constructor(cluster: ClusterProcess, options: ReplacementOptions) {
    const { seed, writers } = options;
    this.#cluster = cluster;
    this.#options = options;
    this.#prng = new Prng(seed);
    this.#writers = Array.from({ length: writers }, (_, id) => new Writer(id, seed, VALUE_BYTES_MAX));
    this.#ledger = new Ledger(this.#writers);
  }

  result(): ReplacementResult {
    const acknowledged = this.#writers.reduce((sum, writer) => sum + writer.acknowledgements, 0);
    return { faults: this.faults, acknowledged, steps: this.#steps, interruptions: this.#interruptions };
  }

  async replaceAll(name: string, program: Program): Promise<void> {
    const old = [...this.#cluster.members];
    while (old.length > 0 && this.faults.length === 0) {
      const [member] = old.splice(this.#prng.below(old.length), 1);
      await this.#step(`${name}, ${member!.name}`, member!, program);
    }
  }

  async #step(name: string, old: MemberProcess, program: Program): Promise<void> {
    this.#steps++;
    const cluster = this.#cluster;
    const staying = cluster.members.filter((member) => member !== old);
    const via = staying[this.#prng.below(staying.length)]!;
    const clients = staying.map(({ endpoint }) => new RawClient(endpoint));
    const { term } = (await cluster.status(via))!;
    let isOver = false;
    const loads = this.#writers.map((writer, i) => writer.run(clients[i % clients.length]!, () => isOver));
    try {
      const learner = await cluster.add(via, { isLearner: true, program });
      await learner.start();
      await cluster.promote(via, learner);
      await sleep(this.#prng.below(LOAD_MS));
      await cluster.remove(via, old);
      await old.waitExit(READY_MS);
    } finally {
      isOver = true;
      await Promise.all(loads);
      for (const client of clients) client.close();
    }
    for (const writer of this.#writers) this.#sortRefusals(name, writer.refusals.splice(0));
    const hash = await cluster.agree(AGREE_MS);
    this.#countInterruptions(name, (await cluster.status(via))!.term > term);
    const member = cluster.members[this.#prng.below(cluster.members.length)]!;
    const client = new RawClient(member.endpoint);
    try {
      for (const fault of (await this.#ledger.check(client)).faults) this.faults.push(`${name}: ${fault}`);
    } finally {
      client.close();
    }
    for (const fault of await useEveryService(cluster.members, this.#steps)) {
      this.faults.push(`${name}: ${fault}`);
    }
    await this.#skip(member);
    await untilEqual(cluster.members);
    const leader = await cluster.leader();
    const kinds = cluster.members.map((each) => `${each.name} ${each.program}`).join(', ');
    const { revision } = this.#ledger;
    this.#options.onStep?.(
      `${name}: ${kinds}; revision ${revision}, hash ${hash}, ${leader.name} leads, faults ${this.faults.length}`,
    );
  }

  /** The services' own keys, written and taken away again. */
  async #skip(member: MemberProcess): Promise<void> {
    const client = new RawClient(member.endpoint);
    this.#ledger.revision = await currentRevision(client);
    client.close();
  }

  #countInterruptions(name: string, hasLeadMoved: boolean): void {
    const failed = this.#writers.filter(({ writes }) =>
      writes.some((write) => write.acknowledged === undefined),
    );
    this.#interruptions += failed.length;
    if (failed.length > 0 && !hasLeadMoved)
      this.faults.push(`${name}: ${failed.length} writes failed under one leader`);
  }

  #sortRefusals(name: string, refusals: readonly string[]): void {
    for (const refusal of refusals) {
      if (!INTERRUPTED.test(refusal)) this.faults.push(`${name}: ${refusal}`);
    }
  }
}
