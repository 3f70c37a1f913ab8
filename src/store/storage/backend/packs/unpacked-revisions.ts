/**
 * Remembers which recent revisions were written without a pack, so that a compaction can delete their records without first
 * reading each. No record moves into a pack later. What is not remembered is looked up.
 */

/** A group has one bit for each of its revisions. */
const GROUP_REVISIONS = 32;
/** A million revisions take half a megabyte. A younger store has a smaller table. */
const GROUPS_MAX = 32_768;
const GROUPS_MIN = 16;

const NUMBER_LOW = 0;
const NUMBER_HIGH = 1;
const ALONE = 2;
const PACKED = 3;
const FIELDS = 4;

export class UnpackedRevisions {
  #groups = new Uint32Array(GROUPS_MIN * FIELDS);

  /** Revisions come in order, and each with all its records. */
  note(main: number, isPacked: boolean): void {
    const number = Math.floor(main / GROUP_REVISIONS);
    const at = (number % GROUPS_MAX) * FIELDS;
    if (at >= this.#groups.length) this.#grow(at);
    if (!this.#isAt(number, at)) this.#groups.set([number, number / 2 ** 32, 0, 0], at);
    this.#groups[at + (isPacked ? PACKED : ALONE)]! |= 1 << (main % GROUP_REVISIONS);
  }

  /** True only if no record of the revision is in a pack. */
  has(main: number): boolean {
    const number = Math.floor(main / GROUP_REVISIONS);
    const at = (number % GROUPS_MAX) * FIELDS;
    const groups = this.#groups;
    if (at >= groups.length || !this.#isAt(number, at)) return false;
    return (groups[at + ALONE]! & ~groups[at + PACKED]! & (1 << (main % GROUP_REVISIONS))) !== 0;
  }

  #isAt(number: number, at: number): boolean {
    return this.#groups[at + NUMBER_LOW]! + this.#groups[at + NUMBER_HIGH]! * 2 ** 32 === number;
  }

  #grow(at: number): void {
    const grown = new Uint32Array(Math.min(2 * at, GROUPS_MAX * FIELDS));
    grown.set(this.#groups);
    this.#groups = grown;
  }
}
