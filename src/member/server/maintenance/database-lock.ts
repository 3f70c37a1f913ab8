/** Keeps the database locked in memory for `--memory-mlock`, while it fits beside everything else that the member holds. */
import { bytesText, type Clock, type LogSink, mebibytesText } from '../../../base/platform/index.ts';
import { attempt, type Loading } from '../../../base/stdx/index.ts';
import type { Backend } from '../../../store/mvcc/index.ts';
import { DATABASE_LOCK_POLL_MS, DATABASE_RELOCK_SHARE } from '../limits.ts';
import type { MemoryBudget } from './memory-budget.ts';
import { Pauses } from './pauses.ts';

export interface DatabaseLockParts {
  readonly backend: Pick<Backend, 'disk' | 'size'>;
  readonly memory: Pick<MemoryBudget, 'plan' | 'usedBytes' | 'lockedBytes'>;
  readonly clock: Clock;
  readonly sink: LogSink;
}

export class DatabaseLock {
  readonly #parts: DatabaseLockParts;
  readonly #pauses: Pauses;
  #state: 'locking' | 'locked' | 'unlocked' = 'locking';
  /** The size at which the system has refused. */
  #refusedBytes = Number.POSITIVE_INFINITY;

  constructor(parts: DatabaseLockParts) {
    this.#parts = parts;
    this.#pauses = new Pauses(parts.clock);
  }

  start(): void {
    void this.#run();
  }

  /** The lock ends when the backend is closed. */
  stop(): void {
    this.#pauses.stop();
  }

  async #run(): Promise<void> {
    while (!this.#pauses.isStopped) await (this.#step() ?? this.#pauses.wait(DATABASE_LOCK_POLL_MS));
  }

  /** Returns what the next step waits for, or undefined if nothing is left to do for now. */
  #step(): Loading {
    const { backend, memory, clock, sink } = this.#parts;
    const bytes = backend.size().allocatedBytes;
    const roomBytes = Math.max(0, memory.plan.dataBytes - memory.usedBytes);
    if (this.#state === 'unlocked') {
      if (bytes > Math.min(roomBytes, this.#refusedBytes) * DATABASE_RELOCK_SHARE) return undefined;
      this.#state = 'locking';
    }
    if (bytes > roomBytes) {
      const reason = `it has ${bytesText(bytes)}, and ${bytesText(roomBytes)} of the memory of ${mebibytesText(memory.plan.memoryBytes)} are left for it`;
      return this.#unlock(reason, 'add memory, or compact and defragment');
    }
    memory.lockedBytes = bytes;
    try {
      let hasLocked = false;
      const loading = attempt(() => {
        hasLocked = backend.disk?.lockMore?.() === true;
      });
      if (loading !== undefined || hasLocked)
        return loading ?? new Promise((resolve) => clock.defer(resolve));
    } catch (error) {
      this.#refusedBytes = bytes;
      const remedy = 'raise the limit of locked memory (ulimit -l), or grant CAP_IPC_LOCK';
      return this.#unlock(`the system refuses (${(error as Error).message})`, remedy);
    }
    if (this.#state !== 'locked')
      sink.log('info', 'locked the database in memory', { size: bytesText(bytes) });
    this.#state = 'locked';
    return undefined;
  }

  #unlock(reason: string, remedy: string): undefined {
    const { backend, memory, sink } = this.#parts;
    backend.disk?.unlock?.();
    memory.lockedBytes = 0;
    this.#state = 'unlocked';
    sink.log('warn', 'the database is not locked in memory', { reason, remedy });
    return undefined;
  }
}
