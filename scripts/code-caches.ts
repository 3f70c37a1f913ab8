// V8's code caches of the programs. Each program does its usual work once, so that its cache has the functions that it calls.
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';

const TIMEOUT_MS = 120_000;
const ANY_PORT = 'http://127.0.0.1:0';
/** With a small memory limit, the member does not execute itself again for a larger heap. */
const MEMBER_FLAGS = [
  ...['listen-client-urls', 'advertise-client-urls', 'listen-peer-urls'].map(
    (name) => `--${name}=${ANY_PORT}`,
  ),
  '--memory-limit=512MiB',
];

/** `home` has `bin`, `dist/package` and `node_modules`. `node` is the Node.js that will run them. */
export async function writeCodeCaches(home: string, node = process.execPath): Promise<void> {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'quoin-build-'));
  const variables = Object.entries(process.env).filter(([name]) => !/^(ETCD|QUOIN|NODE_OPTIONS)/.test(name));
  const options = { cwd: folder.path, env: Object.fromEntries(variables) };
  const saving = (program: string, words: readonly string[]): string[] => [
    `--require=${join(import.meta.dirname, 'save-compiled.cjs')}`,
    join(home, 'bin', program),
    ...words,
  ];
  const run = (program: string, ...words: string[]) =>
    execFileSync(node, saving(program, words), { ...options, stdio: 'pipe', timeout: TIMEOUT_MS });
  // Each run adds to the cache of the one before. The member's second run is a restart.
  for (const commands of [['put a 1', 'snapshot save a.db'], ['get a']]) {
    const member = spawn(node, saving('quoin.cjs', MEMBER_FLAGS), {
      ...options,
      stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
    });
    setTimeout(() => member.kill('SIGKILL'), TIMEOUT_MS).unref();
    const exited = once(member, 'exit');
    try {
      let address: string | undefined;
      for await (const line of createInterface({ input: member.stderr! })) {
        address = /"traffic":.*"address":"([^"]+)"/.exec(line)?.[1];
        if (address !== undefined) break;
      }
      if (address === undefined) throw new Error('a member does not start here');
      member.stderr!.resume();
      for (const command of commands) run('quoinctl', `--endpoints=${address}`, ...command.split(' '));
    } finally {
      if (member.connected) member.disconnect();
      await exited;
    }
  }
  for (const command of ['snapshot status', 'snapshot restore --data-dir=restored', 'hashkv'])
    run('quoinutl', ...command.split(' '), 'a.db');
}
