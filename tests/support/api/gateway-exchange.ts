/** An HTTP client of the gateway, and a clock, which a test controls. */
import assert from 'node:assert/strict';
import { gatewayEndpoints } from '../../../src/api/index.js';
import type {
  BodyReader,
  BodyWriter,
  Clock,
  HttpRequest,
  HttpResponse,
  Timer,
} from '../../../src/platform/index.js';
import { encodeUtf8 } from '../../../src/stdx/index.js';
import { CallCounters, Intake, type MethodHandler } from '../../../src/transport/index.js';

class FakeClock implements Clock {
  readonly timers: { ms: number; fn: () => void; live: boolean }[] = [];
  now = (): number => 0;
  wallTime = (): number => 0;
  readonly #deferred: (() => void)[] = [];
  defer = (fn: () => void): void => void this.#deferred.push(fn);

  settle(): void {
    while (this.#deferred.length > 0) this.#deferred.shift()!();
  }

  setTimer(ms: number, fn: () => void): Timer {
    const timer = { ms, fn, live: true };
    this.timers.push(timer);
    return { cancel: () => void (timer.live = false) };
  }

  fire(): void {
    for (const timer of this.timers) if (timer.live) timer.fn();
  }
}

export function intakeOf(bytesMax = 10_000, overdraftBytes = 10_000, clock: Clock = new FakeClock()): Intake {
  return new Intake({ clock, bytesMax, overdraftBytes, refusal: { code: 2, message: 'too many' } });
}

/** One request, and all that becomes of it. */
export class Exchange implements BodyWriter {
  readonly answers: HttpResponse[] = [];
  readonly lines: string[] = [];
  readonly clock = new FakeClock();
  readonly errors: unknown[] = [];
  readonly counters = new CallCounters();
  readonly intake: Intake;
  isEnded = false;
  isPaused = false;
  hasRoom = true;
  onDrain: (() => void) | undefined;
  bufferedBytes = 7;
  request!: HttpRequest & { onGone: (() => void) | undefined };
  #reader: BodyReader | undefined;

  constructor(
    handlers: Record<string, MethodHandler>,
    path: string,
    {
      method = 'POST',
      headers = {} as Record<string, string>,
      certificateName = '',
      auth = true,
      maxRecvMessageBytes = 1000,
      intake = intakeOf(),
    } = {},
  ) {
    this.intake = intake;
    const endpoints = gatewayEndpoints({
      intake,
      services: new Map(Object.entries(handlers)),
      clock: this.clock,
      counters: this.counters,
      maxRecvMessageBytes,
      isAuthEnabled: () => auth,
      onHandlerError: (error) => void this.errors.push(error),
    });
    const lower = new Map(Object.entries(headers).map(([name, value]) => [name.toLowerCase(), value]));
    this.request = {
      method,
      path,
      query: new URLSearchParams(),
      header: (name) => lower.get(name),
      headers: Object.entries(headers),
      remoteAddress: '10.0.0.1:5',
      isSecure: false,
      certificateName,
      readBody: (reader) => {
        this.#reader = reader;
        return { pause: () => void (this.isPaused = true), resume: () => void (this.isPaused = false) };
      },
      onGone: undefined,
    };
    const endpoint = endpoints.find(([root]) => path.startsWith(root));
    endpoint![1](this.request, (response) => {
      this.answers.push(response);
      if (typeof response.body === 'function') response.body(this);
    });
  }

  write(content: string | Uint8Array): boolean {
    this.lines.push(Buffer.from(content).toString());
    return this.hasRoom;
  }

  end(): void {
    this.isEnded = true;
  }

  send(text: string): this {
    this.#reader?.onChunk(encodeUtf8(text));
    return this;
  }

  close(): this {
    this.#reader?.onEnd();
    return this;
  }

  get answer(): [number, unknown] {
    assert.equal(this.answers.length, 1);
    const { status, body } = this.answers[0]!;
    return [status, JSON.parse(Buffer.from(body as string).toString())];
  }
}
