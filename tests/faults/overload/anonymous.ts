/**
 * Sends the costliest inputs that need no login to every port of a member and of both proxies, each in a cgroup of its own. All
 * must survive, and the member must answer `/health` within a second. They run at a raised priority, so that the flood's own
 * process does not count.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { rmdirSync } from 'node:fs';
import { connect } from 'node:net';
import { Worker } from 'node:worker_threads';
import { memoryOf } from '../../../bench/process-usage.ts';
import {
  describeExit,
  eventually,
  findServer,
  freePort,
  MemberProcess,
  sleep,
} from '../../support/harness/index.ts';
import { type MemoryGroup, makeMemoryGroup } from '../../support/harness/memory-group.ts';
import { CostlyClient } from './costly-client.ts';
import { COSTLY_INPUTS, type CostlyInput, type Port } from './costly-inputs.ts';
import type { ProbeOptions } from './health-probe.ts';

export interface AnonymousOptions {
  /** How long each input is sent to each port. */
  readonly seconds: number;
  readonly mebibytes: number;
  /** The keys that the member holds meanwhile. */
  readonly keys: number;
  readonly only: string;
}

const HEALTH_MS_MAX = 1000;
/** A probe would queue behind such a crowd in the kernel, so it uses another port, as the manual advises. */
const CROWD_MIN = 1000;
const PRIORITY = -10;
const NICE = ['nice', '-n', String(PRIORITY)];
const SAMPLE_MS = 20;
const PUTS_PER_TXN = 128;
const MIB = 2 ** 20;

const urlOf = (port: number, scheme = 'http'): string => `${scheme}://127.0.0.1:${port}`;

async function prepareMember({ clientUrl }: MemberProcess, keys: number): Promise<void> {
  const post = async (path: string, body: object): Promise<void> => {
    const response = await fetch(`${clientUrl}/v3/${path}`, { method: 'POST', body: JSON.stringify(body) });
    if (!response.ok) throw new Error(`${path}: ${await response.text()}`);
    await response.arrayBuffer();
  };
  for (let first = 0; first < keys; first += PUTS_PER_TXN) {
    const put = (_: unknown, n: number) => ({
      requestPut: { key: btoa(String(first + n).padStart(35, 'k')) },
    });
    await post('kv/txn', { success: Array.from({ length: PUTS_PER_TXN }, put) });
  }
  await post('auth/user/add', { name: 'root', password: 'secret' });
  await post('auth/role/add', { name: 'root' });
  await post('auth/user/grant', { user: 'root', role: 'root' });
  await post('auth/enable', {});
}

class Servers {
  readonly ports: Readonly<Record<Port, number>>;
  readonly member: MemberProcess;
  readonly #proxies = new Map<string, ChildProcess>();

  private constructor(ports: Servers['ports'], member: MemberProcess) {
    this.ports = ports;
    this.member = member;
  }

  /** `groups` are for the member, the gRPC proxy and the gateway. */
  static async start(groups: readonly MemoryGroup[], keys: number): Promise<Servers> {
    const ports = {} as Record<Port, number>;
    for (const name of ['client', 'tls', 'metrics', 'console', 'proxy', 'proxy metrics', 'gateway'] as const)
      ports[name] = await freePort();
    const member = await MemberProcess.launch('quoin', {
      clientPort: ports.client,
      launcher: [...groups[0]!.launcher, ...NICE],
      flags: [
        `--listen-client-urls=${urlOf(ports.client)},${urlOf(ports.tls, 'https')}`,
        `--listen-metrics-urls=${urlOf(ports.metrics)}`,
        `--listen-console-urls=${urlOf(ports.console)}`,
        ...['--auto-tls', '--enable-lab'],
      ],
    });
    await prepareMember(member, keys);
    const servers = new Servers(ports, member);
    await servers.#startProxy('proxy', groups[1]!, [
      'grpc-proxy',
      'start',
      `--metrics-addr=${urlOf(ports['proxy metrics'])}`,
    ]);
    await servers.#startProxy('gateway', groups[2]!, ['gateway', 'start']);
    return servers;
  }

  async #startProxy(name: Port, { launcher }: MemoryGroup, words: readonly string[]): Promise<void> {
    const port = this.ports[name];
    const flags = [`--listen-addr=127.0.0.1:${port}`, `--endpoints=${this.member.endpoint}`];
    const [command, ...args] = [...launcher, ...NICE, findServer('quoin')!, ...words, ...flags];
    const child = spawn(command!, args, { stdio: 'ignore' });
    process.once('exit', () => child.kill('SIGKILL'));
    this.#proxies.set(name, child);
    await eventually(() => once(connect(port, '127.0.0.1').end(), 'connect'));
  }

  get ended(): string[] {
    const proxies = [...this.#proxies].filter(([, child]) => (child.exitCode ?? child.signalCode) !== null);
    return [...(this.member.isRunning ? [] : ['member']), ...proxies.map(([name]) => name)];
  }

  /** The anonymous memory of the member, and of the proxy that has this port. */
  mebibytesAt(port: Port): number[] {
    const pids = [this.member.pid, this.#proxies.get(port.split(' ')[0]!)?.pid];
    return pids.flatMap((pid) => (pid === undefined ? [] : Math.round(memoryOf([pid]).anonymousBytes / MIB)));
  }

  async stop(): Promise<void> {
    for (const child of this.#proxies.values()) if (child.kill('SIGKILL')) await once(child, 'exit');
    if (this.member.isRunning) await this.member.kill9();
  }
}

/** Returns what went wrong. */
async function play(servers: Servers, input: CostlyInput, port: Port, seconds: number): Promise<string[]> {
  const results = new Float64Array(new SharedArrayBuffer(24)).fill(Number.POSITIVE_INFINITY, 2);
  const workerData: ProbeOptions = {
    port: servers.ports[input.connections >= CROWD_MIN && port !== 'metrics' ? 'metrics' : 'client'],
    priority: PRIORITY,
    results,
  };
  const probe = new Worker(new URL('./health-probe.ts', import.meta.url), { workerData });
  await once(probe, 'message');
  const client = new CostlyClient(input, servers.ports[port], port === 'tls');
  void client.run();
  let peaks: number[] = [];
  const follow = async (ms: number): Promise<void> => {
    for (
      const end = Date.now() + ms;
      Date.now() < end && servers.ended.length === 0;
      await sleep(SAMPLE_MS)
    ) {
      try {
        peaks = servers.mebibytesAt(port).map((each, n) => Math.max(each, peaks[n] ?? 0));
      } catch {
        // A process has just ended.
      }
    }
  };
  await follow(1000 * seconds);
  client.stop();
  // Closing the connections has a cost too.
  await follow(HEALTH_MS_MAX);
  const healthMs = Math.max(results[0]!, Date.now() - results[2]!);
  await probe.terminate();
  // The next input must not inherit the connections that still wait to be accepted.
  await fetch(`${urlOf(servers.ports.client)}/version`, { headers: { connection: 'close' } }).then(
    (response) => response.text(),
    String,
  );
  const sent = `${Math.round(client.sentBytes / MIB)} MiB on ${client.connectionCount} connections`;
  console.log(
    `${peaks.join(' + ').padStart(9)} MiB ${String(healthMs).padStart(5)} ms  ${port}: ${input.name} (${sent})`,
  );
  return [
    ...servers.ended.map(
      (name) =>
        `the ${name} ended${name === 'member' ? ` with ${describeExit(servers.member.exited!)}\n${servers.member.log.slice(-800)}` : ''}`,
    ),
    ...(healthMs < HEALTH_MS_MAX ? [] : [`/health took ${healthMs} ms`]),
    ...(results[1] === 0 ? [] : [`/health failed ${results[1]} times`]),
  ].map((problem) => `${port}: ${input.name}: ${problem}`);
}

/** Returns the failures, and removes `group`. */
export async function floodAnonymously(
  group: MemoryGroup,
  { seconds, mebibytes, keys, only }: AnonymousOptions,
): Promise<string[]> {
  const groups = [
    group,
    ...['proxy', 'gateway'].map((name) => makeMemoryGroup(`quoin-${name}-${process.pid}`, mebibytes)),
  ];
  const chosen = COSTLY_INPUTS.flatMap((input) => input.ports.map((port) => ({ input, port }))).filter(
    ({ input, port }) => new RegExp(only).test(`${port}: ${input.name}`),
  );
  const failures = chosen.length === 0 ? [`no input matches ${only}`] : [];
  let servers: Servers | undefined;
  console.log('the anonymous memory of the member and the proxy, and the slowest /health:');
  // An interrupted run must not leave servers and cgroups behind.
  for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => failures.push('interrupted'));
  try {
    for (const { input, port } of chosen) {
      if (failures.includes('interrupted')) break;
      servers ??= await Servers.start(groups, keys);
      failures.push(...(await play(servers, input, port, seconds)));
      if (servers.ended.length === 0) continue;
      console.log(failures.at(-1));
      await servers.stop();
      servers = undefined;
    }
  } finally {
    await servers?.stop();
    for (const { path } of groups) await eventually(() => rmdirSync(path));
  }
  return failures;
}
