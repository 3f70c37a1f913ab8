/**
 * Sends pipelined HTTP/1.1 requests, valid or not, to a client port's two parsers. Whatever the one for short requests serves,
 * `node:http` alone must read in the same way, or a proxy could be told one thing and the member another.
 */
import assert from 'node:assert/strict';
import type { Socket } from 'node:net';
import { Duplex } from 'node:stream';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { HttpRequest, Respond } from '../../../src/base/platform/index.ts';
import type { Prng } from '../../../src/base/stdx/index.ts';
import { createHttpServer } from '../../../src/host/node/http/http-server.ts';
import { ShortRequests } from '../../../src/host/node/http/short-requests.ts';
import { OpenConnections } from '../../../src/host/node/net/open-connections.ts';
import { callerOf } from '../../../src/member/api/gateway/caller.ts';
import type { Cost } from './cost.ts';
import { anySize, damaged, piecesOf, times } from './inputs.ts';

const PATHS = [
  '/v3/kv/put',
  '/v3/kv/put',
  '/v3/auth/authenticate',
  '/v3/watch',
  '/health?a=b',
  '/v3/kv//range',
  'http://h/',
];
const HEADERS = [
  ...[
    'Connection: keep-alive',
    'Connection: close',
    'Connection: Upgrade\r\nUpgrade: h2c',
    'Expect: 100-continue',
  ],
  ...['Content-Length: 3', 'Transfer-Encoding: chunked', 'Grpc-Timeout: 1S', 'Host: other', 'a:', ' folded'],
];
const NAMES = ['Grpc-Metadata-x-bin', 'Grpc-Timeout', 'Cookie', 'Connection', 'Authorization', 'Accept'];
const INSERTIONS = ['\r', '\n', '\r\n', '\r\n\r\n', ' ', '\t', ':', '\0', '\xff', '0', '-'];

const connections = new OpenConnections(0, { log() {} });

function anyHeader(prng: Prng): string {
  if (prng.chance(0.2)) return prng.pick(HEADERS);
  if (prng.chance(0.1)) return times(anySize(prng, 3000), (n) => `h${n}:b`).join('\r\n');
  const part = prng.pick(['A', '1', ' ', 'a ', ';', '=', '-a']);
  return `${prng.pick(NAMES)}: x${part.repeat(anySize(prng, prng.pick([20, 8000, 70_000])))}${prng.pick(['', 'S', ' '])}`;
}

function anyProbe(prng: Prng): Buffer {
  const head = ['GET /health?a=b HTTP/1.1', 'Host: h', ...times(prng.below(3), () => anyHeader(prng))];
  const request = Buffer.from(`${head.join('\r\n')}\r\n\r\n`, 'latin1');
  return prng.chance(0.2) ? damaged(prng, request, INSERTIONS) : request;
}

function anyRequest(prng: Prng): Buffer {
  if (prng.chance(0.2)) return anyProbe(prng);
  const body = 'b'.repeat(anySize(prng, prng.pick([20, 20, 70_000])) - 1);
  const isChunked = prng.chance(0.1);
  const framing = isChunked ? 'Transfer-Encoding: chunked' : `Content-Length: ${body.length}`;
  const line = `${prng.chance(0.9) ? 'POST' : prng.pick(['GET', 'HEAD'])} ${prng.pick(PATHS)} HTTP/1.1`;
  const head = [line, 'Host: h', framing, ...times(prng.below(3), () => anyHeader(prng))].join('\r\n');
  const chunks = (): string =>
    `${body.replace(/b{1,9}/g, (part) => `${part.length}\r\n${part}\r\n`)}0\r\n\r\n`;
  const request = Buffer.from(`${head}\r\n\r\n${isChunked ? chunks() : body}`, 'latin1');
  if (prng.chance(0.2)) return damaged(prng, request, INSERTIONS);
  return Buffer.concat(times(prng.chance(0.1) ? anySize(prng, 100_000 / request.length) : 1, () => request));
}

/** Returns the requests that were served, and how many of them came before the socket was handed over. */
async function serve(
  pieces: readonly Uint8Array[],
  isShortFirst: boolean,
  cost: Cost,
): Promise<[string[], number]> {
  const served: string[] = [];
  let shortCount = 0;
  const handle = (request: HttpRequest, respond: Respond): void => {
    let bodyBytes = 0;
    callerOf(request);
    request.readBody({
      onChunk: ({ length }) => void (bodyBytes += length),
      onEnd() {
        served.push(JSON.stringify([request.method, request.path, request.headers.slice(0, 100), bodyBytes]));
        if (request.connection instanceof ShortRequests) shortCount++;
        respond({ status: 200, headers: {}, body: 'ok' });
      },
    });
  };
  const stream = new Duplex({ read() {}, write: (_bytes, _encoding, done) => done() });
  const itself = (): Duplex => stream;
  const socket = Object.assign(stream, {
    _handle: { readStart() {}, readStop() {} },
    setNoDelay: itself,
    setTimeout: itself,
    destroySoon: () => stream.destroy(),
  }) as unknown as Socket;
  socket.on('error', () => {});
  connections.meter(socket);
  const handOver = (): void => {
    createHttpServer(handle, { upgrade: { handler: () => undefined, messageBytesMax: 0 } }).emit(
      'connection',
      socket,
    );
    socket.resume();
  };
  if (isShortFirst) new ShortRequests(socket, { handle, handOver, onBusy() {} });
  else handOver();
  for (const piece of pieces) {
    if (socket.destroyed) break;
    // So many turns without a response mean that the server waits for more.
    for (let idle = 0, next: Uint8Array | undefined = piece; idle < 14; next = undefined) {
      const [end, before] = [cost.begin(), served.length];
      if (next !== undefined) socket.push(Buffer.from(next));
      await nextTurn();
      end();
      idle = served.length === before ? idle + 1 : 0;
    }
  }
  socket.destroy();
  return [served, shortCount];
}

export async function fuzzHttp1(prng: Prng, cost: Cost): Promise<void> {
  const requests = times(prng.between(1, 5), () => anyRequest(prng));
  const all = Buffer.concat(requests);
  cost.inputBytes = 2 * all.length;
  const [served, shortCount] = await serve(prng.chance(0.5) ? piecesOf(prng, all) : requests, true, cost);
  if (shortCount === 0) return;
  // An error makes `node:http` drop the requests that came in the same piece, so it gets one head at a time.
  const parts = all.toString('latin1').split(/(?=(?:POST|GET) \/)/);
  const [plain] = await serve(
    parts.map((part) => Buffer.from(part, 'latin1')),
    false,
    cost,
  );
  assert.deepEqual(served.slice(0, Math.min(shortCount, plain.length)), plain.slice(0, shortCount));
  assert(plain.length >= shortCount - 1, 'node:http accepts what was served without it');
}
