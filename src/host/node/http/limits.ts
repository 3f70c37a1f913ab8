/** The limits of outgoing HTTP connections. */

/** etcd closes a connection after five idle seconds. We close earlier, so that no request races with that. */
export const REST_MS = 4500;

/** The same for a poll of Quoin members, which keep an idle connection for at least five minutes. */
export const POLL_IDLE_MS = 240_000;

/** A pool may always have this many connections. They use descriptors that accepted connections leave free. */
export const POOL_GUARANTEED = 16;

/** The most connections of a pool, which carry 20,000 requests a second if each takes 100 ms. */
export const POOL_MAX = 2048;

/** The most concurrent dials of a pool. More would only fill the accept queue of a slow server. */
export const POOL_DIALS_MAX = 64;

/**
 * Beyond the guaranteed connections, a pool starts a TLS handshake at most this often. Each costs both sides milliseconds
 * of CPU time, so a burst would delay heartbeats and responses, and the pool would grow even more.
 */
export const POOL_HANDSHAKE_PAUSE_MS = 5;

/** The time for a TLS handshake. It outlasts a request, so that a retry finds the connection ready. */
export const POOL_HANDSHAKE_MS = 10_000;

/** After a new connection has failed, a pool makes do with those it has for this long. The server may be at its limit. */
export const POOL_BACKOFF_MS = 1000;
