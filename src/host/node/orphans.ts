/** Makes this process the parent of its descendants whose own parents have exited, so that it can still find them. */
import { bindLibc } from './runtime/libc.ts';

const PR_SET_CHILD_SUBREAPER = 36;
const WNOHANG = 1;

export interface Adoption {
  /** Removes an adopted child from the process table, if it has ended. Node.js does that only for the children that it has started. */
  reap(pid: number): void;
}

/** Undefined on systems other than Linux, or without koffi's binary. */
export function adoptOrphans(): Adoption | undefined {
  return bindLibc((libc) => {
    const waitpid = libc.func('int waitpid(int, void *, int)');
    libc.func('int prctl(int, ulong, ulong, ulong, ulong)')(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0);
    return { reap: (pid) => void waitpid(pid, null, WNOHANG) };
  });
}
