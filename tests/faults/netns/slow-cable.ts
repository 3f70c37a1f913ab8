/**
 * A cable that is long, or loses packets: two network devices, and a program of VDE between them that holds each packet
 * for a while. (The kernel's own way, netem, is missing in many of the machines that tests run on.)
 */
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { join } from 'node:path';
import { findInPath, removeDir, tempDir } from '../../support/harness/index.ts';

export interface CableOptions {
  /** In each direction. */
  readonly delayMs: number;
  /** Of a hundred packets, in each direction. */
  readonly lossPercent: number;
}

/** Why there can be no such cable here; undefined if there can. */
export function whyNoSlowCable(): string | undefined {
  const missing = ['vde_switch', 'wirefilter'].filter((name) => findInPath(name) === undefined);
  return missing.length === 0 ? undefined : `${missing.join(' and ')} of VDE are not installed`;
}

function ip(...args: readonly string[]): void {
  execFileSync('ip', [...args], { stdio: ['ignore', 'ignore', 'pipe'] });
}

export class SlowCable {
  /** Of the near bridge. */
  readonly #name: string;
  readonly #devices: readonly string[];
  readonly #folder = tempDir('cable');
  readonly #programs: ChildProcess[] = [];

  private constructor(name: string) {
    this.#name = name;
    this.#devices = [`${name}n`, `${name}f`];
  }

  /** Leads from a bridge of its own, called `name`, to the bridge `hub`. */
  static async lay(name: string, hub: string, options: CableOptions): Promise<SlowCable> {
    const cable = new SlowCable(name);
    const [near, far] = cable.#devices as [string, string];
    ip('link', 'add', name, 'type', 'bridge');
    ip('link', 'set', name, 'up');
    for (const [device, bridge] of [
      [near, name],
      [far, hub],
    ] as const) {
      ip('tuntap', 'add', 'dev', device, 'mode', 'tap');
      ip('link', 'set', device, 'master', bridge, 'up');
    }
    const socket = join(cable.#folder, 'switch');
    await cable.#run('vde_switch', ['--hub', '--tap', near, '--sock', socket]);
    const { delayMs, lossPercent } = options;
    const ends = `${socket}:tap://${far}`;
    await cable.#run('wirefilter', ['-v', ends, '-d', `${delayMs}`, '-l', `${lossPercent}`]);
    return cable;
  }

  /** They end with us, as their input ends then. */
  async #run(program: string, args: readonly string[]): Promise<void> {
    const child = spawn(program, [...args], { stdio: ['pipe', 'ignore', 'ignore'] });
    this.#programs.push(child);
    await new Promise((resolve) => setTimeout(resolve, 300));
    if (child.exitCode !== null) throw new Error(`${program} ends with status ${child.exitCode}`);
  }

  remove(): void {
    for (const program of this.#programs.reverse()) program.kill('SIGKILL');
    for (const device of [this.#name, ...this.#devices]) {
      try {
        ip('link', 'del', device);
      } catch {
        // Gone with its program.
      }
    }
    removeDir(this.#folder);
  }
}
