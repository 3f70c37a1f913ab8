/** The limits of a member, each with its reason. */

/** A proposal fails if it is not applied within this time plus two election timeouts, as in etcd. */
export const REQUEST_TIMEOUT_BASE_MS = 5000;
export const requestTimeoutFor = (electionMs: number): number => REQUEST_TIMEOUT_BASE_MS + 2 * electionMs;

/** An upper bound on what etcd's entry format adds to a request and its user's name. */
export const REQUEST_ENVELOPE_BYTES = 512;

/** A quiet member may tick this rarely. It is the interval at which etcd looks for expired leases. */
export const TICK_MS_MAX = 500;

/** Before a removal, a member waits this long for the others to name their links. That allows for a handshake between continents. */
export const LINKS_WAIT_MS = 1000;

/** An unanswered read index request is retried after this time, as in etcd. */
export const READ_RETRY_MS = 500;
/** Requests for a read index overlap, but this share of a round trip passes between two, so that a flood of reads still shares them. */
export const READ_PAUSE_SHARE = 1 / 8;
/** A timer cannot measure less than the first. The second keeps a round trip that spanned an election from delaying later reads. */
export const READ_PAUSE_MS_MIN = 1;
export const READ_PAUSE_MS_MAX = 50;
/** A silent leader gets no more requests than this until they are retried. */
export const READ_REQUESTS_MAX = 16;

/** New requests are rejected once this many bytes wait for the log, so that a slow disk cannot exhaust the heap. */
export const PROPOSAL_BYTES_MAX = 256 * 1024 * 1024;

/** The most entries in one batch of proposals, which bounds the time that it takes to apply. */
export const BATCH_ENTRIES_MAX = 8192;

/**
 * A leader holds proposals back while it has not applied this many bytes of its entries, because a new write waits for all of
 * them. It is twice what may be in flight to a follower.
 */
export const UNAPPLIED_BYTES_MAX = 16 * 1024 * 1024;
/** Each member may add this share of that at a time. */
export const TURN_SHARE = 1 / 4;
/** The memory of an entry besides its data. */
export const ENTRY_OVERHEAD_BYTES = 256;

/** A write to the log takes further batches up to this size. It copies them, which after a stall would take long. */
export const LOG_WRITE_BYTES_MAX = 16 * 1024 * 1024;

/**
 * After this many responses a batch pauses until they are sent, so that their clients work while the rest is applied.
 */
export const SLICE_RESPONSES = 128;

/**
 * A slice also ends after this time, which matters before V8 has compiled the code. The clock is read only after large
 * entries.
 */
export const SLICE_MS = 2;
export const TIMED_ENTRY_BYTES = 2048;

/** The most backend transactions in progress. A third would only hold memory while it waits for the same disk. */
export const BACKEND_COMMITS_MAX = 2;

/**
 * The backend commits early after this many bytes of changes. Pending values are referenced, so they are held twice.
 */
export const BACKEND_PENDING_BYTES = 4 * 1024 * 1024;

/**
 * A commit below both of these sizes is small. After a number of small commits in a row, further ones are spaced out.
 * The log's writes wait for a commit on the same disk, which takes a few milliseconds at this size.
 */
export const SMALL_COMMIT_CHANGES = 512;
export const SMALL_COMMIT_BYTES = 512 * 1024;
export const SMALL_COMMITS_IN_A_ROW = 8;
export const SMALL_COMMIT_INTERVAL_MS = 3000;

/** A commit is postponed only while it is below this share of the backlog, so that proposals never wait for it. */
export const POSTPONED_BACKLOG_SHARE = 1 / 4;
/** It must also be below this share of the store, or the minimum, because Status and the quota count only what is committed. */
export const POSTPONED_STORE_SHARE = 1 / 20;
export const POSTPONED_BYTES_MIN = 256 * 1024;

/** Proposals wait once the backend lags by this many bytes of changes. */
export const BACKEND_BACKLOG_BYTES_MAX = 64 * 1024 * 1024;

/** A requested defragmentation leaves this much of the disk to the commits that happen during it. */
export const DEFRAGMENTATION_SPARE_BYTES = 8 * 1024 * 1024;

/** The memory of a defragmentation in a member that is told no limit. */
export const DEFRAGMENTATION_BYTES_MAX = 16 * 1024 * 1024;

/** The most bytes of applied entries kept in memory, regardless of `snapshot-count`. An entry may be 1.5 MiB. */
export const LOG_BYTES_MAX = 16 * 1024 * 1024;
/** The share of that which is kept of entries that every member has. They serve a member that has lost the end of its log. */
export const REPLICATED_LOG_SHARE = 1 / 8;
/** A member without peers drops them so soon that V8's minor collections free them. */
export const SOLE_LOG_BYTES_MAX = 2 * 1024 * 1024;

/** How much memory the response buffer may keep after a large response. */
export const RESPONSE_BYTES_KEPT = 2 * 1024 * 1024;

/** How long the log waits before it retries a write to a full disk. */
export const DISK_FULL_RETRY_MS = 1000;

/** The timeout for fetching the members from a peer URL before joining a cluster, as in etcd. */
export const ASK_TO_JOIN_MS = 10_000;
/** The same timeout for a new cluster, where the check is only a precaution and the other members may be down. */
export const ASK_BEFORE_NEW_MS = 1000;

/** The timeout for a joiner's downgrade query. The query needs a quorum, which may not exist until it has joined. */
export const ASK_ABOUT_DOWNGRADE_MS = 1000;

/** The most membership changes that may be pending on one member. Operators make them by hand, so more is a mistake. */
export const RECONFIGURATIONS_MAX = 64;

/** A membership change that had no effect is proposed again after this time, like a read index request. */
export const RECONFIGURATION_RETRY_MS = 500;

/** A change of peer URLs outlasts a transfer of the leadership only for this long, because its caller may have left. */
export const UPDATE_STALE_MS = 1000;

/** The chunk size of a snapshot, as in etcd. It is large enough to make the cost per chunk negligible. */
export const SNAPSHOT_CHUNK_BYTES = 64 * 1024;

/** The records read or received between two yields to the event loop. They take well under a millisecond. */
export const SNAPSHOT_SLICE_RECORDS = 256;

/** The bytes and records in one staging transaction. Each costs a sync and some rewritten pages, and holds memory until it is durable. */
export const SNAPSHOT_COMMIT_BYTES = 4 * 1024 * 1024;
export const SNAPSHOT_COMMIT_RECORDS = 4096;

/** The most staging transactions in progress. More would only hold memory while they wait for the same disk. */
export const SNAPSHOT_COMMITS_MAX = 2;

/** How long an index is loaded between two yields to the event loop. */
export const SNAPSHOT_LOAD_SLICE_MS = 1;

/** After a snapshot could not be received (a full disk, another version), new ones are rejected for this long. */
export const SNAPSHOT_REST_MS = 1000;
/** The rest doubles with each further failure, because every attempt costs the leader a copy of its database. */
export const SNAPSHOT_REST_MS_MAX = 60_000;

/** The delay before a failed snapshot is resent. Without it, every message from the peer would trigger a retry. */
export const SNAPSHOT_RETRY_MS = 500;
/** After so many failures in a row the peer is not merely restarting, and the pause doubles up to the limit. */
export const SNAPSHOT_QUICK_RETRIES = 4;
export const SNAPSHOT_RETRY_MS_MAX = 8000;

/** The share of time that a background task keeps however much it delays clients, and the time in which it regains the rest. */
export const BACKGROUND_SHARE_MIN = 0.2;
export const BACKGROUND_RECOVERY_MS = 1000;
/** A slice that was slow because the process did not run must not stall its task. */
export const BACKGROUND_REST_MS_MAX = 100;

/** A write is delayed if it takes longer than this many times the usual latency, plus a margin for ordinary jitter. */
export const DELAYED_WRITE_FACTOR = 2;
export const DELAYED_WRITE_MS_MIN = 5;
/** The weight of one write in the usual latency. */
export const USUAL_WRITE_WEIGHT = 1 / 8;

/** The most concurrent snapshot sends. Each holds a view of the backend, which keeps pages from being reused. */
export const SNAPSHOT_SENDS_MAX = 2;

/**
 * The most bytes of entries that a leader keeps in memory for a follower that is catching up or receiving a snapshot.
 * Without them the follower would need a second snapshot after the first.
 */
export const FOLLOWER_LOG_BYTES_MAX = 256 * 1024 * 1024;

/** For a large database the limit grows to this share of its size, because its snapshot takes longer to send. */
export const FOLLOWER_LOG_SHARE_MAX = 1 / 16;

/** How long a leader keeps entries for a follower that is away. It covers the restart of a machine. */
export const FOLLOWER_ABSENCE_MS_MAX = 5 * 60_000;

/** While entries are kept for a follower, the leader checks this often whether it still needs them. No write may follow. */
export const FOLLOWER_LOG_CHECK_MS = 5000;

/** The default of `snapshot-catchup-entries`. A lower value asks for a short log, and also holds for a follower that is away. */
export const CATCHUP_ENTRIES_DEFAULT = 5000;

/** The most leases and attached keys that one expiry entry removes, so that applying it does not delay requests. */
export const EXPIRY_LEASES_MAX = 500;
export const EXPIRY_KEYS_MAX = 1000;

/** The most expiry entries in flight. A third would only queue after them. */
export const EXPIRIES_IN_FLIGHT_MAX = 2;

/** The most leases in one entry, which is etcd's limit for checkpoints. */
export const LEASE_TIMES_MAX = 1000;

/** How often an authentication request is tried when users or roles change during its password check. */
export const LOGIN_TRIES_MAX = 10;

/** The size of the cache of verified signed tokens. When it is full, tokens that were not used recently are evicted. */
export const SIGNED_LOGINS_MAX = 10_000;

/** Expired tokens are forgotten this often. */
export const TOKEN_SWEEP_MS = 1000;

/** A member proves this often in a simple token's lifetime that it is up to date, so an absence seems at most a tenth of it longer. */
export const PRESENCE_PROOFS_PER_TTL = 10;
/** It looks at its clocks this often, so that it notices a jump before many logins are in doubt. */
export const PRESENCE_CHECK_MS = 1000;
/** A member that is away tries this often to return. */
export const PRESENCE_RETRY_MS = 100;

/** How long a leader that is being removed may take to transfer leadership: two round trips of up to 500 ms each. */
export const HAND_OVER_MS_MAX = 2000;
/** The interval for polling whether that transfer has completed. */
export const HAND_OVER_POLL_MS = 5;

/** Before a promotion, the learner has this long to store a new entry. That allows for two slow syncs and a long link. */
export const PROMOTION_WAIT_MS = 2000;
export const PROMOTION_POLL_MS = 5;

/** The default interval of the leader's hash comparison, which runs only if there were changes. */
export const COMPARISON_INTERVAL_MS = 5 * 60 * 1000;

/**
 * Above this size the leader starts no comparison by default. Reading all data repeatedly would keep the disk busy and
 * evict the pages that clients read from the page cache.
 */
export const COMPARED_BYTES_MAX = 8 * 1024 ** 3;

/** Bulk hashing or removal of records runs for this long at a time, and checks the clock after each step. */
export const RECORDS_SLICE_MS = 4;
export const RECORDS_PER_STEP = 32;

/**
 * The share of its pause that a compaction takes after a slice that only read. etcd hashes as it removes, with no extra
 * pauses.
 */
export const COMPACTION_READING_PAUSE_SHARE = 0.25;

/** A leader holds proposals back while the writes have earned a compaction this many batches that it has not done yet. */
export const COMPACTION_OWED_BATCHES_MAX = 8;
/** It holds them for at most this long, so that a compaction that waits for a slow disk causes no timeouts. */
export const COMPACTION_HOLD_MS_MAX = 250;
/** A member that is this far behind compacts for up to this many slices in a row. Heartbeats are 100 ms apart by default. */
export const COMPACTION_SLICES_MAX = 4;

/** The minimum time between two comparisons, for example when a difference is rechecked. */
export const COMPARISON_RECHECK_MS = 1000;

/** How long a member that has just started lets etcd wait for a hash, while it connects. etcd waits for 7 s. */
export const COMPARISON_CONNECT_MS = 3000;

/** The records hashed per slice of a comparison, and the pause after it. This uses a few percent of a core. */
export const COMPARISON_RECORDS = 500;
export const COMPARISON_PAUSE_MS = 20;

/** etcd's default quota, 2 GiB. */
export const QUOTA_BYTES_DEFAULT = 2 * 1024 * 1024 * 1024;

/** etcd warns about a larger quota, because restarts and joins become slow. */
export const QUOTA_BYTES_RECOMMENDED_MAX = 8 * 1024 * 1024 * 1024;

/** A batch of entries should be applied within this (etcd's `--warning-apply-duration`). */
export const WARNING_APPLY_MS_DEFAULT = 100;

/** The log is compacted several times a second under load, so that is logged at most once in this interval. */
export const SNAPSHOT_LOG_MS = 10_000;

/** A log write that takes longer than this is logged, as in etcd. */
export const SLOW_WRITE_MS = 1000;

/** The interval for checking whether an index image is due. A start reads later changes at about 100 MB per second. */
export const INDEX_IMAGE_INTERVAL_MS = 5000;

/** The index entries written between two yields to the event loop. They take a fraction of a millisecond. */
export const INDEX_IMAGE_SLICE_ENTRIES = 1000;

/**
 * How long an in-place migration or a join waits for a peer to name its release. A peer that is down must not delay the
 * start much.
 */
export const ASK_ABOUT_RELEASE_MS = 2000;

/** The automatic actions that a member remembers. Replacing a member takes three, and older ones are in the log. */
export const RECENT_ACTIONS_MAX = 50;

/** The first scrub comes soon after a start, which with an index image has read few records. */
export const SCRUB_FIRST_MS = 10_000;
/** Later ones wait this many times as long as the last one worked, which limits scrubbing to 0.1 % of a core. */
export const SCRUB_INTERVAL_FACTOR = 1000;
export const SCRUB_INTERVAL_MS_MIN = 300_000;
export const SCRUB_INTERVAL_MS_MAX = 24 * 3_600_000;
/** A slice of a scrub takes well under a millisecond unless the disk is slow. */
export const SCRUB_SLICE_BYTES = 128 * 1024;
/** How often the scrub checks whether it may go on, or whether a damaged log segment can be released. */
export const SCRUB_POLL_MS = 100;

/** One commit of the conversion to the current format, and the pause after it. That makes some 30 MB a second. */
export const CONVERSION_SLICE_BYTES = 1024 * 1024;
export const CONVERSION_REST_MS = 20;
/** How often the conversion checks whether it may begin or go on. */
export const CONVERSION_POLL_MS = 2000;
/** The conversion pauses while more than this share of the quota is used, so that it never causes NOSPACE. */
export const CONVERSION_QUOTA_SHARE = 0.9;

/** A log outline has the latest so many terms. It travels in a header, and older terms are usually compacted. */
export const OUTLINE_TERMS_MAX = 8;

/** Each election leaves an empty entry. The search for the last request gives up after so many in a row. */
export const COMPARED_ENTRY_STEPS_MAX = 64;
/** So many appends wait while that request is compared. Further ones are dropped, and the leader sends them again. */
export const HELD_APPENDS_MAX = 16;

/** A member remembers this many periods of each kind, and none that is shorter than a timer's ordinary delay. */
export const PERIODS_MAX = 256;
export const PERIOD_MS_MIN = 10;

/** A failed request that is not in this many pending appends is assumed to be in the next one. */
export const SEARCHED_APPENDS_MAX = 256;

/** A tick that is this late shows that the process was paused. */
export const PAUSE_MS_MIN = 100;
/** A pause is remembered for this many request timeouts, because a call may wait long between its headers and its handler. */
export const PAUSE_MEMORY_TIMEOUTS = 10;
/** A quiet member's ticks miss short pauses, so it also catches up on its input if it has proposed nothing for this long. */
export const PROPOSAL_GAP_MS = 200;
/** One poll accepts a connection, the next reads its request, and the third reads its end. */
export const CATCH_UP_POLLS = 3;
/** A flood of connections holds proposals back for as long as the pause took, within these bounds. */
export const CATCH_UP_MS_MIN = 25;
export const CATCH_UP_MS_MAX = 2000;
/** A smaller request fits into a socket's receive buffer, also as JSON. */
export const LARGE_REQUEST_BYTES = 32 * 1024;
/** Tools like `nc` send a FIN right after the request. It means that the client has left only once the request is this old. */
export const HALF_CLOSE_MS = 100;

/** The revision samples that a member shares with its peers. They travel in a header. */
export const SHARED_SAMPLES_MAX = 32;
/** A member that has started asks for them this many times, a step of its auto-compaction apart, because a peer may be away. */
export const SAMPLE_REQUESTS_MAX = 3;

/** The authentication requests that may wait for their hash. Each takes about 3 kB, and the last would wait for minutes. */
export const LOGINS_WAITING_MAX = 8192;

/** How often a locked database is checked for growth. */
export const DATABASE_LOCK_POLL_MS = 1000;
/** A database that was too large is locked again at this share of what fits, so that the lock does not come and go. */
export const DATABASE_RELOCK_SHARE = 0.8;
