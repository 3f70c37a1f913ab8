/**
 * A small check of responses: a linearizable one reflects everything acknowledged before its request, and
 * acknowledged writes are not lost. This check is for display; the simulator checks whole histories against a
 * model.
 */
import { Violation } from '../../sim/index.ts';

/** The newest acknowledged change of a key. */
interface Acknowledged {
  readonly revision: number;
  /** Undefined for a deletion. */
  readonly value: string | undefined;
}

/** The acknowledged state when an operation began. */
export interface Floor {
  readonly revision: number;
  readonly key: Acknowledged | undefined;
}

/** A key as a read found it; revision 0: absent. */
export interface ReadResult {
  readonly modRevision: number;
  readonly value?: string | undefined;
  /** The revision of the state that was read. */
  readonly revision: number;
}

export class Consistency {
  readonly #keys = new Map<string, Acknowledged>();
  /** Keys that some deletion was asked for, whether it was answered or not. */
  readonly #deleted = new Set<string>();
  #revision = 0;

  floorOf(key: string): Floor {
    return { revision: this.#revision, key: this.#keys.get(key) };
  }

  noteDeletion(key: string): void {
    this.#deleted.add(key);
  }

  /** A change was acknowledged. The value of a deletion is undefined. */
  changed(key: string, revision: number, value: string | undefined, floor: Floor): void {
    if (revision <= floor.revision) {
      throw new Violation(
        `a change of ${key} was acknowledged at revision ${revision}, after revision ${floor.revision} had been`,
        { rule: 'linearizability' },
      );
    }
    this.#revision = Math.max(this.#revision, revision);
    const before = this.#keys.get(key);
    if (before === undefined || before.revision < revision) this.#keys.set(key, { revision, value });
  }

  /** Anything else was answered. */
  seen(revision: number): void {
    this.#revision = Math.max(this.#revision, revision);
  }

  /** True if a read has missed the key's newest acknowledged change, and its value therefore differs. */
  hasOldValue(key: string, read: ReadResult, { key: known }: Floor): boolean {
    if (known === undefined || read.value === known.value) return false;
    return this.staleness(key, read, { revision: known.revision, key: known }) !== undefined;
  }

  /** Returns why a read is older than what was acknowledged when it began, or undefined if it is not. */
  staleness(key: string, { modRevision, revision }: ReadResult, floor: Floor): string | undefined {
    if (revision < floor.revision) {
      return `a read of ${key} was answered at revision ${revision}; revision ${floor.revision} had been acknowledged before it began`;
    }
    const known = floor.key;
    if (known === undefined || known.value === undefined || modRevision >= known.revision) return undefined;
    if (modRevision === 0 && this.#deleted.has(key)) return undefined;
    return `a read of ${key} found its revision ${modRevision}; revision ${known.revision} had been acknowledged before it began`;
  }
}
