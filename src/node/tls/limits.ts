/** Limits on connections before their certificate is checked. */

/** etcd's bound for a handshake; an honest one takes milliseconds. */
export const HANDSHAKE_TIMEOUT_MS = 10_000;

/**
 * Maximum number of concurrent handshakes at one address. OpenSSL holds about 50 kB for each, so 50 MB at
 * most. The oldest is dropped first, so that silent connections cannot keep others out.
 */
export const HANDSHAKES_MAX = 1000;

/** A handshake waits this long for the check of the certificate files. Members give up a connection after two seconds. */
export const FILES_WAIT_MS_MAX = 500;
/** Without handshakes the files are checked this often, so that an overdue check falls back on recent content. */
export const FILES_CHECK_INTERVAL_MS = 10_000;
/** A check that takes this long is logged. No busy machine explains it. */
export const FILES_HANG_MS = 5000;

/** Go's limits on the work that an unverified peer can cause: signature checks in a chain, and key size. */
export const SIGNATURE_CHECKS_MAX = 100;
export const SHOWN_RSA_BITS_MAX = 8192;

/** How long a rejected peer has to read the reason. */
export const REFUSAL_LINGER_MS = 1000;
