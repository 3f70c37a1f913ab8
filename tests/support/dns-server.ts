/** A DNS server on loopback that knows services and one host (RFC 1035, and RFC 2782 for SRV records). */
import { createSocket, type Socket } from 'node:dgram';

export interface ServiceRecord {
  readonly host: string;
  readonly port: number;
}

/** The records of a name; undefined if there is no such name. */
export type Services = (name: string) => readonly ServiceRecord[] | undefined;

const NO_ERROR = 0x8180;
const NAME_ERROR = 0x8183;
const TYPE_A = 1;
const TYPE_SRV = 33;
/** Its address is 127.0.0.1. */
export const KNOWN_HOST = 'member.etcd.test';
const HEADER_BYTES = 12;
const TTL_SECONDS = 60;

export class DnsServer {
  readonly #socket: Socket;

  private constructor(socket: Socket) {
    this.#socket = socket;
  }

  static async serve(services: Services, port = 0): Promise<DnsServer> {
    const socket = createSocket('udp4');
    socket.on('message', (query, { port, address }) => socket.send(answerTo(query, services), port, address));
    await new Promise<void>((resolve, reject) => {
      socket.once('error', reject);
      socket.bind(port, '127.0.0.1', resolve);
    });
    return new DnsServer(socket);
  }

  get address(): string {
    return `127.0.0.1:${this.#socket.address().port}`;
  }

  close(): void {
    this.#socket.close();
  }
}

function answerTo(query: Buffer, services: Services): Buffer {
  const labels: string[] = [];
  let at = HEADER_BYTES;
  while (query[at] !== 0) {
    labels.push(query.toString('latin1', at + 1, at + 1 + query[at]!));
    at += 1 + query[at]!;
  }
  const question = query.subarray(HEADER_BYTES, at + 5);
  const name = labels.join('.');
  const type = query.readUInt16BE(at + 1);
  const isHost = name === KNOWN_HOST;
  const found = isHost ? [] : services(name);
  const records = type === TYPE_SRV ? (found ?? []).map(serviceRecord) : [];
  if (isHost && type === TYPE_A) records.push(answerRecord(type, Buffer.of(127, 0, 0, 1)));
  const header = Buffer.alloc(HEADER_BYTES);
  query.copy(header, 0, 0, 2);
  header.writeUInt16BE(found === undefined ? NAME_ERROR : NO_ERROR, 2);
  header.writeUInt16BE(1, 4);
  header.writeUInt16BE(records.length, 6);
  return Buffer.concat([header, question, ...records]);
}

function serviceRecord({ host, port }: ServiceRecord): Buffer {
  const target = Buffer.concat([
    ...host.split('.').map((label) => Buffer.concat([Buffer.of(label.length), Buffer.from(label)])),
    Buffer.of(0),
  ]);
  const numbers = Buffer.alloc(6);
  // Priority and weight.
  numbers.writeUInt16BE(1, 0);
  numbers.writeUInt16BE(10, 2);
  numbers.writeUInt16BE(port, 4);
  return answerRecord(TYPE_SRV, Buffer.concat([numbers, target]));
}

function answerRecord(type: number, data: Buffer): Buffer {
  const head = Buffer.alloc(12);
  // The name is that of the question.
  head.writeUInt16BE(0xc000 | HEADER_BYTES, 0);
  head.writeUInt16BE(type, 2);
  head.writeUInt16BE(1, 4);
  head.writeUInt32BE(TTL_SECONDS, 6);
  head.writeUInt16BE(data.length, 10);
  return Buffer.concat([head, data]);
}
