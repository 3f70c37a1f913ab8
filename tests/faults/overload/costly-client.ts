/** Sends a costly input as fast as the server takes it, and connects again when it is disconnected. */
import { connect, type Socket } from 'node:net';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { connect as connectTls } from 'node:tls';
import { Flag, FrameType, PREFACE } from '../../../src/rpc/transport/http2/frame.ts';
import { FrameReader } from '../../../src/rpc/transport/http2/frame-reader.ts';
import { WINDOW_BYTES_DEFAULT } from '../../../src/rpc/transport/http2/limits.ts';
import { sleep } from '../../support/harness/index.ts';
import type { CostlyInput } from './costly-inputs.ts';

const BATCH_BYTES = 65_536;
/** Connections are opened this many at a time, so that the kernel's queue of new ones does not overflow. */
const OPENED_AT_ONCE = 20;
const OPENING_PAUSE_MS = 10;
const INITIAL_WINDOW_SETTING = 4;

/** Follows what the server lets a connection send, in all and on its newest stream. */
class Windows {
  #connectionBytes = WINDOW_BYTES_DEFAULT;
  #initialBytes = WINDOW_BYTES_DEFAULT;
  #stream = { id: 0, bytes: 0, isOver: false };
  readonly reader = new FrameReader({
    onOversizedFrame() {},
    onFrame: (type, flags, id, buf, start, end) => {
      const payload = Buffer.from(buf.buffer, buf.byteOffset + start, end - start);
      const isNewest = id === this.#stream.id;
      if (type === FrameType.WINDOW_UPDATE && id === 0) this.#connectionBytes += payload.readUInt32BE();
      else if (type === FrameType.WINDOW_UPDATE && isNewest) this.#stream.bytes += payload.readUInt32BE();
      else if (isNewest && (type === FrameType.RST_STREAM || (flags & Flag.END_STREAM) !== 0))
        this.#stream.isOver = true;
      for (let at = 0; type === FrameType.SETTINGS && at < payload.length; at += 6)
        if (payload.readUInt16BE(at) === INITIAL_WINDOW_SETTING)
          this.#initialBytes = payload.readUInt32BE(at + 2);
      return true;
    },
  });

  noteSent(part: Uint8Array): void {
    if (part[3] === FrameType.HEADERS)
      this.#stream = { id: Buffer.from(part.subarray(5, 9)).readUInt32BE(), bytes: 0, isOver: false };
  }

  take(bytes: number): boolean {
    const stream = this.#stream;
    if (bytes > this.#connectionBytes || (bytes > this.#initialBytes + stream.bytes && !stream.isOver))
      return false;
    this.#connectionBytes -= bytes;
    stream.bytes -= bytes;
    return true;
  }
}

export class CostlyClient {
  sentBytes = 0;
  connectionCount = 0;
  readonly #input: CostlyInput;
  readonly #open: () => Socket;
  readonly #sockets = new Set<Socket>();
  #isOver = false;

  /** `port` is that of a server on this machine's loopback address. */
  constructor(input: CostlyInput, port: number, isSecure: boolean) {
    const target = { host: '127.0.0.1', port };
    this.#input = input;
    this.#open = () =>
      isSecure
        ? connectTls({ ...target, rejectUnauthorized: false, ALPNProtocols: ['h2'] })
        : connect(target);
  }

  async run(): Promise<void> {
    for (; !this.#isOver; await sleep(OPENING_PAUSE_MS)) {
      const missing = Math.min(OPENED_AT_ONCE, this.#input.connections - this.#sockets.size);
      await Promise.all(Array.from({ length: missing }, () => this.#connect()));
    }
  }

  stop(): void {
    this.#isOver = true;
    for (const socket of this.#sockets) socket.destroy();
  }

  #connect(): Promise<void> {
    const socket = this.#open().on('error', () => {});
    this.#sockets.add(socket);
    this.connectionCount++;
    return new Promise((resolve) => {
      socket.once('connect', () => {
        resolve();
        void this.#send(socket);
      });
      socket.once('close', () => {
        resolve();
        this.#sockets.delete(socket);
      });
    });
  }

  async #send(socket: Socket): Promise<void> {
    let windows: Windows | undefined;
    let wake = (): void => {};
    const change = (): Promise<void> => new Promise((resolve) => (wake = resolve));
    for (const event of ['drain', 'close']) socket.on(event, () => wake());
    if (this.#input.isDeaf !== true)
      socket.on('data', (chunk: Buffer) => {
        windows?.reader.read(chunk, 0);
        wake();
      });
    let batch: Uint8Array[] = [];
    let batchBytes = 0;
    const flush = async (): Promise<void> => {
      socket.write(batch.length === 1 ? batch[0]! : Buffer.concat(batch));
      this.sentBytes += batchBytes;
      [batch, batchBytes] = [[], 0];
      await nextTurn();
      while (socket.writableNeedDrain && !socket.destroyed) await change();
    };
    for (const part of this.#input.parts()) {
      if (socket.destroyed) return;
      if (typeof part !== 'number') {
        if (windows === undefined && Buffer.compare(part.subarray(0, PREFACE.length), PREFACE) === 0)
          windows = new Windows();
        windows?.noteSent(part);
        batch.push(part);
        batchBytes += part.length;
        if (batchBytes >= BATCH_BYTES) await flush();
      } else if (!windows!.take(part)) {
        await flush();
        while (!socket.destroyed && !windows!.take(part)) await change();
      }
    }
    await flush();
  }
}
