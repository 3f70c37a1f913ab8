/** The settings of a backup, the timings that follow from them, and what it reports. */
import type { RestoreFault } from '../errors.ts';
import type { Head, Verification } from '../format/records.ts';

export interface BackupSettings {
  /** How often new entries are uploaded. */
  readonly intervalMs: number;
  /** How often a base snapshot is taken, if there were changes. */
  readonly baseIntervalMs: number;
  /** 0 keeps everything. */
  readonly retentionMs: number;
  /** 0 turns scheduled verification off. */
  readonly verifyIntervalMs: number;
}

export interface Timings {
  /** How often a member closes its block and confirms that it is up to date. */
  readonly tickMs: number;
  readonly heartbeatMs: number;
  /** How often the uploader polls the archive for what other clusters have written. */
  readonly pollMs: number;
  /** How long the archive may lag before the first other member takes over. Each further one waits an interval more. */
  readonly takeoverMs: number;
  /** How long a member that lacks entries waits for another member to upload them. */
  readonly graceMs: number;
  /** The least time between two hashes, or two attempts at a task that failed. */
  readonly taskPauseMs: number;
  /** How long a stopping member tries to upload its last entries. */
  readonly stopMs: number;
}

export function timingsOf({ intervalMs }: BackupSettings): Timings {
  const short = Math.min(intervalMs, 1000);
  return {
    tickMs: short / 4,
    heartbeatMs: Math.max(60 * short, intervalMs),
    pollMs: Math.max(10 * short, intervalMs),
    takeoverMs: intervalMs + 2 * short,
    graceMs: 5 * intervalMs + 5 * short,
    taskPauseMs: 10 * intervalMs,
    stopMs: 3000,
  };
}

/** How often the idle writer of this head shows that it runs. The head has only its `pollMs`, and that of release 0.3 not even that. */
export function heartbeatMsOf(head: Head | undefined): number {
  const { lookMs = 10_000 } = head ?? {};
  return Math.max(6 * Math.min(lookMs, 10_000), lookMs);
}

/** Why a scheduled verification has no result. */
export interface Skipped {
  readonly cause: 'memory' | 'cold';
  readonly reason: string;
}

export class BackupStatus {
  /** The archive has been sent everything that was committed before this time. See also {@link restoreFault}. */
  safeTime = 0;
  /** True while this member is the one that uploads. */
  isUploader = false;
  /** The time of the newest base snapshot; 0 if none is known. */
  baseTime = 0;
  verification: Verification | undefined;
  /** Set if this member has skipped the last verification that was due. */
  skippedVerification: Skipped | undefined;
  bufferedBytes = 0;
  uploadedBytes = 0;
  failures = 0;
  gaps = 0;
  /** True if the archive has more than one timeline with a latest state. */
  isForked = false;
  /** The steps of this member's clock since its start. */
  clockSteps = 0;
  /** True if one of them was recent, or if the clock differs from the bucket's. */
  isClockSuspect = false;
  /** An earlier timeline of the cluster that has vanished within the retention period. */
  lostTimeline: string | undefined;
  /** Why this member could not restore the archive now. */
  restoreFault: RestoreFault | undefined;
  /** True if this member knows a timeline that can be restored, and has no fault. */
  isRestorable = false;
  /** The current error of each task that fails. */
  readonly errors = new Map<string, string>();
}
