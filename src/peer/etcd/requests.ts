/** Requests to other members that are answered as a whole, and soon. */
import type { Clock, HttpCall, HttpCaller, OutgoingRequest, Timer } from '../../platform/index.js';
import { concatBytes } from '../../stdx/index.js';
import { CALL_ANSWER_BYTES_MAX } from '../limits.js';

export interface WholeAnswer {
  readonly status: number;
  readonly body: Uint8Array;
}

/** A text is the reason why there is no answer. */
export type AnswerDone = (answer: WholeAnswer | string) => void;

export interface RequestPorts {
  readonly http: HttpCaller;
  readonly clock: Clock;
}

export class Requests {
  readonly #ports: RequestPorts;
  readonly #calls = new Set<HttpCall>();

  constructor(ports: RequestPorts) {
    this.#ports = ports;
  }

  /** `done` is called once, later; not after {@link stop}. */
  send(request: OutgoingRequest, timeoutMs: number, done: AnswerDone): void {
    const chunks: Uint8Array[] = [];
    let bytes = 0;
    let status = 0;
    let timer: Timer | undefined;
    const end = (answer: WholeAnswer | string): void => {
      timer?.cancel();
      if (!this.#calls.delete(call)) return;
      if (typeof answer === 'string') call.destroy();
      done(answer);
    };
    const call: HttpCall = this.#ports.http.call(request, {
      onHead: (code) => {
        status = code;
      },
      onData: (chunk) => {
        chunks.push(chunk);
        bytes += chunk.length;
        if (bytes > CALL_ANSWER_BYTES_MAX) end('the answer is too large');
      },
      onEnd: (problem) => end(problem ?? { status, body: concatBytes(chunks) }),
    });
    this.#calls.add(call);
    timer = this.#ports.clock.setTimer(timeoutMs, () => end('no answer in time'));
  }

  stop(): void {
    for (const call of this.#calls) call.destroy();
    this.#calls.clear();
  }
}
