/** The calls of the C library for a mapped file, which Node.js does not offer. Addresses are plain numbers. */
import { bindLibc } from '../runtime/libc.ts';

const PROT_READ = 1;
const MAP_SHARED = 1;
const MADV_RANDOM = 1;
const F_GETFD = 1;
const F_SETFD = 2;
const FD_CLOEXEC = 1;

export interface MappingCalls {
  readonly pageBytes: number;
  /** Maps a part of the file for reading. Returns its address, or −1. */
  map(fd: number, offset: number, bytes: number): number;
  unmap(address: number, bytes: number): void;
  /** Fills a byte for each page, whose lowest bit is set if the page is cached. Returns false if the system refuses. */
  askCached(address: number, bytes: number, into: Uint8Array): boolean;
  /** Returns the name of the error if the system refuses every such question, as a filter of system calls may. */
  refusalToTell(): string | undefined;
  copy(into: Uint8Array, address: number, bytes: number): void;
  /** Throws if the system refuses. */
  lock(address: number, bytes: number): void;
  unlock(address: number, bytes: number): void;
  /** True if the descriptor is open, and stays so in a child process. */
  isInherited(fd: number): boolean;
  closeOnExec(fd: number): void;
}

function load(): MappingCalls | undefined {
  return bindLibc((libc) => {
    const mmap = libc.func('intptr_t mmap(intptr_t, size_t, int, int, int, int64_t)');
    const madvise = libc.func('int madvise(intptr_t, size_t, int)');
    const mincore = libc.func('int mincore(intptr_t, size_t, uint8_t *)');
    const mlock = libc.func('int mlock(intptr_t, size_t)');
    const fcntl = libc.func('int fcntl(int, int, int)');
    return {
      pageBytes: libc.func('int getpagesize()')(),
      map(fd, offset, bytes) {
        const address = Number(mmap(0, bytes, PROT_READ, MAP_SHARED, fd, offset));
        if (address !== -1) madvise(address, bytes, MADV_RANDOM);
        return address;
      },
      unmap: libc.func('int munmap(intptr_t, size_t)'),
      askCached: (address, bytes, into) => mincore(address, bytes, into) === 0,
      refusalToTell: () => (mincore(0, 0, new Uint8Array(1)) === 0 ? undefined : libc.errorName()),
      copy: libc.func('void memcpy(uint8_t *, intptr_t, size_t)'),
      lock(address, bytes) {
        if (mlock(address, bytes) !== 0) throw new Error(`mlock: ${libc.errorName()}`);
      },
      unlock: libc.func('int munlock(intptr_t, size_t)'),
      isInherited: (fd) => fcntl(fd, F_GETFD, 0) === 0,
      closeOnExec: (fd) => fcntl(fd, F_SETFD, FD_CLOEXEC),
    };
  });
}

let loaded: MappingCalls | undefined;

/** Returns undefined on systems other than Linux, or without koffi's binary. */
export function mappingCalls(): MappingCalls | undefined {
  loaded ??= load();
  return loaded;
}

/** Returns why this process cannot ask which pages are cached, or undefined if it can. */
export function whyCacheIsUnknown(): string | undefined {
  if (process.platform !== 'linux') return 'only Linux can tell';
  const calls = mappingCalls();
  if (calls === undefined) return 'the package koffi cannot be loaded';
  const refusal = calls.refusalToTell();
  return refusal && `mincore: ${refusal}`;
}
