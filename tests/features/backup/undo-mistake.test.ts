/** Taking back one mistake while others write, against Quoin and etcd. */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import {
  applyUndo,
  planRevert,
  planUndo,
  storedPast,
  type UndoChange,
  type UndoOptions,
} from '../../../src/admin/undo/index.ts';
import type { Clock } from '../../../src/base/platform/index.ts';
import { type Rpcs, rangeOfPrefix } from '../../../src/clients/client/index.ts';
import type { RpcClient } from '../../../src/host/node/client/rpc-client.ts';
import { systemClock } from '../../../src/host/node/clock.ts';
import { MemberProcess, type Program, skipWithoutServer } from '../../support/harness/index.ts';
import { bytes, clientOf, FAST_ELECTIONS, text } from './support.ts';

let rpc: Rpcs;

const under = (prefix: string) => rangeOfPrefix(bytes(prefix));
const put = async (key: string, value: string, lease = 0n): Promise<number> =>
  (await rpc.kv.put({ key: bytes(key), value: bytes(value), lease })).header!.revision;
const remove = async (prefix: string): Promise<number> =>
  (await rpc.kv.deleteRange(under(prefix))).header!.revision;
const read = async (prefix: string): Promise<string[]> =>
  (await rpc.kv.range(under(prefix))).kvs.map((kv) => `${text(kv.key)}=${text(kv.value)}`);
const shown = (changes: readonly UndoChange[]): string[] =>
  changes.map(({ kind, key }) => `${kind} ${text(key)}`);
const mistakeOf = (first: number, last: number) => ({
  before: storedPast(rpc, first - 1),
  after: storedPast(rpc, last),
});
/** A busy machine must not look like a server that never reports progress. */
const slowClock: Pick<Clock, 'setTimer'> = { setTimer: (ms, run) => systemClock.setTimer(5 * ms, run) };
const revert = (prefix: string, first: number, last = first, options: Partial<UndoOptions> = {}) =>
  planRevert(rpc, slowClock, under(prefix), mistakeOf(first, last), { goneLeases: 'skip', ...options });

const CASES: Record<string, () => Promise<void>> = {
  async 'a span is taken back, and the keys that it did not change are left alone'() {
    for (const key of ['a/changed', 'a/deleted', 'a/equal', 'a/other']) await put(key, 'old');
    const first = await put('a/changed', 'bad');
    await put('a/created', 'bad');
    await put('a/equal', 'old');
    await put('outside', 'bad');
    const last = await remove('a/deleted');
    for (const key of ['a/equal', 'a/new', 'a/other']) await put(key, 'later');
    assert.deepEqual(shown((await revert('a/', first)).changes), ['change a/changed']);
    const plan = await revert('a/', first, last);
    assert.deepEqual(shown(plan.changes), ['change a/changed', 'delete a/created', 'create a/deleted']);
    assert.deepEqual([plan.changedSince, plan.mayMissDeletions], [[], false]);
    await applyUndo(rpc, plan);
    assert.deepEqual(await read('a/'), [
      'a/changed=old',
      'a/deleted=old',
      'a/equal=later',
      'a/new=later',
      'a/other=later',
    ]);
  },

  async 'a key that changed after the mistake is set aside, unless it has the wanted value'() {
    for (const key of ['b/-again', 'b/-plain', 'b/-repaired', 'b/-theirs', 'b/gone', 'b/same'])
      await put(key, 'old');
    const first = await remove('b/-');
    await put('b/gone', 'bad');
    const last = await put('b/same', 'bad');
    await put('b/-again', 'theirs');
    await remove('b/-again');
    await put('b/-repaired', 'old');
    await put('b/-theirs', 'theirs');
    await remove('b/gone');
    await put('b/same', 'bad');
    const plan = await revert('b/', first, last);
    assert.deepEqual(shown(plan.transactions.flat()), ['create b/-plain']);
    assert.deepEqual(shown(plan.changedSince).sort(), [
      'change b/-theirs',
      'change b/same',
      'create b/-again',
      'create b/gone',
    ]);
  },

  async 'only deleted keys are recreated, from a span and from a rewind'() {
    for (const key of ['c/-back', 'c/-deleted', 'c/changed', 'c/later']) await put(key, 'old');
    const first = await put('c/changed', 'new');
    await put('c/created', 'new');
    const last = await remove('c/-');
    await put('c/-back', 'theirs');
    await remove('c/later');
    const options = { goneLeases: 'skip', onlyDeleted: true } as const;
    const span = await revert('c/', first, last, options);
    const rewind = await planUndo(rpc, under('c/'), storedPast(rpc, first - 1), options);
    assert.deepEqual(shown(span.changes), ['create c/-deleted']);
    assert.deepEqual(shown(rewind.changes), ['create c/-deleted', 'create c/later']);
    for (const { changedSince } of [span, rewind]) assert.deepEqual(shown(changedSince), ['change c/-back']);
  },

  async 'an interrupted undo is finished by a second one, beside a writer whose keys are skipped'() {
    const keys = Array.from({ length: 300 }, (_, i) => `d/${String(i).padStart(3, '0')}`);
    await Promise.all(keys.map((key) => put(key, 'old')));
    const mistake = await remove('d/');
    const first = await revert('d/', mistake);
    await applyUndo(rpc, { ...first, transactions: first.transactions.slice(0, 1) });
    const second = await revert('d/', mistake);
    assert.deepEqual([second.changes.length, second.changedSince.length], [172, 0]);
    // The writer gets in before each of the first three tries.
    const theirs = ['d/130', 'd/131', 'd/299'];
    const waiting = [...theirs];
    const txn: Rpcs['kv']['txn'] = async (request) => {
      if (waiting.length > 0) await put(waiting.shift()!, 'theirs');
      return rpc.kv.txn(request);
    };
    const result = await applyUndo(
      { lease: rpc.lease, kv: { range: rpc.kv.range, put: rpc.kv.put, txn } },
      second,
      {
        skipChanged: true,
      },
    );
    assert.deepEqual([result.outcome, result.applied, result.changed.map(text)], ['done', 169, theirs]);
    assert.deepEqual(
      await read('d/'),
      keys.map((key) => `${key}=${theirs.includes(key) ? 'theirs' : 'old'}`),
    );
  },

  async 'a key that gets the wanted value after the preview is no conflict'() {
    for (const key of ['e/1', 'e/2']) await put(key, 'old');
    const plan = await revert('e/', await remove('e/'));
    await put('e/1', 'old');
    const result = await applyUndo(rpc, plan);
    assert.deepEqual([result.outcome, result.applied, await read('e/')], ['done', 2, ['e/1=old', 'e/2=old']]);
  },

  async 'a lease that ends after the preview does not hold up the other keys'() {
    for (const goneLeases of ['skip', 'detach'] as const) {
      for (const id of [7n, 8n]) await rpc.lease.grant({ id, ttl: 600 });
      await put('f/alive', 'v', 7n);
      await put('f/gone', 'v', 8n);
      const plan = await revert('f/', await remove('f/'));
      await rpc.lease.revoke({ id: 8n });
      const result = await applyUndo(rpc, plan, { goneLeases });
      assert.deepEqual([result.outcome, result.leaseless.map(text)], ['done', ['f/gone']]);
      const leases = (await rpc.kv.range(under('f/'))).kvs.map(({ lease }) => lease);
      assert.deepEqual(leases, goneLeases === 'skip' ? [7n] : [7n, 0n]);
      await rpc.lease.revoke({ id: 7n });
    }
  },

  async 'a server that never reports progress delays the plan, and no more'() {
    await put('g/key', 'old');
    const mistake = await remove('g/');
    await put('outside', 'v');
    const watch = () => {
      const stream = rpc.watch();
      const send = stream.send.bind(stream);
      stream.send = (request) => void (request.createRequest && send(request));
      return stream;
    };
    const clock: Pick<Clock, 'setTimer'> = { setTimer: (_, run) => systemClock.setTimer(1, run) };
    const client = { kv: rpc.kv, lease: rpc.lease, watch };
    const plan = await planRevert(client, clock, under('g/'), mistakeOf(mistake, mistake), {
      goneLeases: 'skip',
    });
    assert.deepEqual([shown(plan.changes), plan.mayMissDeletions], [['create g/key'], true]);
  },

  async 'a plan from a copy of the past outlasts a compaction of the present'() {
    const revision = await put('h/key', 'old');
    const { kvs } = await rpc.kv.range(under('h/'));
    await remove('h/');
    let compactions = 0;
    async function* keys() {
      if (compactions++ === 0) await rpc.kv.compact({ revision: await put('outside', 'v') });
      yield* kvs;
    }
    const plan = await planUndo(rpc, under('h/'), { revision, keys }, { goneLeases: 'skip' });
    assert.deepEqual(shown(plan.changes), ['create h/key']);
  },
};

for (const program of ['quoin', 'etcd'] satisfies Program[]) {
  describe(program, { skip: skipWithoutServer(program) }, () => {
    let member: MemberProcess;
    let client: RpcClient;
    before(async () => {
      member = await MemberProcess.launch(program, { flags: FAST_ELECTIONS });
      client = clientOf([member]);
      rpc = client.rpc;
    });
    after(async () => {
      client.close();
      await member.kill9();
    });
    for (const [name, run] of Object.entries(CASES)) test(name, { timeout: 30_000 }, run);
  });
}
