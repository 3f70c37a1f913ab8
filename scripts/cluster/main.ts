/**
 * A cluster of real processes on this machine, in one terminal: their output with the member's name in front, and a key
 * each to kill, pause, continue and start a member, to see what the others make of it. Without a terminal it just runs.
 */
import { join } from 'node:path';
import { printable } from '../../src/base/stdx/index.ts';
import { REPOSITORY_ROOT } from '../../tests/support/harness/index.ts';
import { Controls, KEYS_HELP } from './controls.ts';
import { LocalMember } from './local-member.ts';
import { type LogLine, readLogLine } from './log-line.ts';
import { MemberLines } from './member-lines.ts';
import {
  type Address,
  addressesOf,
  type ClusterOptions,
  flagsOf,
  OptionsError,
  readOptions,
  USAGE,
} from './options.ts';
import { Screen } from './screen.ts';

/** Longer than the time that a member gives its in-flight calls. */
const STOP_TIMEOUT_MS = 15_000;

const COLOURS = [36, 33, 35, 32, 34, 96, 93, 95, 92];
const usesColour = process.stdout.isTTY === true && !process.env['NO_COLOR'];

function paint(code: number, text: string): string {
  return usesColour ? `\u001b[${code}m${text}\u001b[0m` : text;
}

const screen = new Screen(process.stdout);
const hasFooter = process.stdout.isTTY === true && process.stdin.isTTY === true;

function say(text: string): void {
  screen.write(`${paint(1, text)}\n`);
}

class LocalCluster {
  readonly #options: ClusterOptions;
  readonly #addresses: readonly Address[];
  readonly #members: LocalMember[];
  readonly #roles = new Map<string, string>();
  readonly #served = new Set<string>();
  readonly #controls: Controls;
  /** A process of its own, so that the page outlives any member. */
  readonly #console: LocalMember;
  #consoleLine: string | undefined;
  /** Undefined if the whole log is shown. */
  #briefLines: MemberLines | undefined;
  #isQuitting = false;
  #hasNextSteps = false;

  constructor(options: ClusterOptions) {
    this.#options = options;
    this.#addresses = addressesOf(options);
    const program = [process.execPath, join(REPOSITORY_ROOT, 'bin', 'quoin')];
    this.#members = this.#addresses.map((address, i) => {
      const command = [...program, ...flagsOf(address, options)];
      return new LocalMember(address.name, command, {
        onLine: (line) => this.#onLine(i, readLogLine(line)),
        onExit: (how) => this.#onExit(address.name, how),
      });
    });
    const endpoints = `--endpoints=${this.#addresses.map(({ clientUrl }) => clientUrl).join(',')}`;
    const tool = [
      process.execPath,
      join(REPOSITORY_ROOT, 'bin', 'quoinctl'),
      'console',
      '--write',
      endpoints,
    ];
    const handlers = { onLine: (line: string) => this.#onConsoleLine(line), onExit: () => {} };
    // The tool refuses a flag whose environment variable is set.
    this.#console = new LocalMember('console', tool, handlers, {
      ETCDCTL_ENDPOINTS: '',
      QUOINCTL_ENDPOINTS: '',
    });
    this.#controls = new Controls(this.#members, {
      say,
      roleOf: (name) => this.#roles.get(name) ?? 'starting',
      quit: () => void this.quit(0),
    });
  }

  start(): void {
    for (const member of [...this.#members, this.#console]) member.start();
    // Kill the members however this program exits.
    process.on('exit', () => {
      for (const member of [...this.#members, this.#console]) member.kill();
    });
    for (const signal of ['SIGINT', 'SIGTERM'] as const) {
      process.on(signal, () => void this.quit(signal === 'SIGINT' ? 130 : 143));
    }
    const wantsLog = this.#options.flags.some((flag) => /^--?log-(level|format)\b/.test(flag));
    if (process.stdout.isTTY === true && !wantsLog)
      this.#briefLines = new MemberLines((name, line) => this.#print(name, line));
    if (hasFooter) screen.setFooter(() => [this.#controls.states(), KEYS_HELP.split(' · ')]);
    const { stdin } = process;
    if (stdin.isTTY !== true) return;
    stdin.setRawMode(true);
    stdin.setEncoding('utf8');
    stdin.on('data', (keys: string) => {
      for (const key of keys) this.#controls.press(key);
    });
  }

  async quit(exitCode: number): Promise<void> {
    if (this.#isQuitting) return;
    this.#isQuitting = true;
    if (hasFooter) screen.setFooter(() => []);
    await Promise.all(this.#members.map((member) => member.stop(STOP_TIMEOUT_MS)));
    process.exit(exitCode);
  }

  #print(name: string, text: string): void {
    const index = this.#addresses.findIndex((address) => address.name === name);
    screen.write(`${paint(COLOURS[index]!, `${name} |`)} ${text}\n`);
  }

  #onLine(index: number, line: LogLine): void {
    const { name } = this.#addresses[index]!;
    if (line.role !== undefined) this.#roles.set(name, line.role);
    const text = process.stdout.isTTY === true ? printable(line.text) : line.text;
    if (this.#briefLines === undefined) this.#print(name, line.level === 'info' ? text : paint(31, text));
    else this.#briefLines.show(name, line);
    // The footer shows the roles.
    if (line.role !== undefined && hasFooter) screen.write('');
    if (!line.serves || this.#served.has(name)) return;
    this.#served.add(name);
    this.#printNextSteps();
  }

  #onConsoleLine(line: string): void {
    const isFirstLink = line.startsWith('Console: ');
    if (isFirstLink) this.#consoleLine = line;
    // The first link is a part of the next steps, unless they are already printed.
    const isShown = isFirstLink ? this.#hasNextSteps : /^(The next link|Error)/.test(line);
    if (isShown) say(line);
  }

  #onExit(name: string, how: string): void {
    this.#roles.delete(name);
    say(`${name} ended: ${how}`);
    if (!this.#isQuitting) this.#printNextSteps();
    const isOver = this.#members.every((member) => member.state === 'stopped');
    // With keys, the user can start them again.
    if (isOver && process.stdin.isTTY !== true) void this.quit(1);
  }

  /** Prints them once, when every member has either served or ended. */
  #printNextSteps(): void {
    const serving = this.#addresses.filter(({ name }) => this.#served.has(name));
    const isStarting = this.#addresses.some(
      ({ name }, index) => !this.#served.has(name) && this.#members[index]!.state !== 'stopped',
    );
    if (this.#hasNextSteps || isStarting || serving.length === 0) return;
    this.#hasNextSteps = true;
    const endpoints = this.#addresses.map(({ clientUrl }) => clientUrl.replace('http://', '')).join(',');
    const lines = [
      '',
      `${serving.length} members serve the etcd v3 API; their data is in ${this.#options.dataDir}. In another terminal:`,
      '',
      `  export ETCDCTL_ENDPOINTS=${endpoints}`,
      '  bin/quoinctl put greeting "hello"',
      '  bin/quoinctl doctor',
      '  bin/quoinctl top',
      '',
      ...(this.#consoleLine === undefined ? [] : [this.#consoleLine, '']),
    ];
    const stop = 'SIGINT or SIGTERM stops the cluster. Acknowledged writes are kept.';
    if (process.stdout.isTTY === true) lines.push(`Raft Lab: ${serving[0]!.clientUrl}/lab/`, '');
    if (!hasFooter) lines.push(process.stdin.isTTY === true ? KEYS_HELP : stop, '');
    say(lines.join('\n'));
  }
}

function main(): void {
  const argv = process.argv.slice(2);
  if (argv.includes('--help') || argv.includes('-h')) return console.log(USAGE);
  try {
    new LocalCluster(readOptions(argv)).start();
  } catch (error) {
    if (!(error instanceof OptionsError)) throw error;
    console.error(error.message);
    process.exit(2);
  }
}

main();
