/** What the program under test waits for. A wait that cannot end fails with a message, so that a test never just hangs. */

/** The real world, as far as the watch for stalls needs it. */
export interface StallPorts {
  /** A timer in real time. Returns a function that cancels it. */
  readonly setRealTimer: (ms: number, fn: () => void, keepsProcessAlive: boolean) => () => void;
  readonly warn: (message: string) => void;
  /** Prints the text if the process ends in the middle of an await. Returns a function that cancels that. */
  readonly explainExit: (text: string) => () => void;
}

interface Wait {
  readonly what: string;
  readonly fail: (error: Error) => void;
  /** In unasked time. */
  readonly since: number;
  /** For a `for await` loop: the number of actions before it began. */
  readonly loopAt: number | undefined;
}

/** Time that passes without `advance` or `until`. A call that takes this long will never end. */
const UNASKED_MS_MAX = 600_000;
const CHECK_MS = 10_000;

const ADVICE =
  'Let time pass with cluster.until(promise) or cluster.advance(ms), or trigger the event that the test waits for.';
/** The simulation cannot see a promise that the test has made itself. */
const ADVICE_IF_UNKNOWN =
  'If the test waits for an event, a signal or a timer, let time pass with cluster.until(promise) or cluster.advance(ms).';

/** A wait that cannot end. */
export class StallError extends Error {}

export class Waits {
  readonly #ports: StallPorts;
  readonly #seed: number;
  readonly #stallMs: number;
  readonly #open = new Set<Wait>();
  readonly #loops = new WeakMap<object, number>();
  /** Requests and advances so far. */
  #actions = 0;
  #unaskedMs = 0;
  #checkAt = CHECK_MS;
  #cancels: (() => void)[] = [];

  constructor(ports: StallPorts, seed: number, stallMs: number) {
    this.#ports = ports;
    this.#seed = seed;
    this.#stallMs = stallMs;
  }

  /** Everything that is waited for, as text. */
  get description(): string {
    return [...new Set([...this.#open].map(({ what }) => what))].join('; ');
  }

  noteAction(): void {
    this.#actions++;
  }

  /** True if this is not the loop's first wait. */
  knows(loop: object | undefined): boolean {
    return loop !== undefined && this.#loops.has(loop);
  }

  /** The wait lasts until the returned function is called. */
  add(what: string, fail: (error: Error) => void, loop?: object): () => void {
    if (loop !== undefined && !this.#loops.has(loop)) this.#loops.set(loop, this.#actions);
    const wait = { what, fail, since: this.#unaskedMs, loopAt: loop && this.#loops.get(loop) };
    this.#open.add(wait);
    return () => void this.#open.delete(wait);
  }

  onUnaskedTime(ms: number): void {
    this.#unaskedMs += ms;
    if (this.#unaskedMs < this.#checkAt) return;
    this.#checkAt = this.#unaskedMs + CHECK_MS;
    for (const wait of [...this.#open]) {
      if (wait.loopAt !== undefined || this.#unaskedMs - wait.since <= UNASKED_MS_MAX) continue;
      this.#fail(wait, `the test has waited for ${wait.what} for ten simulated minutes`);
    }
  }

  onRunning(): void {
    for (const cancel of this.#cancels.splice(0)) cancel();
  }

  /**
   * Time has stopped. The test may be busy with something real, so it gets a few real seconds. A loop that began before the
   * test's last action probably runs in the background, and must not be failed: it is only reported.
   */
  onStandstill(): void {
    const { setRealTimer, warn, explainExit } = this.#ports;
    const isKnown = this.#open.size > 0;
    const text = `simulated time stands still${isKnown ? `, and the test waits for ${this.description}` : ''}`;
    const report = `quoin/testing: ${text} (seed ${this.#seed}). ${isKnown ? ADVICE : ADVICE_IF_UNKNOWN}`;
    this.#cancels.push(explainExit(report));
    if (this.#stallMs === 0) return;
    const stuck = [...this.#open].filter(({ loopAt }) => loopAt === undefined || loopAt === this.#actions);
    const onStall = (): void => {
      const still = stuck.filter((wait) => this.#open.has(wait));
      if (stuck.length === 0 && (!isKnown || this.#open.size > 0)) warn(report);
      for (const wait of still) this.#fail(wait, text, ADVICE);
    };
    this.#cancels.push(setRealTimer(this.#stallMs, onStall, stuck.length > 0));
  }

  #fail(wait: Wait, problem: string, advice = ''): void {
    this.#open.delete(wait);
    wait.fail(
      new StallError(
        `the simulation cannot make progress: ${problem} (seed ${this.#seed}). ${advice}`.trim(),
      ),
    );
  }
}
