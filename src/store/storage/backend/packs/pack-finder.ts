/** Finds the pack that a record is in, if it is in one. */
import {
  CHANGES_SPAN,
  PACK_BYTES_MAX,
  PACK_KEY_BYTES,
  PackCursor,
  putPackKey,
  REVISIONS_SPAN,
} from './pack.ts';

/** Calls `isWanted` with the start of each block that may hold the revision. Returns true as soon as a call does. */
export function someBlock(
  main: number,
  sub: number,
  isWanted: (startMain: number, startSub: number) => boolean,
): boolean {
  let last = -1;
  for (let span = 1; span <= REVISIONS_SPAN; span *= 2) {
    const start = main - (main % span);
    if (start === last) continue;
    last = start;
    if (isWanted(start, 0)) return true;
  }
  // The block of changes from the first one on begins where the whole revision does.
  last = 0;
  for (let span = 2; sub > 1 && span <= CHANGES_SPAN; span *= 2) {
    const start = sub - (sub % span);
    if (start === last || start === 0) continue;
    last = start;
    if (isWanted(main, start)) return true;
  }
  return false;
}

export class PackFinder {
  readonly #findPack: (key: Uint8Array) => Uint8Array | undefined;
  readonly #key = new Uint8Array(PACK_KEY_BYTES);
  /** At the record that was found last. */
  readonly cursor = new PackCursor();
  /** Where that one's pack begins. */
  main = 0;
  sub = 0;
  /** The spans of the blocks found last, in revisions and in changes. Other blocks probably have the same. */
  #likelyRevisions = 1;
  #likelyChanges = CHANGES_SPAN;
  /** A copy of that pack, in which a sequential reader finds its next record. */
  readonly #kept = new Uint8Array(PACK_BYTES_MAX);
  #isKept = false;

  constructor(findPack: (key: Uint8Array) => Uint8Array | undefined) {
    this.#findPack = findPack;
  }

  /** The pack found last may have changed. */
  forget(): void {
    this.#isKept = false;
  }

  /** True if a pack has the record. */
  find(main: number, sub: number): boolean {
    if (this.#isKept && this.#isInKept(main, sub)) return true;
    const likelySub = sub - (sub % this.#likelyChanges);
    const likelyMain = likelySub > 0 ? main : main - (main % this.#likelyRevisions);
    return this.#isAt(likelyMain, likelySub, main, sub) || this.#search(main, sub, likelyMain, likelySub);
  }

  /** Searches all candidate positions except the one already tried. */
  #search(main: number, sub: number, triedMain: number, triedSub: number): boolean {
    const isFound = someBlock(main, sub, (startMain, startSub) => {
      return (startMain !== triedMain || startSub !== triedSub) && this.#isAt(startMain, startSub, main, sub);
    });
    if (!isFound) return false;
    if (this.sub === 0) this.#likelyRevisions = nearestSpan(this.#likelyRevisions, main, this.main);
    this.#likelyChanges = nearestSpan(this.#likelyChanges, sub, this.sub);
    return true;
  }

  #isInKept(main: number, sub: number): boolean {
    if (main < this.main || main >= this.main + REVISIONS_SPAN) return false;
    if (this.#goTo(main, sub)) return true;
    this.cursor.rewind();
    return this.#goTo(main, sub);
  }

  /** Looks for the record from the next one on. */
  #goTo(main: number, sub: number): boolean {
    const { cursor } = this;
    while (cursor.next()) if (cursor.main === main && cursor.sub === sub) return true;
    return false;
  }

  #isAt(startMain: number, startSub: number, main: number, sub: number): boolean {
    this.#isKept = false;
    putPackKey(this.#key, 0, startMain, startSub);
    const pack = this.#findPack(this.#key);
    if (pack === undefined) return false;
    this.cursor.reset(pack, startMain);
    if (!this.#goTo(main, sub)) return false;
    // The pack is copied only for sequential reads, because a random reader will not return to it.
    if (startMain >= this.main && startMain - this.main <= 2 * REVISIONS_SPAN) this.#keep(pack);
    this.main = startMain;
    this.sub = startSub;
    return true;
  }

  #keep(pack: Uint8Array): void {
    this.#kept.set(pack);
    this.cursor.moveTo(this.#kept);
    this.#isKept = true;
  }
}

/** The power of two nearest to `span` with which the block of `at` begins at `start`. */
function nearestSpan(span: number, at: number, start: number): number {
  while (at - (at % span) > start) span *= 2;
  while (at - (at % span) < start) span /= 2;
  return span;
}
