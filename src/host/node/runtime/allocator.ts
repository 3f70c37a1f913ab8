/** The controls of glibc's allocator, which keeps freed memory unless it is told otherwise. Other C libraries have none. */
import { bindLibc } from './libc.ts';

/** The parameters of `mallopt`. */
const M_TRIM_THRESHOLD = -1;
const M_MMAP_THRESHOLD = -3;
const M_ARENA_MAX = -8;

export interface Allocator {
  /** Threads that have not allocated yet share the arenas once there are so many. */
  limitArenas(count: number): void;
  /**
   * Buffers of this size are unmapped when they are freed, and an arena keeps twice as much free at its end. Otherwise both
   * limits follow the largest buffer ever freed, up to 32 and 64 MiB.
   */
  mapFrom(bytes: number): void;
  /** Returns free pages to the system. */
  trim(): void;
  trimInPool(): Promise<void>;
}

function load(): Allocator | undefined {
  return bindLibc((library) => {
    const trim = library.func('int malloc_trim(size_t)');
    const set = library.func('int mallopt(int, int)');
    return {
      limitArenas: (count) => set(M_ARENA_MAX, count),
      mapFrom(bytes) {
        set(M_MMAP_THRESHOLD, bytes);
        set(M_TRIM_THRESHOLD, 2 * bytes);
      },
      trim: () => trim(0),
      trimInPool: () => new Promise((resolve) => trim.async(0, () => resolve())),
    };
  });
}

let loaded: Allocator | undefined;

export function systemAllocator(): Allocator | undefined {
  loaded ??= load();
  return loaded;
}
