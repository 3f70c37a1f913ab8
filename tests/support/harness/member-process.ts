/**
 * One member as a process of its own: real etcd or Quoin, told apart only by the executable, started with etcd's flags on
 * loopback ports and a data directory that outlives the process, so that a test can kill it and start it again.
 *
 * A started process is killed when the test process exits, whatever the reason.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { closeSync, openSync, readFileSync } from 'node:fs';
import { freePort } from './free-port.ts';
import { httpGet } from './http-get.ts';
import { findServer, type Program } from './programs.ts';
import { tempDir } from './temp-dir.ts';
import type { TlsAccess } from './tls.ts';
import { eventually, WAIT_TIMEOUT_MS } from './wait.ts';

export interface MemberOptions {
  /** The executable. Default: the one that is found for the program. */
  readonly path?: string;
  /** Default: a new temporary folder. */
  readonly dataDir?: string;
  readonly name?: string;
  /** The address to listen on. Default: loopback. */
  readonly host?: string;
  /** Sends the output to this file, so that a benchmark's process spends no CPU time on it. */
  readonly logFile?: string;
  /** Default: free ones. */
  readonly clientPort?: number;
  readonly peerPort?: number;
  /** `name=url,name=url`; default: this member alone. */
  readonly initialCluster?: string;
  /** Further flags, appended as they are. */
  readonly flags?: readonly string[];
  readonly readyTimeoutMs?: number;
  /** Its URLs begin with `https:`; which certificates it uses is for the flags to say. */
  readonly tls?: MemberTls;
  /** Variables added to the environment. */
  readonly env?: Readonly<Record<string, string>>;
  /** Words before the server's path: a command that runs it, such as `nohup`. */
  readonly launcher?: readonly string[];
}

export interface MemberTls {
  /** How the clients' port is reached. */
  readonly clients?: TlsAccess;
  readonly peers?: boolean;
}

export interface ExitStatus {
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
}

const LOG_CHARS_MAX = 4_000_000;
const ETCD_IS_READY = /"caller":"embed\/serve\.go:\d+","msg":"ready to serve client requests"/;
const running = new Set<ChildProcess>();

process.on('exit', () => {
  for (const child of running) child.kill('SIGKILL');
});

export class MemberProcess {
  readonly program: Program;
  readonly dataDir: string;
  readonly name: string;
  readonly clientPort: number;
  readonly peerPort: number;
  /** Milliseconds from spawn to the first healthy answer of the last start. */
  readyMs = Number.NaN;
  /** The settings of its cluster; a member with data ignores them. */
  readonly initialCluster: string;
  /** How it is reached; undefined for plain text. */
  readonly tls: TlsAccess | undefined;
  readonly #host: string;
  readonly #logFile: string | undefined;
  readonly #peersUseTls: boolean;
  #flags: readonly string[];
  readonly #addedFlags: string[] = [];
  #readyTimeoutMs: number;
  #env: Readonly<Record<string, string>>;
  #path: string | undefined;
  readonly #launcher: readonly string[];
  #child: ChildProcess | undefined;
  #exit: Promise<ExitStatus> | undefined;
  #exited: ExitStatus | undefined;
  #log = '';

  /** {@link prepare} picks the ports. */
  constructor(program: Program, options: MemberOptions, clientPort: number, peerPort: number) {
    this.program = program;
    this.dataDir = options.dataDir ?? tempDir(program);
    this.name = options.name ?? 'm1';
    this.#host = options.host ?? '127.0.0.1';
    this.#logFile = options.logFile;
    this.clientPort = clientPort;
    this.peerPort = peerPort;
    this.tls = options.tls?.clients;
    this.#peersUseTls = options.tls?.peers ?? false;
    this.initialCluster = options.initialCluster ?? `${this.name}=${this.peerUrl}`;
    this.#flags = options.flags ?? [];
    this.#readyTimeoutMs = options.readyTimeoutMs ?? WAIT_TIMEOUT_MS;
    this.#env = options.env ?? {};
    this.#path = options.path;
    this.#launcher = options.launcher ?? [];
  }

  /** Picks ports, but starts nothing. */
  static async prepare(program: Program, options: MemberOptions = {}): Promise<MemberProcess> {
    const clientPort = options.clientPort ?? (await freePort());
    return new MemberProcess(program, options, clientPort, options.peerPort ?? (await freePort()));
  }

  /** Starts a member and waits until it serves. */
  static async launch(program: Program, options: MemberOptions = {}): Promise<MemberProcess> {
    const member = await MemberProcess.prepare(program, options);
    try {
      await member.start();
      await member.waitJoinable();
    } catch (error) {
      // The test alone knows of it; a process that runs on would keep the tests from ending.
      if (member.isRunning) await member.kill9();
      throw error;
    }
    return member;
  }

  get endpoint(): string {
    return `${this.#host}:${this.clientPort}`;
  }

  get clientUrl(): string {
    return `${this.tls === undefined ? 'http' : 'https'}://${this.endpoint}`;
  }

  get peerUrl(): string {
    return `${this.#peersUseTls ? 'https' : 'http'}://${this.#host}:${this.peerPort}`;
  }

  get isRunning(): boolean {
    return this.#child !== undefined && this.#exited === undefined;
  }

  get pid(): number {
    return this.#child?.pid ?? 0;
  }

  /** The process's output since its last start. */
  get log(): string {
    return this.#logFile === undefined ? this.#log : readFileSync(this.#logFile, 'utf8');
  }

  /** The process's end, if it has ended. */
  get exited(): ExitStatus | undefined {
    return this.#exited;
  }

  flags(): string[] {
    return [
      `--name=${this.name}`,
      `--data-dir=${this.dataDir}`,
      `--listen-client-urls=${this.clientUrl}`,
      `--advertise-client-urls=${this.clientUrl}`,
      `--listen-peer-urls=${this.peerUrl}`,
      `--initial-advertise-peer-urls=${this.peerUrl}`,
      `--initial-cluster=${this.initialCluster}`,
      ...this.#flags,
      ...this.#addedFlags,
    ];
  }

  /** The next start runs this executable: another version of the program. */
  replaceProgram(path: string): void {
    this.#path = path;
  }

  /** The next start has these flags, too; the last of several that are the same counts. */
  addFlags(...flags: string[]): void {
    this.#addedFlags.push(...flags);
  }

  /** Spawns the process without waiting for it to serve. */
  spawn(): void {
    const path = this.#path ?? findServer(this.program);
    if (path === undefined) throw new Error(`there is no ${this.program} server`);
    if (this.isRunning) throw new Error('the member is running');
    const [command, ...words] = [...this.#launcher, path, ...this.flags()] as [string, ...string[]];
    const output = this.#logFile === undefined ? 'pipe' : openSync(this.#logFile, 'w');
    const child = spawn(command, words, {
      stdio: ['ignore', output, output],
      env: { ...process.env, ...this.#env },
    });
    if (output !== 'pipe') closeSync(output);
    running.add(child);
    this.#child = child;
    this.#exited = undefined;
    this.#log = '';
    const append = (chunk: Buffer): void => {
      if (this.#log.length < LOG_CHARS_MAX) this.#log += chunk.toString('utf8');
    };
    child.stdout?.on('data', append);
    child.stderr?.on('data', append);
    this.#exit = new Promise((resolve, reject) => {
      child.on('error', reject);
      child.on('close', (code, signal) => {
        running.delete(child);
        this.#exited = { code, signal };
        resolve(this.#exited);
      });
    });
    this.#exit.catch(() => {});
  }

  /** Starts (or restarts, on the same data and ports) and waits until `/health` answers that the member is healthy. */
  async start(): Promise<void> {
    const began = performance.now();
    this.spawn();
    await this.waitReady();
    this.readyMs = performance.now() - began;
  }

  async waitReady(timeoutMs = this.#readyTimeoutMs): Promise<void> {
    const serves = (): Promise<boolean> => {
      if (this.#exited === undefined) return this.isHealthy();
      throw new Error(
        `${this.program} ended with ${describeExit(this.#exited)} before it served:\n${tail(this.log)}`,
      );
    };
    const details = (): string => `${this.program} does not serve:\n${tail(this.log)}`;
    await eventually(serves, { timeoutMs, pollMs: 15, details });
  }

  /**
   * etcd can serve for seconds before it has a cluster version. No member can join until then, and a single member that
   * adds a voter meanwhile loses the quorum to decide one.
   */
  async waitJoinable(): Promise<void> {
    if (this.program !== 'etcd') return;
    await eventually(async () => {
      const { body } = await httpGet(`${this.clientUrl}/version`, 3000, this.tls);
      return !body.includes('not_decided');
    });
  }

  async isHealthy(): Promise<boolean> {
    try {
      const response = await httpGet(`${this.clientUrl}/health`, 3000, this.tls);
      return response.status === 200 && response.body.includes('"health":"true"');
    } catch {
      return false;
    }
  }

  /** Sends a signal and waits for the end. */
  async stop(signal: NodeJS.Signals = 'SIGTERM', timeoutMs = WAIT_TIMEOUT_MS): Promise<ExitStatus> {
    const child = this.#child;
    if (child === undefined || this.#exit === undefined) throw new Error('the member was never started');
    if (this.#exited !== undefined) return this.#exited;
    if (signal !== 'SIGKILL' && this.#lacksSignalHandler) {
      // The signal is sent in any case, because a process that runs on would keep the tests from ending.
      await eventually(() => !this.#lacksSignalHandler, timeoutMs).catch(() => {});
    }
    child.kill(signal);
    return this.waitExit(timeoutMs);
  }

  /**
   * etcd can serve before it handles signals, and SIGTERM then kills it without a commit of its database. It notifies the
   * init daemon once the handler is installed. Quoin's log and the default log of etcd 3.4 do not match.
   */
  get #lacksSignalHandler(): boolean {
    const { log, isRunning } = this;
    return isRunning && ETCD_IS_READY.test(log) && !log.includes('notifying init daemon');
  }

  async kill9(): Promise<void> {
    await this.stop('SIGKILL');
  }

  /** Stops the process's clock: it keeps its connections and answers nothing. */
  pause(): void {
    this.#child!.kill('SIGSTOP');
  }

  resume(): void {
    this.#child!.kill('SIGCONT');
  }

  /** Waits until the process has ended by itself. */
  async waitExit(timeoutMs = WAIT_TIMEOUT_MS): Promise<ExitStatus> {
    let timer: NodeJS.Timeout | undefined;
    const late = new Promise<never>((_, reject) => {
      timer = setTimeout(() => {
        reject(new Error(`${this.program} has not ended after ${timeoutMs} ms:\n${tail(this.log)}`));
        // The test's own process would wait for it for ever.
        this.#child?.kill('SIGKILL');
      }, timeoutMs);
    });
    try {
      return await Promise.race([this.#exit!, late]);
    } finally {
      clearTimeout(timer);
    }
  }
}

export function describeExit(exit: ExitStatus): string {
  return exit.signal === null ? `exit code ${exit.code}` : `signal ${exit.signal}`;
}

function tail(log: string): string {
  return log.slice(-3000);
}
