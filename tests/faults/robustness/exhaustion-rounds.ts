/**
 * Rounds of a member that runs out of something under load. It takes all writes as if nothing were, or refuses them as etcd
 * does, or ends with a line that names the cause; afterwards it starts again, and nothing that it acknowledged is lost.
 */
import { Prng } from '../../../src/base/stdx/index.ts';
import { encode, MemberProcess, RawClient, removeDir, sleep } from '../../support/harness/index.ts';
import { Ledger } from './ledger.ts';
import { type Resource, SCARCITIES, type Scarcity } from './scarcity.ts';
import { Writer } from './writer.ts';

export interface ExhaustionOptions {
  readonly resource: Resource;
  readonly rounds: number;
  readonly seed: number;
  readonly onRound?: (round: number, text: string) => void;
}

export interface ExhaustionResult {
  readonly faults: readonly string[];
  readonly rounds: number;
  readonly acknowledged: number;
  /** Members that ended by themselves, and said why. */
  readonly ends: number;
}

const FAULTS_MAX = 10;
const WRITERS = 16;
const VALUE_BYTES_MAX = 200_000;
const LOAD_MS_MAX = 500;
const SCARCE_MS_MAX = 2000;
/** A full disk is looked at again once a second, and the machine may be busy. */
const RELIEVED_MS_MAX = 30_000;
const ENDING_LINE = /"level":"(fatal|panic)"/;

export async function exhaustionRounds(options: ExhaustionOptions): Promise<ExhaustionResult> {
  const scarcity = await SCARCITIES[options.resource]();
  const { dataDir, flags, launcher } = scarcity;
  const member = await MemberProcess.prepare('quoin', { dataDir, flags, launcher, readyTimeoutMs: 60_000 });
  const run = new ExhaustionRun(member, scarcity, options);
  try {
    await run.all();
  } catch (error) {
    run.fault((error as Error).message);
  } finally {
    if (member.pid !== 0) await member.stop('SIGKILL');
    await scarcity.relieve();
    removeDir(dataDir);
    await scarcity.close();
  }
  return run.result();
}

class ExhaustionRun {
  readonly #member: MemberProcess;
  readonly #scarcity: Scarcity;
  readonly #options: ExhaustionOptions;
  readonly #prng: Prng;
  readonly #writers: readonly Writer[];
  readonly #ledger: Ledger;
  readonly #faults: string[] = [];
  #round = 0;
  #ends = 0;

  constructor(member: MemberProcess, scarcity: Scarcity, options: ExhaustionOptions) {
    this.#member = member;
    this.#scarcity = scarcity;
    this.#options = options;
    this.#prng = new Prng(options.seed);
    this.#writers = Array.from({ length: WRITERS }, (_, id) => new Writer(id, options.seed, VALUE_BYTES_MAX));
    this.#ledger = new Ledger(this.#writers);
  }

  async all(): Promise<void> {
    await this.#member.start();
    while (this.#round < this.#options.rounds && this.#faults.length < FAULTS_MAX) {
      this.#round++;
      await this.#exhaustUnderLoad();
      await this.#member.stop(this.#prng.chance(0.5) ? 'SIGKILL' : 'SIGTERM', 30_000);
      await this.#member.start();
      const revisions = await this.#check();
      const { readyMs } = this.#member;
      this.#options.onRound?.(
        this.#round,
        `${revisions} revisions, ${this.#ends} ends, start ${readyMs.toFixed(0)} ms, faults ${this.#faults.length}`,
      );
    }
  }

  result(): ExhaustionResult {
    const acknowledged = this.#writers.reduce((sum, writer) => sum + writer.acknowledgements, 0);
    return { faults: this.#faults, rounds: this.#round, acknowledged, ends: this.#ends };
  }

  fault(text: string): void {
    this.#faults.push(`round ${this.#round}: ${text}`);
  }

  async #exhaustUnderLoad(): Promise<void> {
    const clients = [new RawClient(this.#member.endpoint), new RawClient(this.#member.endpoint)];
    let isOver = false;
    const loads = this.#writers.map((writer, i) => writer.run(clients[i % clients.length]!, () => isOver));
    await sleep(this.#prng.below(LOAD_MS_MAX));
    await this.#scarcity.exhaust(this.#member, this.#prng);
    await sleep(this.#prng.below(SCARCE_MS_MAX));
    if (this.#hasEnded() && this.#prng.chance(0.5)) await this.#startScarce();
    await this.#scarcity.relieve();
    if (!this.#hasEnded()) await this.#expectWrite();
    isOver = true;
    await Promise.all(loads);
    for (const client of clients) client.close();
    for (const refusal of this.#writers.flatMap((writer) => writer.refusals.splice(0))) {
      if (this.#scarcity.refusal?.test(refusal) !== true) this.fault(`refused: ${refusal}`);
    }
  }

  /** True if the member has ended by itself; it must have said why. */
  #hasEnded(): boolean {
    const { exited, log } = this.#member;
    if (exited === undefined) return false;
    const { fatal } = this.#scarcity;
    const last = log
      .trimEnd()
      .split('\n')
      .slice(-3)
      .find((line) => ENDING_LINE.test(line));
    if (fatal === undefined || last === undefined || !fatal.test(last)) {
      this.fault(`ended by ${exited.signal ?? exited.code} without the cause:\n${log.slice(-1500)}`);
    }
    return true;
  }

  /** A supervisor starts the member again before there is room. */
  async #startScarce(): Promise<void> {
    this.#ends++;
    await this.#member.start().catch(() => undefined);
    if (this.#hasEnded()) this.#ends++;
  }

  /** It goes on by itself once there is enough. */
  async #expectWrite(): Promise<void> {
    const client = new RawClient(this.#member.endpoint);
    const deadline = Date.now() + RELIEVED_MS_MAX;
    for (;;) {
      // A deletion of nothing goes through the log and leaves no revision.
      const response = await client.unary(
        '/etcdserverpb.KV/DeleteRange',
        Buffer.from('\n\u0005never'),
        {},
        10_000,
      );
      if (response.code === 0 || this.#hasEnded()) break;
      if (Date.now() > deadline) {
        this.fault(`does not go on: ${response.code} ${response.message}`);
        break;
      }
      await sleep(100);
    }
    client.close();
  }

  async #check(): Promise<number> {
    const client = new RawClient(this.#member.endpoint);
    try {
      const { revisions, faults } = await this.#ledger.check(client);
      for (const fault of faults) this.fault(fault);
      // Checked history may go: that of a hundred rounds would be a scarcity of its own.
      const compaction = encode('CompactionRequest', { revision: this.#ledger.revision, physical: true });
      const { code, message } = await client.unary(
        '/etcdserverpb.KV/Compact',
        compaction,
        {},
        RELIEVED_MS_MAX,
      );
      if (code !== 0 && !/has been compacted/.test(message)) this.fault(`compaction: ${code} ${message}`);
      return revisions.length;
    } finally {
      client.close();
    }
  }
}
