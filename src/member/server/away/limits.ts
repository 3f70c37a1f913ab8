/** The limits of sending clients to other members, each with its reason (docs/decisions/0025-a-broken-link.md). */

/** A leader is overdue after this many heartbeat intervals without a message. One or two may simply be late. */
export const OVERDUE_HEARTBEATS = 3;
/** A member without a leader is cut off after this many election timeouts without contact. An election is over by then. */
export const CUT_OFF_ELECTIONS = 2;
/** After this many, streams that require a leader learn that there is none. etcd ends them at about the same time. */
export const NO_LEADER_ELECTIONS = 4;

/** A member with a stalled disk serves clients again after it has kept up for this many election timeouts. */
export const RETURN_ELECTIONS = 2;
