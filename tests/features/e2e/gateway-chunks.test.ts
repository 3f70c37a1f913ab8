/** Clients such as etcd3gw parse each HTTP chunk of a watch as one message. */
import assert from 'node:assert/strict';
import { connect, type Socket } from 'node:net';
import { type TestContext, test } from 'node:test';
import { postJson } from '../../support/harness/clients/gateway.ts';
import { eventually, httpGet, MemberProcess } from '../../support/harness/index.ts';

const MIB = 1024 * 1024;
const base64 = (text: string): string => Buffer.from(text).toString('base64');
const PREFIX = { key: base64('k/'), range_end: base64('k0') };

interface WatchResult {
  readonly events?: readonly { readonly prev_kv?: { readonly value: string } }[];
}

function request(path: string, json: object, version = '1.1'): string {
  const body = JSON.stringify(json);
  return `POST ${path} HTTP/${version}\r\nHost: localhost\r\nContent-Length: ${body.length}\r\n\r\n${body}`;
}

const watchRequest = (version?: string): string =>
  request('/v3/watch', { create_request: { ...PREFIX, prev_kv: true } }, version);

class RawWatch {
  readonly socket: Socket;
  readonly #received: Buffer[] = [];

  constructor(t: TestContext, member: MemberProcess, requests: string) {
    this.socket = connect(Number(new URL(member.clientUrl).port), '127.0.0.1');
    this.socket.on('data', (bytes: Buffer) => this.#received.push(bytes)).on('error', () => {});
    this.socket.write(requests);
    t.after(() => this.socket.destroy());
  }

  /** The body of the last response. */
  get body(): string {
    const text = Buffer.concat(this.#received).toString('latin1');
    return text.slice(text.lastIndexOf('\r\n\r\n') + 4);
  }

  /** Waits for so many chunks, and parses each by itself. */
  async results(count: number): Promise<WatchResult[]> {
    let lines: string[] = [];
    await eventually(() => (lines = this.body.split('\r\n')).length > 2 * count);
    return Array.from({ length: count }, (_, i) => {
      assert.equal(lines[2 * i + 1]!.length, Number.parseInt(lines[2 * i]!, 16));
      return JSON.parse(lines[2 * i + 1]!).result;
    });
  }
}

async function launch(t: TestContext) {
  const member = await MemberProcess.launch('quoin', { flags: ['--memory-limit=256MiB'] });
  t.after(() => member.stop());
  const call = (path: string, body: object) => postJson(member.clientUrl, `/v3/kv/${path}`, body);
  const put = (key: string, bytes: number) =>
    call('put', { key: base64(`k/${key}`), value: base64('v'.repeat(bytes)) });
  const metric = async (name: string): Promise<number> => {
    const { body } = await httpGet(`${member.clientUrl}/metrics`);
    return Number(new RegExp(`^${name} (.*)`, 'm').exec(body)![1]);
  };
  return { member, call, put, metric };
}

test('a large value and a large deletion are one chunk each, however the connection began', async (t) => {
  const { member, call, put } = await launch(t);
  for (let from = 0; from < 20_000; from += 125) {
    const keys = Array.from({ length: 125 }, (_, i) => base64(`k/${from + i}`));
    await call('txn', { success: keys.map((key) => ({ request_put: { key } })) });
  }
  // A connection that begins with a short request is handed to node:http later.
  const watches = ['', request('/v3/kv/range', { key: 'eA==' })].map(
    (first) => new RawWatch(t, member, first + watchRequest()),
  );
  const unchunked = new RawWatch(t, member, watchRequest('1.0'));
  await eventually(() => [...watches, unchunked].every(({ body }) => body.includes('created')));
  await put('large', 1_000_000);
  await call('deleterange', PREFIX);
  await put('small', 1);
  const counts = (results: WatchResult[]) => results.map(({ events = [] }) => events.length);
  for (const watch of watches) assert.deepEqual(counts(await watch.results(4)), [0, 1, 20_001, 1]);
  await eventually(() => unchunked.body.split('\n').length === 5);
  const lines = unchunked.body.trim().split('\n');
  assert.deepEqual(counts(lines.map((line) => JSON.parse(line).result)), [0, 1, 20_001, 1]);
});

test('responses that stalled readers push out of the memory are one chunk too', async (t) => {
  const { member, call, put, metric } = await launch(t);
  for (let i = 0; i < 12; i++) await put(String(i), MIB);
  const watches = Array.from({ length: 8 }, () => new RawWatch(t, member, watchRequest()));
  for (const watch of watches) await watch.results(1);
  for (const { socket } of watches) socket.pause();
  await call('deleterange', PREFIX);
  await eventually(async () => (await metric('quoin_response_file_bytes')) > 48 * MIB);
  assert.ok((await metric('quoin_response_memory_bytes')) <= 32 * MIB);
  for (const { socket } of watches) socket.resume();
  const values = Array(12).fill(base64('v'.repeat(MIB)));
  for (const watch of watches) {
    const [, deletion] = await watch.results(2);
    assert.deepEqual(
      deletion!.events!.map(({ prev_kv }) => prev_kv!.value),
      values,
    );
  }
  await eventually(async () => (await metric('quoin_response_file_bytes')) === 0);
});
