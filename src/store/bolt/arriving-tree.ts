/**
 * Reads one tree while its pages arrive, without keeping them. That needs the order in which `TreeWriter` writes: leaves by
 * ascending keys, and each branch after its children. It checks all that `BoltFile.check` would, and throws CorruptBoltError.
 */
import {
  compareSlices,
  concatBytes,
  copyOf,
  EMPTY_BYTES,
  readUint16LE,
  readUint32LE,
} from '../../base/stdx/index.ts';
import { CorruptBoltError } from './errors.ts';
import { ELEMENT_BYTES, PAGE_HEADER_BYTES, type PageSpan } from './format.ts';
import { Page, PageElement } from './page.ts';

/** The views stay valid, because they are parts of the bytes that were pushed. */
export type RecordVisitor = (key: Uint8Array, value: Uint8Array) => void;

interface Subtree {
  readonly id: number;
  readonly firstKey: Uint8Array;
}

/** A branch has at most a few hundred children, and a tree a few levels. */
const SUBTREES_MAX = 16_384;

export class ArrivingTree {
  readonly #span: PageSpan;
  readonly #pageBytes: number;
  readonly #visit: RecordVisitor;
  readonly #element = new PageElement();
  /** The subtrees that have no parent yet, in the order of their keys. */
  readonly #subtrees: Subtree[] = [];
  #nextPage: number;
  #lastKey: Uint8Array = EMPTY_BYTES;
  /** The beginning of a page whose end has not arrived, and the length at which more is known of it. */
  #pieces: Uint8Array[] = [];
  #piecesBytes = 0;
  #wantedBytes = 0;

  constructor(span: PageSpan, pageBytes: number, visit: RecordVisitor) {
    this.#span = span;
    this.#pageBytes = pageBytes;
    this.#visit = visit;
    this.#nextPage = span.firstPage;
  }

  /** Takes the next bytes of the tree's pages. They must not change afterwards. */
  push(bytes: Uint8Array): void {
    let rest = bytes;
    while (this.#piecesBytes > 0 && rest.length > 0) {
      const piece = rest.subarray(0, this.#wantedBytes - this.#piecesBytes);
      rest = rest.subarray(piece.length);
      this.#pieces.push(piece);
      this.#piecesBytes += piece.length;
      if (this.#piecesBytes === this.#wantedBytes) this.#readPages(concatBytes(this.#pieces));
    }
    if (rest.length > 0) this.#readPages(rest);
  }

  /** Checks that the pages have formed one tree, whose root is the last of them, and returns that root. */
  finish(): number {
    if (this.#nextPage !== this.#span.endPage) this.#fail('the file is truncated');
    if (this.#subtrees.length !== 1) this.#fail('the pages before it do not form one tree');
    return this.#subtrees[0]!.id;
  }

  #readPages(buf: Uint8Array): void {
    let at = 0;
    for (;;) {
      const left = buf.length - at;
      const pages = left < this.#pageBytes ? 1 : this.#countPages(buf, at);
      if (left > 0 && this.#nextPage + pages > this.#span.endPage) this.#fail('it overflows beyond its tree');
      this.#wantedBytes = pages * this.#pageBytes;
      if (left < this.#wantedBytes) break;
      const id = this.#nextPage;
      const page = new Page({ page: id, pageBytes: this.#pageBytes }, buf, at, at + this.#wantedBytes, id);
      if (page.isLeaf) this.#readLeaf(page, id);
      else this.#readBranch(page, id);
      this.#nextPage += pages;
      at += this.#wantedBytes;
    }
    this.#pieces = [buf.subarray(at)];
    this.#piecesBytes = buf.length - at;
  }

  /**
   * Returns the pages that are known to belong to the page at `at`: first those of its elements, then all. Only a leaf overflows,
   * as far as its last record reaches. A damaged count must not make the reader wait for, and keep, the rest of the file.
   */
  #countPages(buf: Uint8Array, at: number): number {
    const pages = 1 + readUint32LE(buf, at + 12);
    if (pages === 1) return pages;
    const headBytes = PAGE_HEADER_BYTES + readUint16LE(buf, at + 10) * ELEMENT_BYTES;
    const headPages = Math.ceil(headBytes / this.#pageBytes);
    if (buf.length - at < headPages * this.#pageBytes) return headPages;
    const last = at + headBytes - ELEMENT_BYTES;
    const end =
      last + readUint32LE(buf, last + 4) + readUint32LE(buf, last + 8) + readUint32LE(buf, last + 12);
    if (pages !== Math.ceil((end - at) / this.#pageBytes))
      this.#fail('its overflow does not match its records');
    return pages;
  }

  #readLeaf(page: Page, id: number): void {
    const element = this.#element;
    if (page.count === 0) page.fail('it is an empty leaf');
    if (this.#subtrees.length === SUBTREES_MAX) page.fail('too many pages before it have no branch');
    for (let i = 0; i < page.count; i++) {
      page.readElement(i, element);
      if (element.flags !== 0) page.fail('it contains an unexpected nested bucket');
      const key = page.buf.subarray(element.keyStart, element.keyEnd);
      if (this.#compare(page, this.#lastKey) <= 0) page.fail('a key is not in ascending order');
      if (i === 0) this.#subtrees.push({ id, firstKey: copyOf(key) });
      this.#lastKey = key;
      this.#visit(key, page.buf.subarray(element.keyEnd, element.valueEnd));
    }
  }

  /** The children must be adjacent subtrees, and the branch takes their place. */
  #readBranch(page: Page, id: number): void {
    const element = this.#element;
    const subtrees = this.#subtrees;
    page.readElement(0, element);
    const first = subtrees.findLastIndex((subtree) => subtree.id === element.child);
    for (let i = 0; i < page.count; i++) {
      page.readElement(i, element);
      const child = first < 0 ? undefined : subtrees[first + i];
      if (child?.id !== element.child || this.#compare(page, child.firstKey) !== 0)
        page.fail('its children are not the pages before it');
    }
    subtrees.splice(first, page.count, { id, firstKey: subtrees[first]!.firstKey });
  }

  /** Compares the key of the current element with another. */
  #compare({ buf }: Page, other: Uint8Array): number {
    return compareSlices(buf, this.#element.keyStart, this.#element.keyEnd, other, 0, other.length);
  }

  #fail(detail: string): never {
    throw new CorruptBoltError(this.#nextPage, this.#pageBytes, detail);
  }
}
