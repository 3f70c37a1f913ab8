/** Puts, transactions and deletes, by gRPC and through the gateway. */
import { equal, ok } from 'node:assert/strict';
import { PUT, TXN } from '../../src/clients/bench/index.ts';
import { type Draft, KV_METHODS } from '../../src/clients/client/index.ts';
import { CompareResult, CompareTarget, type TxnRequest } from '../../src/rpc/wire/index.ts';
import { RawClient } from '../../tests/support/harness/index.ts';
import { inParallel } from './client.ts';
import {
  base64,
  bytes,
  countIn,
  listOf,
  newNumber,
  padded,
  scaled,
  sizes,
  under,
  valueAt,
  varied,
} from './data.ts';
import { post } from './http.ts';
import { oncePerServer, READERS, type Row, row, type Traits, WRITER, WRITERS } from './row.ts';
import type { Server } from './server.ts';

const KEPT = 10_000;
const MEGABYTE = varied(1_000_000);

const keptKey = (i: number): string => `/kept/${padded((i * 7919) % KEPT)}`;
const fillKept = oncePerServer(({ client }) => client.fill(KEPT, (i) => [`/kept/${padded(i)}`, valueAt(i)]));

function onKeptKeys(
  name: string,
  traits: Traits,
  step: (server: Server, i: number) => Promise<unknown>,
): Row {
  return row(name, traits, async (server) => {
    await fillKept(server);
    return (i) => step(server, i);
  });
}

const putRows = [
  onKeptKeys('put/plain/1', WRITERS, ({ client }, i) => client.put(keptKey(i), valueAt(i))),
  row(`put/plain/${MEGABYTE}`, { ...WRITER, clients: 2 }, ({ client }) => {
    let last = 0;
    return {
      step(i) {
        last = i;
        return client.put(`/large/${i % 4}`, valueAt(i, MEGABYTE));
      },
      after: async () =>
        ok(valueAt(last, MEGABYTE).equals(await client.get(`/large/${last % 4}`)), 'another value'),
    };
  }),
  row('put/with-lease/1', WRITERS, async ({ client }) => {
    const lease = await client.grant();
    return (i) => client.put(`/leased/${padded(newNumber())}`, valueAt(i), { lease });
  }),
  onKeptKeys('put/ignore-value/1', WRITERS, ({ client }, i) =>
    client.call(PUT, { key: bytes(keptKey(i)), ignoreValue: true }),
  ),
];

const valueRows = (size: number): Row[] => [
  row(`put/prev-kv/${size}`, WRITERS, async ({ client }) => {
    const put = (i: number) => client.put(`/previous/${i % 16}`, valueAt(i, size), { prevKv: true });
    await inParallel(16, 1, put);
    return async (i) => equal((await put(i)).prevKv!.value.length, size);
  }),
  row(`put/gzip/${size}`, WRITERS, ({ process }) => {
    // Our own client does not compress.
    const client = new RawClient(process.endpoint, { gzip: true });
    const request = PUT.request.toBytes(
      PUT.request.create({ key: bytes('/zipped'), value: valueAt(1, size) }),
    );
    return {
      step: async () => equal((await client.unary(PUT.path, request)).code, 0),
      end: () => client.close(),
    };
  }),
  row(`gateway/put/${size}`, WRITERS, (server) => async (i) => {
    const request = { key: base64(`/json/${i % 16}`), value: base64(valueAt(i, size)) };
    equal(countIn(await post(server, '/v3/kv/put', request), '"revision"'), 1);
  }),
];

function txnRows(size: number): Row[] {
  const keysOf = (step: number): string[] => listOf(size, (i) => keptKey(step * size + i));
  const txn = (name: string, traits: Traits, requestOf: (keys: string[]) => Draft<TxnRequest>): Row =>
    onKeptKeys(`txn/${name}/${size}`, traits, async ({ client }, step) => {
      const request = requestOf(keysOf(step));
      const { succeeded, responses } = await client.call(TXN, request);
      ok(succeeded);
      equal(responses.length, request.success!.length);
    });
  const put = (key: string, i: number) => ({ requestPut: { key: bytes(key), value: valueAt(i) } });
  const above = (key: string) => ({ key: bytes(key), result: CompareResult.GREATER });
  return [
    txn('puts', WRITERS, (keys) => ({ success: keys.map(put) })),
    txn('gets', READERS, (keys) => ({ success: keys.map((key) => ({ requestRange: { key: bytes(key) } })) })),
    txn('compares-and-put', WRITERS, (keys) => ({
      compare: keys.map((key) => ({ ...above(key), target: CompareTarget.MOD, modRevision: 0 })),
      success: [{ requestPut: { key: bytes('mark'), value: bytes('x') } }],
    })),
    txn('deletes-of-empty-ranges', WRITERS, (keys) => ({
      success: keys.map((key) => ({ requestDeleteRange: under(`${key}/`) })),
    })),
    txn('nested', WRITERS, (keys) => ({
      success: keys.slice(0, size / 2).map((key, i) => ({
        requestTxn: { compare: [{ ...above(key), version: 0 }], success: [put(key, i)] },
      })),
    })),
    onKeptKeys(`gateway/txn/${size}`, WRITERS, async (server, step) => {
      const success = keysOf(step).map((key, i) => ({
        request_put: { key: base64(key), value: base64(valueAt(i)) },
      }));
      equal(countIn(await post(server, '/v3/kv/txn', { success }), 'response_put'), size);
    }),
  ];
}

/** A step deletes all ranges, because one small delete is too short to be measured. */
function deletion(prevKv: boolean, ranges: number, keys: number): Row {
  const size = ranges === 1 ? keys : `${ranges}x${keys}`;
  return row(`delete/${prevKv ? 'prev-kv' : 'plain'}/${size}`, WRITER, ({ client }) => {
    let prefix = '';
    return {
      before() {
        prefix = `/gone/${newNumber()}/`;
        return client.fill(ranges * keys, (i) => [`${prefix}${i % ranges}/${padded(i)}`, valueAt(i)]);
      },
      async step() {
        const checks: (() => void)[] = [];
        await inParallel(ranges, 8, async (i) => {
          checks[i] = await client.checked(
            KV_METHODS.deleteRange,
            { ...under(`${prefix}${i}/`), prevKv },
            (response) => {
              equal(response.deleted, keys);
              equal(response.prevKvs.length, prevKv ? keys : 0);
            },
          );
        });
        return () => checks.map((check) => check());
      },
    };
  });
}

export const writeRows = [
  ...putRows,
  ...sizes(256, 100_000).flatMap(valueRows),
  ...[varied(4), 128].flatMap(txnRows),
  ...[false, true].flatMap((prevKv) => [
    deletion(prevKv, 100, varied(10)),
    deletion(prevKv, 1, scaled(50_000)),
  ]),
];
