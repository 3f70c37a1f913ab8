/** The limits of a member's start and repair, each with its reason. */

/** How long a first start waits for the host names of peer URLs to resolve, as in etcd. */
export const RESOLVE_HOSTS_MS = 30_000;

/** A member without data polls its peers quickly at first, so that a new cluster forms without delay, and then slower. */
export const WAIT_PAUSE_MS_MIN = 25;
export const WAIT_PAUSE_MS_MAX = 500;
export const WAIT_PAUSE_SHARE = 0.05;
/** How often it repeats in the log why it is waiting. */
export const WAIT_LOG_MS = 10_000;

/** How long a peer may take for a linearizable read, which may include an election. */
export const ASK_FOR_CURRENT_MS = 4000;

/** A repair proceeds in rounds of half an election timeout. It asks another donor after so many without a snapshot. */
export const REPAIR_DONOR_ROUNDS = 20;
/** A member that knows no peers waits so many rounds for one to call. */
export const REPAIR_CALLERS_ROUNDS = 10;
/** A snapshot for a repair is given up after so many election timeouts without data. */
export const REPAIR_SILENCE_ELECTIONS = 10;
/** The interval at which a waiting repair logs its reason. */
export const REPAIR_NOTE_MS = 10_000;
