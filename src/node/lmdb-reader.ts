/**
 * Reads the records of a database file without lmdb, which would make and write its lock file. The structure was looked
 * over before (lmdb-check.ts, which describes the layout): what is read here is within bounds.
 */
import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import type { BackendReader, Table } from '../mvcc/index.js';
import { compareSlices } from '../stdx/index.js';
import { checkLmdbFile } from './lmdb-check.js';
import { FinishedReader } from './lmdb-parts.js';

const PAGE_HEADER_BYTES = 24;
const NODE_HEADER_BYTES = 8;
const NO_PAGE = 0xffffffffffffffffn;
const PAGE_FLAG_LEAF = 2;
const NODE_FLAG_BIG = 1;
/** Of the table's root in its tree record, and in a meta page. */
const TREE_ROOT_AT = 40;
const MAIN_TREE_AT = 96;
const TRANSACTION_AT = 152;
const PAGE_BYTES_AT = 48;
const META_BYTES = 168;
/** Some megabytes: all branches of most databases. */
const PAGES_KEPT = 2048;

type Visit = (key: Uint8Array, value: Uint8Array) => boolean;

interface Page {
  readonly offset: number;
  readonly bytes: Uint8Array;
  readonly view: DataView;
}

interface Node {
  readonly keyStart: number;
  readonly keyEnd: number;
}

export class LmdbFileReader implements BackendReader {
  readonly #fd: number;
  readonly #pageBytes: number;
  readonly #pages = new Map<number, Page>();
  readonly #roots = new Map<string, number>();
  readonly #finished: FinishedReader;
  /** Where in the file the record lies that was visited last. */
  offset = 0;

  /** Throws CorruptBackendError, or the system's error if the file cannot be opened. */
  constructor(path: string) {
    checkLmdbFile(path, 'whole');
    this.#fd = openSync(path, 'r');
    const first = this.#readMeta(0);
    this.#pageBytes = first.getUint32(PAGE_BYTES_AT, true);
    const second = this.#readMeta(this.#pageBytes);
    const isSecond = second.getBigUint64(TRANSACTION_AT, true) > first.getBigUint64(TRANSACTION_AT, true);
    const main = (isSecond ? second : first).getBigUint64(MAIN_TREE_AT + TREE_ROOT_AT, true);
    if (main !== NO_PAGE) {
      this.#visit(Number(main), new Uint8Array(0), undefined, (key, value) => {
        const root = new DataView(value.buffer, value.byteOffset).getBigUint64(TREE_ROOT_AT, true);
        const name = String.fromCharCode(...key).replace(/\0$/, '');
        if (root !== NO_PAGE) this.#roots.set(name, Number(root));
        return true;
      });
    }
    this.#finished = new FinishedReader({
      get: (...args) => this.#get(...args),
      scan: (...args) => this.#scan(...args),
    });
  }

  get sizeBytes(): number {
    return fstatSync(this.#fd).size;
  }

  get(table: Table, key: Uint8Array): Uint8Array | undefined {
    return this.#finished.get(table, key);
  }

  scan(table: Table, from: Uint8Array, to: Uint8Array | undefined, visit: Visit): void {
    this.#finished.scan(table, from, to, visit);
  }

  #get(table: Table, key: Uint8Array): Uint8Array | undefined {
    let found: Uint8Array | undefined;
    this.#scan(table, key, undefined, (at, value) => {
      if (compareSlices(at, 0, at.length, key, 0, key.length) === 0) found = value;
      return false;
    });
    return found;
  }

  #scan(table: Table, from: Uint8Array, to: Uint8Array | undefined, visit: Visit): void {
    const root = this.#roots.get(table);
    if (root !== undefined) this.#visit(root, from, to, visit);
  }

  close(): void {
    closeSync(this.#fd);
  }

  #readMeta(offset: number): DataView {
    const bytes = new Uint8Array(META_BYTES);
    readSync(this.#fd, bytes, 0, META_BYTES, offset);
    return new DataView(bytes.buffer);
  }

  #page(number: number): Page {
    const known = this.#pages.get(number);
    if (known !== undefined) return known;
    const bytes = new Uint8Array(this.#pageBytes);
    const offset = number * this.#pageBytes;
    readSync(this.#fd, bytes, 0, bytes.length, offset);
    const page = { offset, bytes, view: new DataView(bytes.buffer) };
    if (this.#pages.size >= PAGES_KEPT) this.#pages.clear();
    this.#pages.set(number, page);
    return page;
  }

  /** Records of the tree below a page; false when the visitor has had enough, or the end was reached. */
  #visit(number: number, from: Uint8Array, to: Uint8Array | undefined, visit: Visit): boolean {
    const page = this.#page(number);
    const { view, bytes } = page;
    const isLeaf = (view.getUint16(18, true) & PAGE_FLAG_LEAF) !== 0;
    const count = view.getUint16(20, true) / 2;
    for (let i = firstNode(page, count, isLeaf, from); i < count; i++) {
      const { keyStart, keyEnd } = nodeOf(page, i);
      const isBehind =
        to !== undefined &&
        (isLeaf || i > 0) &&
        compareSlices(bytes, keyStart, keyEnd, to, 0, to.length) >= 0;
      if (isBehind) return false;
      if (isLeaf) {
        this.offset = page.offset + keyStart - NODE_HEADER_BYTES;
        if (!visit(bytes.subarray(keyStart, keyEnd), this.#valueOf(page, keyStart, keyEnd))) return false;
      } else {
        const at = keyStart - NODE_HEADER_BYTES;
        const child = view.getUint32(at, true) + view.getUint16(at + 4, true) * 4294967296;
        if (!this.#visit(child, from, to, visit)) return false;
      }
    }
    return true;
  }

  #valueOf({ bytes, view }: Page, keyStart: number, keyEnd: number): Uint8Array {
    const size = view.getUint32(keyStart - NODE_HEADER_BYTES, true);
    const isBig = (view.getUint16(keyStart - 4, true) & NODE_FLAG_BIG) !== 0;
    if (!isBig) return bytes.subarray(keyEnd, keyEnd + size);
    const value = new Uint8Array(size);
    const first = Number(view.getBigUint64(keyEnd, true));
    readSync(this.#fd, value, 0, size, first * this.#pageBytes + PAGE_HEADER_BYTES);
    return value;
  }
}

function nodeOf({ view }: Page, index: number): Node {
  const at = PAGE_HEADER_BYTES + view.getUint16(PAGE_HEADER_BYTES + index * 2, true);
  const keyStart = at + NODE_HEADER_BYTES;
  return { keyStart, keyEnd: keyStart + view.getUint16(at + 6, true) };
}

/** Of a leaf the first node that is not below `from`; of a branch the one below which `from` is. */
function firstNode(page: Page, count: number, isLeaf: boolean, from: Uint8Array): number {
  let low = isLeaf ? 0 : 1;
  let high = count;
  while (low < high) {
    const middle = (low + high) >>> 1;
    const { keyStart, keyEnd } = nodeOf(page, middle);
    const order = compareSlices(page.bytes, keyStart, keyEnd, from, 0, from.length);
    if (order < 0 || (order === 0 && !isLeaf)) low = middle + 1;
    else high = middle;
  }
  return isLeaf ? low : low - 1;
}
