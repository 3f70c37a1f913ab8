/**
 * Members of two versions in one cluster, under load: one after the other is stopped and started by the other version on the
 * data it has. Each round but the last turns back before the last member, and the last takes all members back and forth again.
 * What was acknowledged must be in the history, once, with the members' hashes equal.
 */
import assert from 'node:assert/strict';
import { Prng } from '../../../src/base/stdx/index.ts';
import { conditionOf } from '../../features/e2e/autopilot-support.ts';
import {
  ClusterProcess,
  eventually,
  type MemberProcess,
  RawClient,
  sleep,
} from '../../support/harness/index.ts';
import { currentRevision } from './history.ts';
import { Ledger } from './ledger.ts';
import { useEveryService } from './upgrade-services.ts';
import { Writer } from './writer.ts';

export interface UpgradeOptions {
  /** Executables of the two versions; the cluster begins with the first, and ends with the second. */
  readonly from: string;
  readonly to: string;
  readonly rounds: number;
  readonly seed: number;
  readonly writers: number;
  readonly onStep?: (text: string) => void;
}

export interface UpgradeResult {
  readonly faults: readonly string[];
  readonly acknowledged: number;
  readonly steps: number;
}

const VALUE_BYTES_MAX = 4000;
const LOAD_MS = 300;

export async function upgradeRounds(options: UpgradeOptions): Promise<UpgradeResult> {
  const cluster = await ClusterProcess.prepare('quoin', { size: 3, readyTimeoutMs: 60_000 });
  for (const member of cluster.members) member.replaceProgram(options.from);
  const run = new UpgradeRun(cluster, options);
  try {
    await cluster.start();
    await run.all();
  } catch (error) {
    run.faults.push((error as Error).message);
  } finally {
    await cluster.stop();
  }
  return run.result();
}

class UpgradeRun {
  readonly faults: string[] = [];
  readonly #cluster: ClusterProcess;
  readonly #options: UpgradeOptions;
  readonly #prng: Prng;
  readonly #writers: readonly Writer[];
  readonly #ledger: Ledger;
  #steps = 0;

  constructor(cluster: ClusterProcess, options: UpgradeOptions) {
    const { seed, writers } = options;
    this.#cluster = cluster;
    this.#options = options;
    this.#prng = new Prng(seed);
    this.#writers = Array.from({ length: writers }, (_, id) => new Writer(id, seed, VALUE_BYTES_MAX));
    this.#ledger = new Ledger(this.#writers);
  }

  result(): UpgradeResult {
    const acknowledged = this.#writers.reduce((sum, writer) => sum + writer.acknowledgements, 0);
    return { faults: this.faults, acknowledged, steps: this.#steps };
  }

  async all(): Promise<void> {
    const { from, to, rounds } = this.#options;
    for (let round = 1; round < rounds; round++) {
      const some = this.#prng.shuffle([...this.#cluster.members]).slice(1);
      await this.#replace(`round ${round}, there`, some, to);
      await this.#replace(`round ${round}, back`, some, from);
    }
    await this.#replace(`round ${rounds}, there`, this.#cluster.members, to);
    await this.#backAndAgain();
    for (const { name, log } of this.#cluster.members)
      if (log.includes('runs a release before')) this.faults.push(`${name} takes a peer for too old`);
  }

  /** The members get a history once all are upgraded, and keep it while the old release runs. */
  async #backAndAgain(): Promise<void> {
    const { members } = this.#cluster;
    const historyOfAll = (): Promise<string | undefined> =>
      eventually(async () => {
        const ids = new Set(
          await Promise.all(members.map(async (member) => (await conditionOf(member)).history)),
        );
        assert.ok(ids.size === 1 && !ids.has(undefined), 'the members have no common history');
        return [...ids][0];
      });
    const history = await historyOfAll();
    await this.#replace('all back', members, this.#options.from);
    await this.#replace('all there again', members, this.#options.to);
    if ((await historyOfAll()) !== history) this.faults.push('the history has changed');
  }

  async #replace(name: string, members: readonly MemberProcess[], program: string): Promise<void> {
    for (const member of this.#prng.shuffle([...members])) {
      if (this.faults.length === 0) await this.#step(`${name}, ${member.name}`, member, program);
    }
  }

  async #step(name: string, member: MemberProcess, program: string): Promise<void> {
    this.#steps++;
    const { members } = this.#cluster;
    const clients = members.map(({ endpoint }) => new RawClient(endpoint));
    let isOver = false;
    const loads = this.#writers.map((writer, i) => writer.run(clients[i % clients.length]!, () => isOver));
    await sleep(this.#prng.below(LOAD_MS));
    await member.stop('SIGTERM');
    member.replaceProgram(program);
    await member.start();
    await sleep(this.#prng.below(LOAD_MS));
    isOver = true;
    await Promise.all(loads);
    for (const client of clients) client.close();
    for (const writer of this.#writers) this.#note(name, writer.refusals.splice(0));
    const hash = await this.#cluster.agree();
    await this.#check(name, members[this.#prng.below(members.length)]!);
    this.#note(name, await useEveryService(members, this.#steps));
    await this.#skip(members[0]!);
    const leader = await this.#cluster.leader();
    this.#options.onStep?.(
      `${name}: revision ${this.#ledger.revision}, hash ${hash}, ${leader.name} leads, faults ${this.faults.length}`,
    );
  }

  async #check(name: string, member: MemberProcess): Promise<void> {
    const client = new RawClient(member.endpoint);
    try {
      this.#note(name, (await this.#ledger.check(client)).faults);
    } finally {
      client.close();
    }
  }

  /** The services' own keys, written and taken away again. */
  async #skip(member: MemberProcess): Promise<void> {
    const client = new RawClient(member.endpoint);
    this.#ledger.revision = await currentRevision(client);
    client.close();
  }

  #note(name: string, faults: readonly string[]): void {
    for (const fault of faults) this.faults.push(`${name}: ${fault}`);
  }
}
