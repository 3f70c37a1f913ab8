/**
 * The preserved data directories (`copies/`) on a simulated volume. Each change is atomic, as on real files once the
 * next start has completed it.
 */

import { DiskError } from '../../base/platform/index.ts';
import { must, type Prng } from '../../base/stdx/index.ts';
import type { Copy, CopyNote, CopyStore } from '../../member/lifecycle/index.ts';
import type { MemoryBackend, MemoryDisk } from '../../store/storage/index.ts';

export interface StoredCopy {
  readonly name: string;
  readonly note: CopyNote;
  readonly files: readonly Uint8Array[];
  readonly backends: readonly MemoryBackend[];
}

/** The data in use. */
export interface LiveData {
  readonly disk: MemoryDisk;
  readonly backend: MemoryBackend;
  readonly onSetAside: (() => void) | undefined;
  wipeBackend(): void;
}

const SEGMENT_FILE = /\.wal$/;
const DATA_FILE = /\.wal$|\/(?:history|damaged)$/;

function bytesOf({ files, backends }: StoredCopy): number {
  const sizes = [...files.map(({ length }) => length), ...backends.map((each) => each.size().allocatedBytes)];
  return sizes.reduce((sum, size) => sum + size, 0);
}

export class MemoryCopies implements CopyStore {
  /** Oldest first. The array is replaced and never changed, so that images of a volume can share it. */
  stored: readonly StoredCopy[] = [];
  /**
   * The size of the volume. It limits the preserved data directories, and determines the free space that the member
   * sees.
   */
  roomBytes = Number.POSITIVE_INFINITY;
  onRemoved: ((copy: StoredCopy) => void) | undefined;
  readonly #live: LiveData;
  readonly #prng: Prng;

  constructor(live: LiveData, prng: Prng) {
    this.#live = live;
    this.#prng = prng;
  }

  get usedBytes(): number {
    const { disk, backend } = this.#live;
    return this.stored.reduce(
      (sum, copy) => sum + bytesOf(copy),
      disk.usedBytes + backend.size().allocatedBytes,
    );
  }

  async list(): Promise<readonly Copy[]> {
    return this.stored.map((copy) => ({ ...copy.note, name: copy.name, bytes: bytesOf(copy) }));
  }

  async setAside(note: CopyNote): Promise<string> {
    const name = this.#begin(note);
    this.#moveFiles(name, DATA_FILE);
    void this.moveDatabase(name);
    this.#live.onSetAside?.();
    return name;
  }

  async create(note: CopyNote): Promise<string> {
    return this.#begin(note);
  }

  async moveDatabase(name: string): Promise<void> {
    this.#add(name, [], [this.#live.backend]);
    this.#live.wipeBackend();
  }

  async keepDatabase(name: string): Promise<void> {
    this.#add(name, [], [this.#live.backend.crashClone(this.#prng)]);
  }

  async moveLog(name: string): Promise<void> {
    this.#moveFiles(name, SEGMENT_FILE);
  }

  async remove(name: string): Promise<void> {
    const copy = this.stored.find((each) => each.name === name);
    this.stored = this.stored.filter((each) => each !== copy);
    if (copy !== undefined) this.onRemoved?.(copy);
  }

  async freeBytes(): Promise<number> {
    return Math.max(0, this.roomBytes - this.usedBytes);
  }

  #begin(note: CopyNote): string {
    if (this.#live.disk.usedBytes >= this.#live.disk.capacityBytes) {
      throw new DiskError('ENOSPC', 'write', 'copies', 'no room to create a copy; nothing was deleted');
    }
    const number = Number.parseInt(this.stored.at(-1)?.name ?? '0', 10) + 1;
    const name = `${number}-${this.#prng.uint32().toString(16)}`;
    this.stored = [...this.stored, { name, note, files: [], backends: [] }];
    return name;
  }

  #moveFiles(name: string, pattern: RegExp): void {
    const { disk } = this.#live;
    const paths = disk.paths().filter((path) => pattern.test(path));
    const files = paths.map((path) => disk.contentOf(path));
    this.#add(name, files, []);
    for (const path of paths) disk.discard(path);
  }

  #add(name: string, files: readonly Uint8Array[], backends: readonly MemoryBackend[]): void {
    const copy = must(
      this.stored.find((each) => each.name === name),
      'files are added to a copy that exists',
    );
    const grown = { ...copy, files: [...copy.files, ...files], backends: [...copy.backends, ...backends] };
    this.stored = this.stored.map((each) => (each === copy ? grown : each));
  }
}

/** Everything that a machine stores. */
export interface Volume {
  readonly disk: MemoryDisk;
  readonly backend: MemoryBackend;
  readonly copies: readonly StoredCopy[];
}
