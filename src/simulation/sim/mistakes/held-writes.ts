/**
 * Checks that no automatic action removes the last copy of an acknowledged write. Each write has a value that can be found in the
 * raw bytes of a database or a log, so the check needs no member to read them.
 */
import { EMPTY_BYTES } from '../../../base/stdx/index.ts';
import type { MemoryBackend } from '../../../store/storage/index.ts';
import type { Volume } from '../memory-copies.ts';
import { demand } from '../violation.ts';
import type { Site } from './site.ts';

const MAGIC = [0xf5, 0x77, 0x72, 0x69, 0x74, 0x65] as const;

export function valueOfWrite(id: number): Uint8Array {
  return Uint8Array.of(...MAGIC, id >> 8, id, ~id >> 8, ~id);
}

function collect(bytes: Uint8Array, ids: Set<number>): void {
  for (let at = bytes.indexOf(MAGIC[0]); at >= 0; at = bytes.indexOf(MAGIC[0], at + 1)) {
    if (bytes[at + 1] !== MAGIC[1]) continue;
    const id = (bytes[at + MAGIC.length]! << 8) | bytes[at + MAGIC.length + 1]!;
    if (valueOfWrite(id).every((byte, i) => bytes[at + i] === byte)) ids.add(id);
  }
}

function writesIn(backends: readonly MemoryBackend[]): Set<number> {
  const ids = new Set<number>();
  for (const backend of backends) {
    backend.scan('key', EMPTY_BYTES, undefined, (_key, value) => {
      collect(value, ids);
      return true;
    });
  }
  return ids;
}

const backendsOf = ({ backend, copies }: Volume): MemoryBackend[] => [
  backend,
  ...copies.flatMap(({ backends }) => backends),
];

export class HeldWrites {
  readonly #site: Site;
  /** The acknowledged writes whose last copy no fault has destroyed. */
  readonly #owed = new Set<number>();

  constructor(site: Site) {
    this.#site = site;
  }

  acknowledged(id: number): void {
    this.#owed.add(id);
  }

  /** `when` completes the sentence of the violation. */
  check(when: string): void {
    const volumes = this.#volumes();
    const held = writesIn(volumes.flatMap(backendsOf));
    const missing = (): number[] => [...this.#owed].filter((id) => !held.has(id));
    if (missing().length === 0) return;
    for (const { disk, copies } of volumes) {
      for (const path of disk.paths()) collect(disk.contentOf(path), held);
      for (const file of copies.flatMap(({ files }) => files)) collect(file, held);
    }
    demand(missing().length === 0, () => `no volume holds the acknowledged writes ${missing()} ${when}`);
  }

  /**
   * Runs a fault that destroys data. A write that is left only in logs is no longer owed either, because their members may not
   * know that it was committed, and Raft may then overwrite it.
   */
  destroy(fault: () => void): void {
    this.check('before a fault');
    fault();
    const held = writesIn(this.#volumes().flatMap(backendsOf));
    for (const id of this.#owed) if (!held.has(id)) this.#owed.delete(id);
  }

  #volumes(): Volume[] {
    const { machines, unmounted } = this.#site;
    return [
      ...machines.map(({ host: { disk, backend, copies } }) => ({ disk, backend, copies: copies.stored })),
      ...[...unmounted].map(({ volume }) => volume),
    ];
  }
}
