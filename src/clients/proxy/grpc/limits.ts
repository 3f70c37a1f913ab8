/** Bounds of the gRPC proxy, each with its reason. */

/**
 * How long a call that a member could not take is tried elsewhere. An election takes one or two seconds; a caller with
 * `hasleader` wants to know soon.
 */
export const WAIT_MS = 5000;

/** Writes that make little progress have stalled after this long, which is longer than an election with the default timeout. */
export const STALL_MS = 3000;

/** Pause before a call is tried again: doubled each time. */
export const RETRY_MS_MIN = 10;
export const RETRY_MS_MAX = 500;

/** Callers' tokens, and what else they send along, that are remembered; a token takes some hundred bytes. */
export const METADATA_REMEMBERED_MAX = 10_000;
/** Their length in all, because anybody can send long ones. */
export const METADATA_CHARACTERS_MAX = 8_388_608;

/** The memory of a watch that no member has accepted yet, without its range. */
export const PENDING_WATCH_BYTES = 700;

/** Responses of at least this size are forwarded without a copy. */
export const LONG_RESPONSE_BYTES = 65_536;

/** Events of this size are sent without a copy for each caller. Those of the second size are too, if they have to wait. */
export const SHARED_EVENTS_BYTES_MIN = 16_384;
export const SHARED_WAITING_BYTES_MIN = 1024;

/**
 * When this many bytes wait for a slow client alone, it is moved to its own watch, where backpressure reaches the member.
 * Events that it shares with others may take more, if the proxy has the memory.
 */
export const SHARED_BACKLOG_BYTES = 4_194_304;

/**
 * A progress request is retried after this long, because a member that is not up to date does not respond.
 */
export const PROGRESS_RETRY_MS = 200;
export const PROGRESS_RETRIES_MAX = 25;

/** Renewals that a client may wait for; further ones are read later. */
export const RENEWALS_WAITING_MAX = 10_000;
