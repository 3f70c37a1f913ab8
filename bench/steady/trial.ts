/** One load on one new cluster: fills it, and then compacts and samples it under traffic. */
import type { Client } from '../../src/programs/exports/client.ts';
import { cpuSeconds, machineTicks, memoryOf, stolenPercent } from '../process-usage.ts';
import { type CommitCounts, commitP99Ms, readCommitCounts } from './commit-times.ts';
import type { Load } from './loads.ts';
import { Objects } from './objects.ts';
import type { Program } from './programs.ts';
import type { DatabaseSample, Samples, Tick } from './runs.ts';
import { Testbed } from './testbed.ts';
import { sleepUntil, Traffic } from './traffic.ts';

/** Linux keeps no peak of anonymous memory. */
const MEMORY_SAMPLES_PER_SECOND = 20;
/** Few, because these requests add to the CPU time of a quiet member. */
const DATABASE_SAMPLES_PER_PERIOD = 5;

export class Trial {
  readonly program: Program;
  readonly #load: Load;
  readonly #testbed: Testbed;
  readonly #traffic = new Traffic();
  readonly #ticks: Tick[] = [];
  readonly #database: DatabaseSample[] = [];
  #objects!: Objects;
  #root!: Client;

  constructor(program: Program, load: Load) {
    this.program = program;
    this.#load = load;
    this.#testbed = new Testbed(load);
  }

  async prepare(): Promise<void> {
    await this.#testbed.start(this.program);
    this.#root = this.#testbed.connect('root');
    await this.#root.get('ready');
    this.#objects = new Objects(this.#testbed.connect('app'), this.#load);
    await this.#objects.fill();
    for (let round = 0; round < (this.#load.agingRounds ?? 0); round++) {
      await this.#objects.overwrite(this.#load.keys / 3);
      const { header } = await this.#root.maintenance.status();
      await this.#root.rpc.kv.compact({ revision: header!.revision, physical: true });
    }
    if (this.#load.isWatched)
      await this.#traffic.watch(this.#testbed.connect('app'), this.#objects.resources);
  }

  async measure(): Promise<Samples> {
    const traffic = this.#traffic;
    const commitsBefore = await this.#readCommits();
    const uploads = await this.#testbed.countUploads();
    const beganMs = performance.now();
    traffic.start(this.#objects, this.#load);
    const compacting = this.#sampleAndCompact(beganMs);
    try {
      await this.#sampleProcesses(beganMs).finally(() => traffic.stop());
      await Promise.all([compacting, traffic.drain()]);
      if (uploads !== undefined && uploads === (await this.#testbed.countUploads()))
        throw new Error('nothing was backed up');
    } catch (error) {
      traffic.failures.fatal = (error as Error).message;
    }
    const commits = commitsBefore && (await this.#readCommits());
    return {
      ...(commits && { commitP99Ms: commitP99Ms(commitsBefore, commits) }),
      ticks: this.#ticks,
      database: this.#database,
      lateMs: traffic.take(),
      failures: { ...traffic.failures },
    };
  }

  close(): Promise<void> {
    return this.#testbed.close();
  }

  /** Undefined under TLS, or if the member has ended. */
  async #readCommits(): Promise<CommitCounts | undefined> {
    if (this.#load.isProduction) return undefined;
    return readCommitCounts(this.#testbed.contender.clientUrls[0]!).catch(() => undefined);
  }

  async #sampleProcesses(beganMs: number): Promise<void> {
    const { contender } = this.#testbed;
    const { pids } = contender;
    let before = { ms: beganMs, cpu: cpuSeconds(pids), machine: machineTicks() };
    for (let second = 0; second < this.#load.seconds; second++) {
      let peaks = pids.map(() => 0);
      for (let sample = 1; sample <= MEMORY_SAMPLES_PER_SECOND; sample++) {
        await sleepUntil(beganMs + 1000 * (second + sample / MEMORY_SAMPLES_PER_SECOND));
        contender.assertRunning();
        peaks = peaks.map((peak, i) => Math.max(peak, memoryOf([pids[i]!]).anonymousBytes));
      }
      const now = { ms: performance.now(), cpu: cpuSeconds(pids), machine: machineTicks() };
      this.#ticks.push({
        seconds: (now.ms - before.ms) / 1000,
        cpuSeconds: now.cpu - before.cpu,
        stolenPercent: stolenPercent(before.machine, now.machine),
        anonymousBytes: peaks,
        latenciesMs: this.#traffic.take(),
      });
      before = now;
    }
  }

  async #sampleAndCompact(beganMs: number): Promise<void> {
    const { seconds, periodSeconds } = this.#load;
    const { maintenance } = this.#root;
    const endpoint = this.#testbed.contender.leaderEndpoint;
    const fail = (error: unknown): undefined => void this.#traffic.fail('requests', error);
    const compactions: Promise<void>[] = [];
    let revision: number | undefined;
    for (let sample = 0; this.#traffic.failures.fatal === undefined; sample++) {
      const atSeconds = (sample * periodSeconds) / DATABASE_SAMPLES_PER_PERIOD;
      if (atSeconds > seconds) break;
      await sleepUntil(beganMs + 1000 * atSeconds);
      const status = await maintenance.status({ endpoint }).catch(fail);
      if (status === undefined) continue;
      const { writtenBytes } = this.#objects;
      this.#database.push({
        atSeconds,
        fileBytes: status.dbSize,
        inUseBytes: status.dbSizeInUse,
        writtenBytes,
      });
      if (atSeconds % periodSeconds !== 0 || atSeconds === 0 || atSeconds === seconds) continue;
      if (revision !== undefined) compactions.push(maintenance.compact(revision).catch(fail));
      revision = status.header!.revision;
    }
    await Promise.all(compactions);
  }
}
