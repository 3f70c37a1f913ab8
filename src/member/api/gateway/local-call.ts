/** Calls a unary method from within the member, for a user whom the caller has already authenticated. */
import type { Clock } from '../../../base/platform/index.ts';
import { copyOf, joinPieces, must } from '../../../base/stdx/index.ts';
import { CallCounters, type ServiceTable } from '../../../rpc/transport/index.ts';
import { GatewayCall } from './gateway-call.ts';

export interface LocalRequest {
  readonly path: string;
  readonly message: Uint8Array;
  readonly user: string | undefined;
  /** The visitor's. */
  readonly address: string;
  readonly timeoutMs: number;
  readonly requireLeader: boolean;
}

export interface LocalOutcome {
  readonly code: number;
  readonly message: string;
  readonly response: Uint8Array | undefined;
}

export class LocalCalls {
  readonly #services: ServiceTable;
  readonly #clock: Clock;
  readonly #onHandlerError: (error: unknown) => void;
  /** These calls do not appear in the metrics of the clients' calls. */
  readonly #counters = new CallCounters().unserved;

  constructor(services: ServiceTable, clock: Clock, onHandlerError: (error: unknown) => void) {
    this.#services = services;
    this.#clock = clock;
    this.#onHandlerError = onHandlerError;
  }

  /** Returns the call, whose `fail` cancels it. */
  begin(
    { path, message, user, address, timeoutMs, requireLeader }: LocalRequest,
    done: (outcome: LocalOutcome) => void,
  ): Pick<GatewayCall, 'fail'> {
    let response: Uint8Array | undefined;
    const call = new GatewayCall({
      path,
      handler: must(this.#services.get(path), 'a local call names a served method'),
      caller: {
        remoteAddress: 'console',
        origin: { via: 'console', address },
        timeoutMs,
        metadata: (name) => (name === 'hasleader' && requireLeader ? 'true' : undefined),
      },
      counters: this.#counters,
      clock: this.#clock,
      onHandlerError: this.#onHandlerError,
      answer: {
        bufferedBytes: 0,
        message(bytes, start, end) {
          response = copyOf(bytes, start, end);
          return true;
        },
        pieces(pieces) {
          response = joinPieces(pieces);
          return true;
        },
        end: (code, text) => done({ code, message: text, response }),
      },
    });
    // The services treat the user like one named by a client certificate, which needs no token and so no majority.
    Object.assign(call, {
      certificate: user === undefined ? undefined : { name: user },
      joinsPieces: true,
    }).deliver(message);
    return call;
  }
}
