/** Runs the commands of "How it works" on the members of `npm run cluster`. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { Controls } from '../../../scripts/cluster/controls.ts';
import { LocalMember } from '../../../scripts/cluster/local-member.ts';
import { readLogLine } from '../../../scripts/cluster/log-line.ts';
import { addressesOf, flagsOf, readOptions } from '../../../scripts/cluster/options.ts';
import {
  eventually,
  freeBasePort,
  get,
  RawClient,
  REPOSITORY_ROOT,
  removeDir,
  runCommand,
  skipWithoutServer,
  tempDir,
} from '../../support/harness/index.ts';

const DEFAULT_PORT = 2379;
const SOLO_PORT = 2479;
const KEYS = '# keys: ';
const INTERRUPT = '^C\n';
const PATIENCE = { timeoutMs: 60_000 };

function blocksOf(page: string, language: string): string[] {
  const text = readFileSync(join(REPOSITORY_ROOT, 'docs/concepts', page), 'utf8');
  return Array.from(text.matchAll(new RegExp(`\`\`\`${language}\n(.*?)\`\`\``, 'gs')), ([, block]) => block!);
}

/** Each step is a line of keys, or a command with its output, in which `…` stands for any text. */
const stepsOf = (page: string): string[] =>
  blocksOf(page, 'console').flatMap((block) => block.split(/^(?=[$#] )/m));

/** Moves the page's ports, of which `first` is the lowest, to `base` and above. */
const moved = (text: string, first: number, base: number): string =>
  text.replace(/(?<=127\.0\.0\.1:)\d+/g, (port) => String(base + Number(port) - first));

class Cluster {
  readonly #members: LocalMember[];
  readonly #serving = new Map<LocalMember, string>();
  readonly #controls: Controls;

  constructor(basePort: number) {
    const options = readOptions([`--data-dir=${tempDir('how-it-works')}`, `--base-port=${basePort}`]);
    this.#members = addressesOf(options).map((address) => {
      const command = [process.execPath, join(REPOSITORY_ROOT, 'bin/quoin'), ...flagsOf(address, options)];
      const member: LocalMember = new LocalMember(address.name, command, {
        onLine: (line) =>
          readLogLine(line).serves && this.#serving.set(member, new URL(address.clientUrl).host),
        onExit: () => this.#serving.delete(member),
      });
      return member;
    });
    this.#controls = new Controls(this.#members, { say: () => {}, roleOf: () => '', quit: () => {} });
  }

  /** A person is slow enough for the members to start, to exit and to catch up. */
  async press(keys: readonly string[]): Promise<void> {
    if (this.#serving.size > 1) for (const host of this.#serving.values()) await caughtUp(host);
    const running = () => this.#members.filter(({ state }) => state === 'running').length;
    for (const key of keys) {
      const before = running();
      this.#controls.press(key);
      if (key === 'k') await eventually(() => running() < before, PATIENCE);
    }
    await eventually(() => this.#serving.size === running(), PATIENCE);
  }

  async stop(): Promise<void> {
    await Promise.all(this.#members.map((member) => member.stop(0)));
  }
}

async function caughtUp(host: string): Promise<void> {
  const client = new RawClient(host);
  const responds = () =>
    get(client, 'colour').then(
      () => true,
      () => false,
    );
  await eventually(responds, PATIENCE).finally(() => client.close());
}

/** Returns the output once the command has ended, or, if `until` is given, once it has printed that. */
async function run(command: string, until: string | undefined): Promise<string> {
  const shell = spawn('sh', ['-c', `exec ${command} 2>&1`], {
    cwd: REPOSITORY_ROOT,
    timeout: PATIENCE.timeoutMs,
  });
  let output = '';
  shell.stdout.on('data', (chunk: Buffer) => {
    output += chunk.toString();
    if (output === until) shell.kill();
  });
  await once(shell, 'close');
  return output;
}

async function check(step: string, basePort: number): Promise<void> {
  const [, typed, printed] = /^\$ (.*?)\n(.*)$/s.exec(step)!;
  const command = typed!.replace(
    /bin\/quoinctl(?: --endpoints=127\.0\.0\.1:(\d+))?/g,
    (_, port = DEFAULT_PORT) =>
      `bin/quoinctl --endpoints=127.0.0.1:${basePort + Number(port) - DEFAULT_PORT}`,
  );
  const expected = printed!.replace(INTERRUPT, '');
  const pattern = new RegExp(`^${expected.replaceAll('…', '.*')}$`, 's');
  let output = '';
  const matches = async (): Promise<boolean> => {
    output = await run(command, printed!.endsWith(INTERRUPT) ? expected : undefined);
    // On a busy machine a lease may expire late, so reads are retried.
    return pattern.test(output) || !command.includes(' get ');
  };
  await eventually(matches, { ...PATIENCE, details: () => `${step}printed: ${output}` });
  assert.match(output, pattern, `${step}printed: ${output}`);
}

/** The four benchmarks, with a hundredth of their requests. */
async function checkBenchmarks(basePort: number): Promise<void> {
  const script = moved(blocksOf('how-it-works.md', 'sh')[0]!, DEFAULT_PORT, basePort).replace(/00$/gm, '');
  const { code, stdout, stderr } = await runCommand('sh', ['-ec', script], {
    cwd: REPOSITORY_ROOT,
    timeoutMs: 180_000,
  });
  assert.equal(code, 0, stderr);
  assert.equal(stdout.match(/Requests\/sec/g)?.length, 4, stdout);
  assert.doesNotMatch(stdout, /Error/);
}

test('both languages have the same commands', () => {
  for (const language of ['console', 'sh', 'yaml'])
    assert.deepEqual(blocksOf('how-it-works.zh-CN.md', language), blocksOf('how-it-works.md', language));
});

test('the commands print what the page shows', { skip: skipWithoutServer('quoin') }, async () => {
  const steps = stepsOf('how-it-works.md');
  assert.ok(steps.length > 10);
  const basePort = await freeBasePort();
  const cluster = new Cluster(basePort);
  try {
    await cluster.press([...'1r2r3r']);
    for (const step of steps) {
      if (step.startsWith(KEYS)) await cluster.press(step.slice(KEYS.length).trim().split(' '));
      else await check(step, basePort);
    }
    await cluster.press([]);
    await checkBenchmarks(basePort);
  } finally {
    await cluster.stop();
  }
});

test('the configuration file starts a member with TLS', { skip: skipWithoutServer('quoin') }, async () => {
  const [folder, basePort] = [tempDir('how-it-works'), await freeBasePort()];
  const [file, command] = [blocksOf('how-it-works.md', 'yaml')[0]!, blocksOf('how-it-works.md', 'sh')[1]!];
  writeFileSync(join(folder, 'solo.yaml'), moved(file, SOLO_PORT, basePort));
  const program = [join(REPOSITORY_ROOT, 'bin/quoin'), '--config-file', 'solo.yaml'];
  const member = spawn(process.execPath, program, { cwd: folder, stdio: ['ignore', 'ignore', 'pipe'] });
  const closed = once(member, 'close');
  let log = '';
  member.stderr.on('data', (chunk: Buffer) => {
    log += chunk.toString();
  });
  try {
    const puts = async () => (await run(moved(command.trim(), SOLO_PORT, basePort), undefined)) === 'OK\n';
    await eventually(puts, { ...PATIENCE, details: () => log });
  } finally {
    member.kill('SIGKILL');
    await closed;
    removeDir(folder);
  }
});
