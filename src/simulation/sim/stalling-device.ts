interface Machine {
  later(ms: number, label: string, fn: () => void): void;
}

/** A device that can stall. It then completes no operation, including those that are in progress. */
export class StallingDevice {
  readonly #machine: Machine;
  #stalls = 0;
  #held: (() => void)[] = [];

  constructor(machine: Machine) {
    this.#machine = machine;
  }

  /** Begins a stall, and returns the function that ends it. Stalls may overlap. */
  stall(): () => void {
    this.#stalls++;
    return () => {
      if (--this.#stalls === 0) for (const resume of this.#held.splice(0)) resume();
    };
  }

  /** Completes an operation after `ms`, or at the end of the stall that it meets then. */
  operate(ms: number, label: string, complete: () => void): void {
    this.#machine.later(ms, label, () => {
      if (this.#stalls > 0) this.#held.push(() => this.operate(0, label, complete));
      else complete();
    });
  }

  /** The operations of a dead process never complete. */
  forget(): void {
    this.#held = [];
  }
}
