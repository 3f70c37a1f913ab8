import assert from 'node:assert/strict';
import { test } from 'node:test';
import { EtcdError } from '../../clients/client/index.ts';
import { Reason } from '../../rpc/wire/index.ts';
import { commitWrites, type WriteClient } from './write.ts';

/** A cluster that refuses every transaction for its size. The key was last written at `before`, and at `between` just before the put. */
function clusterWith(before: number, between = before) {
  const puts: unknown[] = [];
  const kv = {
    txn: () => Promise.reject(new EtcdError(Reason.TOO_LARGE.code, Reason.TOO_LARGE.message)),
    range: async ({ revision = 0 }) => ({
      header: { revision: 10 },
      kvs: [{ modRevision: revision === 0 ? before : between, lease: 7n }],
    }),
    put: async ({ lease }: { lease: bigint }) => ({ header: { revision: 11 + puts.push(lease) } }),
  };
  const write = {
    key: Uint8Array.of(97),
    value: Uint8Array.of(1),
    modRevision: 5,
    lease: 'current',
  } as const;
  return { puts, commit: () => commitWrites({ kv } as unknown as WriteClient, [write]) };
}

test('a value without room for its comparison is written only if the key is unchanged, and a race is reported', async () => {
  const [same, changed, raced] = [clusterWith(5), clusterWith(6), clusterWith(5, 11)];
  assert.deepEqual([await same.commit(), same.puts], [{ outcome: 'done', revision: 12 }, [7n]]);
  assert.deepEqual([(await changed.commit()).outcome, changed.puts], ['conflict', []]);
  await assert.rejects(
    raced.commit(),
    /overwrote another client's change, which you can still read at revision 11/,
  );
});
