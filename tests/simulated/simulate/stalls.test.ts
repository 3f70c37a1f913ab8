/** A simulation never hangs silently, and a test controls each client's network and clock. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Etcd3 } from '../../../src/programs/exports/etcd3.ts';
import { simulate, simulatedEtcd3 } from '../../../src/programs/exports/testing.ts';
import { eventually, REPOSITORY_ROOT, runCommand } from '../../support/harness/index.ts';

test('a wait that cannot end fails, and says what it waits for', async () => {
  await using cluster = await simulate(1, { seed: 5, stallMs: 20 });
  const client = cluster.client();
  await client.lock('reports');
  // A loop with a timer must not keep time running.
  cluster.clock.setInterval(() => void client.put('tick', '1').catch(() => {}), 50);
  await assert.rejects(client.lock('reports'), /cannot make progress.*the lock "reports".*seed 5/);
  await assert.rejects(client.watch({ key: 'a' }).next(), /a change of "a"/);
  await assert.rejects(
    (await client.follow()).until(() => false),
    /followed map/,
  );
  await assert.rejects(client.queue('q').dequeue(), /the queue "q"/);
  const takeLock = async (): Promise<void> => void (await client.lock('reports'));
  await assert.rejects(takeLock(), { stack: /takeLock .*stalls.test/ });
  await assert.rejects(cluster.clock.sleep(5000), /clock.sleep\(5000\)/);
  await assert.rejects(cluster.until(client.lock('reports'), 100), /not reached.*the lock "reports"/);
});

test('a loop fails if it is the last thing the test did, but not in the background', async (t) => {
  const { mock } = t.mock.method(process, 'emitWarning', () => {});
  await using cluster = await simulate(1, { seed: 5, stallMs: 20 });
  const client = cluster.client();
  const readTwo = async (key: string): Promise<void> => {
    for await (const { entry } of client.watch({ key, from: 1 })) if (entry?.version === 2) return;
  };
  const background = readTwo('a');
  await client.put('a', '1');
  await eventually(() => mock.callCount() > 0);
  await Promise.all([background, client.put('a', '2'), client.put('b', '1')]);
  await assert.rejects(readTwo('b'), /a change of "b"/);
});

test('a request without a time limit fails when the cluster stays down', async () => {
  await using cluster = await simulate(1, { seed: 5 });
  cluster.leader!.crash();
  await assert.rejects(cluster.client({ timeoutMs: 0 }).get('a'), /KV\/Range for ten simulated minutes/);
  await cluster.close();
  await assert.rejects(cluster.advance(1), /is closed/);
});

test('a script that awaits something unknown gets an error that time is stopped', async () => {
  const script = `import { simulate } from 'quoin/testing';
    const client = (await simulate(1, { seed: 5 })).client();
    await new Promise((resolve) => client.once('reconnecting', resolve));`;
  const { code, stderr } = await runCommand(process.execPath, ['--input-type=module', '-e', script], {
    cwd: REPOSITORY_ROOT,
  });
  assert.equal(code, 13);
  assert.match(stderr, /time stands still.*seed 5/);
});

test('a test that awaits an event or a timer gets an error that time is stopped', async (t) => {
  const { mock } = t.mock.method(process, 'emitWarning', () => {});
  await using cluster = await simulate(1, { seed: 6, stallMs: 20 });
  await eventually(() => mock.callCount() > 0);
  assert.match(String(mock.calls[0]?.arguments[0]), /time stands still.*seed 6.*an event/);
  await assert.rejects(cluster.until(cluster.leader as never), /a function or a promise/);

  // The test runner of Node.js keeps a process with a pending test alive, so the script exits after the warning.
  const script = `import { simulate } from 'quoin/testing';
    import { test } from 'node:test';
    process.on('warning', ({ name }) => name === 'QuoinWarning' && process.exit());
    test('waits', async () => {
      const { clock } = await simulate(1, { seed: 5 });
      await new Promise((resolve) => clock.setTimeout(resolve, 1000));
    });`;
  const { stderr } = await runCommand(process.execPath, ['--input-type=module', '-e', script], {
    cwd: REPOSITORY_ROOT,
  });
  assert.match(stderr, /time stands still.*seed 5/);
});

test("it runs under node:test's mock timers", async (t) => {
  t.mock.timers.enable();
  await using cluster = await simulate(3, { seed: 5 });
  const client = cluster.client();
  const watch = client.watch();
  await watch.started;
  await client.put('a', '1');
  assert.equal((await watch.next()).value?.key, 'a');
});

test("the program's timers follow simulated time, and stop with a paused client", async () => {
  await using cluster = await simulate(1, { seed: 5 });
  const client = cluster.client();
  const lock = await client.lock('l', { ttl: 5 });
  const { setInterval, clearInterval, now } = cluster.clockOf(client);
  const began = now();
  let ticks = 0;
  const timer = setInterval(() => ticks++, 1000);
  await cluster.advance(3500);
  assert.deepEqual([ticks, now() - began], [3, 3500]);
  cluster.pause(client);
  await cluster.until(cluster.client().lock('l'));
  assert.deepEqual([ticks, lock.signal.aborted], [3, false]);
  assert.equal(lock.isHeld, false);
  cluster.resume(client);
  await cluster.advance(10);
  clearInterval(timer);
  await cluster.advance(5000);
  assert.equal(ticks, 4);
});

test('an exception in a timer fails the test', async () => {
  const cluster = await simulate(1, { seed: 5 });
  cluster.clock.setTimeout(() => assert.fail('boom'), 10);
  await assert.rejects(cluster.advance(20), /threw: boom/);
  await assert.rejects(cluster.close());
});

test('quoin/etcd3 runs on a simulated cluster, and its lease reports an outage', async () => {
  await using cluster = await simulate(3, { seed: 5 });
  const client = simulatedEtcd3(cluster);
  assert.ok(client instanceof Etcd3);
  const heard: string[] = [];
  for (const key of ['a', 'b']) {
    const watcher = client.watch().key(key).watcher();
    watcher
      .once('connecting', () => heard.push(`connecting ${key}`))
      .once('connected', () => heard.push(`connected ${key}`));
  }
  const lease = client.lease(30);
  await lease.put('a').value('1');
  await cluster.advance(1000);
  assert.deepEqual(heard, ['connecting a', 'connected a', 'connecting b', 'connected b']);
  const event = (name: 'keepaliveFailed' | 'keepaliveSucceeded' | 'lost', withinMs: number) =>
    cluster.until(new Promise((resolve) => lease.once(name, resolve)), withinMs);
  const failed = event('keepaliveFailed', 100);
  cluster.cutOff(client);
  await failed;
  cluster.reconnect(client);
  await event('keepaliveSucceeded', 2000);
  cluster.cutOff(client, { silently: true });
  assert.match(String(await event('lost', 35_000)), /our lease has expired/);
});
