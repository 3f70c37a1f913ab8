/** The limits of fair sharing, each with its reason. A cost is an estimate of the member's time, in microseconds. */

/** The cost of a small write and of a small read, and the bytes that add one microsecond to each. */
export const WRITE_COST = 10;
export const WRITTEN_BYTES_PER_COST = 200;
export const READ_COST = 4;
export const READ_BYTES_PER_COST = 1024;
export const VISITS_PER_COST = 8;
/** What a delete of a range is assumed to cost, since its keys are not counted beforehand. */
export const RANGE_DELETE_COST = 100;

/** Each client's usage is halved after so much work. Time does not count, so an idle member needs no timer. */
export const PERIOD_COST = 100_000;
/** A client is light if the clients that cause the load use this many times as much. */
export const LIGHT_FACTOR = 4;
/** The heavy clients are held back for so many periods after a request of a light one. */
export const PROTECTED_PERIODS = 10;
/** A new client's usage takes so many periods to catch up with that of others which do the same. */
export const SETTLING_PERIODS = 2;
/** The most clients whose usage is remembered. */
export const SHARES_MAX = 2000;

/** The cost of the writes in progress. This is enough to keep a disk or a long link busy. */
export const WRITE_LOAD_MAX = 100_000;
/**
 * While light clients are active the load is limited to this share of a write's latency, but at least to the minimum. The
 * load itself adds to the latency, and in a busy cluster a write takes up to six times its cost, so the share must be smaller.
 */
export const PROTECTED_LATENCY_SHARE = 1 / 8;
export const PROTECTED_WRITE_LOAD_MIN = 1000;
/** A light client passes the others with this much: a few dozen small writes, or 100 kB. */
export const LIGHT_WRITE_LOAD_MAX = 500;
/** Light clients pass only up to this multiple of the widest limit, because at twice that the member refuses proposals. */
export const LIGHT_LOAD_FACTOR = 1.75;
/** The load is halved whenever a write takes longer than this, so that a slow disk causes no timeouts. */
export const WRITE_LATENCY_MS_MAX = 500;
/** If a write takes long even without load, less load cannot help. It may then take this many times as long, up to the limit. */
export const UNLOADED_LATENCY_FACTOR = 2.5;
export const SLOW_WRITE_LATENCY_MS_MAX = 2500;

/** The cost of the reads in one event-loop iteration: as a rule, while light clients are active, and with theirs. */
export const TURN_COST_MAX = 1000;
export const PROTECTED_TURN_COST_MAX = 300;
export const LIGHT_TURN_COST_MAX = 10_000;
/** The cost of the long reads in one iteration while other responses wait for memory. Otherwise it is one slice. */
export const URGENT_TURN_COST_MAX = 4000;
/** Many cheap reads in one iteration share their system calls, so they count less while the clients are alike. */
export const CHEAP_READ_COST = 8;
export const CHEAP_READ_WEIGHT = 0.1;
/** The budget is not renewed before this much of it is spent, which saves a lone request that work. */
export const COUNTED_TURN_COST_MIN = 100;
/** After so many slices a long read lets others pass: about eight megabytes. */
export const SLICES_IN_A_ROW = 48;

/** A waiting client's requests run until it has used this much more than the next client. */
export const QUANTUM_COST = 250;
/** The memory of a waiting call without its request. */
export const WAITING_CALL_BYTES = 512;
/** A queue drops its cancelled requests whenever large ones of this share of its size have been added. */
export const UNSWEPT_SHARE = 1 / 4;
/**
 * Small requests are withheld from flow control only once this share of their queue is full. A closed window stops a
 * connection's renewals and reads too, and the stream limit already bounds such requests.
 */
export const UNWITHHELD_SHARE = 1 / 2;
/** A member is busy if applying entries has taken this share of the time, which it measures over up to a second. */
export const BUSY_SHARE = 0.4;
export const BUSY_WINDOW_MS = { min: 50, max: 1000 } as const;
/** Writes that make no progress have stalled after so many election timeouts. An election takes up to two. */
export const STALL_ELECTION_TIMEOUTS = 3;
/** A waiting read is refused if its client has not been served for this long. */
export const READ_WAIT_MS_MAX = 10_000;
export const EXPIRY_CHECK_MS = 250;

/** A response up to this size never waits for memory, unless its connection has more than the second size unsent. */
export const SMALL_RESPONSE_BYTES = 64 * 1024;
export const SMALL_UNSENT_BYTES = 128 * 1024;
/** The share of the memory for responses that all unfinished ones have together. One at a time may use the rest. */
export const COMMON_ROOM_SHARE = 1 / 4;
/** A response that does not fit keeps smaller ones from taking the memory for this long. */
export const BLOCKING_MS_MAX = 1000;
/** How often waiting responses look for memory, and how many bytes of them start in one event-loop iteration. */
export const ROOM_POLL_MS = 2;
export const STARTED_BYTES_MAX = 2 * 1024 * 1024;

/** A smaller response waits for memory instead of moving to a file. */
export const FILE_BYTES_MIN = 512 * 1024;
/** Each file takes a descriptor. */
export const FILES_MAX = 128;
/** The files leave this much of the volume free: a few segments of the log. They are closed if others take half of it. */
export const VOLUME_RESERVE_BYTES = 256 * 1024 * 1024;
/** The files are flushed in small steps, so that the log's syncs do not wait long. Reads pause at the second size. */
export const FILE_FLUSH_BYTES = 4 * 1024 * 1024;
export const FILE_UNFLUSHED_BYTES_MAX = 12 * 1024 * 1024;
/**
 * A file that is not read is closed after the first time, or after the second if another response waits for its disk
 * space.
 */
export const FILE_IDLE_MS_MAX = 60_000;
export const FILE_STALLED_MS = 5000;
export const FILE_POLL_MS = 100;

/** A request above a rate limit waits for at most this long. A limit allows a burst of as many milliseconds' worth. */
export const RATE_WAIT_MS_MAX = 1000;
export const RATE_BURST_MS = 1000;

/** The calls that wait for loads from the disk at a time. They keep the pool's threads busy several times over. */
export const LOADING_CALLS_MAX = 64;
