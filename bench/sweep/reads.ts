/** Ranges with each of their options, alone and in transactions. */
import { equal, ok } from 'node:assert/strict';
import { RANGE, TXN } from '../../src/clients/bench/index.ts';
import type { Draft } from '../../src/clients/client/index.ts';
import { RANGE_STREAM } from '../../src/clients/client/rpc/methods.ts';
import {
  type Compare,
  CompareResult,
  CompareTarget,
  type KeyValue,
  type RangeRequest,
  type RequestOp,
  SortOrder,
  SortTarget,
} from '../../src/rpc/wire/index.ts';
import { bytes, under } from './data.ts';
import { type Row, readersOf, row } from './row.ts';
import { FEW, fillStore, type KeySet, MANY } from './store.ts';

type Order = (a: KeyValue, b: KeyValue) => number;
/** What must be true of each key of a response. */
type Holds = (kv: KeyValue, previous: KeyValue) => boolean;

const ORDERS = {
  key: [SortTarget.KEY, (a, b) => Buffer.compare(a.key, b.key)],
  version: [SortTarget.VERSION, (a, b) => a.version - b.version],
  create: [SortTarget.CREATE, (a, b) => a.createRevision - b.createRevision],
  mod: [SortTarget.MOD, (a, b) => a.modRevision - b.modRevision],
  value: [SortTarget.VALUE, (a, b) => Buffer.compare(a.value, b.value)],
} satisfies Record<string, [SortTarget, Order]>;

function rangeRows({ prefix, count, rewritten }: KeySet): Row[] {
  const range = (
    name: string,
    length: number,
    options: (oldRevision: number) => Draft<RangeRequest>,
    holds: Holds = () => true,
  ): Row =>
    row(`range/${name}/${count}`, readersOf(count), async (server) => {
      const request = { ...under(prefix), ...options(await fillStore(server)) };
      return () =>
        server.client.checked(RANGE, request, ({ kvs, count: counted }) => {
          equal(counted, count);
          equal(kvs.length, Math.min(length, count));
          ok(
            kvs.every((kv, i) => holds(kv, kvs[Math.max(0, i - 1)])),
            'a key is wrong or out of order',
          );
        });
    });
  const descending = (sortTarget: SortTarget) => ({ sortOrder: SortOrder.DESCEND, sortTarget });
  const ascends: Holds = (kv, previous) => Buffer.compare(kv.key, previous.key) >= 0;
  const lacksValue: Holds = ({ value }) => value.length === 0;
  const isOriginal: Holds = ({ version }) => version === 1;
  const isRewritten: Holds = ({ version }) => version === 2;
  return [
    range('plain', count, () => ({}), ascends),
    range('count-only', 0, () => ({ countOnly: true })),
    range('keys-only', count, () => ({ keysOnly: true }), lacksValue),
    range('limit-10', 10, () => ({ limit: 10 }), ascends),
    ...Object.entries(ORDERS).map(([name, [target, order]]) => {
      const descends: Holds = (kv, previous) => order(kv, previous) <= 0;
      return range(`sorted-by-${name}`, count, () => descending(target), descends);
    }),
    ...(['key', 'create', 'value'] as const).map((name) =>
      range(`last-by-${name}`, 1, () => ({ ...descending(ORDERS[name][0]), limit: 1 })),
    ),
    range('min-mod-revision', rewritten, (old) => ({ minModRevision: old + 1 }), isRewritten),
    range('old-revision', count, (revision) => ({ revision }), isOriginal),
    range('old-revision-limit-10', 10, (revision) => ({ revision, limit: 10 }), isOriginal),
    row(`range/stream/${count}`, readersOf(count), ({ client }) => async () => {
      const parts = await client.collect(RANGE_STREAM, under(prefix));
      return () => equal(parts.flatMap((part) => part.rangeResponse!.kvs).length, count);
    }),
  ];
}

function txnRows({ prefix, count }: KeySet): Row[] {
  const list = (name: string, ...writes: Draft<RequestOp>[]): Row =>
    row(
      `txn/${name}/${count}`,
      { ...readersOf(count), writes: writes.length > 0 },
      ({ client }) =>
        () =>
          client.checked(TXN, { success: [{ requestRange: under(prefix) }, ...writes] }, ({ responses }) =>
            equal(responses[0].responseRange!.kvs.length, count),
          ),
    );
  const compare = (name: string, target: Draft<Compare>): Row =>
    row(`txn/compare-${name}-of-range/${count}`, readersOf(count), ({ client }) => {
      const request = { compare: [{ ...under(prefix), result: CompareResult.GREATER, ...target }] };
      return async () => ok((await client.call(TXN, request)).succeeded);
    });
  return [
    list('range'),
    list('range-and-put', { requestPut: { key: bytes('mark'), value: bytes('x') } }),
    compare('mod', { target: CompareTarget.MOD, modRevision: 0 }),
    compare('value', { target: CompareTarget.VALUE, value: bytes(' ') }),
  ];
}

export const readRows = [FEW, MANY].flatMap((set) => [...rangeRows(set), ...txnRows(set)]);
