/** Limits of the legacy peer protocol. Those that etcd's protocol shares are in `peer/limits.ts`. */

/** The most bytes of entries queued for one peer. Raft never has more in flight (`inflightBytesMax`). */
export const BULK_QUEUE_BYTES_MAX = 67_108_864;

/**
 * The most bytes of heartbeats, votes and responses queued for one peer. Each is under 100 bytes, so a peer that lags
 * more is down.
 */
export const CONTROL_QUEUE_BYTES_MAX = 1_048_576;

/** Forwarded proposals in one message; a larger batch is cut, so that it passes the receiver's bound on messages. */
export const PROPOSE_BYTES_MAX = 524_288;

/**
 * The rest of a message around an entry, and what an append of several entries may hold (raft's `bytesPerMessageMax`),
 * doubled.
 */
export const MESSAGE_OVERHEAD_BYTES = 1_048_576;

/**
 * Messages up to this size pass whatever entries may be proposed now: the log may hold larger ones from when the members
 * were configured otherwise, and a follower that cannot be sent one of them would be lost.
 */
export const MESSAGE_BYTES_FLOOR = 33_554_432;

/** Encoding buffer that is kept; a larger one is given back after use. */
export const ENCODE_BYTES_KEPT = 1_048_576;

/**
 * A connection attempt older than an election timeout divided by this is restarted when the peer is heard from. With
 * longer round trips that costs only a few attempts, because each restart needs a stream that the peer opens.
 */
export const LOST_ATTEMPT_FRACTION = 8;

/**
 * The election timeouts allowed for the greeting after connecting. TLS and the greeting take up to three round trips,
 * each of which may lose packets, and a starting member responds slowly.
 */
export const GREETING_FACTOR = 4;

/**
 * A control lane may be silent for an election timeout plus this many round trips, because TCP retransmits after two
 * round trips and then after four. The extension is limited to the number of election timeouts below.
 */
export const SILENT_ROUND_TRIPS = 8;
export const SILENCE_FACTOR_MAX = 4;

/** The moving average weighs earlier samples like this many round trips. */
export const ROUND_TRIPS_AVERAGED = 8;

/** The election timeouts for which the bulk lane may be silent. Its pings queue behind its entries. */
export const BULK_SILENCE_FACTOR = 10;

/** A guest's connection is closed, or not reopened, after it was unused for this long. */
export const GUEST_IDLE_MS = 30_000;

/** The size of the random id that distinguishes runs of a process. */
export const LIFE_BYTES = 8;

/** Senders' lanes whose last stream is remembered: those of all guests. */
export const STREAM_NUMBERS_REMEMBERED = 256;

/** Content of one message of a snapshot stream. */
export const SNAPSHOT_CHUNK_BYTES = 65_536;
