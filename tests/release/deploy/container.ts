/** Runs an unpacked image under runc: read-only, without capabilities, and with a memory limit. */
import { type ChildProcess, spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { chownSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { RunConfig } from '../../../scripts/release/oci.ts';
import { type CommandResult, runCommand, tempDir } from '../../support/harness/index.ts';

export const MEMORY_BYTES = 256 * 1024 * 1024;

const COMMAND_MS_MAX = 120_000;

export interface ContainerOptions {
  readonly root: string;
  readonly config: RunConfig;
  readonly args?: readonly string[];
  readonly env?: readonly string[];
  /** Host paths by their places in the container. */
  readonly mounts?: Readonly<Record<string, string>>;
  /** The default is a new network. */
  readonly network?: 'host' | { readonly ofProcess: number };
}

/** A folder that belongs to the image's user, as a new volume does. */
export function newVolume(): string {
  const folder = tempDir('volume');
  chownSync(folder, 1001, 1001);
  return folder;
}

function specOf({
  root,
  config,
  args = config.Cmd,
  env = [],
  mounts = {},
  network,
}: ContainerOptions): object {
  const [uid, gid] = config.User.split(':').map(Number);
  const ownNetwork = {
    type: 'network',
    ...(typeof network === 'object' && { path: `/proc/${network.ofProcess}/ns/net` }),
  };
  return {
    ociVersion: '1.0.2',
    root: { path: root, readonly: true },
    process: {
      user: { uid, gid },
      args: [...(config.Entrypoint ?? []), ...args],
      env: [...config.Env, ...env],
      cwd: config.WorkingDir,
      noNewPrivileges: true,
      capabilities: {},
    },
    mounts: [
      { destination: '/proc', type: 'proc', source: 'proc' },
      { destination: '/dev', type: 'tmpfs', source: 'tmpfs', options: ['mode=755'] },
      { destination: '/sys/fs/cgroup', type: 'cgroup', source: 'cgroup', options: ['ro'] },
      ...Object.entries(mounts).map(([destination, source]) => ({ destination, source, options: ['bind'] })),
    ],
    linux: {
      namespaces: [
        ...['pid', 'mount', 'ipc', 'uts', 'cgroup'].map((type) => ({ type })),
        ...(network === 'host' ? [] : [ownNetwork]),
      ],
      resources: { memory: { limit: MEMORY_BYTES } },
    },
  };
}

export class Container {
  readonly #id = `quoin-test-${randomUUID()}`;
  readonly #state = `--root=${tempDir('runc')}`;
  readonly #child: ChildProcess;
  /** Resolves with the exit code. */
  readonly ended: Promise<number>;
  log = '';

  constructor(options: ContainerOptions) {
    const bundle = tempDir('bundle');
    writeFileSync(join(bundle, 'config.json'), JSON.stringify(specOf(options)));
    this.#child = spawn('runc', [this.#state, 'run', `--bundle=${bundle}`, this.#id], {
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    for (const stream of [this.#child.stdout!, this.#child.stderr!])
      stream.on('data', (text) => (this.log += text));
    this.ended = once(this.#child, 'close').then(([code]) => code as number);
  }

  #runc(...words: string[]): Promise<CommandResult> {
    return runCommand('runc', [this.#state, ...words], { timeoutMs: COMMAND_MS_MAX });
  }

  /** Rejects with the container's log unless the command succeeds. */
  async exec(...words: string[]): Promise<string> {
    const { code, stdout, stderr } = await this.#runc('exec', this.#id, ...words);
    if (code !== 0) throw new Error(`${words.join(' ')}: ${stderr}\n${this.log.slice(-3000)}`);
    return stdout.trim();
  }

  /** Rejects until the container runs. */
  async pid(): Promise<number> {
    const { pid, status } = JSON.parse((await this.#runc('state', this.#id)).stdout);
    if (status !== 'running') throw new Error(`the container is ${status}`);
    return pid;
  }

  async stop(signal = 'KILL'): Promise<number> {
    if (this.#child.exitCode === null && (await this.#runc('kill', this.#id, signal)).code !== 0) {
      await this.#runc('delete', '--force', this.#id);
    }
    return this.ended;
  }
}

/** Returns why this machine cannot run containers, if so. The probe is the C library's loader, which needs no other file. */
export async function containerProblem(root: string): Promise<string | undefined> {
  if (process.getuid?.() !== 0) return 'containers need root';
  const config = {
    User: '1001:1001',
    Env: [],
    WorkingDir: '/',
    Cmd: ['/usr/lib/ld-linux-x86-64.so.2', '--version'],
  };
  const probe = new Container({ root, config });
  return (await probe.ended) === 0
    ? undefined
    : `this machine does not allow containers: ${probe.log.trim()}`;
}
