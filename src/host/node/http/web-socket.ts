/** WebSockets through `ws`, on connections that the HTTP server has upgraded. */
import type { IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import type { RawData, WebSocket, WebSocketServer } from 'ws';
import { noteActivity } from '../../../base/stdx/index.js';

/** Waiting writers resume when fewer bytes than this are unsent. */
const DRAINED_BYTES = 32_768;

/** A message of less than this is not reported while it arrives. It is more than one read returns. */
const PENDING_BYTES_MIN = 65_536;
const CONTROL_HEADER_BYTES = 6;

/** The sub-protocol by which browsers send a token. */
const BEARER = 'Bearer';

export class NodeWebSocket {
  onMessage: ((bytes: Uint8Array) => void) | undefined;
  onPending: ((bytes: number) => void) | undefined;
  onClose: (() => void) | undefined;
  onDrain: (() => void) | undefined;
  readonly #socket: WebSocket;
  /** The bytes that have arrived since the last message. The library holds them. */
  #pendingBytes = 0;

  constructor(socket: WebSocket, raw: Socket) {
    this.#socket = socket;
    // The library's listener has run before this one.
    raw.on('data', ({ length }: Buffer) => {
      noteActivity(length);
      this.#pendingBytes += length;
      if (this.#pendingBytes <= PENDING_BYTES_MIN) return;
      if (socket.readyState === socket.OPEN) this.onPending?.(this.#pendingBytes);
      else socket.terminate();
    });
    for (const control of ['ping', 'pong'])
      socket.on(control, ({ length }: Buffer) => {
        this.#pendingBytes -= length + CONTROL_HEADER_BYTES;
      });
    socket.on('message', (message: RawData) => {
      this.#pendingBytes = 0;
      // The default binary type, `nodebuffer`, delivers a Buffer.
      const bytes = message as Buffer;
      this.onMessage?.(new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.length));
    });
    socket.on('close', () => this.onClose?.());
    // An error in a frame ends the connection, with the reason.
    socket.on('error', () => {});
  }

  get bufferedBytes(): number {
    return this.#socket.bufferedAmount;
  }

  send(text: string | Uint8Array, isLast = true): void {
    this.#socket.send(text, { binary: false, fin: isLast }, () => {
      if (this.#socket.bufferedAmount <= DRAINED_BYTES) this.onDrain?.();
    });
  }

  close(): void {
    this.#socket.close(1000);
  }

  destroy(): void {
    this.#socket.terminate();
  }

  pause(): void {
    this.#socket.pause();
  }

  resume(): void {
    this.#socket.resume();
  }
}

/** Answers handshakes. The library is loaded for the first, because most members never get one. */
export class WebSocketAcceptor {
  readonly #messageBytesMax: number;
  #server: WebSocketServer | undefined;

  /** `messageBytesMax`: a longer message ends the connection. */
  constructor(messageBytesMax: number) {
    this.#messageBytesMax = messageBytesMax;
  }

  accept(request: IncomingMessage, socket: Socket, head: Buffer, use: (socket: NodeWebSocket) => void): void {
    // Node.js has removed its own listener, and the library adds one only later.
    socket.on('error', () => {});
    this.#load().then(
      (server) =>
        server.handleUpgrade(request, socket, head, (opened) => use(new NodeWebSocket(opened, socket))),
      // There may be no descriptor to read it with. The next handshake tries again.
      () => socket.destroy(),
    );
  }

  async #load(): Promise<WebSocketServer> {
    const { WebSocketServer } = await import('ws');
    this.#server ??= new WebSocketServer({
      noServer: true,
      clientTracking: false,
      perMessageDeflate: false,
      maxPayload: this.#messageBytesMax,
      handleProtocols: (protocols) => (protocols.has(BEARER) ? BEARER : false),
    });
    return this.#server;
  }
}
