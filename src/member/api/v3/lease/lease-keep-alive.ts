/**
 * One LeaseKeepAlive stream. Responses are in request order. Requests that arrive in one event-loop iteration, or while
 * others are in progress, are renewed together, because a client sends all its leases on one stream.
 */

import { Status, type StreamCall } from '../../../../rpc/transport/index.ts';
import { LeaseKeepAliveRequest, type Refusal } from '../../../../rpc/wire/index.ts';
import { refusalNow } from '../auth/credentials.ts';
import { type ApiContext, emptyScratch, refuse, refuseMalformedMessage } from '../context.ts';
import { KEEP_ALIVES_WAITING_MAX } from '../limits.ts';

export class KeepAliveStream {
  readonly #context: ApiContext;
  readonly #call: StreamCall;
  /**
   * The waiting requests and the revisions at which they arrived. Responses carry those revisions, never newer ones.
   */
  #ids: bigint[] = [];
  #revisions: number[] = [];
  /** True while a batch is in progress or scheduled. */
  #isBusy = false;
  #isPaused = false;
  /** The client reads too slowly. */
  #isBlocked = false;
  #isHalfClosed = false;
  #isEnded = false;

  constructor(context: ApiContext, call: StreamCall) {
    this.#context = context;
    this.#call = call;
    call.onMessage = (buf, start, end) => this.#onMessage(buf, start, end);
    call.onHalfClose = () => this.#onHalfClose();
    call.onDrain = () => this.#onDrain();
    call.onCancel = () => this.#end();
  }

  #onMessage(buf: Uint8Array, start: number, end: number): void {
    if (this.#isEnded) return;
    try {
      const { id } = LeaseKeepAliveRequest.decode(buf, start, end);
      const { permissions } = this.#context.machine;
      const refusal = refusalNow(this.#context, this.#call, (caller) => permissions.changeLease(caller, id));
      if (refusal !== undefined) return this.#finish(refusal);
      this.#ids.push(id);
      this.#revisions.push(this.#context.machine.store.revision);
    } catch (error) {
      this.#end();
      refuseMalformedMessage(this.#call, error);
      return;
    }
    if (this.#ids.length >= KEEP_ALIVES_WAITING_MAX) {
      this.#isPaused = true;
      this.#call.pause();
    }
    if (this.#isBusy) return;
    this.#isBusy = true;
    this.#context.member.clock.defer(() => this.#renew());
  }

  #onHalfClose(): void {
    this.#isHalfClosed = true;
    if (!this.#isBusy) this.#finish(undefined);
  }

  #onDrain(): void {
    if (this.#isEnded || !this.#isBlocked) return;
    this.#isBlocked = false;
    this.#renew();
  }

  #renew(): void {
    if (this.#isEnded) return;
    const ids = this.#ids;
    const revisions = this.#revisions;
    if (ids.length === 0) {
      this.#isBusy = false;
      if (this.#isHalfClosed) this.#finish(undefined);
      return;
    }
    this.#ids = [];
    this.#revisions = [];
    if (this.#isPaused) {
      this.#isPaused = false;
      this.#call.resume();
    }
    const { trace } = this.#call;
    const spanEnds = trace && ids.map((id) => trace.child('lease_renew', { id }));
    this.#context.member.leases.renew(ids, (response) => {
      if (spanEnds !== undefined) for (const end of spanEnds) end();
      if (this.#isEnded) return;
      if ('message' in response) return this.#finish(response);
      this.#isBlocked = !this.#send(ids, revisions, response);
      if (!this.#isBlocked) this.#context.member.clock.defer(() => this.#renew());
    });
  }

  /** Returns whether the stream can take more. */
  #send(ids: readonly bigint[], revisions: readonly number[], ttls: readonly number[]): boolean {
    const { member, machine } = this.#context;
    let hasRoom = true;
    for (let i = 0; i < ids.length; i++) {
      const scratch = emptyScratch(this.#context);
      member.header.write(scratch, revisions[i]!, machine.appliedTerm);
      scratch.int64Field(2, ids[i]!);
      scratch.intField(3, ttls[i]!);
      hasRoom = this.#call.send(scratch.buf, 0, scratch.len);
    }
    return hasRoom;
  }

  #finish(refusal: Refusal | undefined): void {
    if (this.#isEnded) return;
    this.#end();
    if (refusal === undefined) this.#call.finish(Status.OK, '');
    else refuse(this.#call, refusal);
  }

  #end(): void {
    this.#isEnded = true;
  }
}
