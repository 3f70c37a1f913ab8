/** The limits for a member that stops serving for lack of memory, each with its reason. */

/** A voter is large if its limit for data is at least this many times a member's own. With less it would soon be full too. */
export const LARGE_FACTOR = 1.5;

/** From this share of its limit on, a member asks its peers for theirs, so that it can decide as soon as it is full. */
export const ASKING_SHARE = 0.75;
/** It repeats that after so many election timeouts, and after one while it is full. */
export const ASKING_ELECTIONS = 10;

/** An ordinary restart takes fewer election timeouts. A member waits so long for a peer before it counts on its absence. */
export const PATIENCE_ELECTIONS = 10;

/** A member serves again below this share of its limit, so that the next few writes do not make it stop again. */
export const RETURN_SHARE = 0.9;
