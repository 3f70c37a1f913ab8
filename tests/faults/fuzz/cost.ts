/** Measures what one input costs its parser. Time is CPU time, so that a busy machine does not fail an input. */
import { getHeapStatistics } from 'node:v8';

/** A step is what a server does without returning to the event loop. */
const STEP_MS_MAX = 400;
/** All steps together may take that, and this much for each byte. */
const MS_PER_BYTE_MAX = 0.0005;
/** On a busy machine, even an empty turn of the event loop takes tens of microseconds. */
const MS_PER_STEP_MAX = 0.1;
/** The growth of the heap and the buffers, with uncollected garbage. `npm run test:long -- fuzz` therefore has the young generation of a server. */
const MEMORY_BYTES_MAX = 96 * 2 ** 20;

function cpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

function usedBytes(): number {
  const heap = getHeapStatistics();
  return heap.used_heap_size + heap.external_memory;
}

export class Cost {
  /** The size of the input, after decompression. */
  inputBytes = 0;
  longestStepMs = 0;
  memoryBytes = 0;
  #totalMs = 0;
  #steps = 0;
  #leastBytes = Number.POSITIVE_INFINITY;

  /** The input is parsed once more, and the garbage of the last time does not count. */
  repeat(): void {
    this.#leastBytes = Number.POSITIVE_INFINITY;
  }

  step<T>(work: () => T): T {
    const end = this.begin();
    try {
      return work();
    } finally {
      end();
    }
  }

  /** Returns the function that ends the step. */
  begin(): () => void {
    this.#leastBytes = Math.min(this.#leastBytes, usedBytes());
    const startMs = cpuMs();
    return () => {
      const ms = cpuMs() - startMs;
      this.#totalMs += ms;
      this.#steps++;
      this.longestStepMs = Math.max(this.longestStepMs, ms);
      this.memoryBytes = Math.max(this.memoryBytes, usedBytes() - this.#leastBytes);
    };
  }

  /** The limit that the input has exceeded. */
  get excess(): string | undefined {
    const input = `for ${this.inputBytes} bytes`;
    if (this.longestStepMs > STEP_MS_MAX) return `a step of ${Math.round(this.longestStepMs)} ms ${input}`;
    if (this.#totalMs > STEP_MS_MAX + this.inputBytes * MS_PER_BYTE_MAX + this.#steps * MS_PER_STEP_MAX)
      return `${Math.round(this.#totalMs)} ms ${input}`;
    return this.memoryBytes > MEMORY_BYTES_MAX ? `${this.memoryBytes} bytes of memory ${input}` : undefined;
  }
}
