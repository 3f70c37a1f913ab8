/** Bounds of the gRPC layer. */

/** Largest request message by default: etcd's 1.5 MiB for a request and 512 KiB for what surrounds it. */
export const RECV_MESSAGE_BYTES_DEFAULT = 2_097_152;

/** First buffer of a message that spans frames: memory follows what has come, not what was announced. */
export const ASSEMBLY_BYTES_INITIAL = 65_536;

/** A client believes the announced size of a response up to this size, and allocates its buffer at once. */
export const EXPECTED_BYTES_MAX = 64 * 1024 * 1024;

/** The credit of a granted message while others wait. Several messages are granted at once, which fills a long link. */
export const GRANTED_AHEAD_BYTES = 262_144;

/** The memory of an open call without its headers, of a plain HTTP request, and of a header field without its text. */
export const CALL_BYTES = 1000;
export const HTTP_CALL_BYTES = 4000;
export const FIELD_BYTES = 80;

/** What an idle open-ended call with ordinary headers adds to the RSS, in the transport and in its service. */
export const OPEN_ENDED_CALL_BYTES = 3000;

/** Longer time-outs count as unlimited, because timers hold 31 bits of milliseconds. */
export const TIMEOUT_MS_MAX = 2_000_000_000;

/** Time-outs below a microsecond have passed by the time the request is read. */
export const TIMEOUT_MS_MIN = 0.001;

/** Deadlines are checked at most this often, however many calls there are. */
export const DEADLINE_SCAN_MS = 5;

/** How long a client may take to send its first SETTINGS, as in grpc-go. */
export const HANDSHAKE_MS_MAX = 120_000;

/** How long a client may take to learn of a shutdown before its last stream id is fixed. */
export const GOAWAY_GRACE_MS = 1000;

/** Calls a client connection holds back while the server's stream limit is reached. */
export const WAITING_CALLS_MAX = 100_000;
/** The server's streams that only a watch or a renewal may take. A lower limit than a member's least is an operator's, and has none to spare. */
export const STREAMS_KEPT_FREE = 8;
export const RESERVING_LIMIT_MIN = 512;
/** The server's streams that a write may not take. They include those above, and the rest are for reads. */
export const STREAMS_KEPT_FROM_WRITES = 24;

/** A larger request is held back by flow control, and so gets no extra streams. A value of 1 KiB with its key is small. */
export const SMALL_REQUEST_BYTES_MAX = 2048;
/** How often a connection near its stream limit is checked, and how often extra streams that it does not use are taken back. */
export const BACKLOG_CHECK_MS = 100;
export const BACKLOG_REVIEW_MS = 1000;
/** A connection that begins this many calls between two checks gets through 10,000 in a second, and needs no extra streams. */
export const BRISK_CALLS_PER_CHECK = 1000;
/** The extra streams of one connection hold 10,000 writes. They change in steps, because each change takes a SETTINGS frame. */
export const EXTRA_STREAMS_MAX = 10_240;
export const EXTRA_STREAMS_STEP = 256;
/** The extra streams of a server. A write's deadline runs once it has arrived, so a healthy server must get through them in a few seconds. */
export const SERVER_EXTRA_STREAMS_MAX = 2 * EXTRA_STREAMS_MAX;

/** The memory of a queued call without its header fields, and what its first input adds beyond the bytes. */
export const QUEUED_CALL_BYTES = 600;
export const QUEUED_INPUT_BYTES = 400;
/** The memory that is promised to a connection whose calls queue in the server. It holds the 5,000 small ones that Node.js could. */
export const PLACE_BYTES = 10_000_000;
/** How often those promises are checked against the memory, and a connection may ask for one. */
export const PLACE_REVIEW_MS = 1000;

/** Maximum number of distinct client version strings that are counted separately. */
export const CLIENT_VERSIONS_MAX = 64;
/** A longer one counts as unknown, because every scrape repeats it. */
export const CLIENT_VERSION_CHARACTERS_MAX = 128;

/**
 * The bytes that a server inflates in an event-loop iteration, on average. A small message
 * counts as the second size, because setting up its decompressor takes as long.
 */
export const INFLATED_TURN_BYTES = 262_144;
export const INFLATED_BYTES_MIN = 1024;

/** Distinct method paths for which a client connection remembers the encoded header block. */
export const CACHED_PATHS_MAX = 256;

/**
 * Node.js cancels a stream with an empty frame that ends it, and sends the reset in another write. A handler learns of
 * such an end this much later, so that its answer does not cross the reset (see `unsent-frames.ts`).
 */
export const RESET_WAIT_MS = 10;

/** A GOAWAY that waits for the next call is sent after this time at the latest. */
export const GOAWAY_WAIT_MS_MAX = 250;
