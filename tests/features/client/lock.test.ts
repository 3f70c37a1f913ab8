import assert from 'node:assert/strict';
import { encodeUtf8 } from '../../../src/base/stdx/index.ts';
import { failureOf, runScenarios, type Scenarios, take } from './scenarios.ts';

const locks: Scenarios = {
  'one holder at a time, each with a greater fence': async ({ client, prefix }) => {
    const fences: number[] = [];
    let holders = 0;
    const work = async () => {
      await using lock = await client.lock(`${prefix}l`);
      assert.equal(++holders, 1);
      fences.push(lock.fence);
      await client.get('x');
      holders--;
    };
    await Promise.all(Array.from({ length: 8 }, work));
    assert.deepEqual(
      fences,
      [...fences].sort((a, b) => a - b),
    );
    assert.equal(new Set(fences).size, 8);
  },
  'different names do not exclude one another': async ({ client, prefix }) => {
    const [a, b] = await Promise.all([client.lock(`${prefix}a`), client.lock(`${prefix}b`)]);
    assert.ok(a.isHeld && b.isHeld);
    await Promise.all([a.release(), b.release()]);
    assert.equal(a.isHeld, false);
  },
  'tryLock does not wait': async ({ client, prefix }) => {
    const lock = await client.tryLock(`${prefix}l`);
    assert.ok(lock?.isHeld);
    assert.equal(await client.tryLock(`${prefix}l`), undefined);
    await lock.release();
    const next = await client.tryLock(`${prefix}l`);
    assert.ok(next!.fence > lock.fence);
    await next!.release();
  },
  'who waits too long leaves the line': async ({ client, keys, prefix }) => {
    await using lock = await client.lock(`${prefix}l`);
    const error = await failureOf(client.lock(`${prefix}l`, { timeoutMs: 200 }));
    assert.equal(error['reason'], 'DEADLINE_EXCEEDED');
    assert.equal(await keys.count(), 1);
    assert.ok(lock.isHeld);
  },
  'an aborted signal leaves the line': async ({ client, keys, prefix }) => {
    await using _lock = await client.lock(`${prefix}l`);
    const controller = new AbortController();
    const waiting = client.lock(`${prefix}l`, { signal: controller.signal });
    while ((await keys.count()) < 2);
    controller.abort();
    assert.equal((await failureOf(waiting)).name, 'AbortError');
    assert.equal(await keys.count(), 1);
  },
  'the signal fires when the key is deleted by hand': async ({ client, prefix }) => {
    const lock = await client.lock(`${prefix}l`);
    const lost = new Promise((resolve) => lock.signal.addEventListener('abort', resolve));
    await client.delete(lock.key);
    await lost;
    assert.equal(lock.isHeld, false);
    assert.equal((lock.signal.reason as Error).name, 'LeaseLostError');
    await lock.lease.revoke();
  },
  'the signal fires when the lease is lost': async ({ client, prefix }) => {
    const lock = await client.lock(`${prefix}l`, { ttl: 2 });
    const lost = new Promise((resolve) => lock.signal.addEventListener('abort', resolve));
    await client.rpc.lease.revoke({ id: lock.lease.id });
    await lost;
    assert.equal(lock.isHeld, false);
  },
  'a write under its condition is refused once it is lost': async ({ client, keys, prefix }) => {
    const lock = await client.lock(`${prefix}l`);
    const plan = { if: [lock.condition], do: [keys.ops.put('data', 'x')] };
    assert.equal((await client.txn(plan)).succeeded, true);
    await lock.release();
    assert.equal((await client.txn(plan)).succeeded, false);
  },
  'several locks by one lease': async ({ client, prefix }) => {
    const lease = await client.lease();
    const a = await client.lock(`${prefix}a`, { lease });
    const b = await client.lock(`${prefix}b`, { lease });
    assert.equal((await failureOf(client.lock(`${prefix}a`, { lease })))['reason'], 'CONFLICT');
    await a.release();
    assert.deepEqual([a.isHeld, b.isHeld, lease.isAlive], [false, true, true]);
    await lease.revoke();
    assert.equal(b.isHeld, false);
  },
  'it excludes the lock service of the server': async ({ client, prefix }) => {
    const name = encodeUtf8(`${prefix}l`);
    const lock = await client.lock(`${prefix}l`);
    const lease = await client.lease();
    let isTheirs = false;
    const theirs = client.rpc.lock.lock({ name, lease: lease.id }).then((response) => {
      isTheirs = true;
      return response;
    });
    await client.get('x');
    assert.equal(isTheirs, false);
    await lock.release();
    const { key } = await theirs;
    assert.equal(await client.tryLock(`${prefix}l`), undefined);
    await client.rpc.lock.unlock({ key });
    await lease.revoke();
  },
};

const elections: Scenarios = {
  'nobody leads before the first candidate': async ({ client, prefix }) => {
    assert.equal(await client.election(`${prefix}e`).leader(), undefined);
  },
  'a leader is seen by all, with its value and fence': async ({ client, prefix }) => {
    const election = client.election(`${prefix}e`);
    const me = await election.campaign('host-1');
    assert.deepEqual(await election.leader(), {
      value: 'host-1',
      key: me.key,
      fence: me.fence,
      lease: me.lease.id,
    });
    await me.proclaim('host-1b');
    assert.equal((await election.leader())?.value, 'host-1b');
    assert.equal((await election.leader())?.fence, me.fence);
    await me.resign();
    assert.equal(await election.leader(), undefined);
  },
  'the next candidate leads when the first resigns': async ({ client, prefix }) => {
    const election = client.election(`${prefix}e`);
    const first = await election.campaign('1');
    const second = election.campaign('2');
    await first.resign();
    const leader = await second;
    assert.ok(leader.fence > first.fence);
    const error = await failureOf(first.proclaim('still me'));
    assert.equal(error.name, 'LeaseLostError');
    await leader.resign();
  },
  'observers see each leader': async ({ client, prefix }) => {
    const election = client.election(`${prefix}e`);
    const leaders = election.observe();
    assert.deepEqual(await take(leaders, 1), [undefined]);
    const me = await election.campaign('1');
    assert.equal((await take(leaders, 1))[0]?.value, '1');
    await me.proclaim('2');
    const [seen] = await take(leaders, 1);
    assert.deepEqual([seen?.value, seen?.key], ['2', me.key]);
    await me.resign();
    assert.deepEqual(await take(leaders, 1), [undefined]);
    await leaders.return();
  },
  'they are those of the election service': async ({ client, prefix }) => {
    const name = encodeUtf8(`${prefix}e`);
    const me = await client.election(`${prefix}e`).campaign('mine');
    const { kv } = await client.rpc.election.leader({ name });
    assert.equal(new TextDecoder().decode(kv!.value), 'mine');
    await me.resign();
    const error = await failureOf(client.rpc.election.leader({ name }));
    assert.equal(error['reason'], 'NOBODY_ELECTED');
  },
};

runScenarios('locks', locks);
runScenarios('elections', elections);
