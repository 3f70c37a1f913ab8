/** The commands of docs/guides/migrate.md and back-to-etcd.md, run as they stand there: only folders and ports are others. */
import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { cpSync, mkdirSync, readFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { after, describe, test } from 'node:test';
import { connect } from '../../../../src/programs/exports/client.ts';
import {
  eventually,
  findEtcdProgram,
  freePort,
  httpGet,
  REPOSITORY_ROOT,
  runCommand,
  skipWithoutServer,
  tempDir,
} from '../../../support/harness/index.ts';

const skip = skipWithoutServer('etcd') || skipWithoutServer('quoin');
const PROGRAMS: Readonly<Record<string, string>> = {
  etcd: findEtcdProgram('etcd') ?? '',
  quoin: join(REPOSITORY_ROOT, 'bin', 'quoin'),
};

interface Block {
  /** The rest behind the language. */
  readonly note: string;
  readonly lines: readonly string[];
}

/** The commands below a heading, on the way to Quoin and then on the way back. */
function blocksOf(heading: string): Block[] {
  const section = ['migrate', 'back-to-etcd']
    .flatMap((page) => readFileSync(join(REPOSITORY_ROOT, `docs/guides/${page}.md`), 'utf8').split(/^#+ /m))
    .filter((part) => part.startsWith(`${heading}\n`))
    .join('');
  assert.notEqual(section, '', heading);
  return [...section.matchAll(/^```sh ?(.*)\n([^`]*)```/gm)].map(([, note, body]) => ({
    note: note!,
    lines: body!.trimEnd().split('\n'),
  }));
}

/** A machine of the docs: a folder and two ports, and the server that runs on it. */
class Host {
  readonly name: string;
  readonly folder = tempDir('host');
  readonly clientPort: number;
  readonly peerPort: number;
  output = '';
  /** The others that lines may name. */
  neighbours: readonly Host[] = [];
  #server: ChildProcess | undefined;
  #log = '';

  private constructor(name: string, clientPort: number, peerPort: number) {
    this.name = name;
    this.clientPort = clientPort;
    this.peerPort = peerPort;
  }

  static async make(name: string): Promise<Host> {
    return new Host(name, await freePort(), await freePort());
  }

  async run(line: string): Promise<void> {
    const own = line
      .replaceAll('$NAME', this.name)
      .replaceAll('/var/lib/', `${this.folder}/`)
      .replaceAll(/(127\.0\.0\.1|\b[abcd]):2379\b/g, (_, name) => `127.0.0.1:${this.#named(name).clientPort}`)
      .replaceAll(/(127\.0\.0\.1|\b[abcd]):2380\b/g, (_, name) => `127.0.0.1:${this.#named(name).peerPort}`);
    const [program, ...words] = own.split(' ');
    if (program === 'systemctl') return this.stop();
    if (PROGRAMS[program!] !== undefined) return this.serve(program!, words);
    const path = [join(REPOSITORY_ROOT, 'bin'), dirname(PROGRAMS['etcd']!), process.env['PATH']].join(
      delimiter,
    );
    const env = { PATH: path, ETCDCTL_ENDPOINTS: `http://127.0.0.1:${this.clientPort}` };
    const { code, stdout, stderr } = await runCommand('bash', ['-c', own], {
      cwd: this.folder,
      env,
      timeoutMs: 60_000,
    });
    assert.equal(code, 0, `${line}: ${stderr}`);
    this.output = stdout;
  }

  #named(name: string): Host {
    return this.neighbours.find((host) => host.name === name) ?? this;
  }

  serve(program: string, words: readonly string[]): void {
    const peerUrls = words.includes('--listen-peer-urls')
      ? []
      : [`--listen-peer-urls=http://127.0.0.1:${this.peerPort}`];
    const server = spawn(PROGRAMS[program]!, [...words, ...peerUrls]);
    this.#log = '';
    for (const stream of [server.stdout, server.stderr])
      stream.on('data', (chunk) => (this.#log += String(chunk)));
    this.#server = server;
  }

  async waitReady(): Promise<void> {
    await eventually(async () => {
      const { status } = await httpGet(`http://127.0.0.1:${this.clientPort}/health`, 3000).catch(() => ({
        status: 0,
      }));
      assert.equal(status, 200, this.#log.slice(-2000));
    });
  }

  async stop(): Promise<void> {
    const server = this.#server;
    if (server === undefined || server.exitCode !== null || server.signalCode !== null) return;
    const ended = new Promise((resolve) => server.on('close', resolve));
    server.kill('SIGTERM');
    await ended;
  }
}

describe('docs/guides/migrate.md', { skip }, () => {
  const hosts: Host[] = [];
  after(() => Promise.all(hosts.map((host) => host.stop())));

  /** `program` runs on each, on `/var/lib/PROGRAM`. */
  async function makeHosts(program: 'etcd' | 'quoin', ...names: string[]): Promise<Host[]> {
    const made = await Promise.all(names.map((name) => Host.make(name)));
    hosts.push(...made);
    const cluster = made.map(({ name, peerPort }) => `${name}=http://127.0.0.1:${peerPort}`).join(',');
    for (const host of made) {
      const [client, peer] = [`http://127.0.0.1:${host.clientPort}`, `http://127.0.0.1:${host.peerPort}`];
      const urls = [
        '--listen-client-urls',
        client,
        '--advertise-client-urls',
        client,
        '--listen-peer-urls',
        peer,
      ];
      const founding = ['--initial-cluster', cluster, '--initial-advertise-peer-urls', peer];
      host.serve(program, [
        '--name',
        host.name,
        '--data-dir',
        join(host.folder, program),
        ...urls,
        ...founding,
      ]);
    }
    return made;
  }

  /** After each start: what was written before is there, and more is written. */
  async function useAll(started: readonly Host[], writes: string[]): Promise<void> {
    await Promise.all(started.map((host) => host.waitReady()));
    for (const { clientPort } of started) {
      await using client = connect({ endpoints: [`127.0.0.1:${clientPort}`] });
      for (const key of writes) assert.equal((await client.get(key))?.value.toString(), 'kept', key);
    }
    await using client = connect({ endpoints: started.map(({ clientPort }) => `127.0.0.1:${clientPort}`) });
    writes.push(`key ${writes.length}`);
    await client.put(writes.at(-1)!, 'kept');
  }

  for (const heading of ['One member', 'Move by a snapshot']) {
    test(heading, async () => {
      const [host] = (await makeHosts('etcd', 'a')) as [Host];
      const writes: string[] = [];
      await useAll([host], writes);
      const lines = blocksOf(heading).flatMap((block) => block.lines);
      assert.ok(lines.length > 4);
      for (const line of lines) {
        await host.run(line);
        if (/^(etcd|quoin) /.test(line)) await useAll([host], writes);
      }
      assert.equal(writes.length, 3);
    });
  }

  test('Three members', async () => {
    const cluster = await makeHosts('etcd', 'a', 'b', 'c');
    const writes: string[] = [];
    await useAll(cluster, writes);
    for (const { note, lines } of blocksOf('Three members')) {
      assert.equal(note, 'one at a time');
      for (const host of cluster) {
        for (const line of lines) await host.run(line);
        await useAll(cluster, writes);
      }
    }
    assert.equal(writes.length, 7);
  });

  test('Join a running cluster', async () => {
    const cluster = await makeHosts('etcd', 'a', 'b', 'c');
    const writes: string[] = [];
    await useAll(cluster, writes);
    const newcomer = await Host.make('d');
    hosts.push(newcomer);
    const all = [...cluster, newcomer];
    for (const host of all) host.neighbours = all;
    for (const { note, lines } of blocksOf('Join a running cluster')) {
      const host = all.find(({ name }) => note === `on ${name}`)!;
      for (const line of lines) await retried(() => host.run(line));
      if (host === newcomer) await newcomer.waitReady();
    }
    await useAll([cluster[0]!, cluster[1]!, newcomer], writes);
    assert.equal(writes.length, 2);
  });

  test('Convert a whole cluster at once', async () => {
    const cluster = await makeHosts('quoin', 'a', 'b', 'c');
    const writes: string[] = [];
    await useAll(cluster, writes);
    for (const { note, lines } of blocksOf('Convert a whole cluster at once')) {
      if (note === 'on the newest') {
        const newest = cluster.toSorted((a, b) => compareLogs(b.output, a.output))[0]!;
        for (const line of lines) await newest.run(line);
        for (const { name, folder } of cluster) copyDir(newest.folder, folder, `for-${name}`);
        continue;
      }
      for (const line of lines) for (const host of cluster) await host.run(line);
    }
    await useAll(cluster, writes);
    assert.equal(writes.length, 2);
  });
});

/** etcd refuses changes of its members for a while after the last one. */
const retried = (work: () => Promise<void>): Promise<void> => eventually(work, { pollMs: 500 });

function compareLogs(a: string, b: string): number {
  const positionOf = (output: string): number[] => {
    const match = /entries \d+ to (\d+), the last of term (\d+)/.exec(output);
    assert.ok(match !== null, output);
    return [Number(match[2]), Number(match[1])];
  };
  const [[termA, indexA], [termB, indexB]] = [positionOf(a), positionOf(b)] as [number[], number[]];
  return termA! - termB! || indexA! - indexB!;
}

function copyDir(from: string, to: string, name: string): void {
  if (from === to) return;
  mkdirSync(join(to, name), { recursive: true });
  cpSync(join(from, name), join(to, name), { recursive: true });
}
