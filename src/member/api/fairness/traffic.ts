/**
 * Shares a member fairly among its clients, and bounds the memory that they can make it hold
 * (docs/decisions/0013-fair-shares.md). Raft's messages, lease renewals and health checks bypass all of this admission
 * control.
 */

import { type MemoryPlan, UNLIMITED_PLAN } from '../../../base/memory/index.ts';
import { type Clock, Refusals, type TemporaryFiles } from '../../../base/platform/index.ts';
import type { PieceFile } from '../../../base/stdx/index.ts';
import { Intake, type ServerCall, UnsentBytes } from '../../../rpc/transport/index.ts';
import { overloaded } from '../../server/index.ts';
import { RESPONSE_BYTES_MAX, TXN_ITEM_BYTES, TXN_ITEMS_MIN } from '../v3/limits.ts';
import { DiskQueue } from './disk-queue.ts';
import { COMMON_ROOM_SHARE, FILE_BYTES_MIN } from './limits.ts';
import { ReadQueue } from './read-queue.ts';
import { BURST_FACTOR, ResponseBudget } from './response-budget.ts';
import { countingFile, ResponseFile, ResponseFiles } from './response-files.ts';
import { Shares } from './shares.ts';
import { type LeaderView, WriteGate } from './write-gate.ts';

/** The response to a transaction may be held this many times while it is built. */
export const TXN_COPIES = 3;

export class Traffic {
  readonly shares = new Shares();
  readonly refusals: Refusals;
  /** The transports report to this. */
  readonly unsent: UnsentBytes = new UnsentBytes(() => this.responses.bytesMax * BURST_FACTOR);
  readonly responses: ResponseBudget;
  readonly reads: ReadQueue;
  readonly coldCalls: DiskQueue;
  readonly writes: WriteGate;
  /** The transports ask this before they receive a large request. */
  readonly intake: Intake;
  /** Undefined without a disk. */
  readonly files: ResponseFiles | undefined;
  readonly #plan: () => MemoryPlan;

  /** `plan` is asked for each request, so it must be cheap. Responses go to `disk` when memory is short. */
  constructor(
    member: LeaderView & { readonly clock: Clock; readonly isDiskStalled?: boolean },
    plan = (): MemoryPlan => UNLIMITED_PLAN,
    disk?: TemporaryFiles,
    refusals = new Refusals(member.clock),
  ) {
    this.refusals = refusals;
    this.#plan = plan;
    const parts = {
      clock: member.clock,
      shares: this.shares,
      refusals,
      requestBytesMax: () => plan().queueBytes,
    };
    const waitingBytesNow = (): number => plan().waitingBytes;
    this.responses = new ResponseBudget({
      ...parts,
      unsent: this.unsent,
      bytesMax: () => plan().responseBytes,
    });
    const isStalled = (): boolean => member.isDiskStalled === true;
    this.files =
      disk && new ResponseFiles({ ...parts, disk, isStalled, bytesMax: () => plan().responseFileBytes });
    this.intake = new Intake({
      clock: member.clock,
      get bytesMax(): number {
        return plan().intakeBytes;
      },
      get burstBytes(): number {
        return plan().waitingBytesMax;
      },
      burstBytesNow: waitingBytesNow,
      loanBytes: () => plan().loanBytes,
      refuse: (isLate) => overloaded(refusals, isLate ? 'no-leader' : 'request-memory'),
      outageWaitMs: () => (member.hasLeader ? undefined : member.requestTimeoutMs),
    });
    this.reads = new ReadQueue({ ...parts, responses: this.responses });
    this.coldCalls = new DiskQueue({ ...parts, bytesMax: () => plan().queueBytes / 2 });
    this.writes = new WriteGate({
      ...parts,
      waitingBytesMax: () => plan().waitingBytesMax,
      waitingBytesNow,
      responses: this.responses,
      member,
    });
  }

  /** {@link txnBytesMax} at its highest. It limits a write that is being applied, which was admitted under an earlier limit. */
  get appliedBytesMax(): number {
    return largestResponse(this.#plan().responseBytesMax, TXN_COPIES);
  }

  /** The most compares and operations of a transaction, with those that are nested. */
  get txnItemsMax(): number {
    return Math.max(
      TXN_ITEMS_MIN,
      Math.min(this.appliedBytesMax, this.#plan().txnHeapBytes) / TXN_ITEM_BYTES,
    );
  }

  /** The most memory that the response to a range or a watch may hold. */
  get rangeBytesMax(): number {
    return largestResponse(this.responses.bytesMax, 1);
  }

  /** The same for a transaction or a delete. */
  get txnBytesMax(): number {
    return largestResponse(this.responses.bytesMax, TXN_COPIES);
  }

  /** The most bytes of one response in a file. Together with those in memory they must fit into a gRPC message. */
  get fileBytesMax(): number {
    return Math.min((this.files?.bytesMax ?? 0) / 2, RESPONSE_BYTES_MAX - this.rangeBytesMax);
  }

  /** The file for the response to a read, which needs `copies` times its size while it is in memory. */
  fileForRead(call: ServerCall, copies = 1): ResponseFile | undefined {
    if (this.files === undefined || call.joinsPieces === true) return undefined;
    const isShort = (bytes: number): boolean =>
      bytes >= Math.min(FILE_BYTES_MIN, this.rangeBytesMax / copies) &&
      this.responses.isShortFor(call, bytes * copies);
    return new ResponseFile(this.files, { call, bytesMax: this.fileBytesMax, isShort });
  }

  /** The file for the response to a write that is being applied. */
  fileForWrite(): PieceFile | undefined {
    const terms = { call: undefined, bytesMax: this.fileBytesMax, isShort: this.#isShortForWrite };
    return this.files && new ResponseFile(this.files, terms);
  }

  /** Behaves like {@link fileForWrite} on an empty disk, but keeps nothing. */
  fileForTrial(call: ServerCall): PieceFile | undefined {
    if (this.files === undefined || call.joinsPieces === true) return undefined;
    return countingFile({ bytesMax: this.fileBytesMax, isShort: this.#isShortForWrite });
  }

  /** The other half is for the operation during which the response moves. */
  readonly #isShortForWrite = (heldBytes: number): boolean => heldBytes > this.txnBytesMax / 2;
}

function largestResponse(roomBytes: number, copies: number): number {
  return Math.min(RESPONSE_BYTES_MAX, Math.floor((roomBytes * (1 - COMMON_ROOM_SHARE)) / copies));
}
