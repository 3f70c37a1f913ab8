/** Calls of C functions that Node.js does not offer. The package koffi makes them, and is loaded only here. */
import { getSystemErrorName } from 'node:util';
import { loadPackage } from './load-package.ts';

type Koffi = typeof import('koffi');

export interface Libc {
  /** Binds a function of this process by its declaration in C. It throws if there is none. */
  readonly func: ReturnType<Koffi['load']>['func'];
  /** The name of the last call's error, such as `EPERM`. */
  errorName(): string;
  /** For callbacks from C. */
  readonly koffi: Koffi;
}

/** Throws if koffi has no binary for this system. */
export function loadLibc(): Libc {
  const koffi = loadPackage<Koffi>('koffi');
  const program = koffi.load(null);
  return { func: program.func.bind(program), errorName: () => getSystemErrorName(-koffi.errno()), koffi };
}

/** Returns undefined on other systems, without koffi's binary, and if a function is missing, as some are in musl. */
export function bindLibc<T>(
  bind: (libc: Libc) => T,
  systems: readonly NodeJS.Platform[] = ['linux'],
): T | undefined {
  if (!systems.includes(process.platform)) return undefined;
  try {
    return bind(loadLibc());
  } catch {
    return undefined;
  }
}
