/**
 * Unary calls to peers. They use a separate connection, opened for the first call, because a long response would block
 * the lanes. A call that fails or reaches another server closes the connection, and the next call tries another of the
 * peer's URLs.
 */

import type { ByteStream } from '../../../base/platform/index.js';
import { ClientConnection, Status } from '../../../rpc/transport/index.js';
import { CALL_RESPONSE_BYTES_MAX, CALL_TIMEOUT_FACTOR } from '../../peer/index.js';
import type { PeerEnvironment } from './environment.js';
import { greetingMetadata } from './handshake.js';
import { authorityOf } from './outgoing-lane.js';

/** `bytes[start, end)` is the response. `bytes` is undefined if there is none, for whatever reason. */
export type CallDone = (bytes: Uint8Array | undefined, start: number, end: number) => void;

interface Connected {
  readonly wire: ByteStream;
  readonly connection: ClientConnection;
}

export class PeerCalls {
  readonly #env: PeerEnvironment;
  readonly #urlsOf: (peer: bigint) => readonly string[];
  readonly #connections = new Map<bigint, Connected>();
  /** The failed connections to each peer since its last response, which selects the next URL. */
  readonly #attempts = new Map<bigint, number>();
  #stopped = false;

  /** `urlsOf` says where a peer may be, best first. */
  constructor(env: PeerEnvironment, urlsOf: (peer: bigint) => readonly string[]) {
    this.#env = env;
    this.#urlsOf = urlsOf;
  }

  /** `message` is copied before this returns; `done` is called once, later. */
  call(peer: bigint, path: string, message: Uint8Array, done: CallDone): void {
    const connected = this.#connectionTo(peer);
    if (connected === undefined) {
      this.#env.clock.defer(() => done(undefined, 0, 0));
      return;
    }
    const metadata = greetingMetadata(this.#env.self, peer, 'call', this.#env.nextStream());
    connected.connection.unary(
      path,
      message,
      metadata,
      (status, _text, response, start, end) => {
        // "Not the leader" is a valid response. Other failures may be the fault of the server at this URL.
        if (status === Status.OK || status === Status.ABORTED) this.#attempts.delete(peer);
        else this.#drop(peer, connected);
        if (status === Status.OK) done(response, start, end);
        else done(undefined, 0, 0);
      },
      CALL_TIMEOUT_FACTOR * this.#env.electionMs,
    );
  }

  /** The peer is no member any more. */
  forget(peer: bigint): void {
    this.#attempts.delete(peer);
    const connected = this.#connections.get(peer);
    if (connected !== undefined) this.#drop(peer, connected);
  }

  stop(): void {
    this.#stopped = true;
    for (const { connection } of this.#connections.values()) connection.close();
    this.#connections.clear();
  }

  #connectionTo(peer: bigint): Connected | undefined {
    if (this.#stopped) return undefined;
    const known = this.#connections.get(peer);
    if (known?.connection.usable === true) return known;
    const urls = this.#urlsOf(peer);
    const url = urls[(this.#attempts.get(peer) ?? 0) % Math.max(1, urls.length)];
    const wire = url === undefined ? undefined : this.#env.connect(url);
    if (url === undefined || wire === undefined) {
      this.#attempts.set(peer, (this.#attempts.get(peer) ?? 0) + 1);
      return undefined;
    }
    const connection = new ClientConnection(wire, {
      clock: this.#env.clock,
      flushQueue: this.#env.flushQueue,
      authority: authorityOf(url),
      userAgent: `quoin/${this.#env.self.version}`,
      maxRecvMessageBytes: CALL_RESPONSE_BYTES_MAX,
    });
    const connected = { wire, connection };
    this.#connections.set(peer, connected);
    return connected;
  }

  #drop(peer: bigint, connected: Connected): void {
    if (this.#connections.get(peer) !== connected) return;
    this.#connections.delete(peer);
    this.#attempts.set(peer, (this.#attempts.get(peer) ?? 0) + 1);
    connected.wire.destroy();
  }
}
