/** The bounds of the console's server. */

/** A session ends after this long without a request. A page in a hidden tab makes none. */
export const SESSION_IDLE_MS = 30 * 60_000;
/** Beyond this number, the session that was used longest ago ends. */
export const SESSIONS_MAX = 100;
/** Passwords that are checked at once. Each check takes a thread for tens of milliseconds. */
export const LOGINS_AT_ONCE_MAX = 2;

/** A request's body. A value of 1.5 MiB takes up to six times that as JSON. */
export const BODY_BYTES_MAX = 10 * 1024 * 1024;
export const LOGIN_BODY_BYTES_MAX = 4096;

/** An observation of the cluster serves all pages for this long. */
export const OBSERVATION_FRESH_MS = 300;
/** A page may let its request for the overview wait this long. Meanwhile the member checks for changes at this interval. */
export const OVERVIEW_WAIT_MS_MAX = 5000;
export const FINGERPRINT_MS = 200;
/** The pause between the steps of an observation, in which a member serves its clients. */
export const OBSERVATION_REST_MS = 2;
/** How often the cluster is observed while no page asks, and the least time between two points of the charts. */
export const OBSERVATION_IDLE_MS = 5000;
export const SAMPLE_MS_MIN = 2000;
export const TIMELINE_MS = 15 * 60_000;
export const EVENTS_MAX = 30;

/** How much of a value comes with a list of changes, and with the history of one key. The page asks for the rest. */
export const PREVIEW_BYTES = 4096;
export const KEY_PREVIEW_BYTES = 65_536;
export const HISTORY_REVISIONS = 40;
/** A brief history has no values. */
export const BRIEF_REVISIONS = 12;
export const CHANGES_PER_REVISION = 4;
/** About how much of its history etcd replays when a screen opens. It holds several times that in memory meanwhile. */
export const REPLAYED_BYTES = 2 * 1024 * 1024;
export const REPLAYED_REVISIONS_MIN = 40;
/** The changes of a preview that come with the beginnings of their values. The page asks for those of the others. */
export const CHANGES_WITH_VALUES = 50;
/** The memory of all undos that are planned and not yet applied, and the least that one counts for. */
export const UNDO_BYTES_MAX = 128 * 1024 * 1024;
export const UNDO_BYTES_MIN = 128 * 1024;
export const UNDO_KEPT_MS = 10 * 60_000;

/** A member converts a page of an export in one event-loop iteration, and in its own memory. */
export const MEMBER_PAGE = { keysMax: 1000, bytes: 256 * 1024 };

/** The keys of a lock are read at once, to sort them by age. The time of each one that is shown costs a request. */
export const CONTENDERS_MAX = 2000;
export const CONTENDER_VALUE_BYTES = 200;

export const MAINTENANCE_TIMEOUT_MS = 30 * 60_000;
