/**
 * State machine safety (thesis figure 3.2): whatever a member applies at an index, every other one applies
 * there too, across all restarts, and reaches the same revision. No request is applied twice.
 */
import { type Entry, EntryKind } from '../../../raft/index.ts';
import { demand } from '../violation.ts';
import { digest, identityOf } from './digest.ts';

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
  /** The index of each request, whose data contains its id. */
  readonly #indexes = new Map<number, number>();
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
      else if (entry.data.length > 0) this.#noteRequest(name, entry);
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

  #noteRequest(name: string, { index, data }: Entry): void {
    const identity = identityOf(data);
    const first = this.#indexes.get(identity);
    demand(
      first === undefined,
      () => `${name} applied at index ${index} the request of index ${first} again`,
    );
    this.#indexes.set(identity, index);
  }
}
