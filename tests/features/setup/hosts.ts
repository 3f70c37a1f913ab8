/** Hosts that `quoin init` and `quoin join` set up, on one machine. */
import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import {
  type CommandOptions,
  eventually,
  freeBasePort,
  REPOSITORY_ROOT,
  runCommand,
  tempDir,
  WAIT_TIMEOUT_MS,
} from '../../support/harness/index.ts';

const FAST = 'heartbeat-interval: 50\nelection-timeout: 500\nbcrypt-cost: 4\n';

export const run = (tool: string, words: readonly string[], options?: CommandOptions) =>
  runCommand(join(REPOSITORY_ROOT, 'bin', tool), words, options);

export async function output(tool: string, words: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await run(tool, words);
  assert.equal(code, 0, stdout + stderr);
  return stdout;
}

export class SetupHost {
  readonly name: string;
  readonly folder = tempDir('host');
  readonly dataDir = join(this.folder, 'data');
  readonly file = join(this.folder, 'etc/cluster.quoin');
  readonly config = join(this.folder, 'etc/quoin.yml');
  readonly address: string;
  log = '';
  process: ChildProcess | undefined;

  /** Returns a host for each letter. Their members are killed when the test ends. */
  static async prepare(t: TestContext, names: string): Promise<SetupHost[]> {
    const base = await freeBasePort();
    const hosts = [...names].map((name, at) => new SetupHost(name, base + 3 * at));
    t.after(() => Promise.all(hosts.map((host) => host.kill())));
    return hosts;
  }

  constructor(name: string, port: number) {
    this.name = name;
    this.address = `127.0.0.1:${port}`;
  }

  /** A later flag replaces an earlier one, except `--address`. */
  words(command: 'init' | 'join', ...more: string[]): string[] {
    const address = more.some((word) => word.startsWith('--address')) ? [] : [`--address=${this.address}`];
    return [
      command,
      ...address,
      `--name=${this.name}`,
      `--config-dir=${this.folder}/etc`,
      `--data-dir=${this.dataDir}`,
      ...more,
    ];
  }

  async init(...more: string[]): Promise<void> {
    await output('quoin', this.words('init', ...more));
    await this.start().voters(this.name);
  }

  async join(other: SetupHost, ...more: string[]): Promise<void> {
    await output('quoin', this.words('join', `--cluster-file=${other.file}`, ...more));
    this.start();
  }

  /** Resolves with the error of a command that must fail. */
  async refusal(command: 'init' | 'join', ...more: string[]): Promise<string> {
    const { code, stdout, stderr } = await run('quoin', this.words(command, ...more));
    assert.ok(code === 1 || code === 2, stdout + stderr);
    return stderr;
  }

  start(): this {
    const { config } = this;
    if (!readFileSync(config, 'utf8').includes(FAST)) appendFileSync(config, FAST);
    this.log = '';
    this.process = spawn(join(REPOSITORY_ROOT, 'bin/quoin'), [`--config-file=${config}`], {
      stdio: ['ignore', 'ignore', 'pipe'],
    });
    this.process.stderr!.on('data', (chunk) => (this.log += chunk));
    return this;
  }

  rotate(step: string, ...more: string[]) {
    return run('quoin', ['rotate', step, `--config-dir=${this.folder}/etc`, ...more], {
      timeoutMs: WAIT_TIMEOUT_MS,
    });
  }

  async kill(signal: NodeJS.Signals = 'SIGKILL'): Promise<void> {
    if (this.process?.exitCode !== null || this.process.signalCode !== null) return;
    this.process.kill(signal);
    await once(this.process, 'exit');
  }

  ctl(...words: string[]): Promise<string> {
    return output('quoinctl', [
      `--cluster-file=${this.file}`,
      `--endpoints=https://${this.address}`,
      ...words,
    ]);
  }

  /** Waits until this member serves, and lists exactly the voters with these letters. */
  voters(names: string): Promise<void> {
    const check = async (): Promise<void> => {
      const rows = (await this.ctl('member', 'list'))
        .trim()
        .split('\n')
        .map((line) => line.split(', '));
      assert.deepEqual(rows.map((row) => row.at(-1) === 'false' && row[2]).sort(), [...names]);
    };
    return eventually(check, { pollMs: 500 }).catch((error: Error) =>
      assert.fail(`${error.message}\n${this.log.slice(-3000)}`),
    );
  }

  logs(pattern: RegExp): Promise<void> {
    return eventually(() => assert.match(this.log, pattern));
  }
}

/** Takes a step of a rotation on each host in turn. Resolves with the output of the last. */
export async function rotateAll(
  hosts: readonly SetupHost[],
  step: string,
  ...more: string[]
): Promise<string> {
  let text = '';
  for (const host of hosts) {
    const { code, stdout, stderr } = await host.rotate(step, ...more);
    assert.equal(code, 0, stdout + stderr);
    text = stdout;
  }
  return text;
}
