/** `npm run test:long -- soak`: a cluster with every feature under a steady load, whose use of resources must stay within bounds and level off. */
import assert from 'node:assert/strict';
import { mkdirSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Panel, plot } from '../../../../bench/plot.ts';
import { memoryOf } from '../../../../bench/process-usage.ts';
import { Prng } from '../../../../src/base/stdx/index.ts';
import { connect } from '../../../../src/programs/exports/client.ts';
import {
  ClusterProcess,
  type MemberProcess,
  removeDir,
  sleep,
  TestAuthority,
  tempDir,
} from '../../../support/harness/index.ts';
import { probeEnv, probeObstacle, type Reading, takeReading } from '../../slopes/reading.ts';
import { BAD_LOG } from '../cluster.ts';
import { preset } from '../preset.ts';
import { checkLogs } from '../verdict.ts';
import { checkFeatures, verifyBackup } from './soak-checks.ts';
import { SoakLoad } from './soak-load.ts';
import { judgeSlopes, READING_MS, WARM_UP_UPDATES } from './soak-slopes.ts';

const MIB = 2 ** 20;
const MINUTE_MS = 60_000;
const YEAR_MS = 365 * 24 * 60 * MINUTE_MS;
const SAMPLE_MS = 5000;
const PASSWORD = 'soak';
/** The bounds hold after this share of the run. */
const WARM_UP_SHARE = 0.1;
/** The requests that were in progress at a killed member fail. */
const FAILED_SHARE_MAX = 0.01;
/** In a run of this length, each member must have defragmented its database. */
const DEFRAGMENT_MINUTES = 15;

const BOUNDS = {
  'Anonymous memory, MiB': 256,
  Descriptors: 100,
  'Data directory, MiB': 512,
  'Database, MiB': 64,
  'Backup and audit logs, MiB': 16,
  'Updates, ms': undefined,
};

class Samples {
  readonly #panels = new Map<string, Map<string, [number, number][]>>();

  note(title: keyof typeof BOUNDS, name: string, minute: number, value: number): void {
    const lines = this.#panels.get(title) ?? new Map<string, [number, number][]>();
    this.#panels.set(title, lines);
    if (!lines.has(name)) lines.set(name, []);
    lines.get(name)!.push([minute, value]);
  }

  get panels(): Panel[] {
    return Object.entries(BOUNDS).map(([title, bound]) => ({
      title,
      bound,
      lines: Array.from(this.#panels.get(title) ?? [], ([name, points]) => ({ name, points })),
    }));
  }
}

/** Returns the peaks from that minute on, and those of them that are above their bounds. */
export function judge(panels: readonly Panel[], from: number): { report: string[]; problems: string[] } {
  const peaks = panels.flatMap(({ title, bound, lines }) =>
    lines.map(({ name, points }) => {
      const peak = points.reduce(
        (most, [minute, value]) => (minute < from ? most : Math.max(most, value)),
        0,
      );
      const text = `${title}: ${name} up to ${peak.toFixed(0)}${bound === undefined ? '' : ` of ${bound}`}`;
      return { text, isOver: peak > (bound ?? peak) };
    }),
  );
  return {
    report: peaks.map(({ text }) => text),
    problems: peaks.filter(({ isOver }) => isOver).map(({ text }) => text),
  };
}

/** Files and folders may vanish while they are counted. */
function mebibytesIn(path: string): number {
  try {
    const stats = statSync(path);
    if (!stats.isDirectory()) return stats.size / MIB;
    return readdirSync(path).reduce((sum, name) => sum + mebibytesIn(join(path, name)), 0);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return 0;
    throw error;
  }
}

async function launch(folder: string, flags: readonly string[]): Promise<ClusterProcess> {
  const authority = await TestAuthority.make('soak', { lifetimeMs: YEAR_MS });
  const { cert, key } = await authority.issue();
  writeFileSync(join(folder, 'password'), PASSWORD);
  const cluster = await ClusterProcess.prepare('quoin', {
    tls: { peers: true, clients: { ca: authority.ca } },
    env: probeEnv(),
    readyTimeoutMs: MINUTE_MS,
    flags: [
      ...(await authority.peerFlags()),
      ...[`--cert-file=${cert}`, `--key-file=${key}`],
      ...[`--root-password-file=${join(folder, 'password')}`, '--bcrypt-cost=4', '--autopilot'],
      ...[`--backup-url=${join(folder, 'backup')}`, '--backup-retention=2m', '--backup-base-interval=1m'],
      ...['--audit-reads=/registry/secrets/', '--audit-log-max-size=5', '--log-level=warn'],
      ...flags,
    ],
  });
  mkdirSync(join(folder, 'audit'));
  for (const member of cluster.members)
    member.addFlags(`--audit-log=${join(folder, 'audit', `${member.name}.log`)}`);
  await cluster.start();
  return cluster;
}

function sample(
  samples: Samples,
  minute: number,
  members: MemberProcess[],
  folder: string,
  load: SoakLoad,
): void {
  for (const { name, pid, dataDir } of members) {
    samples.note('Anonymous memory, MiB', name, minute, memoryOf([pid]).anonymousBytes / MIB);
    samples.note('Descriptors', name, minute, readdirSync(`/proc/${pid}/fd`).length);
    samples.note('Data directory, MiB', name, minute, mebibytesIn(dataDir));
    samples.note('Database, MiB', name, minute, mebibytesIn(join(dataDir, 'member/snap/db')));
  }
  for (const name of ['backup', 'audit'])
    samples.note('Backup and audit logs, MiB', name, minute, mebibytesIn(join(folder, name)));
  const latencies = load.takeLatencies().sort((a, b) => a - b);
  if (latencies.length === 0) return;
  samples.note('Updates, ms', 'median', minute, latencies[latencies.length >> 1]!);
  samples.note('Updates, ms', 'p99', minute, latencies[Math.floor(latencies.length * 0.99)]!);
}

export const soak = preset({
  defaults: {
    minutes: 120,
    rate: 200,
    'restart-seconds': 300,
    plot: 'soak.svg',
    flag: [] as string[],
    quiet: false,
  },
  async run(flags, seed, log) {
    assert.ok(flags.minutes > 0 && flags.rate >= 5, '--minutes must be positive, and --rate at least 5');
    const [prng, samples, folder] = [new Prng(seed), new Samples(), tempDir('soak')];
    const cluster = await launch(folder, flags.flag);
    const { members } = cluster;
    const access = { tls: { caFile: members[0]!.tls!.ca! }, user: { name: 'root', password: PASSWORD } };
    const load = new SoakLoad(() => connect(cluster.endpoints, access), new Prng(seed + 1));
    const loading = load.run(flags.rate);
    const clients = members.map(({ endpoint }) => connect(endpoint, access));
    const began = performance.now();
    const minute = (): number => (performance.now() - began) / MINUTE_MS;
    const readings: Reading[] = [];
    const canProbe = probeObstacle() === undefined;
    let warmAt: number | undefined;
    const defragmentations = new Map(members.map(({ name }) => [name, 0]));
    /** A start begins a new log. */
    const countDefragmentations = ({ name, log: text }: MemberProcess): void => {
      defragmentations.set(name, defragmentations.get(name)! + text.split('shrank the database').length - 1);
    };
    try {
      for (let restarts = 0; minute() < flags.minutes && load.problems.length === 0;) {
        const { updates } = load;
        await sleep(SAMPLE_MS);
        assert.ok(load.updates > updates, `no update succeeded for ${SAMPLE_MS} ms`);
        const ended = members.find(({ isRunning }) => !isRunning);
        if (ended !== undefined) throw new Error(`${ended.name} has ended:\n${ended.log.slice(-2000)}`);
        sample(samples, minute(), members, folder, load);
        if (canProbe && load.updates >= WARM_UP_UPDATES) warmAt ??= performance.now();
        if (warmAt !== undefined && performance.now() >= warmAt + readings.length * READING_MS)
          readings.push(await takeReading(members[0]!));
        if (minute() * 60 < (restarts + 1) * flags['restart-seconds']) continue;
        // The first member is never restarted, so that a slow leak adds up.
        const [victim, signal] = [prng.pick(members.slice(1)), prng.pick(['SIGKILL', 'SIGTERM'] as const)];
        assert.equal(
          (await victim.stop(signal)).signal,
          signal,
          `${victim.name}:\n${victim.log.slice(-2000)}`,
        );
        checkLogs(members, BAD_LOG);
        countDefragmentations(victim);
        await victim.start();
        log(`restart ${++restarts}: ${victim.name} after ${signal}; ${load.updates} updates`);
        writeFileSync(flags.plot, plot(samples.panels, 'minutes'));
      }
      load.stop();
      await loading;
      const note = (error: Error): number => load.problems.push(`${error.stack}`);
      await checkFeatures(clients, join(folder, 'backup'), join(folder, 'audit')).catch(note);
      checkLogs(members, BAD_LOG);
      members.forEach(countDefragmentations);
      await cluster.stop();
      await verifyBackup(join(folder, 'backup')).catch(note);
    } finally {
      await Promise.all(clients.map((client) => client.close()));
      load.stop();
      await loading;
      writeFileSync(flags.plot, plot(samples.panels, 'minutes'));
      await cluster.stop();
      for (const path of [folder, ...members.map(({ dataDir }) => dataDir)]) removeDir(path);
    }
    const { report, problems } = judge(samples.panels, flags.minutes * WARM_UP_SHARE);
    const slopes = judgeSlopes(readings);
    report.push(...slopes.report);
    problems.push(...slopes.problems);
    for (const [name, count] of defragmentations) {
      report.push(`${name} has defragmented its database ${count} times`);
      if (count === 0 && flags.minutes >= DEFRAGMENT_MINUTES) problems.push(report.at(-1)!);
    }
    report.push(`${(load.updates / flags.minutes / 60).toFixed(0)} of ${flags.rate} updates a second`);
    for (const [name, { runs, failures, lastError }] of load.tallies) {
      report.push(`${failures} of ${runs} ${name} failed; the last error: ${lastError}`);
      if (failures > 1 + runs * FAILED_SHARE_MAX) problems.push(report.at(-1)!);
    }
    return { problems: [...load.problems, ...problems], report: [...report, `the plot is ${flags.plot}`] };
  },
});
