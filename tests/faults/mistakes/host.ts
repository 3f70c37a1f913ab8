/** One machine of a schedule: its name, ports and volume, the settings in its unit file, and the process that runs on it. */
import { httpGet, MemberProcess, type Program } from '../../support/harness/index.ts';
import { ELECTION_MS, holdsWithin, noteStart, stretched } from './pace.ts';

const START_MS_MAX = 15_000;
const REQUEST_MS_MAX = 3000;

export interface HostOptions {
  readonly program: Program;
  readonly path: string;
  readonly name: string;
  readonly dataDir: string;
  readonly clientPort: number;
  readonly peerPort: number;
}

export type Settings = Readonly<Record<string, string | number | boolean | undefined>>;

export class Host {
  readonly options: HostOptions;
  /** The right flags. etcd gets none of the autopilot's. */
  settings: Settings = {};
  /** Flags that are wrong, until the schedule puts them right. */
  mistakes: Settings = {};
  /** True for a member that has left the cluster's history. Clients avoid it, and in the end it is switched off. */
  isOutcast = false;
  #process: MemberProcess | undefined;
  #earlierLogs = '';

  constructor(options: HostOptions) {
    this.options = options;
  }

  get name(): string {
    return this.options.name;
  }

  get dataDir(): string {
    return this.options.dataDir;
  }

  get peerUrl(): string {
    return `http://127.0.0.1:${this.options.peerPort}`;
  }

  get clientUrl(): string {
    return `http://127.0.0.1:${this.options.clientPort}`;
  }

  get isRunning(): boolean {
    return this.#process?.isRunning === true;
  }

  /** Of the last start. */
  get log(): string {
    return this.#process?.log ?? '';
  }

  get allLogs(): string {
    return `${this.#earlierLogs}=== ${this.#process?.flags().join(' ')}\n${this.log}`;
  }

  /** Resolves when the process responds or has ended, so that a slow start does not shorten what follows. */
  async start(): Promise<void> {
    if (this.isRunning) return;
    const { program, clientPort, peerPort } = this.options;
    const timing = { 'election-timeout': ELECTION_MS, 'heartbeat-interval': ELECTION_MS / 5 };
    const flags = Object.entries({ ...timing, ...this.settings, ...this.mistakes })
      .filter(
        ([name, value]) => value !== undefined && (program === 'quoin' || !name.startsWith('autopilot')),
      )
      .map(([name, value]) => `--${name}=${value}`);
    if (this.#process !== undefined) this.#earlierLogs = this.allLogs;
    this.#process = new MemberProcess(program, { ...this.options, flags }, clientPort, peerPort);
    this.#process.spawn();
    const began = Date.now();
    const responds = (): Promise<boolean> =>
      httpGet(`${this.peerUrl}/version`, REQUEST_MS_MAX).then(
        () => true,
        () => !this.isRunning,
      );
    await holdsWithin(START_MS_MAX, responds);
    if (program === 'quoin') noteStart(Date.now() - began);
  }

  /** Like systemd, it kills a process that takes too long. */
  async stop(signal: NodeJS.Signals = 'SIGKILL'): Promise<void> {
    await this.#process?.stop(signal, stretched(8000)).catch(() => this.#process?.kill9());
  }

  /** The JSON of a successful response of the gateway, or undefined. */
  async call<T>(path: string, body: object): Promise<T | undefined> {
    if (!this.isRunning) return undefined;
    try {
      const request = {
        method: 'POST',
        body: JSON.stringify(body),
        signal: AbortSignal.timeout(stretched(REQUEST_MS_MAX)),
      };
      const response = await fetch(`${this.clientUrl}/v3/${path}`, request);
      const json = (await response.json()) as T;
      return response.ok ? json : undefined;
    } catch {
      return undefined;
    }
  }

  async put(key: string, value: string): Promise<boolean> {
    return (await this.call('kv/put', { key: btoa(key), value: btoa(value) })) !== undefined;
  }

  /** All keys and values by a linearizable read, or undefined. */
  async read(): Promise<Map<string, string> | undefined> {
    const all = { key: btoa('\0'), range_end: btoa('\0') };
    const response = await this.call<{ kvs?: { key: string; value?: string }[] }>('kv/range', all);
    return response && new Map((response.kvs ?? []).map(({ key, value = '' }) => [atob(key), atob(value)]));
  }
}
