/**
 * Serves a read-only transaction. One that reads very many keys runs in slices, all at the revision at which it began.
 */

import { ByteWriter } from '../../../../base/stdx/index.ts';
import type { ServerCall } from '../../../../rpc/transport/index.ts';
import type { Refusal, TxnRequest } from '../../../../rpc/wire/index.ts';
import type { Credentials } from '../../../../store/auth/index.ts';
import {
  authReason,
  isSerializableTxn,
  OVERTAKEN,
  ResponseBuilder,
  type Slices,
  unlessLoading,
} from '../../../../store/state-machine/index.ts';
import { READ_BYTES_PER_COST, READ_COST, SMALL_RESPONSE_BYTES } from '../../fairness/limits.ts';
import { TXN_COPIES } from '../../fairness/traffic.ts';
import { emptyScratch, type ReadContext, refuse, tooLongFor } from '../context.ts';
import { RANGE_SLICED_ATTEMPTS, TXN_ITEM_BYTES, TXN_START_BYTES } from '../limits.ts';
import { waitForDisk } from '../wait-for-disk.ts';
import { whenReadable } from '../when-readable.ts';
import { type Reading, SlicedRead } from './sliced-read.ts';
import { estimateTxn } from './txn-estimate.ts';

const OWN_BYTES = 4096;

/** The reads of a transaction that writes, which are run to measure its response. */
export interface Trial {
  readonly write: TxnRequest;
  readonly done: (responseBytes: number, cost: number) => void;
}

export function readTxn(
  context: ReadContext,
  call: ServerCall,
  request: TxnRequest,
  requestBytes: number,
): void {
  whenReadable(context, call, isSerializableTxn(request), (caller) =>
    readInTurn(context, call, caller, request, requestBytes),
  );
}

/**
 * Reads when the caller has its turn and there is memory. In a trial, the permissions are those of the write,
 * and the call goes on whatever the read's outcome is, unless the response is too large.
 */
export function readInTurn(
  context: ReadContext,
  call: ServerCall,
  caller: Credentials | undefined,
  request: TxnRequest,
  requestBytes: number,
  trial?: Trial,
): void {
  const asWrite = trial?.write;
  const { traffic, machine } = context;
  const share = traffic.shares.of(call, caller?.user);
  const { items, hasIntervals } = estimateTxn(machine.store, request);
  const reading = { call, share, requestBytes: requestBytes + items * TXN_ITEM_BYTES };
  const begin = (): void => {
    const { permissions } = machine;
    const authRefusal =
      permissions.txn(caller, asWrite ?? request) ?? (asWrite ? undefined : permissions.upToDate(caller));
    if (authRefusal !== undefined && asWrite === undefined) return refuse(call, authReason(authRefusal));
    // The size of a response must not be revealed to a caller who may not read it.
    if (authRefusal !== undefined) return trial!.done(0, 0);
    const { valueBytes } = estimateTxn(machine.store, request);
    const isShort = !hasIntervals && asWrite === undefined && valueBytes <= SMALL_RESPONSE_BYTES;
    const bytes = isShort
      ? valueBytes
      : Math.min(TXN_START_BYTES + reading.requestBytes, traffic.rangeBytesMax);
    if (!(isShort ? traffic.responses.maySend(call, bytes) : traffic.responses.claim(call, bytes, true)))
      return traffic.responses.wait(share, {
        call,
        bytes,
        mayGrow: !isShort,
        requestBytes: reading.requestBytes,
        run: begin,
      });
    if (isShort) return serveAtOnce(context, reading, request, begin);
    new LongTxn(context, reading, begin, request, trial).begin();
  };
  if (traffic.reads.admits(share, !hasIntervals)) begin();
  else traffic.reads.postpone(call, share, reading.requestBytes, !hasIntervals, begin);
}

function serveAtOnce(context: ReadContext, reading: Reading, request: TxnRequest, again: () => void): void {
  const { call, share, requestBytes } = reading;
  const scratch = emptyScratch(context);
  const response = newResponse(context, scratch);
  const refusal = unlessLoading(context.machine.readTxn(request, response));
  context.traffic.reads.spend(share, READ_COST + scratch.len / READ_BYTES_PER_COST);
  if (refusal instanceof Promise)
    return waitForDisk(context, share, { call, requestBytes, run: again }, refusal);
  if (refusal !== undefined || !response.fits()) refuse(call, refusal ?? tooLongFor(response.bytesMax));
  else call.reply(scratch.buf, 0, scratch.len);
}

function newResponse({ traffic }: ReadContext, out = new ByteWriter(OWN_BYTES)): ResponseBuilder {
  return new ResponseBuilder(out, traffic.txnBytesMax);
}

class LongTxn extends SlicedRead {
  readonly #request: TxnRequest;
  readonly #trial: Trial | undefined;
  #attempts = 0;
  #cost = 0;
  #response!: ResponseBuilder;
  #work!: Slices<Refusal | undefined>;
  /** A compaction beyond this revision invalidates the read. */
  #neededRevision = 0;

  constructor(
    context: ReadContext,
    reading: Reading,
    restart: () => void,
    request: TxnRequest,
    trial: Trial | undefined,
  ) {
    super(context, reading, restart);
    this.#request = request;
    this.#trial = trial;
    this.#reset();
  }

  /** Runs the first slice, which completes most transactions. */
  begin(): void {
    const { reads } = this.context.traffic;
    if (this.step()) reads.add(this);
    reads.spend(this.share, READ_COST + this.#cost);
  }

  protected get heldBytes(): number {
    return this.#response.peakBytes * (this.#response.isInFile ? 1 : TXN_COPIES);
  }

  protected override get fileBytes(): number {
    return this.#response.file?.sizeBytes ?? 0;
  }

  protected advance(): boolean {
    const { store } = this.context.machine;
    if (store.compactedRevision > this.#neededRevision) return this.#beginAgain();
    store.slice.begin();
    const step = this.#work.next(this.mayPause);
    this.loading = step.done === true ? undefined : step.value;
    // A key of a slice takes about a microsecond.
    this.#cost += store.slice.keys - store.slice.left;
    if (!this.#response.fits()) return this.onTooLong(this.#response.bytesMax);
    if (step.done !== true) return true;
    if (step.value === OVERTAKEN) return this.#beginAgain();
    if (this.#trial === undefined)
      return step.value === undefined ? this.reply(this.#response.finish()) : this.refuse(step.value);
    this.drop();
    this.#trial.done(this.#response.bytes, this.#cost);
    return false;
  }

  #beginAgain(): boolean {
    this.#reset();
    return ++this.#attempts < RANGE_SLICED_ATTEMPTS || this.finishAtOnce();
  }

  #reset(): void {
    const { machine, traffic } = this.context;
    this.#response = newResponse(this.context);
    this.loading = undefined;
    this.file?.close();
    if (this.#trial === undefined) {
      // It moves at half of its limit, and the other half is for the operation during which it does.
      this.file = traffic.fileForRead(this.call, 2 * TXN_COPIES);
      this.#response.file = this.file;
    } else if (!machine.isPlainTxn(this.#trial.write)) {
      this.#response.file = traffic.fileForTrial(this.call);
    }
    this.#work = machine.readTxn(this.#request, this.#response);
    // A revision that is compacted already fails the read's own check, if its branch is taken.
    const { store } = machine;
    this.#neededRevision = Math.max(
      store.compactedRevision,
      estimateTxn(store, this.#request).oldestRevision,
    );
  }
}
