/** `quoin gateway` or `quoin grpc-proxy` as a process of its own, which is killed when the test process exits. */
import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { connect } from 'node:net';
import { eventually, findServer, freePort, type MemberOptions } from '../../support/harness/index.ts';

export type ProxyKind = 'gateway' | 'grpc-proxy';

type ProxyOptions = Pick<MemberOptions, 'path' | 'env' | 'launcher'> & { readonly port?: number };

const running = new Set<ChildProcess>();

process.on('exit', () => {
  for (const child of running) child.kill('SIGKILL');
});

export class ProxyProcess {
  readonly kind: ProxyKind;
  readonly port: number;
  readonly #flags: readonly string[];
  readonly #options: ProxyOptions;
  #child: ChildProcess | undefined;
  #ended: Promise<string> | undefined;
  /** Its output since the last start. */
  log = '';

  private constructor(kind: ProxyKind, port: number, flags: readonly string[], options: ProxyOptions) {
    this.#options = options;
    this.kind = kind;
    this.port = port;
    this.#flags = flags;
  }

  /** Resolves once it takes connections. */
  static async launch(
    kind: ProxyKind,
    flags: readonly string[],
    options: ProxyOptions = {},
  ): Promise<ProxyProcess> {
    const proxy = new ProxyProcess(kind, options.port ?? (await freePort()), flags, options);
    await proxy.start();
    return proxy;
  }

  get endpoint(): string {
    return `127.0.0.1:${this.port}`;
  }

  get pid(): number {
    return this.#child?.pid ?? 0;
  }

  get isRunning(): boolean {
    return this.#child !== undefined && running.has(this.#child);
  }

  async start(): Promise<void> {
    const words = [this.kind, 'start', `--listen-addr=${this.endpoint}`, ...this.#flags];
    const { path = findServer('quoin')!, env, launcher = [] } = this.#options;
    const [command, ...rest] = [...launcher, path, ...words];
    const child = spawn(command!, rest, {
      env: { ...process.env, ...env },
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    running.add(child);
    this.#child = child;
    this.log = '';
    const append = (chunk: Buffer): void => void (this.log += chunk.toString('utf8'));
    child.stdout.on('data', append);
    child.stderr.on('data', append);
    this.#ended = new Promise((resolve) => {
      child.on('close', (code, signal) => {
        running.delete(child);
        resolve(signal ?? String(code));
      });
    });
    const details = (): string => `the ${this.kind} is not up:\n${this.log}`;
    const listens = () => (this.isRunning ? takesConnections(this.port) : assert.fail(details()));
    await eventually(listens, { pollMs: 15, details });
  }

  /** Sends a signal and waits for the end; gives the signal or the exit code by which it ended. */
  async stop(signal: NodeJS.Signals = 'SIGTERM'): Promise<string> {
    this.#child?.kill(signal);
    return (await this.#ended) ?? '';
  }
}

function takesConnections(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(port, '127.0.0.1', () => {
      socket.destroy();
      resolve(true);
    });
    socket.once('error', () => resolve(false));
  });
}
