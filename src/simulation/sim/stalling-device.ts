/** A device that can stall. It then completes no operation, including those that are in progress. */
export class StallingDevice {
  #stalls = 0;
  #held: (() => void)[] = [];

  get isStalled(): boolean {
    return this.#stalls > 0;
  }

  /** Begins a stall, and returns the function that ends it. Stalls may overlap. */
  stall(): () => void {
    this.#stalls++;
    return () => {
      if (--this.#stalls === 0) for (const resume of this.#held.splice(0)) resume();
    };
  }

  /** Calls `resume` when the current stall is over. */
  hold(resume: () => void): void {
    this.#held.push(resume);
  }

  /** The operations of a dead process never complete. */
  forget(): void {
    this.#held = [];
  }
}
