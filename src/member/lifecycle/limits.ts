/** The limits of a member's start and repair, each with its reason. */

/** How long a first start waits for the host names of peer URLs to resolve, as in etcd. */
export const RESOLVE_HOSTS_MS = 30_000;

/** A member without data polls its peers quickly at first, so that a new cluster forms without delay, and then slower. */
export const WAIT_PAUSE_MS_MIN = 25;
export const WAIT_PAUSE_MS_MAX = 500;
export const WAIT_PAUSE_SHARE = 0.05;
/** How often it repeats in the log why it is waiting. */
export const WAIT_LOG_MS = 10_000;
/** How often it reads its archive again, for which a bucket charges. */
export const READ_ARCHIVE_AGAIN_MS = 3000;

/** How long a peer may take for a linearizable read, which may include an election. */
export const ASK_FOR_CURRENT_MS = 4000;

/** A repair proceeds in rounds of half an election timeout. It asks another donor after so many without a snapshot. */
export const REPAIR_DONOR_ROUNDS = 20;
/** A member that knows no peers waits so many rounds for one to call. */
export const REPAIR_CALLERS_ROUNDS = 10;
/** With the autopilot, a repair that a working cluster cannot complete ends in a new ID after so long. */
export const REPAIR_TIMEOUT_MS = 15_000;
/** A snapshot for a repair is given up after so many election timeouts without data. */
export const REPAIR_SILENCE_ELECTIONS = 10;

/** A repair or a new ID counts as a repetition if it follows the last one within this time. */
export const REPETITION_MS = 10 * 60_000;
/** The pause before a repeated repair or new ID begins at one election timeout, and doubles up to this. */
export const RECOVERY_PAUSE_MS_MAX = 5 * 60_000;
/** A member that waits for a person or for its peers looks again at least this often, so that it soon notices a remedy. */
export const RETRY_PAUSE_MS_MAX = 15_000;
/** If the member does not start after so many repairs, another one will not help. */
export const REPAIRS_IN_A_ROW_MAX = 3;

/**
 * A member without a cluster incarnation asks its peers for theirs after this pause, which doubles. In a cluster with
 * etcd members it may never get one.
 */
export const INCARNATION_PAUSE_MS_MIN = 50;
export const INCARNATION_PAUSE_MS_MAX = 5000;

/**
 * The pause before a failed write of `member/history` is retried. Each failure is logged, and a disk may stay full for
 * long.
 */
export const INCARNATION_SAVE_PAUSE_MS = 30_000;
/**
 * An incarnation remembers at most this many members that `--force-new-cluster` has removed. That is more than the
 * members of two clusters.
 */
export const SPLIT_OFF_MAX = 32;
/** A restored member remembers so many peers that it has admitted, which allows for restoring each of them several times. */
export const RESTORE_TOKENS_MAX = 32;
/** It tries so often to compare its keys with its leader's. A compaction can spoil one try, and a peer may not hash at all. */
export const RESTORE_COMPARISONS_MAX = 3;
/** A member of the restore that has never started is polled for as long as it is listed, and may wait this long when it does. */
export const OLD_MEMBER_PAUSE_MS_MAX = 1000;
/** A peer that lags has applied a compaction after this many tries, which take at least 0.6 s. */
export const UNEVEN_COMPACTIONS_MAX = 12;

/** A conflict is reported for this long after it was last seen, and logged once in this time. */
export const CONFLICT_MS = 60_000;
/** The report travels in a header, which peers limit to 16 KiB. */
export const CONFLICTS_MAX = 4;
export const CONFLICT_CHARACTERS_MAX = 250;
export const REASON_CHARACTERS_MAX = 1500;

/** A snapshot is spooled and then staged, and the staged database is a little larger than the data. */
export const SNAPSHOT_ROOM_FACTOR = 2.5;
/** With less than this, the member does not try. */
export const SNAPSHOT_ROOM_FACTOR_MIN = 2;
/** The free disk space for the log, which is two of its largest segments. */
export const LOG_ROOM_BYTES = 128 * 1024 * 1024;
/**
 * How often a member that has preserved data directories checks its free disk space, and after how many checks it lists
 * them again.
 */
export const ROOM_CHECK_MS = 2000;
export const ROOM_CHECKS_PER_LIST = 15;
