/** Limits on connections before their certificate is checked. */
import type { MemoryPlan } from '../../../base/memory/index.ts';

/** etcd's bound for a handshake; an honest one takes milliseconds. */
export const HANDSHAKE_TIMEOUT_MS = 10_000;

/**
 * The most concurrent handshakes at one address. The oldest is dropped first, so that silent connections cannot keep others
 * out. That also drops honest ones in a crowd, whose retries make it worse, so the limit is as high as memory allows.
 */
export function handshakesMaxFor({ handshakeBytes }: MemoryPlan): number {
  return Math.floor(handshakeBytes / HANDSHAKE_BYTES);
}
/** What OpenSSL holds for each. */
const HANDSHAKE_BYTES = 50_000;

/** What a peer may send before its handshake is complete. OpenSSL accepts 100 KiB of certificates. */
export const HANDSHAKE_INPUT_BYTES_MAX = 256 * 1024;

/** A handshake waits this long for the check of the certificate files. Members give up a connection after two seconds. */
export const FILES_WAIT_MS_MAX = 500;
/** Without handshakes the files are checked this often, so that an overdue check falls back on recent content. */
export const FILES_CHECK_INTERVAL_MS = 10_000;
/** While a revocation list may close open connections, the files are checked this often. */
export const REVOCATION_CHECK_MS = 1000;
/** A check that takes this long is logged. No busy machine explains it. */
export const FILES_HANG_MS = 5000;

/** Go's limits on the work that an unverified peer can cause: signature checks in a chain, and key size. */
export const SIGNATURE_CHECKS_MAX = 100;
export const SHOWN_RSA_BITS_MAX = 8192;

/** How long a rejected peer has to read the reason. */
export const REFUSAL_LINGER_MS = 1000;

/** How often a socket that has ended but not closed is checked for progress. */
export const STUCK_OUTPUT_CHECK_MS = 250;

/** The error of the oldest handshake, which makes room for a new one. */
export const TOO_MANY_HANDSHAKES = 'too many handshakes in progress';

/** So many of the peers' certificates are kept in parsed form, if they are no larger than usual. */
export const PARSED_CERTIFICATES_MAX = 64;
export const PARSED_BYTES_MAX = 4096;
