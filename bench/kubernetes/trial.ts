/** One run: three members with certificates on both ports, as kubeadm sets them up, under a real API server. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { ApiServer } from '../../tests/etcd/consumers/kube-apiserver/api-server.ts';
import { sleep, TestAuthority, tempDir } from '../../tests/support/harness/index.ts';
import { Contender } from '../contender.ts';
import type { Figures } from '../paired-loads.ts';
import { cpuSeconds, machineTicks, memoryOf, stolenPercent } from '../process-usage.ts';
import type { Program } from '../steady/programs.ts';
import { PODS, Workload } from './workload.ts';

export interface Settings {
  readonly apiServer: string;
  readonly nodes: number;
  readonly pods: number;
  readonly rate: number;
  readonly seconds: number;
  readonly seed: number;
}

const FILLING_CLIENTS = 24;
const SAMPLE_MS = 100;
/** Kubernetes compacts every five minutes, which a short run would never see. */
const API_SERVER_FLAGS = ['--etcd-compaction-interval=20s', '--disable-admission-plugins=ServiceAccount'];

/** Resolves once the API server has read all pods. */
async function startApiServer(program: string, flags: readonly string[]) {
  let child: ChildProcess | undefined;
  const ends: (() => void)[] = [];
  const kill = (): void => void child?.kill('SIGKILL');
  process.on('exit', kill);
  const stage = {
    folder: tempDir('api-server'),
    spawn: (_name: string, [command, ...words]: string[]) =>
      (child = spawn(command!, words, { stdio: 'ignore' })),
    after: (end: () => void) => ends.push(end),
  };
  const server = await ApiServer.start(stage, program, [...flags, ...API_SERVER_FLAGS]);
  await server.call('GET', `${PODS}?labelSelector=absent`);
  const stop = async (): Promise<void> => {
    for (const end of ends) end();
    process.off('exit', kill);
    kill();
    await once(child!, 'exit');
  };
  return { server, stop };
}

/** Sends the requests at a fixed rate, whether or not the earlier ones are done. Resolves with their sorted latencies. */
async function keepPace(
  server: ApiServer,
  workload: Workload,
  { rate, seconds }: Settings,
): Promise<number[]> {
  const began = performance.now();
  const calls: Promise<number>[] = [];
  for (let i = 0; i < rate * seconds; i++) {
    const due = began + (1000 * i) / rate;
    if (due > performance.now()) await sleep(due - performance.now());
    const call = server.call(...workload.next()).then(() => performance.now() - due);
    call.catch(() => {});
    calls.push(call);
  }
  return (await Promise.all(calls)).sort((a, b) => a - b);
}

/** Rejects if a request fails. */
export async function runTrial({ name, path }: Program, settings: Settings): Promise<Figures> {
  const authority = await TestAuthority.make('kubeadm');
  const clientCertificate = await authority.issue();
  const contender = await Contender.launch(name, path, 3, ['--snapshot-count=10000'], {
    authority,
    clientCertificate,
  });
  const { pids } = contender;
  const { cert, key } = clientCertificate;
  const etcd = { servers: contender.clientUrls.join(), cafile: authority.ca, certfile: cert, keyfile: key };
  const flags = Object.entries(etcd).map(([flag, value]) => `--etcd-${flag}=${value}`);
  let peakBytes = 0;
  const sampler = setInterval(() => {
    peakBytes = Math.max(peakBytes, ...pids.map((pid) => memoryOf([pid]).anonymousBytes));
  }, SAMPLE_MS);
  const cpuMsOf = async <T>(work: () => Promise<T>): Promise<[number, T]> => {
    const before = cpuSeconds(pids);
    const result = await work();
    return [1000 * (cpuSeconds(pids) - before), result];
  };
  try {
    const first = await startApiServer(settings.apiServer, flags);
    const workload = new Workload(settings.seed, settings.nodes);
    const objects = workload.fill(settings.pods);
    const fill = async (): Promise<void> => {
      for (const request of objects) await first.server.call(...request);
    };
    const [fillMs] = await cpuMsOf(() => Promise.all(Array.from({ length: FILLING_CLIENTS }, fill)));
    console.error(`${name}: the steady part begins, in the processes ${pids.join(' ')}`);
    const ticks = machineTicks();
    const [steadyMs, latencies] = await cpuMsOf(() => keepPace(first.server, workload, settings));
    const stolen = stolenPercent(ticks, machineTicks());
    await first.stop();
    const [restartMs, second] = await cpuMsOf(() => startApiServer(settings.apiServer, flags));
    await second.stop();
    return {
      'fill: CPU µs per object': (1000 * fillMs) / (2 * settings.nodes + settings.pods),
      'steady: CPU µs per request': (1000 * steadyMs) / latencies.length,
      'steady: p50 at the API server, ms': latencies[Math.floor(0.5 * latencies.length)]!,
      'steady: p99 at the API server, ms': latencies[Math.floor(0.99 * latencies.length)]!,
      'steady: stolen CPU time, %': stolen,
      'restart of the API server: CPU ms': restartMs,
      'all: peak anonymous MiB': peakBytes / 2 ** 20,
    };
  } finally {
    clearInterval(sampler);
    await contender.discard();
  }
}
