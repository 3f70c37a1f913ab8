/**
 * Remembers which user's request made each recent revision. The table is local and in memory, and is no part of the
 * state. Consecutive revisions of one user share a row, so applying an entry usually costs one comparison of names.
 */
import { compareSlices, copyOf, decodeLossless, EMPTY_BYTES, partitionPoint } from '../../base/stdx/index.ts';
import type { ReplicatedRequestView } from '../../rpc/wire/index.ts';

/** At this many rows the older half is dropped. A row takes 16 bytes, and its name if that is not shared. */
const ROWS_MAX = 65_536;
const SHARED_NAMES_MAX = 1024;
/** A longer name counts as unknown. */
const NAME_BYTES_MAX = 128;

type Author = Pick<ReplicatedRequestView, 'buf' | 'usernameStart' | 'usernameEnd'>;

const NOBODY: Author = { buf: EMPTY_BYTES, usernameStart: 0, usernameEnd: 0 };

export class RevisionAuthors {
  /** The first revision of each row, and its user. Both get their full size at the first row, and never grow. */
  #firsts = new Float64Array(0);
  #users: string[] = [];
  #rows = 0;
  readonly #shared = new Map<string, string>();
  #lastName = EMPTY_BYTES;
  #revision = 0;

  /** Notes that the store is at this revision for a reason other than an entry, such as a snapshot. */
  restart(revision: number): void {
    [this.#rows, this.#lastName, this.#revision] = [0, EMPTY_BYTES, revision];
  }

  /** Notes the store's revision after a request. Without an author, its user is unknown. */
  note(revision: number, author: Author = NOBODY): void {
    if (revision === this.#revision) return;
    const first = this.#revision + 1;
    this.#revision = revision;
    if (author === NOBODY && this.#lastName.length === 0) return;
    const isKnown = author.usernameEnd - author.usernameStart <= NAME_BYTES_MAX;
    const { buf, usernameStart: start, usernameEnd: end } = isKnown ? author : NOBODY;
    if (compareSlices(this.#lastName, 0, this.#lastName.length, buf, start, end) === 0) return;
    this.#lastName = copyOf(buf, start, end);
    const name = decodeLossless(this.#lastName);
    if (this.#shared.size === SHARED_NAMES_MAX) this.#shared.clear();
    if (!this.#shared.has(name)) this.#shared.set(name, name);
    if (this.#rows === this.#firsts.length) this.#makeRoom();
    this.#firsts[this.#rows] = first;
    this.#users[this.#rows++] = this.#shared.get(name)!;
  }

  /** Empty if it is not known. */
  userOf(revision: number): string {
    if (revision > this.#revision) return '';
    const firsts = this.#firsts.subarray(0, this.#rows);
    return this.#users[partitionPoint(firsts, (first) => first <= revision) - 1] ?? '';
  }

  #makeRoom(): void {
    if (this.#rows === 0) {
      this.#firsts = new Float64Array(ROWS_MAX);
      this.#users = new Array<string>(ROWS_MAX).fill('');
      return;
    }
    this.#rows = ROWS_MAX / 2;
    this.#firsts.copyWithin(0, this.#rows);
    // On a plain array, `copyWithin` would take several milliseconds.
    for (let row = 0; row < this.#rows; row++) this.#users[row] = this.#users[this.#rows + row]!;
  }
}
