/** The limits of detours, each with its reason (docs/decisions/0025-a-broken-link.md). */

/** A stream is overdue when it has been silent for this many heartbeat intervals. One lost packet delays it by two. */
export const OVERDUE_HEARTBEATS = 3;

/** A probe carries this much in each direction. That is more than a jumbo frame, and less than TCP sends at once on a new connection. */
export const PROBE_BYTES = 10_000;

/** A link that has carried this much since the last periodic probe gets a small one. Its own packets test it, and it may have no room. */
export const BUSY_LINK_BYTES = 10 * PROBE_BYTES;

/** A probe on a new connection takes this many round trips, with TLS 1.2. */
export const PROBE_ROUND_TRIPS = 4;

/** A search waits for further responses this many times as long as for the first, and at most for an election timeout. */
export const PATIENCE_FACTOR = 3;

/** The pause between searches doubles up to this many election timeouts, because each costs an overloaded member some handshakes. */
export const SEARCH_PAUSE_ELECTIONS_MAX = 2;

/** The direct link is preferred to a relay only if it passes this many further probes. With a fifth of its packets lost, it passes one in three. */
export const CONFIRMING_PROBES = 2;

/** A link that fails again within this many election timeouts is given up for a relay. One that loses packets passes a probe now and then. */
export const RELAPSE_ELECTIONS = 10;

/** During a detour, the direct link is probed at this interval, in election timeouts. */
export const RETURN_PROBE_ELECTIONS = 2;
/** The detour ends after so many prompt probes in a row. The number doubles if the link fails again before twice their time has passed. */
export const RETURN_PROBES = 5;
export const RETURN_PROBES_MAX = 40;

/** A relay passes on this many requests of each kind for each member at once, so that a flood leaves room for renewals and streams. */
export const RELAYED_REQUESTS_MAX = 64;
/** A member sends this many queries about leases through its relay at once. A relay of release 0.10 needs the other places for renewals. */
export const RELAYED_LEASE_QUERIES_MAX = 48;
/** The memory of a relayed request: what two sockets have read, and what waits to be written to them. */
export const RELAYED_REQUEST_BYTES = 256 * 1024;
