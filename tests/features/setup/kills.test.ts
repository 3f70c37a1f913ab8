/** `quoin init` and `quoin join` are killed at each step, and repeated. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { readClusterFile } from '../../../src/host/cluster-file/index.ts';
import { REPOSITORY_ROOT, tempDir } from '../../support/harness/index.ts';
import { output, run, SetupHost } from './hosts.ts';

/** Runs the command, and kills it after its call number `killAt` on the host's files. Returns those calls. */
function runKilled(host: SetupHost, words: readonly string[], killAt: number): string[] {
  const hook = join(REPOSITORY_ROOT, 'tests/faults/interrupted/kill-hook.ts');
  const env = { ...process.env, QUOIN_KILL_BELOW: host.folder, QUOIN_KILL_AT: `${killAt}` };
  const args = [`--import=${hook}`, join(REPOSITORY_ROOT, 'bin/quoin'), ...words];
  const {
    output: streams,
    signal,
    status,
  } = spawnSync(process.execPath, args, {
    env,
    stdio: ['ignore', 'pipe', 'pipe', 'pipe'],
    encoding: 'utf8',
  });
  // The number of calls varies a little, so a late kill may come after the end.
  assert.ok(signal === 'SIGKILL' || status === 0, streams[2]!);
  return streams[3]!.trim().split('\n');
}

/** Kills the command after each step that changes a name. `check` follows each repetition. */
async function killAtEachStep(
  host: SetupHost,
  words: readonly string[],
  check: () => Promise<void>,
): Promise<void> {
  const wipe = (): void => {
    for (const name of readdirSync(host.folder)) rmSync(join(host.folder, name), { recursive: true });
  };
  const steps = runKilled(host, words, 0).flatMap((call, at) =>
    /^(rename|link|mkdir|writeFile) /.test(call) ? [at + 1] : [],
  );
  assert.ok(steps.length >= 8);
  for (const step of steps) {
    wipe();
    runKilled(host, words, step);
    const drafted = existsSync(`${host.file}.draft`) && existsSync(join(host.dataDir, 'member/history'));
    const draft = drafted ? readClusterFile(`${host.file}.draft`) : undefined;
    await output('quoin', words);
    if (draft !== undefined) assert.deepEqual(readClusterFile(host.file), draft);
    await check();
  }
}

test('init, a restore and join can be repeated after a kill at each step', {
  timeout: 900_000,
}, async (t) => {
  const [a, b] = (await SetupHost.prepare(t, 'ab')) as [SetupHost, SetupHost];
  const isClosed = async (host: SetupHost): Promise<void> => {
    await host.start().voters(host.name);
    const anonymous = [
      `--endpoints=https://${host.address}`,
      `--cacert=${host.folder}/etc/ca.crt`,
      'get',
      'key',
    ];
    assert.match((await run('quoinctl', anonymous)).stderr, /user name is empty/);
  };
  await killAtEachStep(a, a.words('init'), () => isClosed(a).finally(() => a.kill()));
  await a.start().voters('a');
  await a.ctl('put', 'key', 'kept');
  const snapshot = join(tempDir('snapshot'), 'snapshot.db');
  await a.ctl('snapshot', 'save', snapshot);
  await killAtEachStep(b, b.words('init', `--restore-from=${snapshot}`), async () => {
    await isClosed(b);
    assert.match(await b.ctl('get', 'key'), /kept/);
    await b.kill();
  });
  for (const name of readdirSync(b.folder)) rmSync(join(b.folder, name), { recursive: true });
  await killAtEachStep(b, b.words('join', `--cluster-file=${a.file}`), async () => {
    assert.deepEqual(readdirSync(join(b.folder, 'etc')).sort(), ['ca.crt', 'cluster.quoin', 'quoin.yml']);
    assert.deepEqual(readdirSync(b.dataDir), ['joining']);
  });
  await b.start().voters('ab');
});
