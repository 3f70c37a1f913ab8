/** V8's sampling profilers, through a session within the process. No debugger port is opened. */
import { type HeapProfiler, type Profiler, Session } from 'node:inspector';
import { getHeapStatistics } from 'node:v8';
import { coreShare } from './core-share.ts';

/** Go's rates. */
export const CPU_PERIOD_MICROSECONDS = 10_000;
export const HEAP_PERIOD_BYTES = 512 * 1024;

/** The CPU time of a pause per byte of the heap: 1.25 ms per megabyte, or about twice what was measured with many watchers. */
const PAUSE_MS_PER_BYTE = 1.25e-6;

/** A higher rate that was measured counts for this long. It would otherwise prevent the profiles that could correct it. */
const MEASURED_MS = 60_000;

let shared: V8Profilers | undefined;

export class V8Profilers {
  readonly #session = new Session();
  #measured = { msPerByte: 0, at: Number.NEGATIVE_INFINITY };
  isProfilingCpu = false;

  /** A process has one heap sampler, which the end of any session would stop. So its members share a session that stays open. */
  static ofProcess(): V8Profilers {
    shared ??= new V8Profilers();
    return shared;
  }

  private constructor() {
    this.#session.connect();
    this.#post('HeapProfiler.startSampling', { samplingInterval: HEAP_PERIOD_BYTES });
  }

  /** V8 walks the whole heap when a CPU profile starts, and collects all garbage for a heap profile. */
  get expectedPauseMs(): number {
    const { msPerByte, at } = this.#measured;
    const recent = performance.now() - at < MEASURED_MS ? msPerByte : 0;
    return getHeapStatistics().used_heap_size * Math.max(PAUSE_MS_PER_BYTE / coreShare(), recent);
  }

  startCpuProfile(): void {
    this.#post('Profiler.enable');
    this.#post('Profiler.setSamplingInterval', { interval: CPU_PERIOD_MICROSECONDS });
    this.#timed(() => this.#post('Profiler.start'));
    this.isProfilingCpu = true;
  }

  stopCpuProfile(): Profiler.Profile {
    this.isProfilingCpu = false;
    const { profile } = this.#post<Profiler.StopReturnType>('Profiler.stop');
    this.#post('Profiler.disable');
    return profile;
  }

  heapProfile(): HeapProfiler.SamplingHeapProfile {
    return this.#timed(() =>
      this.#post<HeapProfiler.GetSamplingProfileReturnType>('HeapProfiler.getSamplingProfile'),
    ).profile;
  }

  #timed<T>(work: () => T): T {
    const [began, bytes] = [performance.now(), getHeapStatistics().used_heap_size];
    const result = work();
    const at = performance.now();
    this.#measured = { msPerByte: (at - began) / bytes, at };
    return result;
  }

  /** A session on the same thread responds before `post` returns. */
  #post<T>(method: string, parameters: object = {}): T {
    let outcome: { readonly error: Error | null; readonly result: unknown } | undefined;
    this.#session.post(method, parameters, (error, result) => {
      outcome = { error, result };
    });
    if (outcome?.error !== null) throw outcome?.error ?? new Error(`V8 did not respond to ${method}`);
    return outcome.result as T;
  }
}
