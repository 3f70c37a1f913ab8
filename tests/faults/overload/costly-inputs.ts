/** For each entry point, the inputs that cost a server most and need no login. */
import { gzipSync } from 'node:zlib';
import { ByteWriter } from '../../../src/base/stdx/index.ts';
import { Flag, FrameType } from '../../../src/rpc/transport/http2/frame.ts';
import {
  frame,
  grpcMessage,
  headerFrames,
  RawPeer,
  uint32,
} from '../../support/fixtures/transport/raw-peer.ts';

export type Port = 'client' | 'tls' | 'metrics' | 'console' | 'proxy' | 'proxy metrics' | 'gateway';

export interface CostlyInput {
  readonly name: string;
  readonly ports: readonly Port[];
  /** The connections that are kept open. */
  readonly connections: number;
  /** True if the client reads no responses. */
  readonly isDeaf?: boolean;
  /** What one connection sends. A number waits until HTTP/2's flow control has room for so many more bytes on the last stream. */
  parts(): Iterable<Uint8Array | number>;
}

type Fields = readonly (readonly [string, string])[];

const MIB = 2 ** 20;
const TEXT_BYTES = 12 * MIB - 200;
const MESSAGE_BYTES = 2 * MIB - 100;
const FRAME_BYTES = 16_384;
const GRPC: readonly Port[] = ['client', 'proxy'];
const HTTP: readonly Port[] = ['client', 'metrics', 'console', 'proxy metrics'];
const [RANGE, WATCH, LOGIN] = ['KV/Range', 'Watch/Watch', 'Auth/Authenticate'].map(
  (name) => `/etcdserverpb.${name}`,
) as [string, string, string];
const GZIP: Fields = [['grpc-encoding', 'gzip']];

const bytesOf = (...parts: (string | Uint8Array)[]): Buffer =>
  Buffer.concat(parts.map((part) => (typeof part === 'string' ? Buffer.from(part) : part)));
const filled = (bytes: number, part: string | Uint8Array): Buffer =>
  Buffer.alloc(bytes - (bytes % Buffer.from(part).length), part);
const manyFields = (count: number): [string, string][] =>
  Array.from({ length: count }, (_, n) => [`h${n}`, 'xy']);

function once<T>(make: () => T): () => T {
  let made: T | undefined;
  return () => (made ??= make());
}

function field(number: number, content: Uint8Array): Uint8Array {
  const out = new ByteWriter();
  out.bytesFieldAlways(number, content);
  return out.finish();
}

function* forever(first: Uint8Array, next: Uint8Array): Iterable<Uint8Array> {
  for (yield first; ;) yield next;
}

function callFields(path: string, more: Fields = [], method = 'POST'): Fields {
  const type: Fields =
    path.startsWith('/v3/') || method === 'GET' ? [] : [['content-type', 'application/grpc']];
  return [
    [':method', method],
    [':scheme', 'http'],
    [':path', path],
    [':authority', 'localhost'],
    ...type,
    ...more,
  ];
}

interface Calls {
  readonly fields: Fields;
  readonly body?: () => Uint8Array;
  /** Whether the client ends its side, cancels the call at once, and lets the server send no data. */
  readonly ends?: boolean;
  readonly cancels?: boolean;
  readonly isBlocked?: boolean;
}

/** Begins one call after another. */
function* calls({ fields, body, ends = false, cancels, isBlocked }: Calls): Iterable<Uint8Array | number> {
  const peer = new RawPeer();
  yield bytesOf(
    peer.opening(isBlocked ? bytesOf('\0\x04', uint32(0)) : undefined),
    frame(FrameType.SETTINGS, Flag.ACK, 0, bytesOf()),
  );
  const [first, next] = [peer.block(fields), peer.block(fields)];
  const content = body?.() ?? bytesOf();
  for (let id = 1; ; id += 2) {
    yield headerFrames(id, id === 1 ? first : next, ends && content.length === 0);
    for (let at = 0; at < content.length; at += FRAME_BYTES) {
      const piece = content.subarray(at, at + FRAME_BYTES);
      yield piece.length;
      yield peer.data(id, piece, ends && at + FRAME_BYTES >= content.length);
    }
    if (cancels) yield frame(FrameType.RST_STREAM, 0, id, uint32(8));
  }
}

function http2(name: string, connections: number, each: Calls, ports = GRPC): CostlyInput {
  const body = once(each.body ?? bytesOf);
  return { name, ports, connections, parts: () => calls({ ...each, body }) };
}

const compressed = (message: Uint8Array): Uint8Array => grpcMessage(gzipSync(message), 1);
const login = (password: Uint8Array): Uint8Array => bytesOf(field(1, bytesOf('root')), field(2, password));
const filters = (bytes: number): Uint8Array => field(1, field(5, Buffer.alloc(bytes)));
const unary = (path: string, body: () => Uint8Array, more?: Fields): Calls => ({
  fields: callFields(path, more),
  body,
  ends: true,
});

const HTTP2: readonly CostlyInput[] = [
  http2('unfinished calls', 20, { fields: callFields(RANGE), body: () => bytesOf('\0\0\0\x01\0a') }),
  http2('open calls with many headers', 20, { fields: callFields(RANGE, manyFields(1600)) }),
  http2('open watch streams', 20, { fields: callFields(WATCH) }, [...GRPC, 'gateway']),
  http2('cancelled watch streams with long headers', 20, {
    fields: callFields(WATCH, [['a', 'b'.repeat(60_000)]]),
    cancels: true,
  }),
  http2(
    'references to a binary header',
    20,
    { fields: callFields('/no/such', Array(16).fill(['a-bin', 'A'.repeat(1900)])), ends: true },
    [...GRPC, 'metrics'],
  ),
  http2('unread responses', 50, {
    ...unary('/grpc.health.v1.Health/Check', () => grpcMessage(bytesOf())),
    isBlocked: true,
  }),
  http2('unread responses of streams', 50, {
    fields: callFields('/grpc.health.v1.Health/Watch'),
    body: () => filled(60_000, '\0\0\0\0\0'),
    isBlocked: true,
  }),
  http2('unread renewals', 50, {
    fields: callFields('/etcdserverpb.Lease/LeaseKeepAlive'),
    body: () => filled(60_000, '\0\0\0\0\0'),
    isBlocked: true,
  }),
  http2('unread refusals of watchers', 50, {
    fields: callFields(WATCH),
    body: () => filled(60_000, grpcMessage(field(1, bytesOf()))),
    isBlocked: true,
  }),
  http2('watchers with long keys', 20, {
    fields: callFields(WATCH, GZIP),
    body: () => filled(60_000, compressed(field(1, field(1, Buffer.alloc(MESSAGE_BYTES))))),
  }),
  http2('health streams with long names', 20, {
    fields: callFields('/grpc.health.v1.Health/Watch', GZIP),
    body: () => compressed(field(1, filled(1_500_000, 'n'))),
  }),
  http2('streams with an unknown token', 20, {
    fields: callFields(WATCH, [...GZIP, ['token', 'a.999999999']]),
    body: () => filled(60_000, compressed(filters(MESSAGE_BYTES))),
  }),
  http2('streams after one large message', 20, {
    fields: callFields(WATCH),
    body: () => grpcMessage(filters(MESSAGE_BYTES)),
  }),
  http2(
    'small logins',
    20,
    unary(LOGIN, () => grpcMessage(login(bytesOf('wrong')))),
  ),
  http2(
    'logins that are not UTF-8',
    20,
    unary(LOGIN, () => grpcMessage(login(Buffer.alloc(1_500_000, 0xff)))),
  ),
  http2(
    'compressed small logins',
    20,
    unary(LOGIN, () => compressed(login(Buffer.alloc(16_000, 0xff))), GZIP),
  ),
  http2(
    'compressed large logins',
    20,
    unary(LOGIN, () => compressed(login(Buffer.alloc(1_500_000, 0xff))), GZIP),
  ),
  http2(
    'compressed new users',
    20,
    unary('/etcdserverpb.Auth/UserAdd', () => compressed(field(1, filled(1_500_000, 'é'))), GZIP),
  ),
  http2(
    'compressed puts',
    20,
    unary('/etcdserverpb.KV/Put', () => compressed(field(1, filled(1_500_000, 'k'))), GZIP),
  ),
  http2(
    'compressed lists of strings',
    20,
    unary('/etcdserverpb.Cluster/MemberAdd', () => compressed(filled(1_500_000, '\n\x02ab')), GZIP),
  ),
  http2(
    'compressed transactions',
    20,
    unary('/etcdserverpb.KV/Txn', () => compressed(filled(1_500_000, '\n\0')), GZIP),
  ),
  http2('compressed messages of streams', 20, {
    fields: callFields(WATCH, GZIP),
    body: () => filled(60_000, compressed(filters(MESSAGE_BYTES))),
  }),
  http2('scrapes by HTTP/2', 20, { fields: callFields('/metrics', [], 'GET'), ends: true, isBlocked: true }, [
    'tls',
  ]),
  http2('the Lab by HTTP/2', 20, { fields: callFields('/lab/', [], 'GET'), ends: true, isBlocked: true }, [
    'tls',
  ]),
  http2('JSON watch streams by HTTP/2', 20, { fields: callFields('/v3/watch') }, ['tls']),
  http2(
    'unfinished nested JSON by HTTP/2',
    20,
    {
      fields: callFields('/v3/kv/txn'),
      body: () => bytesOf('{"success":[{"requestTxn":'.repeat(200), '{"a":', '['.repeat(9000)),
    },
    ['tls'],
  ),
  {
    name: 'unfinished header blocks',
    ports: [...GRPC, 'metrics'],
    connections: 3000,
    parts: once(() => [
      new RawPeer().opening(),
      headerFrames(1, Buffer.alloc(98_000, 0x96)).subarray(0, -10),
    ]),
  },
];

const head = (line: string, more = ''): string => `${line} HTTP/1.1\r\nHost: localhost\r\n${more}\r\n`;
const post = (path: string, body: Uint8Array, more = ''): Buffer =>
  bytesOf(head(`POST ${path}`, `Content-Length: ${body.length}\r\n${more}`), body);
const headerLines = (count: number, valueBytes: number): string =>
  manyFields(count)
    .map(([name]) => `${name}: ${'v'.repeat(valueBytes)}\r\n`)
    .join('');
const CHUNKED = 'Transfer-Encoding: chunked\r\n';
const UPGRADE =
  'Connection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n';

/** The mask is zero. */
function socketFrame(first: number, payload: Uint8Array): Buffer {
  const length =
    payload.length < 126
      ? Uint8Array.of(0x80 | payload.length)
      : bytesOf(Uint8Array.of(0xff), uint32(0, payload.length));
  return bytesOf(Uint8Array.of(first), length, uint32(0), payload);
}

function http1(
  name: string,
  connections: number,
  make: () => [Uint8Array, Uint8Array?],
  more: Partial<CostlyInput> = {},
): CostlyInput {
  const made = once(make);
  const parts = (): Iterable<Uint8Array> => {
    const [first, next] = made();
    return next === undefined ? [first] : forever(first, next);
  };
  return { name, ports: ['client'], connections, parts, ...more };
}

function json(
  name: string,
  path: string,
  before: string,
  part: string,
  after: string,
  bytes = TEXT_BYTES,
): CostlyInput {
  return http1(`JSON with ${name}`, 20, () => [
    bytesOf(),
    post(`/v3/${path}`, bytesOf(before, filled(bytes, part), after)),
  ]);
}

const socket = (name: string, connections: number, make: () => Uint8Array, isDeaf = false): CostlyInput =>
  http1(`WebSocket with ${name}`, connections, () => [bytesOf(head('GET /v3/watch', UPGRADE)), make()], {
    isDeaf,
  });

const HTTP1: readonly CostlyInput[] = [
  http1('WebSocket messages that stall', 100, () => [
    bytesOf(head('GET /v3/watch', UPGRADE), socketFrame(0x81, filled(TEXT_BYTES, ' ')).subarray(0, -1)),
  ]),
  json('a table as a value', 'kv/put', '{"value":"', 'a,b\\n', '"}'),
  json('escapes in a value', 'kv/put', '{"key":"YQ==","value":"', '\\n', '"}'),
  json('a long password', 'auth/authenticate', '{"name":"root","password":"', '\\u0001', '"}', 9_000_000),
  json('an unknown string', 'kv/range', '{"a":"', 'é\\t', '"}'),
  json('unknown fields', 'kv/range', '{', '"":0,', '"key":"YQ=="}'),
  json('a long number', 'kv/range', '{"limit":1.', '0', '}'),
  json('a list of enums', 'watch', '{"create_request":{"filters":[', '1,', '1]}}', 4_000_000),
  json('a list of strings', 'cluster/member/add', '{"peerURLs":[', '"ab",', '""]}', 1_800_000),
  json('an error at the end', 'kv/range', '{', '\n', '"limit":[]}'),
  http1('JSON that stalls', 3000, () => [
    post('/v3/kv/put', bytesOf('{"a":"', filled(MIB, 'b'))).subarray(0, 300_000),
  ]),
  http1('JSON in tiny chunks', 200, () => [
    bytesOf(head('POST /v3/kv/put', CHUNKED), '6\r\n{"a":"\r\n'),
    filled(60_000, '1\r\nb\r\n'),
  ]),
  http1('unfinished short requests', 3000, () => [
    post('/v3/kv/put', filled(65_000, ' '), headerLines(700, 1)).subarray(0, -1),
  ]),
  http1(
    'unfinished heads',
    3000,
    () => [bytesOf(head('GET /health', headerLines(1000, 50))).subarray(0, -2)],
    { ports: HTTP },
  ),
  http1('JSON watch streams with many headers', 3000, () => [
    bytesOf(head('POST /v3/watch', CHUNKED + headerLines(900, 50))),
  ]),
  http1('unread pipelined scrapes', 100, () => [bytesOf(), filled(60_000, head('GET /metrics'))], {
    ports: HTTP,
    isDeaf: true,
  }),
  http1('pipelined health checks', 100, () => [bytesOf(), filled(60_000, head('GET /health'))], {
    ports: HTTP,
  }),
  http1('pipelined variables', 100, () => [bytesOf(), filled(60_000, head('GET /debug/vars'))]),
  http1('expectations behind a watch', 100, () => [
    post('/v3/watch', bytesOf('{}')),
    filled(60_000, head('GET /', 'Expect: a\r\n')),
  ]),
  http1('pipelined upgrades', 20, () => [
    bytesOf(),
    bytesOf(
      head('GET /health'),
      head('GET /', 'Connection: Upgrade\r\nUpgrade: h2c\r\n'),
      filled(2000, head('GET /version')),
    ),
  ]),
  http1('unread pages', 1000, () => [bytesOf(), filled(60_000, head('GET /'))], {
    ports: ['console'],
    isDeaf: true,
  }),
  http1(
    'console logins',
    200,
    () => [
      bytesOf(),
      post(
        '/api/login',
        bytesOf(`{"user":"root","password":"${'p'.repeat(4000)}"}`),
        'Content-Type: application/json\r\n',
      ),
    ],
    { ports: ['console'] },
  ),
  http1('idle connections', 9000, () => [bytesOf(head('GET /version'))], {
    ports: ['client', 'gateway'],
  }),
  http1('unread relayed scrapes', 2000, () => [bytesOf(), filled(60_000, head('GET /metrics'))], {
    ports: ['gateway'],
    isDeaf: true,
  }),
  socket('unknown fields', 20, () => socketFrame(0x81, bytesOf('{', filled(TEXT_BYTES, '"":0,'), '"a":0}'))),
  socket(
    'many requests in a message',
    20,
    () => socketFrame(0x81, filled(TEXT_BYTES, '{"create_request":{}}')),
    true,
  ),
  socket('tiny fragments', 500, () =>
    bytesOf(
      socketFrame(0x01, bytesOf(' ')),
      filled(112_000, socketFrame(0, bytesOf(' '))),
      filled(MIB, socketFrame(0x8a, filled(125, 'p'))),
    ),
  ),
  socket('unread pongs', 100, () => filled(60_000, socketFrame(0x89, bytesOf())), true),
];

export const COSTLY_INPUTS: readonly CostlyInput[] = [...HTTP2, ...HTTP1];
