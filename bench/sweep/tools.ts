/** `quoinctl` and `quoinutl`, or etcd's tools. They lie beside the server, and their names begin with its name. */
import { equal, ok } from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { copyFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { childrenCpuMs } from './cpu-time.ts';
import { countIn, VALUE_BYTES } from './data.ts';
import { oncePerServer, type Row, row, type Traits } from './row.ts';
import { Server, TIMEOUT_MS } from './server.ts';
import { MANY, SINGLE } from './store.ts';

const QUICK: Traits = { isTool: true };
const SLOW: Traits = { isTool: true, isSlow: true };
const { count, prefix } = MANY;

async function run(path: string, args: readonly string[]): Promise<Buffer> {
  const options = { encoding: 'buffer', maxBuffer: Infinity, timeout: TIMEOUT_MS } as const;
  return (await promisify(execFile)(path, args, options)).stdout;
}

const ctl = ({ program, process }: Server, ...args: string[]): Promise<Buffer> =>
  run(`${program.path}ctl`, [
    `--endpoints=${process.clientUrl}`,
    `--command-timeout=${TIMEOUT_MS}ms`,
    ...args,
  ]);

const utl = ({ program }: Server, ...args: string[]): Promise<Buffer> => run(`${program.path}utl`, args);

const utlJson = async (server: Server, ...args: string[]) =>
  JSON.parse(String(await utl(server, ...args, '-w', 'json')));

async function saveSnapshot(server: Server): Promise<string> {
  const file = join(server.folder, 'snapshot.db');
  await ctl(server, 'snapshot', 'save', file);
  ok(statSync(file).size > count * VALUE_BYTES, 'the snapshot is too small');
  return file;
}

const snapshotOf = oncePerServer(saveSnapshot);

function command(name: string, words: string, expected: string | Buffer, tool = ctl): Row {
  return row(
    `${name}/1`,
    QUICK,
    (server) => async () =>
      ok((await tool(server, ...words.split(' '))).includes(expected), `no ${expected}`),
  );
}

function listing(name: string, inEachKey: string, ...options: string[]): Row {
  return row(`ctl/get-prefix-${name}/${count}`, SLOW, (server) => async () => {
    const output = await ctl(server, 'get', '--prefix', prefix, ...options);
    return () => equal(countIn(output, inEachKey), count);
  });
}

const ctlRows = [
  // No tool on Node.js can take less. etcd's side runs its cheapest command.
  row('ctl/empty-script/1', QUICK, (server) => {
    if (server.program.name === 'etcd') return () => ctl(server, 'version');
    const script = join(server.folder, 'empty.cjs');
    writeFileSync(script, '');
    return () => run('node', [script]);
  }),
  command('ctl/get', `get ${SINGLE.key}`, SINGLE.value),
  command('ctl/put', 'put mark x', 'OK'),
  command('ctl/endpoint-health', 'endpoint health -w json', '"health":true'),
  command('ctl/endpoint-status', 'endpoint status -w table', '127.0.0.1'),
  command('ctl/member-list', 'member list', 'started'),
  listing('simple', '/pod-'),
  listing('keys-only', '/pod-', '--keys-only'),
  listing('hex', Buffer.from('/pod-').toHex().replaceAll(/../g, '\\x$&'), '--hex'),
  listing('json', '"mod_revision"', '-w', 'json'),
  listing('fields', '"ModRevision"', '-w', 'fields'),
  listing('protobuf', '/pod-', '-w', 'protobuf'),
  row(`ctl/snapshot-save/${count}`, SLOW, (server) => () => saveSnapshot(server)),
];

const utlRows = [
  command('utl/version', 'version', 'ersion', utl),
  row(`utl/snapshot-status/${count}`, SLOW, async (server) => {
    const file = await snapshotOf(server);
    return async () =>
      ok((await utlJson(server, 'snapshot', 'status', file)).totalKey >= count, 'too few keys');
  }),
  row(`utl/hashkv/${count}`, SLOW, async (server) => {
    // etcdutl writes to the file, which would spoil its checksum for the restores.
    const copy = join(server.folder, 'copy.db');
    copyFileSync(await snapshotOf(server), copy);
    return async () => ok((await utlJson(server, 'hashkv', copy)).hash > 0, 'no hash');
  }),
  row(`utl/snapshot-restore/${count}`, SLOW, async (server) => {
    const [file, target] = [await snapshotOf(server), join(server.folder, 'restored')];
    return async () => {
      await utl(server, 'snapshot', 'restore', file, `--data-dir=${target}`);
      return () => {
        ok(
          statSync(join(target, 'member/snap/db')).size > (count * VALUE_BYTES) / 2,
          'the database is too small',
        );
        rmSync(target, { recursive: true });
      };
    };
  }),
  row(`utl/restore-and-start/${count}`, { isSlow: true }, async (server) => {
    const file = await snapshotOf(server);
    let restored: Server;
    return {
      before: async () => (restored = await Server.prepare(server.program)),
      async step() {
        const identity = restored.process.flags().filter((flag) => /^--(name|data-dir|initial-)/.test(flag));
        await utl(server, 'snapshot', 'restore', file, ...identity);
        await restored.start((client) => client.expectKeys(prefix, count));
      },
      after: () => restored.discard(),
      cpuMs: () => childrenCpuMs() + restored.cpuMs(),
    };
  }),
];

export const toolRows = [...ctlRows, ...utlRows];

export const offlineDefragmentation = row(`utl/defrag/${count}`, SLOW, async (server) => {
  await server.stop('SIGTERM');
  return {
    step: () => utl(server, 'defrag', `--data-dir=${server.process.dataDir}`),
    async end() {
      await server.start();
      await server.client.expectKeys(prefix, count);
    },
  };
});
