/** What the request memory budget (`intake.ts`) knows of each call and each connection. */

/** The receiver of a call's messages. */
export interface Claimant {
  /** The sender's host and port. */
  readonly address?: string;
  /** The message that had to wait may come now. */
  onGranted(): void;
  /** The sender has stalled and lost its grant. The message must ask again when more of it arrives. Returns the bytes still held. */
  onLapsed(): number;
  /** The call must end, and release its claim. */
  onRefused(code: number, message: string): void;
  /** Asks the sender for a sign of life, which `Intake.noteAnswer` reports. */
  probe?(): void;
}

/** The claims of one connection. */
export interface Account {
  /** See `originOf`. */
  readonly origin: string;
  reservedBytes: number;
  looseBytes: number;
  /** The bytes of granted messages that have arrived since the last check. */
  movedBytes: number;
  slowCount: number;
  readonly waiting: Set<Claim>;
  /** The waiting messages that have had a grant before. They go first, because they hold most of the burst. */
  readonly resumed: Set<Claim>;
  /**
   * The sender has stalled and was asked for a sign of life. It gets no grants until it answers or goes on, because the
   * credit of each would add to the burst.
   */
  isProbed: boolean;
}

/** One call's part of the request memory budget. Only `Intake` changes it. */
export interface Claim {
  readonly account: Account;
  readonly claimant: Claimant;
  state: 'none' | 'waiting' | 'granted' | 'lapsed' | 'handled';
  /** When it began to wait, or was granted. */
  since: number;
  /**
   * The bytes that a slow message takes from the allowance for slow messages. They replace `reservedBytes` until the
   * message is answered or its grant lapses.
   */
  asideBytes: number;
  /** The same for a message that was granted from the loan. */
  lentBytes: number;
  /** The size of the message, and how much of the call's input is in memory. */
  messageBytes: number;
  heldBytes: number;
  /** What the claim counts for, with a grant and without. */
  reservedBytes: number;
  looseBytes: number;
}

/** The message that gets the account's next grant. */
export function nextOf({ resumed, waiting }: Account): Claim | undefined {
  return (resumed.size > 0 ? resumed : waiting).values().next().value;
}
