/** Quoin's transport without anything behind it, for the servers that Quoin is measured against. */
import { gunzipSync } from 'node:zlib';
import { encodeUtf8 } from '../src/base/stdx/index.ts';
import { systemClock } from '../src/host/node/clock.ts';
import { listenClient } from '../src/host/node/net/listener.ts';
import {
  FlushQueue,
  type MethodHandler,
  RECV_MESSAGE_BYTES_DEFAULT,
  ServerConnection,
  type ServiceTable,
} from '../src/rpc/transport/index.ts';
import { KeyValue, PutResponse, RangeResponse, ResponseHeader } from '../src/rpc/wire/index.ts';

export const HEADER = ResponseHeader.create({
  clusterId: 1n << 63n,
  memberId: 1n << 62n,
  revision: 2,
  raftTerm: 2,
});

const KEY_VALUE = KeyValue.create({
  key: encodeUtf8('YOUR_KEY'),
  value: new Uint8Array(256).fill(0x76),
  createRevision: 2,
  modRevision: 2,
  version: 1,
});

export const RANGE_RESPONSE = RangeResponse.toBytes(
  RangeResponse.create({ header: HEADER, kvs: [KEY_VALUE], count: 1 }),
);
export const PUT_RESPONSE = PutResponse.toBytes(PutResponse.create({ header: HEADER }));

const HEALTHY = 'HTTP/1.1 200 OK\r\nContent-Length: 17\r\nConnection: close\r\n\r\n{"health":"true"}';

export function answering(response: Uint8Array): MethodHandler {
  return { kind: 'unary', handle: (call) => call.reply(response, 0, response.length) };
}

/** On the loopback address; resolves with the port. To HTTP/1.1 it says that it is healthy. */
export async function serveBare(port: number, services: ServiceTable): Promise<number> {
  const flushQueue = new FlushQueue(systemClock);
  const listener = await listenClient(
    { host: '127.0.0.1', port },
    {
      onHttp1: (socket) => void socket.on('error', () => {}).end(HEALTHY),
      onHttp2: (stream) => {
        new ServerConnection(stream, {
          services,
          clock: systemClock,
          flushQueue,
          maxRecvMessageBytes: RECV_MESSAGE_BYTES_DEFAULT,
          maxConcurrentStreams: 0xffffffff,
          keepalive: { minTimeMs: 5000, permitWithoutStream: false, intervalMs: 0, timeoutMs: 20_000 },
          gunzip: (bytes, maxBytes) => {
            try {
              return gunzipSync(bytes, { maxOutputLength: maxBytes + 1 });
            } catch {
              return undefined;
            }
          },
        });
      },
    },
  );
  return listener.port;
}
