/** Restarts each member in turn under etcd's Go client, which writes, watches and holds a lock. */
import { execFileSync, spawn } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import {
  etcdctlFlags,
  findInPath,
  REPOSITORY_ROOT,
  sleep,
  tempDir,
} from '../../tests/support/harness/index.ts';
import type { Figures, Round, Row } from './row.ts';
import type { Testbed } from './testbed.ts';

const SOURCE = join(REPOSITORY_ROOT, 'bench', 'go-client', 'rolling');
const MARGIN_MS = 300;
let built: string | undefined;

function clientProgram(): string {
  if (built !== undefined) return built;
  const path = join(tempDir('rolling'), 'rolling');
  execFileSync('go', ['build', '-o', path], { cwd: SOURCE, stdio: 'inherit' });
  built = path;
  return path;
}

async function run(testbed: Testbed): Promise<Round> {
  const { members, tls } = testbed;
  const words = [...(tls === undefined ? [] : etcdctlFlags(tls)), ...members.map((each) => each.clientUrl)];
  const client = spawn(clientProgram(), words, { stdio: ['pipe', 'pipe', 'inherit'] });
  const lines = createInterface({ input: client.stdout })[Symbol.asyncIterator]();
  const nextLine = async (): Promise<string> => {
    const { done, value } = await lines.next();
    if (done) throw new Error(`the Go client of ${testbed.entrant.program} has ended early`);
    return value;
  };
  try {
    await nextLine();
    await sleep(MARGIN_MS);
    const began = performance.now();
    for (const member of members) {
      await member.stop('SIGTERM');
      await member.start();
    }
    const restarts = { 'all restarts ms': performance.now() - began };
    await sleep(MARGIN_MS);
    client.stdin.end();
    return { figures: Promise.resolve({ ...restarts, ...(JSON.parse(await nextLine()) as Figures) }) };
  } finally {
    client.kill('SIGKILL');
  }
}

export const ROLLING_RESTART: Row = {
  name: 'restart/rolling',
  must: { 'writes with an unknown outcome': 0, 'watch gaps': 0, 'repeated events': 0, 'lost locks': 0 },
  whyNot: () => (findInPath('go') === undefined ? 'Go is not installed' : undefined),
  run,
};
