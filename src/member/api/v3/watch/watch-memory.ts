/** The memory for the responses of one watch stream. While there is none, its watchers fall behind and lose nothing. */
import type { Clock, Timer } from '../../../../base/platform/index.ts';
import type { ServerCall } from '../../../../rpc/transport/index.ts';
import { READ_BYTES_PER_COST, SMALL_RESPONSE_BYTES } from '../../fairness/limits.ts';
import type { ResponseFile } from '../../fairness/response-files.ts';
import type { Share } from '../../fairness/shares.ts';
import type { Traffic } from '../../fairness/traffic.ts';
import { WATCH_CLAIM_MS } from '../limits.ts';

export class WatchMemory {
  isWaiting = false;
  readonly #call: ServerCall;
  readonly #share: Share;
  readonly #traffic: Traffic;
  readonly #clock: Clock;
  readonly #onRoom: () => void;
  /** Runs while there is a claim, because the store does not say when it drops a response that it has begun. */
  #claimTimer: Timer | undefined;
  #admittedBytes = 0;

  constructor(
    call: ServerCall,
    share: Share,
    { traffic, clock }: { traffic: Traffic; clock: Clock },
    onRoom: () => void,
  ) {
    this.#call = call;
    this.#share = share;
    this.#traffic = traffic;
    this.#clock = clock;
    this.#onRoom = onRoom;
  }

  /** After false, `onRoom` follows. */
  admits(bytes: number): boolean {
    if (this.isWaiting) return false;
    const { responses } = this.#traffic;
    const isSmall = bytes <= SMALL_RESPONSE_BYTES && this.#claimTimer === undefined;
    if (!(isSmall ? responses.maySend(this.#call, bytes) : responses.claim(this.#call, bytes)))
      return this.#wait(bytes);
    if (!isSmall) this.#keepClaim();
    this.#admittedBytes = bytes;
    return true;
  }

  /** Like {@link admits}, for the part of a long response that is not in its file. */
  admitsLong(heldBytes: number, file: ResponseFile | undefined): boolean {
    if (this.isWaiting) return false;
    const { responses, files, rangeBytesMax } = this.#traffic;
    if (file === undefined || files === undefined) return this.admits(heldBytes);
    if (heldBytes > rangeBytesMax) {
      const waiting = { call: this.#call, requestBytes: undefined, bytes: 2 * (heldBytes + file.sizeBytes) };
      files.wait(this.#share, { ...waiting, run: this.#pause() });
      return false;
    }
    if (file.sizeBytes === 0 && files.isDiskFarBehind) {
      // A response cannot pause once it has begun, because other watchers wait for it.
      files.whenFlushed(this.#pause());
      return false;
    }
    if (file.sizeBytes > 0) responses.lower(this.#call, heldBytes);
    const isAdmitted = heldBytes === 0 || this.admits(heldBytes);
    this.#admittedBytes = heldBytes + file.sizeBytes;
    return isAdmitted;
  }

  /** Returns the function that ends the pause. */
  #pause(): () => void {
    this.release();
    this.isWaiting = true;
    return () => {
      this.isWaiting = false;
      this.#onRoom();
    };
  }

  noteSent(): void {
    this.#traffic.shares.charge(this.#share, 1 + this.#admittedBytes / READ_BYTES_PER_COST);
    this.release();
  }

  release(): void {
    if (this.#claimTimer === undefined) return;
    this.#claimTimer.cancel();
    this.#claimTimer = undefined;
    this.#traffic.responses.release(this.#call);
  }

  /** The response is assembled again and may have further parts, so the stream waits for more than it has lacked. */
  #wait(bytes: number): false {
    const { responses, rangeBytesMax } = this.#traffic;
    this.release();
    this.isWaiting = true;
    const run = (): void => {
      this.isWaiting = false;
      this.#keepClaim();
      this.#onRoom();
    };
    responses.wait(this.#share, {
      call: this.#call,
      requestBytes: undefined,
      bytes: Math.max(bytes, Math.min(2 * bytes, rangeBytesMax)),
      run,
    });
    return false;
  }

  #keepClaim(): void {
    this.#claimTimer?.cancel();
    this.#claimTimer = this.#clock.setTimer(WATCH_CLAIM_MS, () => this.release());
  }
}
