/** Servers that are asked by URL, in memory: calls that go through, stand still, or are never answered. */
import type { IncomingRequest, PeerResponse, Respond } from '../../../src/peer/etcd/incoming-request.js';
import type {
  BodyFlow,
  BodyReader,
  BytesWriter,
  HttpCall,
  HttpCaller,
  HttpCallHandlers,
  OutgoingRequest,
} from '../../../src/platform/index.js';
import { encodeUtf8 } from '../../../src/stdx/index.js';
import type { ManualClock } from '../manual-clock.js';

export type Server = (request: IncomingRequest, respond: Respond) => void;

/** Turns of promises that a chunk of a snapshot takes. */
const PROMISE_TURNS = 8;

export class HttpWeb implements HttpCaller {
  readonly clock: ManualClock;
  readonly calls: WebCall[] = [];
  /** Sees each new call, to freeze it. */
  onCall: ((call: WebCall) => void) | undefined;
  readonly #servers = new Map<string, Server>();

  constructor(clock: ManualClock) {
    this.clock = clock;
  }

  listen(url: string, server: Server): void {
    this.#servers.set(url, server);
  }

  /** The host is gone, and all calls to it. */
  drop(url: string): void {
    this.#servers.delete(url);
    for (const call of this.calls) if (call.request.server === url) call.break();
  }

  call(request: OutgoingRequest, handlers: HttpCallHandlers): HttpCall {
    const call = new WebCall(this, request, handlers);
    this.calls.push(call);
    this.onCall?.(call);
    const server = this.#servers.get(request.server);
    if (server === undefined) this.clock.defer(() => call.break('ECONNREFUSED'));
    else call.pass(() => call.arrive(server));
    return call;
  }

  close(): void {}

  open(path: string): WebCall[] {
    return this.calls.filter((call) => !call.isOver && call.request.path.startsWith(path));
  }

  settle(): void {
    while (this.clock.runDeferred());
  }

  /** Lets time pass, with everything that follows, promises too. */
  async run(ms: number): Promise<void> {
    for (let left = ms; left >= 0; left -= 10) {
      for (let turn = 0; turn < PROMISE_TURNS; turn++) {
        this.settle();
        await Promise.resolve();
      }
      if (left > 0) this.clock.advance(Math.min(left, 10));
    }
  }
}

/** Both ends of one request. */
export class WebCall implements HttpCall, IncomingRequest, BytesWriter {
  readonly request: OutgoingRequest;
  /** Nothing moves any more, and neither end learns of it. */
  isFrozen = false;
  /** The server accepts the connection, and turns to the request this much later. */
  delayMs = 0;
  isOver = false;
  onGone: (() => void) | undefined;
  bufferedBytes = 0;
  readonly #web: HttpWeb;
  readonly #handlers: HttpCallHandlers;
  #reader: BodyReader | undefined;
  #body: (Uint8Array | undefined)[] = [];
  #isPaused = false;

  constructor(web: HttpWeb, request: OutgoingRequest, handlers: HttpCallHandlers) {
    this.#web = web;
    this.request = request;
    this.#handlers = handlers;
    if (request.body !== undefined) this.#body.push(request.body, undefined);
  }

  get method(): string {
    return this.request.method;
  }

  get path(): string {
    return this.request.path;
  }

  header(name: string): string | undefined {
    const found = Object.entries(this.request.headers).find(([key]) => key.toLowerCase() === name);
    return found?.[1];
  }

  /** Does it at the other end, unless the call is over or frozen by then. */
  pass(work: () => void): void {
    this.#web.clock.defer(() => {
      if (!this.isOver && !this.isFrozen) work();
    });
  }

  arrive(server: Server): void {
    this.#handlers.onConnect?.(true);
    const serve = (): void => server(this, (response) => this.#respond(response));
    if (this.delayMs === 0) serve();
    else this.#web.clock.setTimer(this.delayMs, () => this.pass(serve));
  }

  #respond({ status, headers, body }: PeerResponse): void {
    const header = (name: string): string | undefined =>
      Object.entries(headers).find(([key]) => key.toLowerCase() === name)?.[1];
    this.pass(() => this.#handlers.onHead(status, header));
    if (typeof body === 'function') return body(this);
    const bytes = typeof body === 'string' ? encodeUtf8(body) : body;
    this.pass(() => {
      if (bytes.length > 0) this.#handlers.onData(bytes);
    });
    this.end();
  }

  writeAll(pieces: readonly Uint8Array[]): boolean {
    for (const piece of pieces.map((bytes) => bytes.slice())) {
      if (this.isFrozen) this.bufferedBytes += piece.length;
      else this.pass(() => this.#handlers.onData(piece));
    }
    return true;
  }

  end(): void {
    this.pass(() => {
      this.isOver = true;
      this.#handlers.onEnd(undefined);
    });
  }

  readBody(reader: BodyReader): BodyFlow {
    this.#reader = reader;
    this.pass(() => this.#feed());
    return {
      pause: () => {
        this.#isPaused = true;
      },
      resume: () => {
        this.#isPaused = false;
        this.pass(() => this.#feed());
      },
    };
  }

  #feed(): void {
    while (this.#reader !== undefined && this.#body.length > 0 && !this.#isPaused) {
      const chunk = this.#body.shift();
      if (chunk === undefined) this.#reader.onEnd();
      else if (chunk.length > 0) this.#reader.onChunk(chunk);
    }
  }

  write(bytes: Uint8Array): boolean {
    this.#body.push(bytes);
    this.pass(() => this.#feed());
    return true;
  }

  endBody(): void {
    this.#body.push(undefined);
    this.pass(() => this.#feed());
  }

  /** The connection is lost: both ends learn of it. */
  break(problem = 'ECONNRESET'): void {
    if (this.isOver) return;
    this.isOver = true;
    this.#web.clock.defer(() => {
      this.#handlers.onEnd(problem);
      this.onGone?.();
    });
  }

  /** One end closes it, and the other learns of it unless it is frozen. */
  destroy(): void {
    if (this.isOver) return;
    this.isOver = true;
    if (this.isFrozen) return;
    this.#web.clock.defer(() => {
      this.onGone?.();
      this.#handlers.onEnd('ECONNRESET');
    });
  }
}
