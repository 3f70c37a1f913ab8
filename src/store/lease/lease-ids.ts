/**
 * Generates lease ids as etcd does: the low 16 bits of the member id, 40 bits of the process start time in
 * milliseconds, and an 8-bit counter that carries into the time. The sign bit is clear.
 */
const SUFFIX_BITS = 48n;
const SUFFIX_MASK = (1n << SUFFIX_BITS) - 1n;
const POSITIVE_MASK = (1n << 63n) - 1n;

export class LeaseIds {
  readonly #prefix: bigint;
  #suffix: bigint;

  constructor(memberId: bigint, wallTimeMs: number) {
    this.#prefix = (memberId & 0xffffn) << SUFFIX_BITS;
    this.#suffix = (BigInt(Math.floor(wallTimeMs)) << 8n) & SUFFIX_MASK;
  }

  next(): bigint {
    for (;;) {
      this.#suffix = (this.#suffix + 1n) & SUFFIX_MASK;
      const id = (this.#prefix | this.#suffix) & POSITIVE_MASK;
      if (id !== 0n) return id;
    }
  }
}
