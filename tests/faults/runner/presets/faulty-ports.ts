/** Connections of one client that can be cut, broken and refused, while other clients go on. */

import type { ByteStream, ByteStreamHandlers } from '../../../../src/base/platform/index.ts';
import type { Client, ClientPorts } from '../../../../src/clients/client/index.ts';
import { Client as PureClient } from '../../../../src/clients/client/index.ts';
import { systemClock } from '../../../../src/host/node/clock.ts';
import { connected } from '../../../../src/host/node/net/connector.ts';
import { systemRandom } from '../../../../src/host/node/random.ts';

/** `silent`: nothing arrives in either direction, and neither end notices, as with a broken cable. */
export type Mode = 'open' | 'silent' | 'refused';

const UNSET: ByteStreamHandlers = { onData: () => {}, onDrain: () => {}, onClose: () => {} };

class FaultyStream implements ByteStream {
  readonly remoteAddress: string;
  readonly #inner: ByteStream;
  readonly #faults: FaultyPorts;
  #handlers = UNSET;
  /** Bytes that came in, and went out, while the cable was broken: TCP would send them again. */
  #held: (() => void)[] = [];

  constructor(inner: ByteStream, faults: FaultyPorts) {
    this.#inner = inner;
    this.#faults = faults;
    this.remoteAddress = inner.remoteAddress;
  }

  get handlers(): ByteStreamHandlers {
    return this.#handlers;
  }

  set handlers(handlers: ByteStreamHandlers) {
    this.#handlers = handlers;
    this.#inner.handlers = {
      onData: (bytes) => this.#pass(() => handlers.onData(bytes)),
      onDrain: () => handlers.onDrain(),
      onClose: () => {
        this.#faults.streams.delete(this);
        handlers.onClose();
      },
    };
  }

  #pass(deliver: () => void): void {
    if (this.#faults.mode === 'open' && this.#held.length === 0) deliver();
    else this.#held.push(deliver);
  }

  release(): void {
    for (const deliver of this.#held.splice(0)) deliver();
  }

  get bufferedBytes(): number {
    return this.#inner.bufferedBytes;
  }

  write(bytes: Uint8Array): boolean {
    if (this.#faults.mode === 'open' && this.#held.length === 0) return this.#inner.write(bytes);
    const copy = bytes.slice();
    this.#held.push(() => this.#inner.write(copy));
    return true;
  }

  writeAll(parts: readonly Uint8Array[]): boolean {
    return parts.map((bytes) => this.write(bytes)).every(Boolean);
  }

  pause(): void {
    this.#inner.pause();
  }

  resume(): void {
    this.#inner.resume();
  }

  end(): void {
    this.#inner.end();
  }

  destroy(): void {
    this.#held = [];
    this.#inner.destroy();
  }
}

export class FaultyPorts implements ClientPorts {
  readonly clock = systemClock;
  readonly random = systemRandom;
  readonly streams = new Set<FaultyStream>();
  mode: Mode = 'open';

  async connect({ address }: Parameters<ClientPorts['connect']>[0]): Promise<ByteStream> {
    if (this.mode === 'refused') throw new Error('connection refused by the test');
    const stream = new FaultyStream(await connected(address), this);
    this.streams.add(stream);
    return stream;
  }

  setMode(mode: Mode): void {
    this.mode = mode;
    if (mode === 'refused') this.breakAll();
    if (mode === 'open') for (const stream of this.streams) stream.release();
  }

  /** Ends every connection at once. */
  breakAll(): void {
    for (const stream of [...this.streams]) stream.destroy();
  }
}

export function faultyClient(endpoints: readonly string[]): { client: Client; ports: FaultyPorts } {
  const ports = new FaultyPorts();
  return { ports, client: new PureClient({ endpoints, pingIntervalMs: 1000, pingTimeoutMs: 500 }, ports) };
}
