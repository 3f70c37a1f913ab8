/** Bounds of the protocol between etcd's members. */

/** The longest message on a stream: etcd's. Its memory is taken only as its bytes arrive. */
export const FRAME_BYTES_MAX = 512 * 1024 * 1024;

/** Entries in one message: a mebibyte of the shortest ones, which is what a leader sends at once, are a fifth of that. */
export const ENTRIES_MAX = 1 << 20;

/** The longest message in a request of its own, open to every client: as between members of Quoin. */
export const POSTED_BYTES_MAX = 64 * 1024 * 1024;

/** The same of a snapshot without its state: etcd's later releases have this limit. */
export const SNAPSHOT_HEAD_BYTES_MAX = 64 * 1024 * 1024;

/** Bytes of a state that may wait while others are written: each write is a way to another thread and back. */
export const SNAPSHOT_WAITING_BYTES = 1024 * 1024;

/** A stream says that it lives this often: etcd's readers count on three signs in five seconds. */
export const SIGN_OF_LIFE_MS = 5000 / 3;

/** A stream on which nothing has come for so long is given up, and asked for anew. */
export const SILENCE_MS = 5000;

/** ...unless bytes are read within this: after a pause of the process its timers fire first. */
export const DOUBT_MS = 100;

/**
 * A stream whose reader has taken nothing for so long is closed: Node.js reports progress only when a write has left as
 * a whole.
 */
export const STALL_MS = 20_000;

/** A peer must accept a connection within an election time-out and this: etcd's bound. */
export const DIAL_MS = 1000;

/** From then on it has at least this long for the TLS handshake, and again for its response: etcd's bound for a read. */
export const RESPONSE_MS = 5000;

/** Bytes that may wait for the reader of a stream: raft has at most as many under way to it. */
export const STREAM_QUEUE_BYTES_MAX = 67_108_864;

/** Messages that wait to be sent by requests of their own, and such requests at once; etcd's bounds. */
export const POSTS_WAITING_MAX = 64;
export const POSTS_MAX = 4;

/** Bytes of a refusal that are read, for the log. */
export const REFUSAL_BYTES_MAX = 1024;

/** Questions of other members are a few numbers. */
export const QUESTION_BYTES_MAX = 65_536;

/** The promotion of a learner is a change of the members: the time that a client's request has, as in etcd. */
export const PROMOTION_MS = 7000;

/** A checksum of all keys takes a while. */
export const HASH_MS = 60_000;

/** Interval between measurements of a peer's response time: short enough to keep the connection. */
export const PROBE_MS = 4000;

/** News of the commit index may wait so long for entries that take them along. */
export const NEWS_MS = 1;

/** A follower that has asked something for its clients is expected to ask more for so long. */
export const ASKING_MS = 1000;
