/** Short requests to peers whose responses are read in one piece. */
import {
  type Clock,
  type Failure,
  type HttpCall,
  type HttpCaller,
  type OutgoingRequest,
  otherFailure,
  type Timer,
} from '../../../base/platform/index.ts';
import { concatBytes } from '../../../base/stdx/index.ts';
import { CALL_RESPONSE_BYTES_MAX } from '../limits.ts';
import { RESPONSE_MS } from './limits.ts';

export interface WholeResponse {
  readonly status: number;
  readonly body: Uint8Array;
  header(name: string): string | undefined;
}

export type ResponseDone = (response: WholeResponse | Failure) => void;

export const isFailure = (response: WholeResponse | Failure): response is Failure => 'kind' in response;

export interface RequestPorts {
  readonly http: HttpCaller;
  readonly clock: Clock;
}

export interface RequestLimits {
  readonly responseBytesMax?: number;
  /** True if the timeout covers the whole request, however long its connection takes. */
  readonly isStrict?: boolean;
}

export const NO_RESPONSE: Failure = { kind: 'silent', text: 'no response in time' };
export const RESPONSE_TOO_LARGE = otherFailure('the response is too large');

export class Requests {
  readonly #ports: RequestPorts;
  readonly #limits: RequestLimits;
  /** The calls in progress, each with a function that cancels its timeout, and its continuation. */
  readonly #calls = new Map<HttpCall, { readonly cancel: () => void; readonly done: ResponseDone }>();

  constructor(ports: RequestPorts, limits: RequestLimits = {}) {
    this.#ports = ports;
    this.#limits = limits;
  }

  /**
   * `done` is called once and asynchronously, but not after {@link stop}. The first response on a new connection gets
   * at least {@link RESPONSE_MS}, because a timeout would close the connection and the next request would be just as
   * slow. With `isPatient` every response gets that long once the request has a connection.
   */
  send(request: OutgoingRequest, timeoutMs: number, done: ResponseDone, isPatient = false): void {
    const { clock } = this.#ports;
    const { responseBytesMax = CALL_RESPONSE_BYTES_MAX, isStrict = false } = this.#limits;
    const chunks: Uint8Array[] = [];
    let bytes = 0;
    let status = 0;
    let header: WholeResponse['header'] = () => undefined;
    let timer: Timer | undefined;
    const end = (response: WholeResponse | Failure): void => {
      timer?.cancel();
      if (!this.#calls.delete(call)) return;
      if (isFailure(response)) call.destroy();
      done(response);
    };
    const wait = (ms: number): void => {
      timer?.cancel();
      timer = clock.setTimer(ms, () => end(NO_RESPONSE));
    };
    const call: HttpCall = this.#ports.http.call(request, {
      onConnect: (isNew) => {
        // The wait for a connection does not count, or a long queue would time out on every connection and close it.
        if (!isStrict) wait(isNew || isPatient ? Math.max(timeoutMs, RESPONSE_MS) : timeoutMs);
      },
      onHead: (code, read) => {
        status = code;
        header = read;
      },
      onData: (chunk) => {
        chunks.push(chunk);
        bytes += chunk.length;
        if (bytes > responseBytesMax) end(RESPONSE_TOO_LARGE);
      },
      onEnd: (failure) => end(failure ?? { status, header, body: concatBytes(chunks) }),
    });
    this.#calls.set(call, { cancel: () => timer?.cancel(), done });
    wait(timeoutMs);
  }

  /** Ends the calls in progress without a response. */
  failAll(reason: string): void {
    const calls = [...this.#calls.values()];
    this.stop();
    for (const { done } of calls) done(otherFailure(reason));
  }

  stop(): void {
    for (const [call, { cancel }] of this.#calls) {
      cancel();
      call.destroy();
    }
    this.#calls.clear();
  }
}
