/** Releases 0.7 and 0.8 on the directories that this release leaves, also in the middle of a change. */
import assert from 'node:assert/strict';
import { execSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { dirname } from 'node:path';
import { test } from 'node:test';
import { FileCopies } from '../../../src/host/data-dir/copies/file-copies.js';
import { memberFolders, settledFolders } from '../../../src/programs/utl/data-dir/folders.js';
import { observing } from '../../etcd/takeover/file-operations.js';
import { RELEASES, releasedProgram } from '../../faults/robustness/released-program.js';
import { findServer, get, MemberProcess, put, RawClient, tempDir } from '../../support/harness/index.js';

const NOTE = { reason: 'a test', wallTime: 0 };
const sh = (command: string, cwd: string) => execSync(command, { cwd, stdio: 'pipe' });

/** All have the same IDs. */
const memberIn = (dataDir: string, ...flags: string[]): Promise<MemberProcess> =>
  MemberProcess.prepare('quoin', {
    dataDir,
    name: 'one',
    initialCluster: 'one=http://127.0.0.1:1',
    flags: ['--initial-advertise-peer-urls=http://127.0.0.1:1', ...flags],
  });

/** Resolves with the value that the member had. By default its log is cut, so it cannot serve without the database. */
async function serve(
  dataDir: string,
  program: string,
  value?: string,
  snapshotCount = 2,
): Promise<string | undefined> {
  const member = await memberIn(dataDir, `--snapshot-count=${snapshotCount}`, '--snapshot-catchup-entries=1');
  member.replaceProgram(program);
  await member.start();
  const client = new RawClient(member.endpoint);
  try {
    const found = await get(client, 'key');
    for (let i = 0; i < 5 && value !== undefined; i++) await put(client, 'key', value);
    return found;
  } finally {
    client.close();
    await member.stop();
  }
}

/** A copy of the directory for each set of names that it has during `work`, and at the end. */
async function killedDuring(dir: string, work: () => Promise<unknown>): Promise<string[]> {
  const killed = new Map<string, string>();
  const keep = (): void => {
    const names = readdirSync(dir, { recursive: true }).sort().join();
    if (killed.has(names)) return;
    killed.set(names, tempDir('killed'));
    sh(`cp -a ${dir}/. .`, killed.get(names)!);
  };
  await observing(keep, work);
  keep();
  return [...killed.values()];
}

const settle = async (dir: string) => settledFolders(await memberFolders(dir), { log: { log() {} } });

for (const release of ['0.7', '0.8']) {
  test(`release ${release} serves a directory whose move was killed at any step`, async () => {
    const [released, dir] = [releasedProgram(RELEASES.get(release)!), tempDir('old')];
    await serve(dir, released, 'old');
    for (const each of await killedDuring(dir, () => settle(dir)))
      assert.equal(await serve(each, released), 'old');
  });

  test(`release ${release} never starts empty after a restore was killed`, async () => {
    const [released, dir] = [releasedProgram(RELEASES.get(release)!), tempDir('restored')];
    await serve(dir, findServer('quoin')!, 'preserved');
    const copies = new FileCopies(await settle(dir));
    const name = await copies.setAside(NOTE);
    await serve(dir, findServer('quoin')!, 'in use');
    for (const each of await killedDuring(dir, () => copies.restore(name, NOTE))) {
      const outcome = await serve(each, released).catch((error: Error) => error.message);
      assert.match(outcome ?? 'empty', /^(in use|preserved)$|cannot move|may not belong to the log/, each);
    }
  });

  test(`the log that release ${release} has truncated is accepted`, async () => {
    const [released, dir] = [releasedProgram(RELEASES.get(release)!), tempDir('truncated')];
    await serve(dir, findServer('quoin')!, 'new');
    sh(`rm member/wal/*.wal && ${dirname(released)}/quoinutl truncate-log --data-dir=.`, dir);
    // The kill comes before the database's first commit.
    const member = await memberIn(dir, '--backend-batch-interval=1m');
    await member.start();
    await member.stop('SIGKILL');
    assert.equal(await serve(dir, findServer('quoin')!), 'new');
  });

  test(`the writes in a log that release ${release} has truncated do not reach another database`, async () => {
    const released = releasedProgram(RELEASES.get(release)!);
    const [own, other] = [tempDir('own'), tempDir('other')];
    // Both end at the same index and term.
    for (const dir of [own, other]) await serve(dir, findServer('quoin')!, dir);
    sh(`rm member/wal/*.wal && ${dirname(released)}/quoinutl truncate-log --data-dir=.`, own);
    await serve(own, released, 'later', 1000);
    sh(`rm member/wal/*.wal && cp ${own}/member/wal/*.wal member/wal`, other);
    await assert.rejects(serve(other, findServer('quoin')!), /was written with another log/);
    assert.equal(await serve(own, findServer('quoin')!), 'later');
  });
}
