/** What a member whose data outgrows its memory needs from its supervisor (docs/decisions/0016-memory-for-data.md). */
import type { MemoryPlan } from '../../../base/memory/index.ts';

/** The memory that some data needs, and the part of that which is in the heap. */
export interface DataSize {
  readonly dataBytes: number;
  readonly leaseBytes: number;
}

export interface Capacity {
  /** The limit of the data, without what is tolerated after a start. */
  readonly limitBytes: number;
  /** The most data with which a member can still start and catch up. */
  readonly ceilingBytes: number;
}

/** The capacity for data that has the same share of leases as `size`. These may fill the heap first. */
export function capacityOf(plan: MemoryPlan, { dataBytes, leaseBytes }: DataSize): Capacity {
  const within = (bytes: number, heapBytes: number): number =>
    leaseBytes > 0 ? Math.min(bytes, Math.floor((heapBytes * dataBytes) / leaseBytes)) : bytes;
  return {
    limitBytes: within(plan.dataBytes, plan.leaseBytes),
    ceilingBytes: within(plan.dataBytes + plan.burstBytes, plan.leaseBytes + plan.heapBurstBytes),
  };
}

/** Decides whether a member that is short of memory raises NOSPACE or stops serving. */
export interface ShortageJudge {
  /** Is called whenever the data has been counted. Returns true if a lack of memory is to raise the alarm. */
  check(): boolean;
  /** A snapshot is arriving that may not fit. Resolves with true when the judge is ready for it, or with false if the member is closing. */
  expectSnapshot(): Promise<boolean>;
  /** Loading that snapshot reaches the size `built`, of about `totalBytes`. Throws {@link WithdrawalError} to end that. */
  checkSnapshot(built: DataSize, totalBytes: number): void;
}

/** What a member knew when it stopped serving for lack of memory. */
export interface Withdrawal {
  readonly clusterId: bigint;
  readonly memberId: bigint;
  readonly peerUrls: readonly string[];
  /** The data in its files. It grows until the member has stopped. */
  own: DataSize;
}

/** The member stops taking part, because its data does not fit into its memory. */
export class WithdrawalError extends Error {
  override readonly name = 'WithdrawalError';
  readonly withdrawal: Withdrawal;

  constructor(withdrawal: Withdrawal) {
    super('the data does not fit into the memory of this member');
    this.withdrawal = withdrawal;
  }
}
