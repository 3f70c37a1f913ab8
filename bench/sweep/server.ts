/** A member or a proxy of one contender, with a client. */
import { join } from 'node:path';
import { connectForLoad } from '../../src/programs/cmd/bench-connect.ts';
import {
  eventually,
  type MemberOptions,
  MemberProcess,
  removeDir,
  tempDir,
} from '../../tests/support/harness/index.ts';
import type { Program } from '../steady/programs.ts';
import { Client } from './client.ts';
import { processCpuMs } from './cpu-time.ts';
import { flags } from './flags.ts';

/** For a start, a round, or the preparation of a row. */
export const TIMEOUT_MS = 90_000 * Math.max(1, flags.scale);

export class Server {
  static readonly #all = new Set<Server>();
  readonly program: Program;
  /** For its data, and for the files of the tools. */
  readonly folder: string;
  readonly process: MemberProcess;
  /** Each start replaces it. */
  client!: Client;

  private constructor(program: Program, folder: string, process: MemberProcess) {
    this.program = program;
    this.folder = folder;
    this.process = process;
    Server.#all.add(this);
  }

  /** Starts nothing. */
  static async prepare(program: Program, options: MemberOptions = {}): Promise<Server> {
    const folder = tempDir('sweep');
    const process = await MemberProcess.prepare(program.name === 'etcd' ? 'etcd' : 'quoin', {
      ...options,
      path: program.path,
      dataDir: join(folder, 'data'),
      logFile: join(folder, 'log'),
      flags: ['--log-level=error', ...(options.flags ?? [])],
    });
    return new Server(program, folder, process);
  }

  static async discardAll(): Promise<void> {
    for (const server of Server.#all) await server.discard();
  }

  async connect(): Promise<Client> {
    const { clientPort: port, tls } = this.process;
    const files = tls && {
      caFile: tls.ca!,
      certFile: tls.cert ?? '',
      keyFile: tls.key ?? '',
      skipVerify: false,
    };
    return new Client(await connectForLoad({ host: '127.0.0.1', port }, files));
  }

  /** Resolves as soon as `probe` succeeds. */
  async start(probe: (client: Client) => Promise<unknown> = (client) => client.revision()): Promise<void> {
    this.process.spawn();
    const isServing = async (): Promise<boolean> => {
      if (!this.process.isRunning) throw new Error(`it has ended: ${this.process.log.slice(-500)}`);
      try {
        this.client?.close();
        this.client = await this.connect();
        await probe(this.client);
        return true;
      } catch {
        return false;
      }
    };
    await eventually(isServing, { timeoutMs: TIMEOUT_MS, pollMs: 10, details: () => this.process.log });
  }

  async stop(signal: NodeJS.Signals): Promise<void> {
    this.client?.close();
    if (this.process.isRunning) await this.process.stop(signal, TIMEOUT_MS);
  }

  async discard(): Promise<void> {
    await this.stop('SIGKILL');
    removeDir(this.folder);
    Server.#all.delete(this);
  }

  /** Since its last start, and 0 while it is stopped. */
  cpuMs(): number {
    return this.process.isRunning ? processCpuMs(this.process.pid) : 0;
  }
}
