/** Bounds of the gateway. */

/** A member that has not taken a connection by then is passed over for the next one. */
export const DIAL_TIMEOUT_MS = 3000;
