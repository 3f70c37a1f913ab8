/** A cluster of its own, and the lines run against it in order. */
import { join } from 'node:path';
import {
  type ClusterOptions,
  ClusterProcess,
  type Program,
  removeDir,
  TestAuthority,
  tempDir,
} from '../../support/harness/index.ts';
import { ClosedPort } from './closed-port.ts';
import { mask, type Outcome } from './mask.ts';
import { isBinary, type Run } from './runners.ts';
import { type Line, type Script, type Step, stepOf, wordsOf } from './script.ts';

const STATUS_TIMEOUT_MS = 30_000;

/** Addresses without a listener: `$CLOSED`, and `$PEER1`, `$PEER2`, ... for members that are never started. */
const CLOSED_NAMES = ['CLOSED', 'PEER1', 'PEER2', 'PEER3', 'PEER4', 'PEER5', 'PEER6', 'PEER7'];

export class Session {
  readonly #cluster: ClusterProcess;
  readonly #run: Run;
  readonly #closed: readonly ClosedPort[];
  /** The values of `$NAME`. Answers add the ids that they name. */
  readonly #words: Map<string, string>;

  private constructor(
    cluster: ClusterProcess,
    run: Run,
    closed: readonly ClosedPort[],
    words: Map<string, string>,
  ) {
    this.#cluster = cluster;
    this.#run = run;
    this.#closed = closed;
    this.#words = words;
  }

  static async begin(
    program: Program,
    run: Run,
    { members = 1, isSecure = false }: Script,
  ): Promise<Session> {
    const closed = await Promise.all(CLOSED_NAMES.map(() => ClosedPort.hold()));
    const words = new Map(CLOSED_NAMES.map((name, i) => [name, closed[i]!.address]));
    words.set('FOLDER', tempDir('ctl'));
    words.set('LEASE', '0').set('LEARNER', '0');
    const { flags = [], ...secure } = isSecure ? await secureOptions(words) : {};
    const cluster = await ClusterProcess.launch(program, {
      size: members,
      // Passwords cost a second each on a busy machine.
      flags: ['--bcrypt-cost=4', ...flags],
      ...secure,
    });
    words.set('ENDPOINT', cluster.members[0]!.endpoint).set('ENDPOINTS', cluster.endpoints);
    words.set('PORT', String(cluster.members[0]!.clientPort));
    if (members > 1) await nameRoles(cluster, words);
    return new Session(cluster, run, closed, words);
  }

  async run(line: Line): Promise<Outcome> {
    const step = stepOf(line);
    const argv = this.#argv(step.line, step.endpoints);
    const env = Object.fromEntries(
      Object.entries(step.env).map(([name, value]) => [name, this.#meant(value)]),
    );
    const input = this.#meant(step.input);
    const outcome = await this.#run(argv, { input, env, isEnough: this.#isEnough(step) });
    this.#remember(outcome.stdout);
    const masked = mask(outcome, isBinary(argv), this.#names());
    return this.#cluster.members.length === 1 ? masked : inOrder(masked);
  }

  /** Values that differ from run to run, and are named in the lines: addresses and files. */
  #names(): (readonly [string, string])[] {
    const isFile = (value: string): boolean => value.startsWith('/');
    const named = [...this.#words].filter(([name, value]) => CLOSED_NAMES.includes(name) || isFile(value));
    // A file before its folder.
    return named
      .map(([name, value]) => [value, `<${name}>`] as const)
      .sort(([a], [b]) => b.length - a.length);
  }

  async end(): Promise<void> {
    await this.#cluster.stop();
    for (const port of this.#closed) port.release();
    removeDir(this.#words.get('FOLDER')!);
  }

  #argv(line: string, endpoints = '$ENDPOINTS'): string[] {
    const words = wordsOf(line).map((word) => this.#meant(word));
    return endpoints === 'from-environment' ? words : [`--endpoints=${this.#meant(endpoints)}`, ...words];
  }

  #isEnough({ until, shownBy }: Step): ((stdout: string) => boolean | Promise<boolean>) | undefined {
    if (until === undefined) return undefined;
    if (shownBy === undefined) return (stdout) => stdout.includes(until);
    return async () => {
      const { stdout } = await this.#run(this.#argv(shownBy), { input: '', env: {} });
      return stdout.includes(until);
    };
  }

  #meant(text: string): string {
    return text.replace(/\$([A-Z]+\d?)/g, (name, word: string) => this.#words.get(word) ?? name);
  }

  #remember(stdout: string): void {
    const lease = /^lease ([0-9a-f]{16}) granted/.exec(stdout)?.[1];
    if (lease !== undefined) this.#words.set('LEASE', lease);
    const sentence = /^Member +([0-9a-f]+) added/.exec(stdout)?.[1];
    const json = /"member":\{"ID":"?([0-9a-f]+)/.exec(stdout)?.[1];
    if (sentence !== undefined) this.#words.set('LEARNER', sentence);
    else if (json !== undefined) {
      this.#words.set('LEARNER', /"ID":"/.test(stdout) ? json : BigInt(json).toString(16));
    }
  }
}

/** Several members are listed in the order of their ids, which are random. */
function inOrder({ code, stdout, stderr }: Outcome): Outcome {
  const sorted = (text: string): string => text.split('\n').sort().join('\n');
  return { code, stdout: sorted(stdout), stderr: sorted(stderr) };
}

/** `$LEADER` and `$FOLLOWER` are ids. */
async function nameRoles(cluster: ClusterProcess, words: Map<string, string>): Promise<void> {
  const leader = await cluster.leader();
  for (const member of cluster.members) {
    const { memberId } = (await cluster.status(member, STATUS_TIMEOUT_MS))!;
    words.set(member === leader ? 'LEADER' : 'FOLLOWER', memberId.toString(16));
  }
}

/** `$CA`, `$CERT` and `$KEY` are files; `$OTHERCA` is an authority that has signed no certificate here. */
async function secureOptions(words: Map<string, string>): Promise<ClusterOptions> {
  const authority = await TestAuthority.make('clients');
  const hosts = ['127.0.0.1', 'localhost', '*.etcd.test'];
  const [server, client] = [
    await authority.issue({ hosts }),
    await authority.issue({ commonName: 'client' }),
  ];
  words.set('CA', authority.ca).set('CERT', client.cert).set('KEY', client.key);
  words.set('OTHERCA', (await TestAuthority.make('others')).ca);
  words.set('NOFILE', join(words.get('FOLDER')!, 'missing.pem'));
  const files = [
    `--cert-file=${server.cert}`,
    `--key-file=${server.key}`,
    `--trusted-ca-file=${authority.ca}`,
  ];
  return {
    flags: [...files, '--client-cert-auth'],
    tls: { clients: { ca: authority.ca, cert: client.cert, key: client.key } },
  };
}
