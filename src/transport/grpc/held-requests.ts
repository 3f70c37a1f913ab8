/** Accounts for the request bytes that one connection holds, against its own limit and the server's. */
import { type Intake, mayHold } from '../intake.js';
import type { GrpcServerCall } from './server-call.js';
import { assemblyBytesMaxOf, type ServerOptions } from './server-options.js';

export class HeldRequests {
  readonly #intake: Intake | undefined;
  readonly #bytesMax: number;
  #bytes = 0;

  constructor(options: ServerOptions) {
    this.#intake = options.intake;
    this.#bytesMax = assemblyBytesMaxOf(options);
  }

  set(call: GrpcServerCall, bytes: number): void {
    this.#bytes += bytes - call.heldBytes;
    if (this.#intake !== undefined) this.#intake.heldBytes += bytes - call.heldBytes;
    call.heldBytes = bytes;
  }

  /** Returns the error for the call if the server has no room for it. */
  refusalOf(call: GrpcServerCall): Intake['refusal'] | undefined {
    const intake = this.#intake;
    return intake === undefined || mayHold(intake, this.#bytes, call.heldBytes) ? undefined : intake.refusal;
  }

  get isExcessive(): boolean {
    return this.#bytes > this.#bytesMax;
  }
}
