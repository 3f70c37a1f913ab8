/** Measures the memory that the kernel cannot reclaim. Unlike the member's own accounts, this shows a leak wherever it is. */
import { readSystemFile } from './control-groups.ts';
import { anonymousBytes } from './memory-limit.ts';

const SAMPLE_MS = 10_000;
/** They span five minutes, which outlasts a burst of requests and its garbage. */
const SAMPLES = 31;

export class AnonymousMemory {
  readonly #read: (path: string) => string;
  readonly #samples: number[] = [];
  readonly #timer = setInterval(() => this.#sample(), SAMPLE_MS).unref();

  constructor(read = readSystemFile) {
    this.#read = read;
  }

  /** Undefined without Linux's `/proc`. Swapped pages count, because leaked ones are the first to go there. */
  get bytes(): number | undefined {
    const status = this.#read('/proc/self/status');
    return anonymousBytes(status) + Number(/^VmSwap:\s+(\d+)/m.exec(status)?.[1] ?? 0) * 1024 || undefined;
  }

  /** The least of the last five minutes. Undefined until they have passed. */
  get sustainedBytes(): number | undefined {
    return this.#samples.length < SAMPLES ? undefined : Math.min(...this.#samples);
  }

  close(): void {
    clearInterval(this.#timer);
  }

  #sample(): void {
    const { bytes } = this;
    if (bytes !== undefined && this.#samples.push(bytes) > SAMPLES) this.#samples.shift();
  }
}
