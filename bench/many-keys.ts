/**
 * A million keys in real etcd and in Quoin: puts and gets of random ones, and ranges of ten thousand.
 *
 * usage: npm run bench -- keys [--keys 1000000] [--value-bytes 100] [--rounds 5] [--etcd PATH] [--quoin PATH] [--only WORD] [--json FILE]
 *
 * All clients are in this process and use the same processors as the servers.
 */
import { parseArgs } from 'node:util';
import { EMPTY_BYTES, encodeUtf8, Prng } from '../src/base/stdx/index.ts';
import {
  callUnary,
  encodePut,
  encodeRange,
  type LoadConnection,
  PUT_PATH,
  RANGE_PATH,
} from '../src/clients/bench/index.ts';
import { Status } from '../src/rpc/transport/index.ts';
import { closedLoop, fillWith } from './closed-calls.ts';
import { type Load, measure, report, withPair } from './paired-loads.ts';

const { values: flags } = parseArgs({
  options: {
    keys: { type: 'string', default: '1000000' },
    'value-bytes': { type: 'string', default: '100' },
    rounds: { type: 'string', default: '5' },
    etcd: { type: 'string' },
    quoin: { type: 'string' },
    only: { type: 'string', default: '' },
    json: { type: 'string' },
  },
});

const KEYS = Number(flags.keys);
const VALUE = new Uint8Array(Number(flags['value-bytes'])).fill(0x76);
const CLIENTS = 256;
const CALLS = 60_000;
const RANGE_KEYS = 10_000;

const prng = new Prng(1);
const FIRST_KEY = encodeUtf8('/registry/keys/00000000');

const RANGE_TIMEOUT_MS = 120_000;

/** One range; resolves with the bytes of its response. */
function readRange(connection: LoadConnection, request: Uint8Array): Promise<number> {
  return new Promise((resolve, reject) => {
    connection.unary(
      RANGE_PATH,
      request,
      undefined,
      (status, text, _message, start, end) => {
        if (status === Status.OK) resolve(end - start);
        else reject(new Error(`a range failed: ${status} ${text}`));
      },
      RANGE_TIMEOUT_MS,
    );
  });
}

function keyOf(i: number): Uint8Array {
  const key = FIRST_KEY.slice();
  for (let at = key.length - 1, rest = i; rest > 0; at--, rest = Math.floor(rest / 10)) key[at]! += rest % 10;
  return key;
}

const anyKey = (): Uint8Array => keyOf(prng.below(KEYS));

const WHOLE_RECORDS = { serializable: false, keysOnly: false, countOnly: false };

/** The response is not decoded: the clients would take more of the processors than the server. */
async function getAnyKey(connection: LoadConnection): Promise<void> {
  const request = encodeRange({ key: anyKey(), rangeEnd: EMPTY_BYTES, limit: 0, ...WHOLE_RECORDS });
  const response = await callUnary(connection, RANGE_PATH, request);
  if (response.length < FIRST_KEY.length + VALUE.length) throw new Error('a key is missing');
}

const LOADS: readonly Load[] = [
  {
    name: 'put of a random key',
    run: (contender) =>
      closedLoop(contender, CLIENTS, CALLS, (connection) =>
        callUnary(connection, PUT_PATH, encodePut(anyKey(), VALUE)),
      ),
  },
  {
    name: 'get of a random key',
    run: (contender) => closedLoop(contender, CLIENTS, CALLS, getAnyKey),
  },
  {
    name: `range of ${RANGE_KEYS} keys`,
    run: (contender) =>
      closedLoop(contender, 4, 200, (connection) => {
        const key = keyOf(prng.below(KEYS - RANGE_KEYS));
        const rangeEnd = encodeUtf8('/registry/keys0');
        return readRange(connection, encodeRange({ key, rangeEnd, limit: RANGE_KEYS, ...WHOLE_RECORDS }));
      }),
  },
];

try {
  const { etcd, quoin, json } = flags;
  await withPair({ etcd, quoin, members: 1 }, async (pair) => {
    for (const contender of pair) await fillWith(contender, KEYS, (i) => ({ key: keyOf(i), value: VALUE }));
    const loads = LOADS.filter(({ name }) => name.includes(flags.only));
    report(await measure(pair, loads, Number(flags.rounds)), json);
  });
} catch (error) {
  console.error(`keys: ${error instanceof Error ? error.message : String(error)}`);
  process.exitCode = 1;
}
