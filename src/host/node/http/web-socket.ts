/** WebSockets through `ws`, on connections that the HTTP server has upgraded. */
import type { IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import type { RawData, WebSocket, WebSocketServer } from 'ws';
import { noteActivity } from '../../../base/stdx/index.ts';
import { CHUNK_BYTES, clientInputOf, unsentBytesOf } from '../net/client-input.ts';
import { headBytesOf } from './open-requests.ts';

/** Waiting writers resume when fewer bytes than this are unsent. */
const DRAINED_BYTES = 32_768;

/** A message of less than this is not reported while it arrives. It is more than one read returns. */
const PENDING_BYTES_MIN = 65_536;
const CONTROL_HEADER_BYTES = 6;
/** The library makes several buffers for each frame, so tiny frames leave more garbage than other input. */
const FRAME_GARBAGE_FACTOR = 8;

/** The sub-protocol by which browsers send a token. */
const BEARER = 'Bearer';

/** The pieces of an unfinished message. The library does not expose them, and one of a byte costs as much as any other. */
function piecesOf(socket: WebSocket): unknown[][] {
  const { _receiver: receiver } = socket as { _receiver?: { _fragments?: unknown[]; _buffers?: unknown[] } };
  return [receiver?._fragments ?? [], receiver?._buffers ?? []];
}

function pieceCountOf(socket: WebSocket): number {
  return piecesOf(socket).reduce((count, { length }) => count + length, 0);
}

export class NodeWebSocket {
  onMessage: ((bytes: Uint8Array) => void) | undefined;
  onPending: ((bytes: number) => void) | undefined;
  onClose: (() => void) | undefined;
  onDrain: (() => void) | undefined;
  readonly #socket: WebSocket;
  /** The chunks that have brought a part of a message since the last one was complete. The library holds them. */
  #pendingBytes = 0;

  /** `headBytes` is the memory of the request that opened it. */
  constructor(socket: WebSocket, raw: Socket, headBytes = 0) {
    this.#socket = socket;
    const input = clientInputOf(raw);
    let controlBytes = 0;
    let ping: Buffer | undefined;
    socket.on('ping', (payload: Buffer) => {
      ping = payload;
    });
    if (input !== undefined)
      input.measure = () =>
        headBytes +
        pieceCountOf(socket) * CHUNK_BYTES +
        Math.min(this.#pendingBytes, PENDING_BYTES_MIN) +
        unsentBytesOf(raw);
    // The library's listener has run before this one.
    raw.on('data', ({ length }: Buffer) => {
      noteActivity(FRAME_GARBAGE_FACTOR * length);
      if (pieceCountOf(socket) === 0 && socket.readyState === socket.OPEN) this.#pendingBytes = 0;
      else if (length !== controlBytes) this.#pendingBytes += length;
      controlBytes = 0;
      // A chunk can hold ten thousand pings, and only the last needs an answer (RFC 6455, section 5.5.3).
      if (ping !== undefined && socket.readyState === socket.OPEN) socket.pong(Buffer.from(ping));
      ping = undefined;
      input?.note();
      if (this.#pendingBytes <= PENDING_BYTES_MIN) return;
      if (socket.readyState === socket.OPEN) this.onPending?.(this.#pendingBytes);
      else socket.terminate();
    });
    for (const control of ['ping', 'pong'])
      socket.on(control, ({ length }: Buffer) => {
        controlBytes += length + CONTROL_HEADER_BYTES;
      });
    socket.on('message', (message: RawData) => {
      this.#pendingBytes = 0;
      // The default binary type, `nodebuffer`, delivers a Buffer.
      const bytes = message as Buffer;
      // The library has joined the chunks, which are garbage now.
      noteActivity(bytes.length);
      this.onMessage?.(new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.length));
    });
    socket.on('close', () => {
      // The finished call may be remembered for a while, and with it this socket.
      for (const pieces of piecesOf(socket)) pieces.length = 0;
      this.onClose?.();
    });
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
    // Nothing counts the begun message any more, and the library would keep it while it waits for the client's close frame.
    if (this.#pendingBytes > PENDING_BYTES_MIN) this.#socket.terminate();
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
        server.handleUpgrade(request, socket, head, (opened) =>
          use(new NodeWebSocket(opened, socket, headBytesOf(request))),
        ),
      // There may be no descriptor to read it with. The next handshake tries again.
      () => socket.destroy(),
    );
  }

  async #load(): Promise<WebSocketServer> {
    const { WebSocketServer } = await import('ws');
    this.#server ??= new WebSocketServer({
      noServer: true,
      clientTracking: false,
      autoPong: false,
      perMessageDeflate: false,
      maxPayload: this.#messageBytesMax,
      handleProtocols: (protocols) => (protocols.has(BEARER) ? BEARER : false),
    });
    return this.#server;
  }
}
