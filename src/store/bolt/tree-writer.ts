/** Writes one tree's pages as its records come. */
import { copyBytes, putUint32LE } from '../../base/stdx/index.ts';
import type { BoltLayout } from './bolt-layout.ts';
import { ELEMENT_BYTES, PAGE_HEADER_BYTES, PageFlag, putPageHeader, putUint64 } from './format.ts';
import { type Child, type PageListener, TreeLayout } from './tree-layout.ts';

/** Takes pages. The view is valid during the call. */
export type PageSink = (pages: Uint8Array) => void;

export class TreeWriter implements PageListener {
  readonly layout: TreeLayout;
  readonly #pageBytes: number;
  readonly #elementFlags: number;
  readonly #sink: PageSink;
  /**
   * The current leaf's records start one page into the buffer. Their elements are put before them once the
   * count is known, and the records are moved if that page is too small for them.
   */
  #buf: Uint8Array;
  #end: number;
  #count = 0;
  /** The key length and value length of each record. */
  readonly #lengths: number[] = [];

  constructor({ pageBytes }: BoltLayout, firstPage: number, elementFlags: number, sink: PageSink) {
    this.layout = new TreeLayout(pageBytes, firstPage, this);
    this.#pageBytes = pageBytes;
    this.#elementFlags = elementFlags;
    this.#sink = sink;
    this.#buf = new Uint8Array(3 * pageBytes);
    this.#end = pageBytes;
  }

  add(key: Uint8Array, value: Uint8Array): void {
    this.layout.add(key, value.length);
    const at = this.#end;
    this.#end += key.length + value.length;
    const neededBytes = this.#end + (this.#count + 1) * ELEMENT_BYTES + this.#pageBytes;
    if (neededBytes > this.#buf.length) {
      const grown = new Uint8Array(neededBytes + at);
      grown.set(this.#buf.subarray(0, at));
      this.#buf = grown;
    }
    copyBytes(this.#buf, at, key, 0, key.length);
    this.#buf.set(value, at + key.length);
    this.#lengths[2 * this.#count] = key.length;
    this.#lengths[2 * this.#count++ + 1] = value.length;
  }

  onLeaf(id: number, run: number): void {
    const buf = this.#buf;
    const count = this.#count;
    let at = Math.max(this.#pageBytes, PAGE_HEADER_BYTES + count * ELEMENT_BYTES);
    if (at > this.#pageBytes) buf.copyWithin(at, this.#pageBytes, this.#end);
    let element = at - count * ELEMENT_BYTES;
    const start = element - PAGE_HEADER_BYTES;
    const end = start + run * this.#pageBytes;
    putPageHeader(buf, start, id, PageFlag.LEAF, count, run - 1);
    for (let i = 0; i < count; i++, element += ELEMENT_BYTES) {
      const keyBytes = this.#lengths[2 * i]!;
      const valueBytes = this.#lengths[2 * i + 1]!;
      putUint32LE(buf, element, this.#elementFlags);
      putUint32LE(buf, element + 4, at - element);
      putUint32LE(buf, element + 8, keyBytes);
      putUint32LE(buf, element + 12, valueBytes);
      at += keyBytes + valueBytes;
    }
    buf.fill(0, at, end);
    this.#count = 0;
    this.#end = this.#pageBytes;
    this.#sink(buf.subarray(start, end));
  }

  onBranch(id: number, run: number, children: readonly Child[]): void {
    const buf = new Uint8Array(run * this.#pageBytes);
    putPageHeader(buf, 0, id, PageFlag.BRANCH, children.length, run - 1);
    let element = PAGE_HEADER_BYTES;
    let at = element + children.length * ELEMENT_BYTES;
    for (const child of children) {
      putUint32LE(buf, element, at - element);
      putUint32LE(buf, element + 4, child.key.length);
      putUint64(buf, element + 8, child.id);
      copyBytes(buf, at, child.key, 0, child.key.length);
      element += ELEMENT_BYTES;
      at += child.key.length;
    }
    this.#sink(buf);
  }
}
