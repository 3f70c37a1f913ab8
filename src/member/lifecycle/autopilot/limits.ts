/** The limits of the autopilot, each with its reason. */

/** etcd's default. A joiner that has it has been given no token, as is usual for a member that is added later. */
export const DEFAULT_TOKEN = 'etcd-cluster';

/** A member counts as gone after this many election timeouts of silence, which an ordinary restart does not take. */
export const GONE_ELECTIONS = 10;

/** A learner that responds but is not promoted in this time gives up its turn. A snapshot of 30 GB takes less. */
export const LEARNER_TURN_MS = 15 * 60_000;

/** A member without a leader for this many election timeouts asks whether it is still a member. */
export const LEADERLESS_ELECTIONS = 3;

/** A proposal from outside has no response, so it is repeated if it shows no effect in this time, which grows by half each time. */
export const PROPOSAL_RETRY_MS = 500;

/** After this many proposals without effect, the cluster evidently allows no further learner. */
export const LEARNER_ATTEMPTS_MAX = 5;

/** A size or a list changes the membership once it has held for this many election timeouts, which a half-made change does not. */
export const HOLD_ELECTIONS = 10;

/** The pause before a membership change that has had no effect doubles up to this many election timeouts. */
export const CHANGE_PAUSE_ELECTIONS_MAX = 16;

/**
 * While a desired member is missing, its address is asked after this many election timeouts whether another cluster
 * runs there.
 */
export const MISSING_ELECTIONS = 5;

/** The result of asking the archive, or of asking peers to reach this process, counts for this long. */
export const EVIDENCE_MS = 3000;
