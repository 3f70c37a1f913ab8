/** A machine as the network sees it: an address, and a process that may be paused or die. */
export interface Machine {
  readonly address: number;
  /** Runs `fn` in the current process: now, or when it resumes from a pause. */
  whenAwake(label: string, fn: () => void): void;
  /** Runs `fn` in the current process after `ms` simulated milliseconds. */
  later(ms: number, label: string, fn: () => void): void;
  /** The machine's clock, ms. */
  localTime(): number;
}
