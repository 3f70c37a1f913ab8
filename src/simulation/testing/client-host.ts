/** The simulated machine of one client: its clock and its connections, which a test can pause and cut off. */

import type { ByteStream, Clock, Random, Timer } from '../../base/platform/index.ts';
import type { ClientPorts, Simulation, Tracer } from '../../clients/client/index.ts';
import { type EventQueue, SimClock, type SimHost } from '../sim/index.ts';
import type { FrontDoor } from './front-door.ts';
import { type ProgramClock, programClock } from './program-clock.ts';
import type { SimStream } from './sim-stream.ts';
import type { Time } from './time.ts';
import { StallError, type Waits } from './waits.ts';

const OPEN_ENDED = /\/(Watch|LeaseKeepAlive|Observe)$/;

export interface ClientHostParts {
  readonly queue: EventQueue;
  readonly time: Time;
  readonly waits: Waits;
  readonly door: FrontDoor;
  readonly random: Random;
  readonly hostAt: (endpoint: string) => SimHost;
  readonly warn: (message: string) => void;
  /** A callback of the program has thrown. */
  readonly fail: (error: Error) => void;
}

/** Holds work back, in order, while it is shut. */
class Gate {
  #held: (() => void)[] | undefined;

  pass(run: () => void): void {
    if (this.#held === undefined) run();
    else this.#held.push(run);
  }

  shut(): void {
    this.#held ??= [];
  }

  open(): void {
    const held = this.#held ?? [];
    this.#held = undefined;
    for (const run of held) this.pass(run);
  }
}

export class ClientHost {
  readonly ports: ClientPorts;
  readonly programClock: ProgramClock;
  /** The client's timers that have neither fired nor been cancelled, except those of its connections. */
  timerCount = 0;
  readonly #parts: ClientHostParts;
  readonly #process = new Gate();
  readonly #network = new Gate();
  readonly #streams = new Set<SimStream>();
  #isPaused = false;
  #isRefused = false;

  constructor(parts: ClientHostParts) {
    const { queue, time, random, warn } = parts;
    this.#parts = parts;
    const clock = new SimClock({
      now: () => queue.now,
      later: (ms, label, run) => this.#later(ms, label, run),
    });
    this.ports = {
      clock: this.#counting(clock),
      connectionClock: clock,
      random,
      warn,
      connect: ({ name }) => this.#connect(name),
      tracer: this.#tracer(),
      simulation: this.#simulation(),
    };
    this.programClock = programClock({
      clock,
      onTimer: () => time.noteProgramTimer(),
      wait: (what, work) => this.#track(what, work),
    });
  }

  #later(ms: number, label: string, run: () => void): void {
    this.#parts.queue.after(ms, label, () => this.#process.pass(() => this.#guarded(run)));
  }

  #guarded(run: () => void): void {
    try {
      run();
    } catch (error) {
      this.#parts.fail(error as Error);
    }
  }

  #counting(clock: Clock): Clock {
    const setTimer = (ms: number, fn: () => void): Timer => {
      let isPending = true;
      const settle = (): void => {
        if (isPending) this.timerCount--;
        isPending = false;
        timer.cancel();
      };
      const timer = clock.setTimer(ms, () => {
        settle();
        fn();
      });
      this.timerCount++;
      return { cancel: settle };
    };
    return {
      now: () => clock.now(),
      wallTime: () => clock.wallTime(),
      defer: (fn) => clock.defer(fn),
      setTimer,
    };
  }

  #describe(what: string): string {
    return this.#isPaused ? `${what} of a paused client` : what;
  }

  #tracer(): Tracer {
    const { time, waits } = this.#parts;
    return {
      begin: (path, fail) => {
        if (OPEN_ENDED.test(path)) return undefined;
        waits.noteAction();
        const endRequest = time.begin();
        const forget = waits.add(this.#describe(`the response to ${path}`), fail ?? endRequest);
        return {
          metadata: [],
          end: () => {
            forget();
            endRequest();
          },
        };
      },
    };
  }

  #simulation(): Simulation {
    const { time, waits } = this.#parts;
    return {
      busy: (what, work) => this.#track(what, work).finally(time.begin()),
      wait: (what, work, loop) => {
        if (!waits.knows(loop)) time.nudge();
        return this.#track(what, work, loop);
      },
    };
  }

  async #track<T>(what: string, work: Promise<T>, loop?: object): Promise<T> {
    const { time, waits } = this.#parts;
    const tracked = new Promise<T>((resolve, reject) => {
      const forget = waits.add(this.#describe(what), reject, loop);
      work.finally(forget).then(resolve, reject);
      // Time may be standing still already, and has to notice the new wait.
      time.wake();
    });
    try {
      return await tracked;
    } catch (error) {
      // A timer made the error. Here the stack shows the line of the test that waits.
      const v8 = Error as { captureStackTrace?(error: object): void };
      if (error instanceof StallError) v8.captureStackTrace?.(error);
      throw error;
    }
  }

  async #connect(endpoint: string): Promise<ByteStream> {
    const { door, hostAt } = this.#parts;
    const stream = await door.connect(hostAt(endpoint), {
      isRefused: () => this.#isRefused,
      toClient: (run) => this.#network.pass(() => this.#process.pass(run)),
      toServer: (run) => this.#network.pass(run),
    });
    this.#streams.add(stream);
    stream.onClosed = () => this.#streams.delete(stream);
    return stream;
  }

  pause(): void {
    this.#isPaused = true;
    this.#process.shut();
  }

  resume(): void {
    this.#isPaused = false;
    this.#process.open();
  }

  cutOff(isSilent: boolean): void {
    if (isSilent) {
      this.#network.shut();
      return;
    }
    this.#isRefused = true;
    for (const stream of [...this.#streams]) stream.destroy();
  }

  reconnect(): void {
    this.#isRefused = false;
    this.#network.open();
  }
}
