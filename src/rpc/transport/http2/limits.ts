/**
 * Bounds of one HTTP/2 connection. What a peer can make us keep or do is limited in every dimension; what goes beyond
 * ends the stream or the connection with the error code RFC 9113 names for it.
 */

/** Largest frame we accept: the protocol's default (RFC 9113, section 6.5.2), not raised because calls are small. */
export const FRAME_BYTES_MAX = 16_384;

/** Largest frame the protocol knows; what a peer may announce. */
export const FRAME_BYTES_LIMIT = 16_777_215;

/** Flow-control windows never exceed this (section 6.9.1). */
export const WINDOW_BYTES_LIMIT = 2_147_483_647;

/** Window of a stream or connection until settings say otherwise. */
export const WINDOW_BYTES_DEFAULT = 65_535;

/**
 * Bytes that a peer may send on one stream beyond those we consumed: above a request's size limit of 1.5 MiB in two
 * rounds.
 */
export const STREAM_WINDOW_BYTES = 1_048_576;

/**
 * Replaces that window while large messages wait for memory. Most keys and all lease renewals fit, and ten thousand
 * waiting calls hold 10 MiB.
 */
export const NARROW_STREAM_WINDOW_BYTES = 1024;

/** Bytes that a peer may send on the connection beyond those we consumed: several streams at full window. */
export const CONNECTION_WINDOW_BYTES = 8_388_608;

/**
 * Replaces {@link STREAM_WINDOW_BYTES} for senders that are trusted or were asked for their data: members and
 * servers. A high-latency link has much in flight (8 MiB at 40 MB/s and 200 ms), and grpc-go's windows grow
 * as large.
 */
export const FAR_STREAM_WINDOW_BYTES = 16_777_216;

/** Our side of the HPACK dynamic table; the protocol's default. */
export const HEADER_TABLE_BYTES = 4096;

/** Largest header list accepted, by HPACK's count. Metadata are tokens; a JWT has 1 to 8 KiB. */
export const HEADER_LIST_BYTES_MAX = 65_536;

/** Compressed header block, all CONTINUATION frames together: literals are not longer than the list they decode to. */
export const HEADER_BLOCK_BYTES_MAX = 98_304;

/** CONTINUATION frames after one HEADERS: a full block takes six of full size. */
export const CONTINUATIONS_MAX = 32;

/** Streams open at once whatever `--max-concurrent-streams` says (its default is no limit): about 100 MB of state. */
export const STREAMS_MAX = 100_000;

/**
 * Limits resets of newly opened streams (the rapid reset attack) to a burst and then a rate. Cancelling calls
 * that have a response or have run for a while does not count, however many. The burst is large because legitimate
 * clients also cancel thousands of calls at once when their deadlines pass.
 */
export const RAPID_RESET_MS = 20;
export const RESET_BURST = 20_000;
export const RESETS_PER_SECOND = 2000;
/** Calls that have waited for our stream limit may time out as soon as they are sent. A whole backlog of them fits in the burst. */
export const HELD_BACK_RESET_COST = RESET_BURST / STREAMS_MAX;

/** SETTINGS frames; each costs an acknowledgement. Honest peers send a handful in a connection's life. */
export const SETTINGS_BURST = 200;
export const SETTINGS_PER_SECOND = 10;

/**
 * The limit on PING frames, which applies in addition to the keepalive policy. Well-behaved peers also ping once per
 * round trip to estimate the bandwidth.
 */
export const PING_BURST = 1000;
export const PINGS_PER_SECOND = 200;

/** The bytes between two answers to grpc-go's bandwidth probes. It widens its windows only for samples above 43 kB. */
export const PROBE_BYTES = 32_768;

/** Frames that do nothing: empty DATA, PRIORITY, unknown types, frames for closed streams. */
export const IDLE_FRAME_BURST = 10_000;
export const IDLE_FRAMES_PER_SECOND = 1000;

/** The frames that may cross the end of a response without being counted: a request, END_STREAM and RST_STREAM. */
export const LATE_FRAMES_PER_RESPONSE = 3;
export const LATE_FRAMES_MAX = LATE_FRAMES_PER_RESPONSE * STREAMS_MAX;

/** Late DATA of this size is not counted either. It is the rest of a refused request, and costs its sender more than us. */
export const LATE_DATA_BYTES_MIN = 1024;

/** Bytes collected for one flush; beyond that the buffer is written at once, so that it stays in the cache. */
export const FLUSH_BYTES = 262_144;

/**
 * Bytes of large messages that a connection writes per event-loop iteration: about half a millisecond of
 * work.
 */
export const TURN_BYTES_MAX = 524_288;

/** A connection's first output buffer. It is enough for a client that only renews a lease and waits for events. */
export const OUT_BYTES_INITIAL = 512;
/** Its size once that was too small, and the largest that it keeps between event-loop iterations. */
export const OUT_BYTES_USUAL = 4096;
export const OUT_BYTES_KEPT = 65_536;

/** The least size of the block that a connection borrows when its own buffer is too small, and how many connections may at once. */
export const OUT_BYTES_BORROWED = 131_072;
export const OUT_BORROWERS_MAX = 16;

/**
 * Above this many unsent bytes in the byte stream, messages wait in their streams' queues. The kernel already
 * buffers megabytes, so writing more would only delay the next small message.
 */
export const BACKLOG_BYTES_HIGH = 262_144;

/** Unsent bytes with which reading stops altogether: acknowledgements and resets alone can drive it there. */
export const BACKLOG_BYTES_STOP = 2_097_152;

/** A stream's sender must wait above the high mark, and may resume below the low mark. */
export const STREAM_QUEUE_BYTES_HIGH = 131_072;
export const STREAM_QUEUE_BYTES_LOW = 32_768;

/** Above this many unsent response bytes on a connection, new requests wait before they are handled. */
export const UNSENT_BYTES_MAX = 16_777_216;

/**
 * Bytes of incomplete or paused messages of one connection: many large requests at once, but not one per stream. More only
 * where a single message may be larger.
 */
export const ASSEMBLY_BYTES_MAX = 67_108_864;

/** Streams we reset whose late frames are still expected: enough for one round trip's worth. */
export const RESET_STREAMS_REMEMBERED = 256;

/** Distinct header blocks remembered per connection: a client uses a few methods, each with one block. */
export const CACHED_BLOCKS_MAX = 8;

/** Longest header block worth remembering, in bytes and in fields. */
export const CACHED_BLOCK_BYTES_MAX = 512;
export const CACHED_FIELDS_MAX = 32;

/** Debug text of a GOAWAY that is kept for messages. */
export const GOAWAY_TEXT_BYTES_MAX = 256;
