/** Bounds of the client, each with its reason. */

/** A call without a deadline of its own: more than the seven seconds after which etcd gives up a request itself. */
export const CALL_TIMEOUT_MS = 10_000;

/** A connection that does not stand by then will hardly ever. */
export const DIAL_TIMEOUT_MS = 3000;

/** Pause before an endpoint that failed is tried again: doubled with each failure, up to the greater one. */
export const REDIAL_MS_MIN = 50;
export const REDIAL_MS_MAX = 3000;

/** A request fails at once at an endpoint that is misconfigured, but only after a new attempt. This bounds the wait for it. */
export const MISCONFIGURED_REDIAL_MS_MAX = 400;

/** Silence after which a server is asked whether it is there, with calls open; etcd allows a ping each five seconds. */
export const PING_INTERVAL_MS = 5000;
export const PING_TIMEOUT_MS = 2500;

/** For so long a member that said it had no leader is asked only if there is no other: an election's time and a half. */
export const LEADERLESS_REST_MS = 1500;

/** Pause before a read, or a request that was surely not begun, is made again: doubled each time. */
export const RETRY_MS_MIN = 10;
export const RETRY_MS_MAX = 500;

/** Events a watch keeps for a reader that rests; then the server keeps them. */
export const WATCH_EVENTS_MAX = 10_000;

/** Steps that a followed map keeps for a reader that rests; then it joins them into one. */
export const FOLLOW_STEPS_MAX = 1000;

/** Longest pause of a transaction that met others again and again. */
export const CONFLICT_PAUSE_MS_MAX = 100;

/** Between two lookups of the endpoints, while none can be reached. */
export const DISCOVERY_PAUSE_MS = 1000;

/** The first attempt to release something. A request that was forwarded to a dead leader would otherwise wait for 7 seconds. */
export const CLEANUP_ATTEMPT_MS = 1500;

/** A caller that gives up waits this long for its key to be deleted. After that the deletion continues in the background. */
export const CLEANUP_GRACE_MS = 1000;

/** All disposals together wait this long for a cluster that confirms none. With the shutdown, that stays below 5 seconds. */
export const DISPOSAL_MS = 2000;

/** A client that is closed spends this long on releasing what it holds. After that the leases have to expire. */
export const SHUTDOWN_MS = 2000;

/** A tool that holds a lease reads the member list at this interval, because members are replaced; sooner after a failure. */
export const FALLBACK_LIST_MS = 10_000;
export const FALLBACK_LIST_RETRY_MS = 1000;

/** A release without a response also goes to the other members after this time, which leaves them most of `SHUTDOWN_MS`. */
export const FALLBACK_RELEASE_MS = 750;
