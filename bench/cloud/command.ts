/** `npm run bench -- steady --cloud`: clusters on slow disks and links, with clients on all members. bench/README.md has the method. */
import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { findContenders, findProgram } from '../steady/programs.ts';
import { loadsOf } from './loads.ts';
import { measureRun } from './measure.ts';
import { cloudObstacle } from './obstacle.ts';
import { describeDisks, describeFailure, formatReport } from './report.ts';
import { DISK_MODELS, hasFailed, REPORT_FILE, readRuns, type Setting, saveRun } from './runs.ts';

function readFlags() {
  return parseArgs({
    options: {
      cloud: { type: 'boolean' },
      loads: { type: 'string', default: 'plain' },
      disks: { type: 'string', default: 'volume' },
      'flush-ms': { type: 'string', default: '4,10' },
      'round-trip-ms': { type: 'string', default: '2' },
      contenders: { type: 'string', default: 'etcd,quoin' },
      rounds: { type: 'string', default: '3' },
      seconds: { type: 'string' },
      megabytes: { type: 'string', default: '30' },
      etcd: { type: 'string' },
      out: { type: 'string' },
      report: { type: 'string' },
    },
  }).values;
}

type Flags = ReturnType<typeof readFlags>;

function wholeNumber(flag: keyof Flags, text: string, least: number): number {
  if (/^\d+$/.test(text) && Number(text) >= least) return Number(text);
  throw new Error(`--${flag} ${text}: want a whole number of at least ${least}`);
}

function diskModelOf(name: string): Setting['disks'] {
  const model = DISK_MODELS.find((each) => each === name);
  if (model === undefined) throw new Error(`--disks ${name}: want ${DISK_MODELS.join(' or ')}`);
  return model;
}

function settingsOf(flags: Flags): Setting[] {
  const loads = [...new Set(flags.loads.split(',').flatMap(loadsOf))];
  const flushes = flags['flush-ms'].split(',').map((each) => wholeNumber('flush-ms', each, 0));
  const roundTripMs = wholeNumber('round-trip-ms', flags['round-trip-ms'], 0);
  const megabytes = wholeNumber('megabytes', flags.megabytes, 1);
  const models = flags.disks.split(',').map(diskModelOf);
  return models.flatMap((disks) =>
    flushes.flatMap((flushMs) =>
      loads.map((load) => {
        const seconds = wholeNumber('seconds', flags.seconds ?? `${load.seconds}`, 1);
        return { load: load.name, disks, flushMs, roundTripMs, seconds, megabytes };
      }),
    ),
  );
}

/** Returns the folder of the runs. */
async function measure(flags: Flags): Promise<string> {
  const [settings, rounds] = [settingsOf(flags), wholeNumber('rounds', flags.rounds, 1)];
  for (const disks of new Set(settings.map((setting) => setting.disks))) {
    const obstacle = cloudObstacle(disks);
    if (obstacle !== undefined) throw new Error(`the loads of --cloud cannot run here, because ${obstacle}`);
  }
  const contenders = findContenders(flags.contenders, flags.etcd);
  const isMixed = settings.some(({ load }) => loadsOf(load)[0]!.members.includes('etcd'));
  const etcd = contenders.find(({ name }) => name === 'etcd');
  const etcdPath = isMixed ? (etcd ?? findProgram('etcd', flags.etcd)).path : undefined;
  const folder = flags.out ?? mkdtempSync(join(tmpdir(), 'cloud-runs-'));
  mkdirSync(folder, { recursive: true });
  console.error(`The runs and the report go to ${folder}.`);
  for (let round = 1; round <= rounds; round++) {
    for (const setting of settings) {
      for (const contender of contenders) {
        const beganMs = performance.now();
        const run = await measureRun({ setting, contender, etcdPath });
        saveRun(folder, run);
        const took = `${Math.round((performance.now() - beganMs) / 1000)} s`;
        const result = hasFailed(run) ? `${took}, FAILED: ${describeFailure(run)}` : took;
        console.error(
          `Round ${round}. ${describeDisks(setting)}: ${setting.load}, ${contender.name}: ${result}`,
        );
      }
    }
  }
  return folder;
}

export async function benchCloud(): Promise<void> {
  const flags = readFlags();
  const folder = flags.report ?? (await measure(flags));
  const runs = readRuns(folder);
  const markdown = formatReport(runs);
  writeFileSync(join(folder, REPORT_FILE), markdown);
  console.log(markdown);
  const isFault = runs.some(
    (run) =>
      run.contender !== 'etcd' &&
      (loadsOf(run.setting.load)[0]!.losesRequests ? run.fatal !== undefined : hasFailed(run)),
  );
  if (isFault) process.exitCode = 1;
}
