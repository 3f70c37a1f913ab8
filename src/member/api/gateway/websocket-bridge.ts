/**
 * Serves the gateway over WebSockets, as etcd's proxy does. A connection is one request. Each incoming message is a
 * line of its body, each line of the response is a message, and the connection closes when the response ends.
 */
import type {
  BodyReader,
  BodyWriter,
  HttpRequest,
  HttpResponse,
  Respond,
} from '../../../base/platform/index.ts';
import { encodeUtf8 } from '../../../base/stdx/index.ts';
import { BETA_ROOT, GATEWAY_ROOT } from './gateway.ts';
import { SOCKET_BYTES_HIGH } from './limits.ts';

/** An open WebSocket. */
export interface WebSocketPort {
  /** Sends a text message, or a part of one that later calls continue. */
  send(text: string | Uint8Array, isLast?: boolean): void;
  /** Closes the socket after the buffered data is sent. */
  close(): void;
  /** Closes the socket at once. */
  destroy?(): void;
  pause(): void;
  resume(): void;
  /** Bytes that the client has not taken yet. */
  readonly bufferedBytes: number;
  onMessage: ((bytes: Uint8Array) => void) | undefined;
  /** Called with the bytes of a message that is still arriving. */
  onPending?: ((bytes: number) => void) | undefined;
  /** The connection is gone. */
  onClose: (() => void) | undefined;
  /** Called when the send buffer is nearly empty. */
  onDrain: (() => void) | undefined;
}

/** Receives the bridge's requests. */
export interface BridgedRouter {
  /** Undefined if the request's host and origin are allowed. */
  refusalOf(request: HttpRequest): HttpResponse | undefined;
  handle(request: HttpRequest, respond: Respond): void;
}

/** The headers of the upgrade that are copied to the request. */
const FORWARDED = ['host', 'origin', 'referer'];

const NEWLINE = encodeUtf8('\n');

/** The handler of the WebSocket that a request asks for; undefined if there is none for it here. */
export function bridgeWebSocket(
  router: BridgedRouter,
  request: HttpRequest,
): ((socket: WebSocketPort) => void) | undefined {
  const isBelow = request.path.startsWith(GATEWAY_ROOT) || request.path.startsWith(BETA_ROOT);
  if (!isBelow || router.refusalOf(request) !== undefined) return undefined;
  return (socket) => {
    const bridged = new BridgedRequest(request, socket);
    router.handle(bridged, (response) => answer(socket, response));
  };
}

/** A browser cannot set the header, so the token comes as a sub-protocol, or as a cookie. */
function authorizationOf(request: HttpRequest): string | undefined {
  const cookie = /(?:^|;)\s*token=([^;]*)/.exec(request.header('cookie') ?? '');
  if (cookie !== null) return `Bearer ${cookie[1]!.trim()}`;
  const protocols = request.header('sec-websocket-protocol') ?? '';
  const at = protocols.indexOf('Bearer,');
  return at < 0 ? undefined : `Bearer ${protocols.slice(at + 'Bearer,'.length).trim()}`;
}

class BridgedRequest implements HttpRequest {
  readonly method = 'POST';
  readonly path: string;
  /** The gateway takes no parameters. */
  readonly query: HttpRequest['query'] = { get: () => null, getAll: () => [], has: () => false };
  readonly headers: readonly (readonly [string, string])[];
  readonly remoteAddress: string;
  readonly connection: object;
  readonly isSecure: boolean;
  readonly certificateName: string;
  onGone: (() => void) | undefined;
  readonly #socket: WebSocketPort;

  constructor(upgrade: HttpRequest, socket: WebSocketPort) {
    this.path = upgrade.path;
    this.remoteAddress = upgrade.remoteAddress;
    this.isSecure = upgrade.isSecure;
    this.certificateName = upgrade.certificateName;
    this.#socket = socket;
    this.connection = socket;
    const headers: [string, string][] = [];
    for (const name of FORWARDED) {
      const value = upgrade.header(name);
      if (value !== undefined) headers.push([name, value]);
    }
    const authorization = authorizationOf(upgrade);
    if (authorization !== undefined) headers.push(['authorization', authorization]);
    this.headers = headers;
    socket.onClose = () => this.onGone?.();
  }

  header(name: string): string | undefined {
    return this.headers.find(([each]) => each === name)?.[1];
  }

  readBody(reader: BodyReader): { pause(): void; resume(): void } {
    this.#socket.onMessage = (bytes) => {
      reader.onChunk(bytes);
      reader.onChunk(NEWLINE);
    };
    this.#socket.onPending = (bytes) => reader.onPending?.(bytes);
    return { pause: () => this.#socket.pause(), resume: () => this.#socket.resume() };
  }
}

function answer(socket: WebSocketPort, { body }: HttpResponse): void {
  const writer = new FrameWriter(socket);
  if (typeof body === 'function') return body(writer);
  if (typeof body === 'string') writer.write(body);
  else socket.send(body);
  writer.end();
}

class FrameWriter implements BodyWriter {
  onDrain: (() => void) | undefined;
  readonly #socket: WebSocketPort;
  /** A writer waits for the buffer to drain. */
  #isAwaited = false;
  /** A message has been begun and not ended. */
  #isMidLine = false;

  constructor(socket: WebSocketPort) {
    this.#socket = socket;
    socket.onDrain = () => {
      if (!this.#isAwaited) return;
      this.#isAwaited = false;
      this.onDrain?.();
    };
  }

  get bufferedBytes(): number {
    return this.#socket.bufferedBytes;
  }

  /** Text consists of whole lines. Bytes are a part of one line. */
  write(content: string | Uint8Array): boolean {
    if (typeof content === 'string') {
      for (const line of content.split('\n')) if (line !== '') this.#socket.send(line);
    } else {
      this.#isMidLine = content.at(-1) !== NEWLINE[0];
      this.#socket.send(this.#isMidLine ? content : content.subarray(0, -1), !this.#isMidLine);
    }
    this.#isAwaited = this.bufferedBytes >= SOCKET_BYTES_HIGH;
    return !this.#isAwaited;
  }

  destroy(): void {
    this.#socket.destroy?.();
  }

  end(): void {
    if (this.#isMidLine) this.#socket.send('');
    this.#socket.close();
  }
}
