/** The limits of sending clients to other members, each with its reason (docs/decisions/0025-a-broken-link.md). */

/** A leader is overdue after this many heartbeat intervals without a message. One or two may simply be late. */
export const OVERDUE_HEARTBEATS = 3;
/** A member without a leader is cut off after this many election timeouts without contact. An election is over by then. */
export const CUT_OFF_ELECTIONS = 2;
/** After this many, streams that require a leader learn that there is none. etcd ends them at about the same time. */
export const NO_LEADER_ELECTIONS = 4;
/** Open streams that require a leader end after this many election timeouts without one. etcd takes between two and three. */
export const GIVE_UP_ELECTIONS = 2.5;

/** A member with a stalled disk serves clients again after it has kept up for this many election timeouts. */
export const RETURN_ELECTIONS = 2;

/**
 * etcd's Go client gives up after 100 attempts. So a member that is cut off delays a refusal by this share of the call's remaining
 * time, up to this limit. The attempts then last until the deadline, or for almost a minute.
 */
export const REFUSAL_DELAY_SHARE = 1 / 25;
export const REFUSAL_DELAY_MS_MAX = 500;
/** A read that has more time than that is delayed by this share of the outage so far, up to the default request timeout. */
export const PATIENT_CALL_MS = 60_000;
export const PATIENT_DELAY_SHARE = 1 / 10;
export const PATIENT_DELAY_MS_MAX = 7000;
/** A call that needs a hung disk has waited for a second already, so its delay is shorter. The attempts last for about 25 s. */
export const HUNG_DISK_DELAY_MS_MAX = 250;
/** The attempts to open a stream are not limited, so this delay only prevents a busy loop. */
export const STREAM_REFUSAL_DELAY_MS = 100;

/** A token that keeps coming for longer than this is a fixed one, and not from a login. Its client is not kept away again. */
export const NEW_TOKEN_MS = 1200;
/** Bounds the memory of those tokens. */
export const REFUSED_TOKENS_MAX = 256;
