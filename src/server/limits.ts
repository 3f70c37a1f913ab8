/** Every bound of a member, with its reason. */

/** A proposal that is not applied after this long is given up; etcd's 5 s plus two election time-outs come on top. */
export const REQUEST_TIMEOUT_BASE_MS = 5000;

/** More than what a request takes in etcd's log beside its own bytes, if its user's name is of any usual length. */
export const REQUEST_ENVELOPE_BYTES = 512;

/** A question for the read index without an answer is asked again after this long, as in etcd. */
export const READ_RETRY_MS = 500;

/** Bytes of requests that wait for the log before new ones are refused: a slow disk must not become an empty heap. */
export const PROPOSAL_BYTES_MAX = 256 * 1024 * 1024;

/** Entries taken into one write of the log, so that one batch's latency stays bounded. */
export const BATCH_ENTRIES_MAX = 8192;
export const BATCH_BYTES_MAX = 8 * 1024 * 1024;

/** Answers after which the rest of a batch waits until they have left: their callers then work while it is applied. */
export const SLICE_ANSWERS = 128;

/** A slice also ends after so long, as code that V8 has not compiled yet needs it; the clock is asked behind long entries only. */
export const SLICE_MS = 2;
export const TIMED_ENTRY_BYTES = 2048;

/** Backend transactions under way; a third would only pile up memory behind the same disk. */
export const BACKEND_COMMITS_MAX = 2;

/** Bytes of changes after which the backend commits early. Values are referenced, so this is memory held twice. */
export const BACKEND_PENDING_BYTES = 4 * 1024 * 1024;

/** Bytes of changes that the backend may lag behind before proposals wait for it. */
export const BACKEND_BACKLOG_BYTES_MAX = 64 * 1024 * 1024;

/** Bytes of applied entries that stay in memory, whatever `snapshot-count` says: entries may be 1.5 MiB each. */
export const LOG_BYTES_MAX = 16 * 1024 * 1024;

/** Memory that the buffer for answers may keep after a large one. */
export const ANSWER_BYTES_KEPT = 4 * 1024 * 1024;

/** How long the log waits before it asks a full disk again. */
export const DISK_FULL_RETRY_MS = 1000;

/** How long each peer URL is asked for the members before a first start (etcd's bounds): the answer is needed to join... */
export const ASK_TO_JOIN_MS = 10_000;
/** ...and a precaution for a new cluster, whose other members need not be up. */
export const ASK_BEFORE_NEW_MS = 1000;

/** How long a joiner asks about a downgrade: the answer takes a majority, which there may not be until it has joined. */
export const ASK_ABOUT_DOWNGRADE_MS = 1000;

/** Changes of the members that wait on one member: each is a person's work, so this many are a mistake. */
export const RECONFIGURATIONS_MAX = 64;

/** A change of the members that nothing came of is proposed again after this long, like a question for the read index. */
export const RECONFIGURATION_RETRY_MS = 500;

/** How long host names of peer URLs may take to become known before a first start, as in etcd. */
export const RESOLVE_HOSTS_MS = 30_000;

/** Bytes of a state that are sent as one chunk, as etcd's snapshots are: large enough that a chunk's own cost is small. */
export const SNAPSHOT_CHUNK_BYTES = 64 * 1024;

/** Records read or taken in before others get their turn: well under a millisecond. */
export const SNAPSHOT_SLICE_RECORDS = 256;

/**
 * Bytes read per millisecond while clients wait, 16 MiB a second: a fraction of what a disk takes, so that neither it
 * nor the processors are busy with a state when a request comes.
 */
export const SNAPSHOT_BYTES_PER_MS = (16 * 1024 * 1024) / 1000;

/** A state above a gibibyte is read so much faster that it takes no longer: the cluster lacks a member meanwhile. */
export const SNAPSHOT_PACED_MS_MAX = 64_000;

/** Clients are waited for until none has asked for so long. */
export const SNAPSHOT_CALM_MS = 100;

/** Time in which nothing could be read is made up for as far as this. */
export const SNAPSHOT_BURST_MS = 20;

/**
 * Bytes and records gathered for one transaction of what is staged: each costs a sync, and memory until it is durable. The
 * logs of other members that share the disk wait for each sync, so it should be a short one.
 */
export const SNAPSHOT_COMMIT_BYTES = 256 * 1024;
export const SNAPSHOT_COMMIT_RECORDS = 4096;

/**
 * Large states take larger ones: a thousandth of what has come, up to so many times as much. Else they would take tens of
 * thousands of syncs, and while those last the log that the receiver needs next grows.
 */
export const SNAPSHOT_COMMIT_SHARE = 1 / 1024;
export const SNAPSHOT_COMMIT_GROWTH_MAX = 16;

/** Transactions under way there; more would only pile up memory behind the same disk. */
export const SNAPSHOT_COMMITS_MAX = 2;

/** How long an index is loaded at a stretch before others get their turn. */
export const SNAPSHOT_LOAD_SLICE_MS = 1;

/** After a state could not be taken in (a full disk, a sender of another version) the next one is refused for so long. */
export const SNAPSHOT_REST_MS = 1000;

/** How long after a failure the next state is sent to the same peer, whose every sign of life asks for it. */
export const SNAPSHOT_RETRY_MS = 500;

/**
 * Work that can wait goes on for this long at a stretch while clients wait, then it rests so many times as long as it has
 * worked: the receiver of what it has written works as well, often on the same machine.
 */
export const BACKGROUND_STRETCH_MS = 0.5;
export const BACKGROUND_REST_FACTOR = 10;
export const BACKGROUND_REST_MS_MAX = 40;

/** States sent at the same time: each keeps a view of the backend open, whose pages cannot be used again meanwhile. */
export const SNAPSHOT_SENDS_MAX = 2;

/**
 * Bytes of entries that a leader keeps in memory for a follower which is on its way to them, with a snapshot or behind:
 * without them it would need another snapshot at the end of the first.
 */
export const FOLLOWER_LOG_BYTES_MAX = 256 * 1024 * 1024;

/** Of large states so much more, relative to their size: they take longer on their way. */
export const FOLLOWER_LOG_SHARE_MAX = 1 / 16;

/** Leases, and keys of them, that one entry ends: its application must not hold up others for long. */
export const EXPIRY_LEASES_MAX = 500;
export const EXPIRY_KEYS_MAX = 1000;

/** Entries that end leases under way at once; a third would only wait behind them. */
export const EXPIRIES_IN_FLIGHT_MAX = 2;

/** Leases in one entry; etcd's bound for checkpoints. */
export const LEASE_TIMES_MAX = 1000;

/** Attempts at a login while users or roles change as its password is checked. */
export const LOGIN_TRIES_MAX = 10;

/** Signed tokens remembered as verified; beyond, those that were not used lately are verified again. */
export const SIGNED_LOGINS_MAX = 10_000;

/** Expired tokens are forgotten this often. */
export const TOKEN_SWEEP_MS = 1000;

/** A leader that is to be removed may take this long to hand over; that takes two round trips, of up to half a second. */
export const HAND_OVER_MS_MAX = 2000;
/** Interval of looking whether it has. */
export const HAND_OVER_POLL_MS = 5;

/**
 * Interval in which the leader lets all members compare their states, if there were changes and nothing else was asked
 * for.
 */
export const COMPARISON_INTERVAL_MS = 5 * 60 * 1000;

/**
 * Above this the leader asks for none by itself: to read all of it over and over would take the disk's time, and the memory in which
 * the system keeps what clients read.
 */
export const COMPARED_BYTES_MAX = 8 * 1024 ** 3;

/** Work on many records, hashing or removing them, goes on for so long at a stretch, and is looked at after so many of them. */
export const RECORDS_STRETCH_MS = 4;
export const RECORDS_PER_STEP = 32;

/** Of its pause, behind a stretch in which a compaction has only read: etcd hashes as it removes, without pauses of its own. */
export const COMPACTION_READING_PAUSE_SHARE = 0.25;

/** The least time between two comparisons, as when a difference is checked again. */
export const COMPARISON_RECHECK_MS = 1000;

/** Records hashed at a time for a comparison, and the pause after them: a few percent of a core, so that no request waits. */
export const COMPARISON_RECORDS = 500;
export const COMPARISON_PAUSE_MS = 20;

/** etcd's quota, if none is given: 2 GiB. */
export const QUOTA_BYTES_DEFAULT = 2 * 1024 * 1024 * 1024;

/** Beyond this etcd warns: a restart and a new member take their time. */
export const QUOTA_BYTES_RECOMMENDED_MAX = 8 * 1024 * 1024 * 1024;

/** A batch of entries should be applied within this (etcd's `--warning-apply-duration`). */
export const WARNING_APPLY_MS_DEFAULT = 100;

/** The log is cut several times a second under load; one line of it in so long is enough. */
export const SNAPSHOT_LOG_MS = 10_000;

/** A write of the log that takes longer is worth a line: etcd's figure. */
export const SLOW_WRITE_MS = 1000;

/** How often it is looked whether an image of the index is due: a start reads what came since at some 100 MB a second. */
export const INDEX_IMAGE_INTERVAL_MS = 5000;

/** Entries written to it before others get their turn: some tenths of a millisecond. */
export const INDEX_IMAGE_SLICE_ENTRIES = 1000;

/** How long a takeover or a join waits for a peer to name its release. A peer that is down must not delay the start much. */
export const ASK_ABOUT_RELEASE_MS = 2000;
