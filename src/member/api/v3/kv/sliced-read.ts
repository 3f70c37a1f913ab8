/** A read that takes several event-loop iterations, and claims memory as its response grows or moves it to a file. */

import { BLOCK_BYTES, type Loading, type Piece } from '../../../../base/stdx/index.ts';
import type { ServerCall } from '../../../../rpc/transport/index.ts';
import { Reason, type Refusal } from '../../../../rpc/wire/index.ts';
import { overloaded } from '../../../server/index.ts';
import type { LongRead } from '../../fairness/read-queue.ts';
import type { ResponseFile } from '../../fairness/response-files.ts';
import type { Share } from '../../fairness/shares.ts';
import { authRevisionOf, type ReadContext, refuse, tooLongFor } from '../context.ts';
import { AT_ONCE_MS_MAX } from '../limits.ts';
import { refusesLoads, waitForDisk } from '../wait-for-disk.ts';

export interface Reading {
  readonly call: ServerCall;
  readonly share: Share;
  readonly requestBytes: number;
}

export abstract class SlicedRead implements LongRead {
  readonly share: Share;
  protected readonly context: ReadContext;
  readonly call: ServerCall;
  readonly #requestBytes: number;
  readonly #authRevision: number;
  readonly #restart: () => void;
  protected file: ResponseFile | undefined;
  /** The load that the next slice needs, if any. */
  protected loading: Loading;
  /** False once the rest is read at once, and waits for the disk on this thread. */
  protected mayPause = true;

  /** The caller's permissions must have been checked. `restart` begins the read anew, and must not refer to this object. */
  constructor(context: ReadContext, { call, share, requestBytes }: Reading, restart: () => void) {
    this.#restart = restart;
    this.context = context;
    this.call = call;
    this.share = share;
    this.#requestBytes = requestBytes;
    this.#authRevision = authRevisionOf(context);
  }

  /** The memory that it holds. */
  protected abstract readonly heldBytes: number;

  /** Runs a slice. Returns false if that was the last. */
  protected abstract advance(): boolean;

  step(): boolean {
    const { call, context } = this;
    const { responses, reads, files } = context.traffic;
    if (call.finished) return this.drop();
    if (context.member.hasFailed) return this.refuse(Reason.STOPPED);
    // A new start checks the caller again.
    if (authRevisionOf(context) !== this.#authRevision) return this.restart();
    if (this.fileBytes > 0 && files!.isDiskBehind) {
      files!.whenFlushed(() => reads.add(this));
      return false;
    }
    if (this.loading !== undefined) return this.#waitForDisk(this.loading);
    if (!this.advance()) return false;
    if (this.fileBytes > 0) responses.lower(call, BLOCK_BYTES + this.#requestBytes + this.heldBytes);
    return responses.claim(call, this.heldBytes, true) || this.#waitForMemory();
  }

  #waitForDisk(loading: Promise<void>): false {
    const { call, share, context } = this;
    this.loading = undefined;
    const run = (): void => context.traffic.reads.add(this);
    // The refusal may be sent later.
    const isRefused = refusesLoads(context);
    waitForDisk(context, share, { call, requestBytes: this.#requestBytes, run }, loading);
    return (isRefused || call.finished) && this.drop();
  }

  #waitForMemory(): false {
    const { call, share, heldBytes } = this;
    const { responses, reads, rangeBytesMax } = this.context.traffic;
    const waiting = { call, requestBytes: this.#requestBytes, mayGrow: true };
    if (responses.isLargest(call)) {
      responses.wait(share, { ...waiting, bytes: heldBytes, run: () => reads.add(this) });
      return false;
    }
    this.drop();
    responses.wait(share, { ...waiting, bytes: Math.min(2 * heldBytes, rangeBytesMax), run: this.#restart });
    return false;
  }

  protected get fileBytes(): number {
    return this.file?.sizeBytes ?? 0;
  }

  /**
   * Runs all remaining slices now, so that continuous compactions cannot keep the read from finishing. Everything else
   * waits meanwhile, so a response that has outgrown its memory gives up after a while, or at half the size of a file.
   */
  finishAtOnce(): false {
    const { responses, fileBytesMax, refusals } = this.context.traffic;
    const { clock } = this.context.member;
    const deadline = clock.now() + AT_ONCE_MS_MAX;
    this.mayPause = false;
    while (this.advance()) {
      const bytesMax = clock.now() < deadline ? fileBytesMax / 2 : 0;
      if (this.fileBytes > bytesMax || !responses.claim(this.call, this.heldBytes))
        return this.refuse(overloaded(refusals, 'compacted-read'));
    }
    return false;
  }

  /** The response needs more than `bytesMax` of memory. It is read again later if other responses have the disk. */
  protected onTooLong(bytesMax: number): false {
    const { call, share, file } = this;
    const bytes = bytesMax + this.fileBytes;
    if (file?.isCrowdedOut !== true) return this.refuse(tooLongFor(bytes));
    this.drop();
    const waiting = { call, requestBytes: this.#requestBytes, bytes: 2 * bytes, run: this.#restart };
    this.context.traffic.files!.wait(share, waiting);
    return false;
  }

  protected reply(pieces: readonly Piece[]): false {
    this.context.traffic.responses.release(this.call);
    this.file?.detach();
    this.call.replyPieces(pieces);
    return false;
  }

  protected restart(): false {
    this.drop();
    this.#restart();
    return false;
  }

  protected refuse(refusal: Refusal): false {
    this.drop();
    refuse(this.call, refusal);
    return false;
  }

  /** Frees what has been read. */
  protected drop(): false {
    this.context.traffic.responses.release(this.call);
    this.file?.close();
    return false;
  }
}
