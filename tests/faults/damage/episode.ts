/** One cluster, or single member, that suffers one damage after another. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { Prng } from '../../../src/base/stdx/index.ts';
import { openDatabase } from '../../../src/host/data-dir/database.ts';
import { NODE_CRC32 } from '../../../src/host/node/checksum.ts';
import { NodeDisk } from '../../../src/host/node/fs/disk.ts';
import { RECOVERY_PAUSE_MS_MAX } from '../../../src/member/lifecycle/limits.ts';
import { ReadOnlyDisk } from '../../../src/programs/utl/data-dir/read-only-disk.ts';
import { Store } from '../../../src/store/mvcc/index.ts';
import { IndexImageFile, recoverWal } from '../../../src/store/storage/index.ts';
import {
  ClusterProcess,
  eventually,
  type MemberProcess,
  RawClient,
  removeDir,
  sleep,
} from '../../support/harness/index.ts';
import { FAULTS, type Fault, inflict, isLogPlace, type Place, readFiles } from './faults.ts';
import { Model } from './model.ts';

const STATES = ['running', 'running', 'running', 'killed', 'stopped'] as const;
const SCRUB_MS = 150;
/** A member that is damaged again and again pauses longer before each repair. */
const RECOVERY_MS_MAX = RECOVERY_PAUSE_MS_MAX + 60_000;

export interface Trial {
  readonly place: Place;
  readonly fault: Fault;
  readonly state: (typeof STATES)[number];
  readonly role: 'leader' | 'follower' | 'single';
  readonly where: string;
  /** `unnoticed` means that the damage hit nothing that was in use, or was overwritten. */
  readonly outcome: 'repaired' | 'refused' | 'unnoticed';
}

class Episode {
  readonly #prng: Prng;
  readonly #cluster: ClusterProcess;
  readonly #model: Model;
  readonly #clients: RawClient[];
  /** The trial in progress, for the report of a failure. */
  current = 'the set-up';

  constructor(prng: Prng, cluster: ClusterProcess) {
    this.#prng = prng;
    this.#cluster = cluster;
    this.#model = new Model(prng);
    this.#clients = cluster.members.map(({ endpoint }) => new RawClient(endpoint));
  }

  async prepare(): Promise<void> {
    for (let i = 0; i < 40; i++) await this.#model.write(this.#clients);
    await this.#model.grant(this.#clients);
  }

  close(): void {
    for (const client of this.#clients) client.close();
  }

  /** Returns undefined if the drawn damage was not possible. */
  async trial(places: readonly Place[]): Promise<Trial | undefined> {
    const prng = this.#prng;
    const { members } = this.#cluster;
    const place = prng.pick(places);
    const fault = prng.pick(FAULTS);
    // An image is written once, so it has no earlier content.
    if (place === 'index-image' && fault === 'lose-write') return undefined;
    const state = place === 'index-image' ? 'stopped' : prng.pick(STATES);
    const role = members.length === 1 ? 'single' : prng.pick(['leader', 'follower'] as const);
    const target = role === 'follower' ? (await this.#cluster.followers())[0]! : await this.#cluster.leader();
    const client = this.#clients[members.indexOf(target)]!;
    const earlier = fault === 'lose-write' ? readFiles(target.dataDir) : new Map();
    await this.#change();
    // A single member cannot know of a last write that its disk has dropped, unless the database has it already.
    // A misdirected sector of unwritten space looks the same.
    if (state === 'running' || (role === 'single' && (fault === 'lose-write' || fault === 'misdirect')))
      await this.#model.checkBackup(client);
    if (state !== 'running') await target.stop(state === 'killed' ? 'SIGKILL' : 'SIGTERM');
    if (place === 'index-image') await writeImage(target);
    const where = inflict(target.dataDir, place, fault, earlier, prng);
    this.current = `${fault} in ${place} of the ${state} ${role} ${target.name}: ${where}`;
    const seen = state === 'running' ? target.log.length : 0;
    if (state !== 'running') target.spawn();
    // The scrub reads only the frames that have been written.
    const awaitsScrub = state === 'running' && isLogPlace(place) && place !== 'unwritten';
    const hasRepaired = (): boolean =>
      /automatic action|image of the index is of no use/.test(target.log.slice(seen));
    let isUp = await this.#recover(target, client, awaitsScrub);
    if (isUp && where !== undefined && !isLogPlace(place) && !hasRepaired()) {
      // A new file keeps this damage from adding to that of a later trial.
      const { code, message } = await client.unary('/etcdserverpb.Maintenance/Defragment', new Uint8Array(0));
      isUp = await this.#recover(target, client, false);
      assert.ok(code === 0 || !isUp || hasRepaired(), `the damaged file was not replaced: ${message}`);
    }
    const outcome = isUp ? (hasRepaired() ? 'repaired' : 'unnoticed') : 'refused';
    return where === undefined && isUp
      ? undefined
      : { place, fault, state, role, where: where ?? '', outcome };
  }

  async #change(): Promise<void> {
    if (this.#prng.chance(0.3)) await this.#model.grant(this.#clients);
    if (this.#prng.chance(0.3)) await this.#model.compact(this.#clients);
    for (let i = 0; i < 3; i++) await this.#model.write(this.#clients);
  }

  /** Reads from the member in every way until all is well. Returns false if it has refused to go on. */
  async #recover(target: MemberProcess, client: RawClient, awaitsScrub: boolean): Promise<boolean> {
    const model = this.#model;
    const others = this.#clients.filter((each) => each !== client);
    const checks = this.#prng.shuffle([
      () => model.checkRange(client, true),
      () => model.checkRange(client, true, true),
      () => model.checkWatch(client),
      () => model.checkBackup(client),
    ]);
    // The others keep writing, which also makes lmdb rewrite damaged pages.
    const writing = others.length > 0 && this.#prng.chance(0.5) ? model.write(others) : undefined;
    if (writing !== undefined) await Promise.all([checks[0]!(), writing]);
    const isWell = async (more: typeof checks): Promise<boolean> => {
      if (!(await model.checkRange(client, false))) return false;
      for (const check of more) if (!(await check())) return false;
      return (await model.checkLeasesAndRoles(client)) && (!awaitsScrub || (await isLogIntact(target)));
    };
    const hasSettled = async (): Promise<boolean> => {
      if (!(target.isRunning && (await isWell(checks)))) return !target.isRunning;
      // The scrub may yet find damage that no read has met.
      await sleep(SCRUB_MS);
      return isWell([]);
    };
    // With `details`, a wrong response ends the wait instead of being retried.
    await eventually(hasSettled, {
      timeoutMs: RECOVERY_MS_MAX,
      pollMs: 40,
      details: () => 'the member does not recover',
    });
    if (!target.isRunning) return this.#checkRefusal(target);
    if (others.length > 0) await eventually(() => this.#cluster.agree(2000));
    return true;
  }

  #checkRefusal(member: MemberProcess): false {
    assert.equal(this.#cluster.members.length, 1, `${member.name} has ended, though it has peers`);
    assert.deepEqual(member.exited, { code: 1, signal: null });
    const last = member.log.trimEnd().split('\n').at(-1)!;
    assert.ok(
      last.includes(member.dataDir) && last.includes('To repair it,'),
      'the last line names a file and a remedy',
    );
    return false;
  }
}

function isLogIntact({ dataDir }: MemberProcess): Promise<boolean> {
  return recoverWal(new ReadOnlyDisk(new NodeDisk()), join(dataDir, 'member', 'wal'), NODE_CRC32).then(
    () => true,
    () => false,
  );
}

/** A member writes an image only when its store is large. */
async function writeImage({ dataDir }: MemberProcess): Promise<void> {
  const memberDir = join(dataDir, 'member');
  const backend = await openDatabase(join(memberDir, 'snap', 'db')).catch(() => undefined);
  try {
    const store = new Store(backend!);
    store.restore();
    const writer = store.images.begin()!;
    await new IndexImageFile(new NodeDisk(), memberDir, NODE_CRC32).write(async () => writer.next(100));
  } catch {
    // A compaction is unfinished, or earlier damage has not been noticed yet.
  } finally {
    await backend?.close();
  }
}

/** Runs up to `trials` trials, fewer if a single member refuses to start. Rejects at the first fault. */
export async function runEpisode(
  seed: number,
  trials: number,
  places: readonly Place[],
  onTrial: (trial: Trial) => void,
): Promise<void> {
  const prng = new Prng(seed);
  const size = prng.chance(0.6) ? 1 : 3;
  const flags = [
    '--heartbeat-interval=100',
    '--election-timeout=600',
    `--corrupt-check-time=${2 * SCRUB_MS}ms`,
    `--snapshot-count=${prng.pick([10, 10_000])}`,
  ];
  const cluster = await ClusterProcess.launch('quoin', { size, flags });
  const episode = new Episode(prng, cluster);
  /** A replay depends on timing, so a failure names the damage before it. */
  const earlier: string[] = [];
  try {
    await episode.prepare();
    for (let done = 0; done < trials;) {
      const trial = await episode.trial(places);
      if (trial === undefined) continue;
      onTrial(trial);
      earlier.push(`${episode.current}: ${trial.outcome}`);
      if (trial.outcome === 'refused') break;
      done++;
    }
  } catch (error) {
    const logs = cluster.members.map(
      ({ name, log, exited }) => `--- ${name} ${JSON.stringify(exited) ?? 'runs'}\n${troubleIn(log)}`,
    );
    throw new Error(
      [episode.current, (error as Error).message, ...logs, '--- earlier trials', ...earlier].join('\n'),
    );
  } finally {
    episode.close();
    await cluster.stop();
    for (const { dataDir } of cluster.members) removeDir(dataDir);
  }
}

function troubleIn(log: string): string {
  const lines = log
    .split('\n')
    .filter((line) => !/"level":"info"|peer-id"|request stats|took too long/.test(line));
  return lines
    .slice(-14)
    .map((line) => line.slice(0, 700))
    .join('\n');
}
