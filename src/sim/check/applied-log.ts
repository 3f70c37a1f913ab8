/**
 * State machine safety (thesis figure 3.2): whatever a member applies at an index, every other one applies
 * there too, across all restarts, and reaches the same revision.
 */
import { type Entry, EntryKind } from '../../raft/index.js';
import { demand } from '../violation.js';
import { digest } from './digest.js';

interface AppliedEntry {
  readonly term: number;
  readonly kind: EntryKind;
  readonly data: number;
  /** The store's revision after the entry. */
  readonly revision: number;
}

export class AppliedLog {
  /** By index. */
  readonly #entries: (AppliedEntry | undefined)[] = [];
  #confChanges = 0;

  /** The highest index that any member has applied. */
  get last(): number {
    return Math.max(0, this.#entries.length - 1);
  }

  get confChanges(): number {
    return this.#confChanges;
  }

  /** The term of an applied entry; undefined if no member has applied it, or it came with a snapshot everywhere. */
  termAt(index: number): number | undefined {
    return this.#entries[index]?.term;
  }

  note(name: string, entry: Entry, revision: number): void {
    const { index, term, kind } = entry;
    const applied: AppliedEntry = { term, kind, data: digest(entry.data), revision };
    const known = this.#entries[index];
    if (known === undefined) {
      this.#entries[index] = applied;
      if (kind !== EntryKind.NORMAL) this.#confChanges++;
      return;
    }
    const isSame =
      known.term === term &&
      known.kind === kind &&
      known.data === applied.data &&
      known.revision === applied.revision;
    demand(
      isSame,
      () =>
        `${name} applied at index ${index} an entry of term ${term} and came to revision ${revision}; another member had one of term ${known.term} and came to ${known.revision}`,
      () => ({ rule: 'state-machine-safety', members: [name], index }),
    );
  }
}
