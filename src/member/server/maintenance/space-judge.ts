/** What a member that is running out of space needs from its supervisor, which has its files and can ask its peers. */

export type Shortage = 'quota' | 'memory' | 'disk';

export interface SpaceJudge {
  /** True if a request that exceeds the quota may pass, because a defragmentation is about to free enough space for it. */
  expectsRoomFor(costBytes: number): boolean;
  /** True if this member must raise NOSPACE instead of taking a request of this cost, or else its disk would fill. */
  lacksDiskFor(costBytes: number): boolean;
  /** How many more bytes must be free before the disk no longer counts as nearly full, or 0. */
  readonly missingDiskBytes: number;
  noteAdmitted(costBytes: number): void;
  noteCommitted(): void;
  /** The member is about to raise NOSPACE. Resolves when it may, and never rejects. */
  noteRaising(shortage: Shortage, costBytes: number): Promise<void>;
}
