/** The hosts `a` to `d` of the manual on this machine, and a reader's shell. Each host has ten ports and a directory. */
import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { delimiter, join } from 'node:path';
import { eventually, freeBasePort, REPOSITORY_ROOT, tempDir } from '../../support/harness/index.ts';

const HOSTS = 'abcd';
const ADDRESS = /\b([abcd]|localhost|127\.0\.0\.1|0\.0\.0\.0):(23\d\d)\b/g;
/** The place of each of the manual's ports among those of a host. `npm run cluster` also uses 2389 and 2399. */
const OFFSETS = new Map([
  ['2379', 0],
  ['2380', 1],
  ['2390', 2],
  ['2389', 10],
  ['2399', 20],
]);
const INTERRUPT = '^C\n';
const PATIENCE = { timeoutMs: 90_000, pollMs: 300 };
/** A reader would repeat these until the cluster has settled. */
const REPEATABLE = / (get|member list|endpoint health) ?|^curl -s '?http:/;

export interface Step {
  readonly host: string;
  readonly command: string;
  /** What the page shows, where `…` stands for any text. */
  readonly output: string;
}

/** The steps of a page's `console` blocks. A block that names hosts runs on each of them in turn. */
export function stepsOf(page: string): Step[] {
  return [...page.matchAll(/^( *)```console(?: on (.*))?\n([\s\S]*?)^ *```/gm)].flatMap(
    ([, indent, hosts, block]) => {
      const text = block!.replaceAll(new RegExp(`^${indent}`, 'gm'), '').replaceAll(/ *\\\n */g, ' ');
      const commands = text.split(/^\$ /m).slice(1);
      return (hosts ?? 'a').split(' ').flatMap((host) =>
        commands.map((step) => {
          const [, command, output] = /^(.*?)\n(.*)$/s.exec(step)!;
          return { host, command: command!, output: output! };
        }),
      );
    },
  );
}

/** The page can show only examples of these commands' numbers, and of the order of their lines. */
const VARYING = / (du|compact|member list|endpoint health|snapshot status|verify)\b/;

function normalized(output: string, command: string): string {
  const text = output.trim().replace(/ *(?<![\w"])[0-9a-f]{13,16}\b/g, 'ID');
  if (!VARYING.test(command)) return text;
  const lines = text.replace(/took = \S+|(?<![\w:.])(?:\d[\d.]*|[0-9a-f]{5,8})(?![\w:.])/g, 'N').split('\n');
  return lines
    .map((line) => line.trim().replace(/ +/g, ' '))
    .sort()
    .join('\n');
}

function patternOf(output: string): RegExp {
  const escaped = output.replace(/[$()*+.?[\\\]^{|}]/g, '\\$&');
  return new RegExp(`^${escaped.replaceAll('…', '.*')}$`, 's');
}

export class Machines {
  readonly #basePort: number;
  readonly #directory = tempDir('manual');
  readonly #servers = new Map<string, ChildProcess>();
  readonly #env: Record<string, string>;
  /** The shell functions that the page has defined. */
  #functions = '';
  #logs = '';

  private constructor(basePort: number) {
    this.#basePort = basePort;
    const PATH = join(REPOSITORY_ROOT, 'bin') + delimiter + process.env['PATH'];
    this.#env = { PATH, ETCDCTL_ENDPOINTS: `127.0.0.1:${basePort}`, ETCDCTL_COMMAND_TIMEOUT: '30s' };
  }

  static async make(): Promise<Machines> {
    return new Machines(await freeBasePort());
  }

  async follow({ host, command, output }: Step): Promise<void> {
    const line = this.#localized(command, host);
    if (line === 'systemctl stop quoin') return await this.#stop(host);
    if (/^(quoin --(?!version)|npm )/.test(line)) return await this.#serve(host, line);
    if (/^\w+\(\) \{/.test(line)) return void (this.#functions += `${line}\n`);
    await this.#waitForServers();
    const assigned = /^(?:export )?(\w+)=(\S+|\$\(.*\))$/.exec(line)?.[1];
    if (assigned !== undefined) {
      const { text, code } = await this.#shell(`${line} && printf %s "$${assigned}"`);
      assert.ok(code === 0 && text !== '', `${command}\n${text}`);
      return void (this.#env[assigned] = text);
    }
    const pattern = patternOf(normalized(this.#localized(output.replace(INTERRUPT, ''), host), line));
    const mustFail = output.startsWith('Error');
    let result = { text: '', code: 0 };
    const isRight = () => pattern.test(normalized(result.text, line)) && (result.code !== 0) === mustFail;
    const details = () => `${command}\nprinted: ${result.text}\n${this.#logs.slice(-2000)}`;
    await eventually(
      async () => {
        result = await this.#shell(line, output.endsWith(INTERRUPT) ? pattern : undefined);
        return isRight() || (result.code === 0 && !REPEATABLE.test(line));
      },
      { ...PATIENCE, details },
    );
    assert.ok(isRight(), details());
  }

  async close(): Promise<void> {
    await Promise.all([...this.#servers.keys()].map((host) => this.#stop(host)));
  }

  #portOf(host: string, offset = 0): number {
    return this.#basePort + 10 * HOSTS.indexOf(host) + offset;
  }

  #localized(text: string, host: string): string {
    return text
      .replaceAll('$NAME', host)
      .replaceAll('/var/lib/', join(this.#directory, `${host}-`))
      .replaceAll(ADDRESS, (_, name: string, port: string) => {
        return `127.0.0.1:${this.#portOf(HOSTS.includes(name) ? name : host, OFFSETS.get(port))}`;
      });
  }

  /** `npm start` and `npm run cluster` stand for the programs that they run after their build. */
  async #serve(host: string, line: string): Promise<void> {
    await this.#stop(host);
    const [client, peer] = [0, 1].map((offset) => `http://127.0.0.1:${this.#portOf(host, offset)}`);
    const command = line
      .replace('npm start', `quoin --listen-client-urls ${client} --advertise-client-urls ${client}`)
      .replace(
        'npm run cluster',
        `node ${REPOSITORY_ROOT}/scripts/cluster/main.ts --base-port ${this.#basePort}`,
      )
      .replace(/^quoin (?!.*--listen-peer-urls)/, `quoin --listen-peer-urls ${peer} `);
    const server = this.#spawn(`exec ${command}`);
    server.stdout.on('data', (chunk) => (this.#logs += chunk));
    this.#servers.set(host, server);
  }

  /** A reader starts typing when the servers have printed that they are ready. A member that was removed exits. */
  async #waitForServers(): Promise<void> {
    for (const [host, server] of this.#servers) {
      const probe = (scheme: string) =>
        `curl -skf -m 5 ${scheme}://127.0.0.1:${this.#portOf(host)}/readyz/serializable_read`;
      const isReady = async () =>
        server.exitCode !== null || (await this.#shell(`${probe('http')} || ${probe('https')}`)).code === 0;
      await eventually(isReady, { ...PATIENCE, details: () => this.#logs.slice(-2000) });
    }
  }

  async #stop(host: string): Promise<void> {
    const server = this.#servers.get(host);
    this.#servers.delete(host);
    if (server === undefined || server.exitCode !== null || server.signalCode !== null) return;
    server.kill();
    await once(server, 'close');
  }

  #spawn(script: string) {
    const env = { ...process.env, ...this.#env };
    return spawn('bash', ['-c', `exec 2>&1\n${this.#functions}${script}`], { cwd: this.#directory, env });
  }

  /** With `until`, the command is interrupted once it has printed that. */
  async #shell(line: string, until?: RegExp): Promise<{ text: string; code: number }> {
    const shell = this.#spawn(until === undefined ? line : `exec ${line}`);
    const timer = setTimeout(() => shell.kill(), PATIENCE.timeoutMs);
    let text = '';
    shell.stdin.end();
    shell.stdout.on('data', (chunk) => {
      text += chunk;
      if (until?.test(text.trim())) shell.kill();
    });
    const [code] = await once(shell, 'close');
    clearTimeout(timer);
    return { text, code: until === undefined ? (code ?? 1) : 0 };
  }
}
