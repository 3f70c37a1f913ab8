/**
 * Checks a database file before lmdb maps it. lmdb trusts its file: a wrong page number or a file cut short
 * crashes the process (SIGSEGV, SIGBUS) at the first read that meets it. This reader walks the trees from the
 * newest meta page, level by level so that the file is read in ascending order, and checks what keeps lmdb
 * within bounds: page numbers, page kinds, node offsets, key order within and between pages, and that no page
 * is used twice or free and used at once. Values have checksums of their own (`storage/backend/integrity`).
 */
import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { compareBytes, compareSlices, DamageError } from '../../../base/stdx/index.ts';
import {
  FREE_TREE_AT,
  KEY_BYTES_AT,
  LAST_PAGE_AT,
  MAIN_TREE_AT,
  META_BYTES,
  NODE_FLAGS_AT,
  NODE_HEADER_BYTES,
  NodeFlag,
  OFFSETS_BYTES_AT,
  PAGE_BYTES_AT,
  PAGE_FLAGS_AT,
  PAGE_HEADER_BYTES,
  PageFlag,
  TRANSACTION_AT,
  TREE_BYTES,
  TREE_DEPTH_AT,
  TREE_ROOT_AT,
} from './layout.ts';

/** A database file whose structure is damaged. */
export class CorruptBackendError extends DamageError {
  override readonly name = 'CorruptBackendError';
  readonly file: string;
  /** Byte offset of the page concerned. */
  readonly offset: number;
  readonly reason: string;

  constructor(file: string, offset: number, reason: string) {
    super('database', `database is damaged: ${file}, offset ${offset}: ${reason}`);
    this.file = file;
    this.offset = offset;
    this.reason = reason;
  }
}

/**
 * Files up to this size are checked in full. In larger ones only the branches are, which still reveals
 * truncation.
 */
const FULL_CHECK_BYTES_MAX = 1024 * 1024 * 1024;
/** Maximum number of consecutive pages per read. */
const READ_PAGES_MAX = 256;

const META_PAGES = 2;
/** Free pages at the end may never have been written, but a transaction has far fewer of them than this. */
const UNWRITTEN_PAGES_MAX = 2 ** 24;
const MAGIC = 0xbeefc0de;
const DATA_VERSION = 2;
/** The four kinds of page that are written, and two more that only tables with duplicates have. */
const KIND_BITS = 0x6f;
const NO_PAGE = 0xffffffffffffffffn;

interface Tree {
  readonly name: string;
  readonly root: number | undefined;
  readonly depth: number;
  readonly integerKeys: boolean;
}

/** A page, with the range of keys that its parent assigns to it. */
interface Child {
  readonly page: number;
  readonly from: Uint8Array | undefined;
  readonly to: Uint8Array | undefined;
}

interface Meta {
  readonly pageBytes: number;
  readonly free: Tree;
  readonly main: Tree;
  readonly lastPage: number;
  readonly transaction: bigint;
}

/** How much of a large file is checked: all of it, or only enough to keep startup fast. */
export type CheckDepth = 'whole' | 'quick';

/** The used bytes of the two meta pages, by their offsets. */
export type MetaPages = ReadonlyMap<number, Uint8Array>;

/** Throws {@link CorruptBackendError} if the file at `path` cannot be a sound database. */
export function checkLmdbFile(path: string, depth: CheckDepth = 'quick'): MetaPages {
  const fd = openSync(path, 'r');
  try {
    return new FileCheck(path, fd, depth).run();
  } finally {
    closeSync(fd);
  }
}

class FileCheck {
  readonly #path: string;
  readonly #fd: number;
  readonly #depth: CheckDepth;
  readonly #fileBytes: number;
  #pageBytes = 4096;
  #lastPage = 0;
  #transaction = 0n;
  #full = true;
  /** One bit a page: reached from a root, or listed as free. */
  #seen = new Uint8Array(0);
  readonly #trees: Tree[] = [];
  readonly #metaPages = new Map<number, Uint8Array>();

  constructor(path: string, fd: number, depth: CheckDepth) {
    this.#path = path;
    this.#fd = fd;
    this.#depth = depth;
    this.#fileBytes = fstatSync(fd).size;
  }

  run(): MetaPages {
    const meta = this.#newestMeta();
    this.#pageBytes = meta.pageBytes;
    this.#lastPage = meta.lastPage;
    this.#transaction = meta.transaction;
    this.#full = this.#depth === 'whole' || this.#fileBytes <= FULL_CHECK_BYTES_MAX;
    this.#seen = new Uint8Array((meta.lastPage >> 3) + 1);
    this.#trees.push(meta.free, meta.main);
    // Leaves of the main tree name further trees.
    for (let i = 0; i < this.#trees.length; i++) this.#walk(this.#trees[i]!);
    return this.#metaPages;
  }

  #fail(page: number, reason: string): never {
    throw new CorruptBackendError(this.#path, page * this.#pageBytes, reason);
  }

  #newestMeta(): Meta {
    const first = this.#readMeta(0);
    this.#pageBytes = first.pageBytes;
    const second = this.#readMeta(1);
    if (second.pageBytes !== first.pageBytes) this.#fail(1, 'the meta pages disagree on the page size');
    return second.transaction > first.transaction ? second : first;
  }

  #readMeta(page: number): Meta {
    const bytes = new Uint8Array(META_BYTES);
    if (readSync(this.#fd, bytes, 0, META_BYTES, page * this.#pageBytes) < META_BYTES) {
      this.#fail(page, `the file ends within its first pages (${this.#fileBytes} bytes)`);
    }
    this.#metaPages.set(page * this.#pageBytes, bytes);
    const view = new DataView(bytes.buffer);
    if ((view.getUint16(18, true) & PageFlag.META) === 0) this.#fail(page, 'not a meta page');
    if (view.getUint32(24, true) !== MAGIC) this.#fail(page, 'not an lmdb file');
    const version = view.getUint32(28, true);
    if (version !== DATA_VERSION) this.#fail(page, `lmdb data version ${version}, expected ${DATA_VERSION}`);
    const pageBytes = view.getUint32(PAGE_BYTES_AT, true);
    if (pageBytes < 256 || pageBytes > 65536 || (pageBytes & (pageBytes - 1)) !== 0) {
      this.#fail(page, `impossible page size ${pageBytes}`);
    }
    const lastPage = this.#number(view, LAST_PAGE_AT, page);
    if (lastPage < META_PAGES - 1 || lastPage > this.#fileBytes / pageBytes + UNWRITTEN_PAGES_MAX)
      this.#fail(page, `impossible last page ${lastPage}`);
    const free = this.#readTree(view, FREE_TREE_AT, 'free list', page);
    return {
      pageBytes,
      free,
      main: this.#readTree(view, MAIN_TREE_AT, 'main', page),
      lastPage,
      transaction: view.getBigUint64(TRANSACTION_AT, true),
    };
  }

  #readTree(view: DataView, at: number, name: string, page: number): Tree {
    const root = view.getBigUint64(at + TREE_ROOT_AT, true);
    return {
      name,
      root: root === NO_PAGE ? undefined : this.#number(view, at + TREE_ROOT_AT, page),
      depth: view.getUint16(at + TREE_DEPTH_AT, true),
      integerKeys: (view.getUint16(at + 4, true) & 8) !== 0,
    };
  }

  #number(view: DataView, at: number, page: number): number {
    const value = view.getBigUint64(at, true);
    if (value > BigInt(Number.MAX_SAFE_INTEGER)) this.#fail(page, `impossible page number ${value}`);
    return Number(value);
  }

  #walk(tree: Tree): void {
    if (tree.root === undefined) return;
    let level: Child[] = [{ page: tree.root, from: undefined, to: undefined }];
    for (let depth = 1; level.length > 0; depth++) {
      if (depth > tree.depth)
        this.#fail(level[0]!.page, `tree '${tree.name}' is deeper than its ${tree.depth} levels`);
      const isLeaf = depth === tree.depth;
      for (const { page } of level) this.#claim(page, `tree '${tree.name}'`);
      if (isLeaf && !this.#full && tree.name !== 'main') return;
      level.sort((a, b) => a.page - b.page);
      level = this.#readLevel(tree, level, isLeaf);
    }
  }

  /** Marks a page as used for one purpose. */
  #claim(page: number, purpose: string): void {
    if (page < META_PAGES || page > this.#lastPage)
      this.#fail(0, `${purpose} refers to page ${page} of ${this.#lastPage}`);
    const bit = 1 << (page & 7);
    if ((this.#seen[page >> 3]! & bit) !== 0)
      this.#fail(page, `${purpose} refers to a page that is used elsewhere`);
    this.#seen[page >> 3]! |= bit;
  }

  /** Reads pages in ascending order, neighbours together. Returns the pages below. */
  #readLevel(tree: Tree, pages: readonly Child[], isLeaf: boolean): Child[] {
    const below: Child[] = [];
    const buffer = new Uint8Array(READ_PAGES_MAX * this.#pageBytes);
    const view = new DataView(buffer.buffer);
    for (let i = 0; i < pages.length;) {
      const first = pages[i]!.page;
      let count = 1;
      while (count < READ_PAGES_MAX && pages[i + count]?.page === first + count) count++;
      const wanted = count * this.#pageBytes;
      const read = readSync(this.#fd, buffer, 0, wanted, first * this.#pageBytes);
      if (read < wanted) this.#fail(first + Math.floor(read / this.#pageBytes), 'the file was cut short');
      for (let n = 0; n < count; n++) {
        const nodes = this.#checkPage(tree, first + n, view, n * this.#pageBytes, isLeaf);
        this.#checkBounds(tree, pages[i + n]!, view, nodes.slice(isLeaf ? 0 : 1));
        if (!isLeaf) below.push(...this.#childrenOf(pages[i + n]!, view, nodes));
      }
      i += count;
    }
    return below;
  }

  /** A search would miss a key that lies outside the range that the branch above gives to its page. */
  #checkBounds(tree: Tree, { page, from, to }: Child, view: DataView, nodes: readonly number[]): void {
    if (tree.name === 'free list' || tree.integerKeys) return;
    const isBelow = from !== undefined && compareBytes(keyAt(view, nodes[0]!), from) < 0;
    const isAbove = to !== undefined && compareBytes(keyAt(view, nodes.at(-1)!), to) >= 0;
    if (isBelow || isAbove)
      this.#fail(page, 'the keys of the page are outside the range that its branch names');
  }

  #childrenOf({ from, to }: Child, view: DataView, nodes: readonly number[]): Child[] {
    const bounds = [from, ...nodes.slice(1).map((at) => keyAt(view, at).slice()), to];
    return nodes.map((at, i) => ({ page: this.#childOf(view, at), from: bounds[i], to: bounds[i + 1] }));
  }

  /** Returns the positions of the page's nodes. */
  #checkPage(tree: Tree, page: number, view: DataView, base: number, isLeaf: boolean): number[] {
    this.#checkHeader(page, view, base);
    const kind = view.getUint16(base + PAGE_FLAGS_AT, true) & KIND_BITS;
    if (kind !== (isLeaf ? PageFlag.LEAF : PageFlag.BRANCH)) {
      this.#fail(page, `page of kind ${kind} where tree '${tree.name}' has a ${isLeaf ? 'leaf' : 'branch'}`);
    }
    const lower = view.getUint16(base + OFFSETS_BYTES_AT, true);
    const upper = view.getUint16(base + 22, true);
    const room = this.#pageBytes - PAGE_HEADER_BYTES;
    if (lower > upper || upper > room || lower % 2 !== 0)
      this.#fail(page, 'the bounds of the free space are invalid');
    const nodes = lower / 2;
    if (nodes < (isLeaf ? 1 : 2)) this.#fail(page, `a page with ${nodes} nodes`);
    const positions: number[] = [];
    for (let i = 0; i < nodes; i++) {
      const node = view.getUint16(base + PAGE_HEADER_BYTES + i * 2, true);
      if (node < upper || node + NODE_HEADER_BYTES > room) this.#fail(page, `node ${i} is out of bounds`);
      const at = base + PAGE_HEADER_BYTES + node;
      const keyBytes = view.getUint16(at + KEY_BYTES_AT, true);
      const end = node + NODE_HEADER_BYTES + keyBytes;
      if (end > room) this.#fail(page, `key ${i} is out of bounds`);
      if (isLeaf) this.#checkLeafNode(tree, page, view, at, room - end);
      // A branch's first key stands for minus infinity.
      if (i > (isLeaf ? 0 : 1)) this.#checkOrder(tree, page, view, positions[i - 1]!, at);
      positions.push(at);
    }
    return positions;
  }

  /** lmdb would take a page of a future transaction for its own copy, and write into its read-only map. */
  #checkHeader(page: number, view: DataView, base: number): void {
    if (this.#number(view, base, page) !== page) this.#fail(page, 'the page has the wrong page number');
    if (view.getBigUint64(base + 8, true) > this.#transaction)
      this.#fail(page, 'the page is newer than the database');
  }

  #childOf(view: DataView, at: number): number {
    return view.getUint32(at, true) + view.getUint16(at + NODE_FLAGS_AT, true) * 4294967296;
  }

  #checkOrder(tree: Tree, page: number, view: DataView, left: number, right: number): void {
    let order: number;
    if (tree.name === 'free list' || tree.integerKeys) {
      const a = view.getBigUint64(left + NODE_HEADER_BYTES, true);
      const b = view.getBigUint64(right + NODE_HEADER_BYTES, true);
      order = a < b ? -1 : 1;
    } else {
      const bytes = new Uint8Array(view.buffer);
      const leftKey = left + NODE_HEADER_BYTES;
      const rightKey = right + NODE_HEADER_BYTES;
      const leftEnd = leftKey + view.getUint16(left + KEY_BYTES_AT, true);
      const rightEnd = rightKey + view.getUint16(right + KEY_BYTES_AT, true);
      order = compareSlices(bytes, leftKey, leftEnd, bytes, rightKey, rightEnd);
    }
    if (order >= 0) this.#fail(page, 'keys are out of order');
  }

  #checkLeafNode(tree: Tree, page: number, view: DataView, at: number, room: number): void {
    const size = view.getUint32(at, true);
    const flags = view.getUint16(at + NODE_FLAGS_AT, true);
    const keyBytes = view.getUint16(at + KEY_BYTES_AT, true);
    const value = at + NODE_HEADER_BYTES + keyBytes;
    if ((flags & NodeFlag.DUPLICATES) !== 0)
      this.#fail(page, 'a node with duplicates, which are never written');
    if ((flags & NodeFlag.BIG) !== 0) {
      if (room < 24) this.#fail(page, 'a reference to overflow pages is out of bounds');
      this.#checkOverflow(tree, page, view, value, size);
      return;
    }
    if (size > room) this.#fail(page, 'a value is out of bounds');
    if ((flags & NodeFlag.TREE) !== 0) {
      if (tree.name !== 'main' || size !== TREE_BYTES)
        this.#fail(page, 'a tree where there should be a value');
      const name = String.fromCharCode(...new Uint8Array(view.buffer, at + NODE_HEADER_BYTES, keyBytes));
      this.#trees.push(this.#readTree(view, value, name, page));
    }
    if (tree.name === 'free list') this.#checkFreeList(page, view, value, size);
  }

  #checkOverflow(tree: Tree, page: number, view: DataView, value: number, size: number): void {
    const first = this.#number(view, value, page);
    const pages = this.#number(view, value + 16, page);
    // There may be more pages than needed, if a shorter value replaced a longer one.
    if (pages < Math.ceil((size + PAGE_HEADER_BYTES) / this.#pageBytes)) {
      this.#fail(page, `a value of ${size} bytes on ${pages} overflow pages`);
    }
    if (pages > this.#lastPage) this.#fail(page, `a value on ${pages} overflow pages`);
    for (let i = 0; i < pages; i++) this.#claim(first + i, `a value of tree '${tree.name}'`);
    const header = new Uint8Array(tree.name === 'free list' ? PAGE_HEADER_BYTES + size : PAGE_HEADER_BYTES);
    const read = readSync(this.#fd, header, 0, header.length, first * this.#pageBytes);
    if (read < header.length || (first + pages) * this.#pageBytes > this.#fileBytes) {
      this.#fail(first, 'the file was cut short');
    }
    const headerView = new DataView(header.buffer);
    this.#checkHeader(first, headerView, 0);
    if ((headerView.getUint16(18, true) & KIND_BITS) !== PageFlag.OVERFLOW)
      this.#fail(first, 'not an overflow page');
    if (headerView.getUint32(20, true) !== pages) this.#fail(first, 'the number of overflow pages differs');
    if (tree.name === 'free list') this.#checkFreeList(page, headerView, PAGE_HEADER_BYTES, size);
  }

  /**
   * A record of the free list: how many words follow, then page numbers. A negative word is the length of the run of
   * pages that begins at the next word; a zero is an empty place.
   */
  #checkFreeList(page: number, view: DataView, value: number, size: number): void {
    if (size < 8) this.#fail(page, 'a record of the free list is too short');
    const words = this.#number(view, value, page);
    if (words * 8 + 8 > size) this.#fail(page, 'a record of the free list is too short for its pages');
    for (let i = 1; i <= words; i++) {
      let run = 1;
      const word = view.getBigInt64(value + i * 8, true);
      if (word === 0n) continue;
      if (word < 0n) {
        run = Number(-word);
        if (++i > words || run > this.#lastPage) this.#fail(page, 'a run in the free list is out of bounds');
      }
      const first = this.#number(view, value + i * 8, page);
      for (let n = 0; n < run; n++) this.#claim(first + n, 'the free list');
    }
  }
}

function keyAt(view: DataView, node: number): Uint8Array {
  return new Uint8Array(view.buffer, node + NODE_HEADER_BYTES, view.getUint16(node + KEY_BYTES_AT, true));
}

/** True if `bytes`, the first 28 or more of a file, are those of an lmdb file. */
export function isLmdbFileStart(bytes: Uint8Array): boolean {
  return new DataView(bytes.buffer, bytes.byteOffset).getUint32(24, true) === MAGIC;
}
