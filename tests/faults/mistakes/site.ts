/** The three members of one program that a schedule is played against, and a writer that remembers what they acknowledge. */
import { closeSync, existsSync, openSync, readdirSync, readSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { freePort, type Program, removeDir, runCommand, tempDir } from '../../support/harness/index.ts';
import { Host } from './host.ts';
import { ELECTION_MS, holdsWithin } from './pace.ts';

export const NAMES = ['a', 'b', 'c'] as const;
/** The first value of a key that is overwritten at once. */
export const OVERWRITTEN_VALUE = 'value-that-is-overwritten;';
export const FOREIGN_KEY = 'foreign';

const WRITES_PER_BATCH = 5;
const FOUNDING_MS_MAX = 90_000;
/** For a batch while a majority runs. Later writes are not attempted, since the cluster may be down for good. */
const BATCH_MS_MAX = 16 * ELECTION_MS;
/** The rest of a file is preallocated: a schedule writes a few kilobytes. */
const READ_BYTES_MAX = 4 * 1024 * 1024;

/** Hundreds of schedules would use up the harness's range. */
const sparePorts: number[] = [];

export const valueFor = (key: string): string => `value-of-${key};`;
export const listOf = (hosts: readonly Pick<Host, 'name' | 'peerUrl'>[]): string =>
  hosts.map(({ name, peerUrl }) => `${name}=${peerUrl}`).join();

export class Site {
  readonly program: Program;
  readonly folder = tempDir('mistakes');
  readonly sizeFile = join(this.folder, 'size');
  readonly members: Host[] = [];
  /** Clones, and the members of other clusters. */
  readonly strangers: Host[] = [];
  readonly acknowledged: string[] = [];
  /** The members that are not to be started during the next event. */
  readonly down = new Set<Host>();
  readonly #path: string;
  readonly #ports: number[] = [];

  /** `path` is the server's executable. Its tools are beside it. */
  constructor(program: Program, path: string) {
    this.program = program;
    this.#path = path;
  }

  /** The members that clients use. */
  get rightful(): Host[] {
    return this.members.filter((member) => !member.isOutcast);
  }

  async found(snapshotCount: number | undefined): Promise<void> {
    for (const name of NAMES) this.members.push(await this.newHost(name));
    writeFileSync(this.sizeFile, '3');
    for (const member of this.members) {
      member.settings = {
        'initial-cluster': listOf(this.members),
        'snapshot-count': snapshotCount,
        autopilot: true,
        'autopilot-size-file': this.sizeFile,
      };
    }
    await this.start();
    for (const member of this.members) {
      if (!(await holdsWithin(FOUNDING_MS_MAX, () => member.put('scratch', OVERWRITTEN_VALUE))))
        throw new Error(`${this.program} does not start:\n${member.log.slice(-2000)}`);
    }
    await this.scribble(this.members, 30);
    await this.write('first');
  }

  async newPort(): Promise<number> {
    const port = sparePorts.shift() ?? (await freePort());
    this.#ports.push(port);
    return port;
  }

  async newHost(name: string): Promise<Host> {
    const [clientPort, peerPort] = [await this.newPort(), await this.newPort()];
    const dataDir = join(this.folder, `${name}-${peerPort}`);
    return new Host({ program: this.program, path: this.#path, name, dataDir, clientPort, peerPort });
  }

  /** Also starts those that have ended by themselves, as a service manager does. */
  async start(hosts: readonly Host[] = this.members): Promise<void> {
    await Promise.all(hosts.filter((host) => !this.down.has(host)).map((host) => host.start()));
  }

  async stop(hosts: readonly Host[], signal?: NodeJS.Signals): Promise<void> {
    await Promise.all(hosts.map((host) => host.stop(signal)));
  }

  /** Both programs are given the same keys, so that their fates can be compared. */
  async write(batch: string): Promise<void> {
    for (let count = 0; count < WRITES_PER_BATCH; count++) {
      const key = `${batch}/${count}`;
      const hasMajority = this.members.filter((member) => member.isRunning).length > 1;
      const put = (): Promise<boolean> => putOnAny(this.rightful, key, valueFor(key));
      if (!(await holdsWithin(hasMajority ? BATCH_MS_MAX : 0, put))) return;
      this.acknowledged.push(key);
    }
  }

  /** Writes that nobody needs, which only make the log longer. */
  async scribble(hosts: readonly Host[], count: number): Promise<void> {
    const put = (): Promise<boolean> => putOnAny(hosts, 'scratch', 'anything');
    if (await holdsWithin(BATCH_MS_MAX, put)) await Promise.all(Array.from({ length: count }, put));
  }

  toolPath(kind: 'ctl' | 'utl'): string {
    return join(dirname(this.#path), `${this.program}${kind}`);
  }

  /** Replaces the data of a stopped member, as OPERATING.md says. */
  async restore(member: Host, snapshot: string): Promise<void> {
    rmSync(member.dataDir, { recursive: true, force: true });
    const flags = [
      `--name=${member.name}`,
      `--data-dir=${member.dataDir}`,
      `--initial-cluster=${listOf(this.members)}`,
    ];
    const words = [
      'snapshot',
      'restore',
      snapshot,
      ...flags,
      `--initial-advertise-peer-urls=${member.peerUrl}`,
    ];
    const { code, stderr } = await runCommand(this.toolPath('utl'), words, { timeoutMs: 120_000 });
    if (code !== 0) throw new Error(`${this.program} cannot restore its snapshot: ${stderr}`);
  }

  /** The acknowledged writes whose values are in any file of a member, also in copies. The members are stopped. */
  keysOnDisk(): Set<string> {
    const contents = this.members.flatMap(({ dataDir }) => filesBelow(dataDir).map(startOf));
    return new Set(
      this.acknowledged.filter((key) => contents.some((content) => content.includes(valueFor(key)))),
    );
  }

  async close(): Promise<void> {
    await this.stop([...this.members, ...this.strangers]);
    sparePorts.push(...this.#ports);
    removeDir(this.folder);
  }
}

/** One member after the other, so that no write is applied twice unless a response was lost. */
async function putOnAny(hosts: readonly Host[], key: string, value: string): Promise<boolean> {
  for (const host of hosts) if (await host.put(key, value)) return true;
  return false;
}

export function filesBelow(folder: string): string[] {
  if (!existsSync(folder)) return [];
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) =>
    entry.isDirectory() ? filesBelow(join(folder, entry.name)) : [join(folder, entry.name)],
  );
}

export function startOf(path: string): Buffer {
  const content = Buffer.allocUnsafe(READ_BYTES_MAX);
  const fd = openSync(path, 'r');
  try {
    return content.subarray(0, readSync(fd, content, 0, content.length, 0));
  } finally {
    closeSync(fd);
  }
}

/** `cp` keeps etcd's preallocated logs sparse. */
export async function copyVolume(from: string, to: string): Promise<void> {
  rmSync(to, { recursive: true, force: true });
  if (!existsSync(from)) return;
  const { code, stderr } = await runCommand('cp', ['-a', '--sparse=always', from, to], {
    timeoutMs: 120_000,
  });
  if (code !== 0) throw new Error(stderr);
}
