/** Plays one run as the first process of new namespaces. Its arguments are an empty folder and the plan, and it prints the outcome. */
import { execFileSync } from 'node:child_process';
import { writeSync } from 'node:fs';
import { sleep } from '../../tests/support/harness/index.ts';
import { quietCollections } from '../steady/collections.ts';
import { Cluster } from './cluster.ts';
import { loadsOf } from './loads.ts';
import type { Outcome, Plan } from './runs.ts';
import { Traffic } from './traffic.ts';

/** The clients may feel an event for a while after its end. */
const AFTERMATH_MS = 1000;

async function play(folder: string, plan: Plan): Promise<Outcome> {
  const { setting } = plan;
  const load = loadsOf(setting.load)[0]!;
  const cluster = new Cluster(plan);
  await cluster.launch(folder, load);
  const traffic = new Traffic(cluster);
  const scene = { setting, cluster, traffic };
  const firstTerm = await cluster.term();
  await load.prepare?.(scene);
  if (load.clients === undefined) traffic.startOpenLoop(load.share);
  else traffic.startClosedLoop(load.clients);
  await sleep(load.warmUpSeconds * 1000);

  const [beganMs, cpuBefore] = [performance.now(), cluster.cpuSeconds()];
  traffic.beginCounting();
  let fatal: string | undefined;
  // What the clients saw is of interest also if the event fails.
  const ownFigures = await load.play?.(scene).catch((error) => {
    fatal = `the event failed: ${error}`;
    return {};
  });
  await sleep(Math.max(AFTERMATH_MS, beganMs + setting.seconds * 1000 - performance.now()));
  const [seconds, cpuSeconds] = [(performance.now() - beganMs) / 1000, cluster.cpuSeconds() - cpuBefore];
  await traffic.stop();

  const figures = {
    ...ownFigures,
    ...(load.clients !== undefined && { 'puts per second': traffic.successfulPuts / seconds }),
    'CPU time per put, µs': (cpuSeconds * 1e6) / Math.max(1, traffic.successfulPuts),
    'new terms': (await cluster.term()) - firstTerm,
  };
  return { latencies: traffic.latencies(), figures, firstError: traffic.firstError, fatal };
}

function end(outcome: Outcome): never {
  writeSync(1, JSON.stringify(outcome));
  process.exit();
}

process.on('uncaughtException', (error) => end({ latencies: {}, figures: {}, fatal: String(error) }));
quietCollections();
execFileSync('ip', ['link', 'set', 'lo', 'up']);
end(await play(process.argv[2]!, JSON.parse(process.argv[3]!)));
