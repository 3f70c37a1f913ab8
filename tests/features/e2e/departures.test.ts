/** Writes wait in the sockets of a member that is starting or frozen, by each protocol, and their clients leave in each way. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { describe, type TestContext, test } from 'node:test';
import { connect as connectTls } from 'node:tls';
import { CONDITION_PATH } from '../../../src/rpc/wire/index.ts';
import {
  ClusterProcess,
  call,
  encode,
  eventually,
  httpGet,
  type MemberProcess,
  type Message,
  put,
  RawClient,
  sleep,
  WAIT_TIMEOUT_MS,
} from '../../support/harness/index.ts';

const [DATA, HEADERS, RST_STREAM, SETTINGS] = [0, 1, 3, 4];
const [END_STREAM, END_HEADERS, CANCEL] = [1, 4, 8];
const DEADLINE_MS = 200;
/** Long enough that a busy machine has the whole catch-up to accept the connections. */
const WAIT_MS = 2600;

type Protocol = 'grpc' | 'json-http2' | 'json-short' | 'json-chunked';
type Ending = 'stays' | 'resets' | 'closes' | 'cancels' | 'expires';

function frame(type: number, flags: number, stream: number, payload: Buffer): Buffer {
  return Buffer.concat([Buffer.of(0, 0, payload.length, type, flags, 0, 0, 0, stream), payload]);
}

function putRequest(protocol: Protocol, key: string, timeout: string): Buffer | string {
  const json = JSON.stringify({ key: btoa(key) });
  const head = `POST /v3/kv/put HTTP/1.1\r\nHost: localhost\r\nGrpc-Timeout: ${timeout}\r\n`;
  if (protocol === 'json-short') return `${head}Content-Length: ${json.length}\r\n\r\n${json}`;
  if (protocol === 'json-chunked')
    return `${head}Transfer-Encoding: chunked\r\n\r\n${json.length.toString(16)}\r\n${json}\r\n0\r\n\r\n`;
  const isGrpc = protocol === 'grpc';
  const fields = Object.entries({
    ':method': 'POST',
    ':scheme': 'http',
    ':authority': 'localhost',
    ':path': isGrpc ? '/etcdserverpb.KV/Put' : '/v3/kv/put',
    'content-type': isGrpc ? 'application/grpc' : 'application/json',
    'grpc-timeout': timeout,
  }).flatMap(([name, value]) => [0, name.length, ...Buffer.from(name), value.length, ...Buffer.from(value)]);
  const message = encode('PutRequest', { key: Buffer.from(key) });
  const body = isGrpc ? Buffer.of(0, 0, 0, 0, message.length, ...message) : Buffer.from(json);
  return Buffer.concat([
    frame(HEADERS, END_HEADERS, 1, Buffer.from(fields)),
    frame(DATA, END_STREAM, 1, body),
  ]);
}

const isHttp2 = (protocol: Protocol): boolean => protocol === 'grpc' || protocol === 'json-http2';

function write(socket: Socket, bytes: Buffer | string): Promise<unknown> {
  return new Promise((resolve) => socket.write(bytes, resolve));
}

/** Connects, and returns the function that sends the put and leaves. */
async function open(t: TestContext, member: MemberProcess, protocol: Protocol, ending: Ending) {
  const raw = connect({ port: member.clientPort, host: '127.0.0.1', noDelay: true }).on('error', () => {});
  t.after(() => raw.destroy());
  await once(raw, 'connect');
  const ALPNProtocols = [isHttp2(protocol) ? 'h2' : 'http/1.1'];
  const socket = member.tls ? connectTls({ socket: raw, ALPNProtocols, rejectUnauthorized: false }) : raw;
  if (member.tls) await once(socket, 'secureConnect');
  socket.on('error', () => {}).resume();
  if (isHttp2(protocol)) {
    await write(socket, 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n');
    await write(socket, frame(SETTINGS, 0, 0, Buffer.of()));
  }
  return async (prefix: string): Promise<void> => {
    const timeout = ending === 'expires' ? `${DEADLINE_MS}m` : '1H';
    await write(socket, putRequest(protocol, `${prefix}/${protocol} ${ending}`, timeout));
    if (ending === 'cancels') await write(socket, frame(RST_STREAM, 0, 1, Buffer.of(0, 0, 0, CANCEL)));
    if (ending === 'closes') socket.end();
    if (ending === 'resets') raw.resetAndDestroy();
  };
}

function protocolsOf({ tls }: MemberProcess): Protocol[] {
  return tls ? ['grpc', 'json-chunked', 'json-http2', 'json-short'] : ['grpc', 'json-chunked', 'json-short'];
}

async function openAll(t: TestContext, member: MemberProcess) {
  const senders: ((prefix: string) => Promise<void>)[] = [];
  for (const ending of ['resets', 'closes', 'cancels', 'expires', 'stays'] as const)
    for (const protocol of protocolsOf(member))
      if (ending !== 'cancels' || isHttp2(protocol)) senders.push(await open(t, member, protocol, ending));
  return (prefix: string) => Promise.all(senders.map((send) => send(prefix)));
}

async function assertOnlyPatientPuts(t: TestContext, member: MemberProcess, prefix: string): Promise<void> {
  const client = new RawClient(member.endpoint, { tls: member.tls });
  t.after(() => client.close());
  const keys = async (): Promise<string[]> => {
    const range = { key: Buffer.from(`${prefix}/`), range_end: Buffer.from(`${prefix}0`) };
    const { kvs = [] } = await call(client, 'Range', 'Range', range);
    return (kvs as Message[]).map(({ key }) => String(key));
  };
  const expected = protocolsOf(member).map((protocol) => `${prefix}/${protocol} stays`);
  await eventually(async () => (await keys()).length >= expected.length);
  await put(client, 'last', '');
  assert.deepEqual(await keys(), expected);
}

describe('only the writes of clients that still wait are proposed', { concurrency: true }, () => {
  for (const isSecure of [false, true]) {
    test(isSecure ? 'over TLS' : 'in plain text', async (t) => {
      const tls = isSecure ? { tls: { clients: {} } } : {};
      // The long election timeout gives the patient clients a request timeout that a busy machine keeps.
      const flags = (ms: number) => [`--election-timeout=${ms}`, ...(isSecure ? ['--auto-tls'] : [])];
      const cluster = await ClusterProcess.prepare('quoin', { size: 2, flags: flags(1000), ...tls });
      t.after(() => cluster.stop());
      const [member, other] = cluster.members as [MemberProcess, MemberProcess];
      member.addFlags(...flags(50_000));
      member.spawn();
      await (await eventually(() => openAll(t, member)))('held');
      // The member has read its sockets once it has answered a later request.
      await httpGet(`${member.clientUrl}${CONDITION_PATH}`, WAIT_TIMEOUT_MS);
      await sleep(DEADLINE_MS);
      await other.start();
      await assertOnlyPatientPuts(t, member, 'held');

      // A leader with a long election timeout keeps its term while it is frozen.
      await cluster.lead(member);
      const send = await openAll(t, member);
      member.pause();
      await send('frozen');
      if (!isSecure) await (await openAll(t, member))('unaccepted');
      await sleep(WAIT_MS);
      member.resume();
      await assertOnlyPatientPuts(t, member, 'frozen');
      if (!isSecure) await assertOnlyPatientPuts(t, member, 'unaccepted');
    });
  }
});
