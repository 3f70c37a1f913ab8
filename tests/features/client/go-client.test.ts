/**
 * The recipes against etcd's Go client. Locks and elections use etcdctl, which is built on it. The others need a program of our
 * own, whose first build takes minutes: they run with QUOIN_GO=1, as in the gate.
 */
import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { type TestContext, test } from 'node:test';
import { type Client, connect } from '../../../src/programs/exports/client.ts';
import { startServer } from '../../../src/programs/exports/server.ts';
import {
  installedEtcdctls,
  REPOSITORY_ROOT,
  removeDir,
  skipUnless,
  tempDir,
} from '../../support/harness/index.ts';

const etcdctl = installedEtcdctls().at(-1)?.path;
const withEtcdctl = { skip: skipUnless(etcdctl !== undefined, 'there is no etcdctl'), timeout: 60_000 };
const withGo = {
  skip: process.env['QUOIN_GO'] !== '1' && 'set QUOIN_GO=1 to build the Go program',
  timeout: 600_000,
};

async function stage(t: TestContext) {
  const server = await startServer({ memory: true });
  const client = connect(server.endpoints);
  t.after(() => client.shutdown().then(server.close));
  const start = (program: string, args: readonly string[]) => {
    const child = spawn(program, args, { stdio: ['pipe', 'pipe', 'inherit'] });
    t.after(() => child.kill('SIGKILL'));
    const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
    return { child, line: async (): Promise<string> => (await lines.next()).value! };
  };
  return { client, endpoint: server.endpoints[0]!, start };
}

/** Resolves when two candidates are in line. */
async function queued(client: Client, name: string): Promise<void> {
  await using line = await client.follow({ startsWith: `${name}/` });
  await line.until(({ size }) => size === 2);
}

test('a lock and etcdctl lock exclude each other, in both orders', withEtcdctl, async (t) => {
  const { client, endpoint, start } = await stage(t);
  const ours = await client.lock('l');
  const theirs = start(etcdctl!, ['--endpoints', endpoint, 'lock', 'l']);
  const acquired = theirs.line().then(() => ours.isHeld);
  await queued(client, 'l');
  await ours.release();
  assert.equal(await acquired, false, 'etcdctl had the lock only after the release');
  assert.equal(await client.tryLock('l'), undefined);
  const again = client.lock('l');
  await queued(client, 'l');
  theirs.child.kill('SIGINT');
  assert.ok((await again).isHeld);
});

test('an election and etcdctl elect have one leader, in both orders', withEtcdctl, async (t) => {
  const { client, endpoint, start } = await stage(t);
  const election = client.election('e');
  const ours = await election.campaign('node');
  const observer = start(etcdctl!, ['--endpoints', endpoint, 'elect', '--listen', 'e']);
  assert.deepEqual([await observer.line(), await observer.line()], [ours.key, 'node']);
  const theirs = start(etcdctl!, ['--endpoints', endpoint, 'elect', 'e', 'go']);
  const elected = theirs.line().then(() => ours.isHeld);
  await queued(client, 'e');
  await ours.resign();
  assert.equal(await elected, false, 'etcdctl led only after the resignation');
  assert.equal((await election.leader())?.value, 'go');
  const again = election.campaign('node');
  await queued(client, 'e');
  theirs.child.kill('SIGINT');
  assert.ok((await again).isHeld);
});

test("read-write locks, queues, barriers and services are those of Go's client", withGo, async (t) => {
  const folder = tempDir('go-recipes');
  t.after(() => removeDir(folder));
  const program = join(folder, 'go-recipes');
  execFileSync('go', ['build', '-o', program], {
    cwd: join(REPOSITORY_ROOT, 'tests/features/client/go-recipes'),
  });
  const { client, endpoint, start } = await stage(t);
  const { child, line } = start(program, [endpoint]);
  const go = (command: string): Promise<string> => {
    child.stdin.write(`${command}\n`);
    return line();
  };

  const shared = client.readWriteLock('rw');
  await go('read rw');
  assert.equal(await shared.tryWrite(), undefined);
  const reading = await shared.read();
  await go('unlock');
  const writing = go('write rw').then(() => reading.isHeld);
  await queued(client, 'rw');
  await reading.release();
  assert.equal(await writing, false);
  assert.equal(await shared.tryRead(), undefined);

  const queue = client.queue('q');
  await queue.enqueue('1');
  await go('enqueue q 2');
  await queue.enqueue('3');
  assert.deepEqual([await go('dequeue q'), await queue.dequeue(), await go('dequeue q')], ['1', '2', '3']);

  const barrier = client.barrier('b');
  await go('hold b');
  await assert.rejects(barrier.wait({ timeoutMs: 100 }), { reason: 'DEADLINE_EXCEEDED' });
  await Promise.all([barrier.wait(), go('release b')]);
  const closed = await barrier.hold();
  const passed = go('wait b').then(() => closed.isHeld);
  await assert.rejects(barrier.wait({ timeoutMs: 100 }), { reason: 'DEADLINE_EXCEEDED' });
  await closed.release();
  assert.equal(await passed, false);

  await client.service('s').register({ address: 'a:1', metadata: 'from Node' });
  await go('register s b:2');
  assert.equal(await go('list s'), 'map[s/a:1:{a:1 from Node} s/b:2:{b:2 from Go}]');
  assert.deepEqual((await client.service('s').list())[1], { address: 'b:2', metadata: 'from Go' });
});
