/** An OTLP collector on loopback, which decodes spans with its own description of the few fields that the tests read. */
import * as grpc from '@grpc/grpc-js';
import { ByteReader, decodeUtf8 } from '../../../src/base/stdx/index.ts';

export interface Span {
  readonly traceId: string;
  readonly spanId: string;
  readonly parentId: string;
  readonly name: string;
  readonly kind: number;
  readonly ms: number;
  readonly attributes: Record<string, unknown>;
  readonly events: string[];
  readonly isError: boolean;
  readonly resource: Record<string, unknown>;
}

type Fields = Map<number, (Uint8Array | bigint)[]>;

function fieldsOf(bytes: Uint8Array | bigint | undefined): Fields {
  const fields: Fields = new Map();
  const buffer = Buffer.from(bytes instanceof Uint8Array ? bytes : []);
  for (const reader = new ByteReader(buffer, 0, buffer.length); !reader.done;) {
    const tag = reader.tag();
    let value: Uint8Array | bigint;
    if ((tag & 7) === 0) value = BigInt.asIntN(64, reader.varint64());
    else {
      const length = { 1: 8, 5: 4 }[tag & 7] ?? reader.length();
      value =
        (tag & 7) === 1
          ? buffer.readBigUInt64LE(reader.pos)
          : buffer.subarray(reader.pos, reader.pos + length);
      reader.pos += length;
    }
    fields.set(tag >>> 3, [...(fields.get(tag >>> 3) ?? []), value]);
  }
  return fields;
}

const bytesAt = (fields: Fields, number: number) =>
  (fields.get(number)?.[0] as Uint8Array) ?? new Uint8Array(0);
const numberAt = (fields: Fields, number: number) => (fields.get(number)?.[0] as bigint) ?? 0n;
const messagesAt = (fields: Fields, number: number) => (fields.get(number) ?? []).map(fieldsOf);

function plainValue(value: Fields): unknown {
  if (value.has(2)) return numberAt(value, 2) === 1n;
  return value.has(3) ? Number(numberAt(value, 3)) : decodeUtf8(bytesAt(value, 1));
}

function attributesAt(fields: Fields, number: number): Record<string, unknown> {
  return Object.fromEntries(
    messagesAt(fields, number).map((pair) => [
      decodeUtf8(bytesAt(pair, 1)),
      plainValue(fieldsOf(bytesAt(pair, 2))),
    ]),
  );
}

function spansOf(request: Uint8Array): Span[] {
  return messagesAt(fieldsOf(request), 1).flatMap((group) =>
    messagesAt(group, 2)
      .flatMap((scope) => messagesAt(scope, 2))
      .map((span) => ({
        traceId: bytesAt(span, 1).toHex(),
        spanId: bytesAt(span, 2).toHex(),
        parentId: bytesAt(span, 4).toHex(),
        name: decodeUtf8(bytesAt(span, 5)),
        kind: Number(numberAt(span, 6)),
        ms: Number(numberAt(span, 8) - numberAt(span, 7)) / 1e6,
        attributes: attributesAt(span, 9),
        events: messagesAt(span, 11).map((event) => decodeUtf8(bytesAt(event, 2))),
        isError: numberAt(fieldsOf(bytesAt(span, 15)), 3) === 2n,
        resource: attributesAt(fieldsOf(bytesAt(group, 1)), 1),
      })),
  );
}

export class Collector {
  /** The requests as they came. */
  readonly exports: Buffer[] = [];
  /** While this is set, exports get no response. */
  hangs = false;
  address = '';
  /** Those of the last export. */
  headers: Record<string, unknown> = {};
  readonly #server = new grpc.Server();

  static async start(credentials = grpc.ServerCredentials.createInsecure()): Promise<Collector> {
    const collector = new Collector();
    const same = (bytes: Buffer): Buffer => bytes;
    const receive: grpc.handleUnaryCall<Buffer, Buffer> = ({ request, metadata }, respond) => {
      collector.exports.push(request);
      collector.headers = metadata.getMap();
      if (!collector.hangs) respond(null, Buffer.alloc(0));
    };
    const server = collector.#server;
    server.register(
      '/opentelemetry.proto.collector.trace.v1.TraceService/Export',
      receive,
      same,
      same,
      'unary',
    );
    const port = await new Promise((resolve, reject) =>
      server.bindAsync('127.0.0.1:0', credentials, (error, bound) =>
        error ? reject(error) : resolve(bound),
      ),
    );
    collector.address = `127.0.0.1:${port}`;
    return collector;
  }

  get flags(): string[] {
    return ['--enable-distributed-tracing', `--distributed-tracing-address=${this.address}`];
  }

  get spans(): Span[] {
    return this.exports.flatMap(spansOf);
  }

  close(): void {
    this.#server.forceShutdown();
  }
}
