/** Reads through the JSON gateway, and the endpoints for probes and scrapes. */
import { equal, ok } from 'node:assert/strict';
import { once } from 'node:events';
import { Agent, type IncomingMessage, type RequestOptions, request } from 'node:http';
import { createInterface } from 'node:readline';
import { gunzipSync } from 'node:zlib';
import { sleep } from '../../tests/support/harness/index.ts';
import { base64, countIn, under } from './data.ts';
import { ALONE, READERS, type Row, readersOf, row } from './row.ts';
import type { Server } from './server.ts';
import { FEW, type KeySet, MANY, SINGLE } from './store.ts';

/** Probes and the clients of the gateway are different programs, so they share no connections. */
const PROBE = { agent: new Agent({ keepAlive: true }) };
const GATEWAY = { agent: new Agent({ keepAlive: true }), method: 'POST' };

async function open(
  server: Server,
  path: string,
  options: RequestOptions,
  json?: object,
): Promise<IncomingMessage> {
  const sent = request(server.process.clientUrl + path, options).end(JSON.stringify(json));
  const [response] = await once(sent, 'response');
  equal(response.statusCode, 200);
  return response;
}

/** Not a string, because a list of a million keys would exceed its longest length. */
const bodyOf = async (response: IncomingMessage): Promise<Buffer> => Buffer.concat(await response.toArray());

export const post = (server: Server, path: string, json: object): Promise<Buffer> =>
  open(server, path, GATEWAY, json).then(bodyOf);

function gatewayRows({ prefix, count, rewritten }: KeySet): Row[] {
  const { key, rangeEnd } = under(prefix);
  const range = { key: base64(key), range_end: base64(rangeEnd) };
  return [
    row(`gateway/range/${count}`, readersOf(count), (server) => async () => {
      const body = await post(server, '/v3/kv/range', range);
      return () => equal(countIn(body, '"value"'), count);
    }),
    row(`gateway/watch-history/${count}`, ALONE, (server) => async () => {
      const watch = { create_request: { ...range, start_revision: 1 } };
      const input = await open(server, '/v3/watch', { ...GATEWAY, agent: false }, watch);
      let events = 0;
      for await (const line of createInterface({ input })) {
        events += line.split('"kv"').length - 1;
        if (events >= count + rewritten) break;
      }
      input.destroy();
      equal(events, count + rewritten);
    }),
  ];
}

function probe(name: string, path: string, expected: string, options: RequestOptions = PROBE): Row {
  return row(
    `http/${name}/1`,
    READERS,
    (server) => async () =>
      ok((await open(server, path, options).then(bodyOf)).includes(expected), `no ${expected}`),
  );
}

function scrape(name: string, headers: Record<string, string>, unpack: (body: Buffer) => Buffer): Row {
  return row(`http/${name}/1`, ALONE, (server) => ({
    // Real scrapes are too far apart to share a response.
    before: () => sleep(100),
    async step() {
      const body = await open(server, '/metrics', { ...PROBE, headers }).then(bodyOf);
      return () => ok(unpack(body).includes('etcd_server_has_leader 1'), 'no leader');
    },
  }));
}

export const httpRows = [
  ...[FEW, MANY].flatMap(gatewayRows),
  row('gateway/get/1', READERS, (server) => async () => {
    const body = await post(server, '/v3/kv/range', { key: base64(SINGLE.key) });
    equal(JSON.parse(body.toString()).kvs[0].value, base64(SINGLE.value));
  }),
  probe('health', '/health', '"true"'),
  probe('readyz', '/readyz', 'ok'),
  probe('version', '/version', 'etcdserver'),
  probe('health-on-new-connection', '/health', '"true"', { agent: false }),
  scrape('metrics', {}, (body) => body),
  scrape('metrics-gzip', { 'accept-encoding': 'gzip' }, gunzipSync),
];
