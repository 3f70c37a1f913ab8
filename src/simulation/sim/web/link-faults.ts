/** The ways in which the link between two machines breaks, while both still reach all others. */

export const LINK_FAULTS = [
  /** No packet passes. */
  'drop',
  /** No packet passes from the first machine to the second. */
  'one-way',
  /** Open connections are reset, and so is each new one. */
  'reset',
  /** Open connections are reset, and new ones are refused, as if the process had exited. */
  'refuse',
  /** Open connections hang, and new ones work, as when a firewall has lost its table. */
  'forget',
  /** Only small packets pass, as with a wrong MTU. */
  'mtu',
] as const;

export type LinkFault = (typeof LINK_FAULTS)[number];

/** The most that a link with a wrong MTU carries in one piece. */
const SMALL_BYTES_MAX = 1400;

interface BrokenLink {
  readonly fault: LinkFault;
  readonly from: number;
  readonly to: number;
}

export class BrokenLinks {
  readonly #links = new Set<BrokenLink>();

  /** Returns the function that ends the fault. */
  add(link: BrokenLink): () => void {
    this.#links.add(link);
    return () => void this.#links.delete(link);
  }

  /** True if so many bytes are lost on their way. */
  loses(from: number, to: number, bytes: number): boolean {
    for (const link of this.#links) {
      if (!joins(link, from, to)) continue;
      if (link.fault === 'drop' || (link.fault === 'one-way' && link.from === from)) return true;
      if (link.fault === 'mtu' && bytes > SMALL_BYTES_MAX) return true;
    }
    return false;
  }

  /** Returns the error with which a new connection fails, if the link rejects it. */
  rejection(from: number, to: number): 'ECONNRESET' | 'ECONNREFUSED' | undefined {
    for (const link of this.#links) {
      if (link.fault === 'reset' && joins(link, from, to)) return 'ECONNRESET';
      if (link.fault === 'refuse' && joins(link, from, to)) return 'ECONNREFUSED';
    }
    return undefined;
  }
}

function joins({ from, to }: BrokenLink, a: number, b: number): boolean {
  return (from === a && to === b) || (from === b && to === a);
}
