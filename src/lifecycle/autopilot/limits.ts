/** The limits of the autopilot, each with its reason. */

/** A member counts as gone after this many election timeouts of silence, which an ordinary restart does not take. */
export const GONE_ELECTIONS = 10;

/** A learner that responds but is not promoted in this time gives up its turn. A snapshot of 30 GB takes less. */
export const LEARNER_TURN_MS = 15 * 60_000;

/** A member without a leader for this many election timeouts asks whether it is still a member. */
export const LEADERLESS_ELECTIONS = 3;

/** A proposal from outside has no response, so it is repeated if it shows no effect in this time. */
export const PROPOSAL_RETRY_MS = 500;

/** After this many proposals without effect, the cluster evidently allows no further learner. */
export const LEARNER_ATTEMPTS_MAX = 5;

/** A stopping member waits this long, so that members that were stopped together learn of each other. */
export const STOP_NOTICE_MS = 1000;

/** How long a stopping member tries to leave a majority behind. Kubernetes kills a pod after 30 s by default. */
export const DEPARTURE_MS_MAX = 20_000;

/** The interval of the checks for free space, each of which reads a few counters of the backend. */
export const SPACE_CHECK_MS = 2000;

/** The file is defragmented if more than this share and this many bytes of it are free. Less is not worth a copy. */
export const FREE_SHARE_MIN = 0.5;
export const FREE_BYTES_MIN = 8 * 1024 * 1024;

/** A store that is compacted regularly refills its file, and would otherwise be copied after each compaction. */
export const DEFRAGMENT_REST_MS = 10 * 60_000;

/** NOSPACE is lifted below this share of the quota, so that the next few writes do not raise it again. */
export const ROOM_SHARE = 0.9;
