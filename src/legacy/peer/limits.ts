/** Limits of the legacy peer protocol. Those that etcd's protocol shares are in `peer/limits.ts`. */

/** Bytes of entries queued for one peer: raft has at most as many under way to it (`inflightBytesMax`). */
export const BULK_QUEUE_BYTES_MAX = 67_108_864;

/** Bytes of heartbeats, votes and answers queued for one peer: each has less than 100, so a peer that lags by more is gone. */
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
 * Of an election time-out: a connection asked for in vain for so long is asked for anew when the peer is heard of. Where a
 * round trip takes longer this costs a few attempts, no more: each is begun anew only for a stream that the peer opens.
 */
export const LOST_ATTEMPT_FRACTION = 8;

/**
 * Election time-outs until a peer that can be connected to must have greeted: TLS and the greeting are up to three round
 * trips, of which each may lose packets, and a member that starts lets others wait.
 */
export const GREETING_FACTOR = 4;

/**
 * A control lane may be silent for an election time-out, and so many round trips more: TCP repeats a packet that was lost
 * after two of them, then four. But never for more than so many election time-outs more.
 */
export const SILENT_ROUND_TRIPS = 8;
export const SILENCE_FACTOR_MAX = 4;

/** The weight of those before is that of so many round trips. */
export const ROUND_TRIPS_AVERAGED = 8;

/** A lane with entries is given this many election time-outs to show a sign of life: its pings wait behind what it sends. */
export const BULK_SILENCE_FACTOR = 10;

/** A guest's connection that was unused for so long is closed, or not made anew. */
export const GUEST_IDLE_MS = 30_000;

/** Tells one life of a process from the next. */
export const LIFE_BYTES = 8;

/** Senders' lanes whose last stream is remembered: those of all guests. */
export const STREAM_NUMBERS_REMEMBERED = 256;

/** Content of one message of a snapshot stream. */
export const SNAPSHOT_CHUNK_BYTES = 65_536;

/** Leases renewed in one call: what one stream of a client may have waiting. */
export const RENEWALS_PER_CALL_MAX = 4096;
