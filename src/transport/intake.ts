/** The memory for requests that are being received or handled, on all connections of a server. */
export interface Intake {
  heldBytes: number;
  readonly bytesMax: number;
  /** The status of a call that would exceed the limit. */
  readonly refusal: { readonly code: number; readonly message: string };
}

/** A sender that holds no more than this may use a reserve, so that a flood of large requests does not lock it out. */
const MODEST_BYTES_MAX = 128 * 1024;
const RESERVE_SHARE = 1 / 2;
/** One sender cannot take more than this share, except with a single message. */
const SENDER_SHARE_MAX = 3 / 4;

/** True if a sender may keep its `senderBytes`, of which `callBytes` belong to the call in question. */
export function mayHold({ heldBytes, bytesMax }: Intake, senderBytes: number, callBytes: number): boolean {
  if (senderBytes <= Math.min(MODEST_BYTES_MAX, bytesMax / 16))
    return heldBytes <= bytesMax * (1 + RESERVE_SHARE);
  return heldBytes <= bytesMax && (senderBytes === callBytes || senderBytes <= bytesMax * SENDER_SHARE_MAX);
}
