/** The CPU time of this process. */
export interface Processor {
  /** Returns the CPU time that the process has used, in milliseconds. */
  usedMs(): number;
  /** Asks for a whole core for about `ms`, without blocking other work, and passes on the share that the process got. */
  measureShare(ms: number, done: (share: number) => void): void;
}
