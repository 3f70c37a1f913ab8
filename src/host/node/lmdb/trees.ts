/**
 * Walks trees of a database file without lmdb (layout.ts describes the layout). The library needs a call into
 * C, a copy and several objects for each record; here leaves that follow one another in the file are read at
 * once, and their records visited in place. The pages of a tree must not change meanwhile: its member has
 * stopped, or a read transaction keeps them.
 */
import { fstatSync, readSync } from 'node:fs';
import {
  compareSlices,
  EMPTY_BYTES,
  giveBlockBack,
  readUint16LE,
  readUint32LE,
  readUint64LE,
  successorOf,
  takeBlockFor,
} from '../../../base/stdx/index.js';
import { CorruptBackendError } from './check.js';
import {
  KEY_BYTES_AT,
  NODE_FLAGS_AT,
  NODE_HEADER_BYTES,
  NodeFlag,
  OFFSETS_BYTES_AT,
  PAGE_FLAGS_AT,
  PAGE_HEADER_BYTES,
  PageFlag,
  TREE_DEPTH_AT,
  TREE_ROOT_AT,
} from './layout.js';

/** Two megabytes, enough for the branches of a database of a few hundred megabytes. */
const BRANCHES_KEPT = 512;
/** Leaves that are read together stay in the CPU cache until they are used. */
const RUN_BYTES_MAX = 128 * 1024;
/** Branches, and few long values, lie between leaves that were written in order. */
const GAP_PAGES_MAX = 2;
/** Keys up to this length are copied, which is cheaper than a view. */
const COPIED_KEY_BYTES_MAX = 32;

type Visit = (key: Uint8Array, value: Uint8Array) => boolean;

export interface LmdbTree {
  readonly root: number;
  /** 0 if it is empty. */
  readonly depth: number;
}

interface Scan {
  readonly from: Uint8Array;
  readonly to: Uint8Array | undefined;
  readonly visit: Visit;
  readonly readBytesMax: number;
  readonly memory: ScanMemory;
}

/** The buffers that back the views of one scan. */
class ScanMemory {
  leaves = EMPTY_BYTES;
  /** The pages that `leaves` holds. */
  firstPage = 0;
  pageCount = 0;
  value = EMPTY_BYTES;
  /** By length. */
  readonly keys: Uint8Array[] = [];

  /** What was read into a buffer is valid only until the next read, so it is free when a larger one is needed. */
  replace(buffer: Uint8Array, bytes: number): Uint8Array {
    giveBlockBack(buffer);
    return takeBlockFor(bytes);
  }
}

/**
 * Reads the tree record at `at`. The main tree has one per table, and a meta page has one for the main tree.
 */
export function treeAt(record: Uint8Array, at = 0): LmdbTree {
  return { root: readUint64LE(record, at + TREE_ROOT_AT), depth: readUint16LE(record, at + TREE_DEPTH_AT) };
}

export class LmdbTrees {
  readonly #fd: number;
  readonly #pageBytes: number;
  readonly #path: string;
  readonly #branches = new Map<number, Uint8Array>();
  /** Undefined while a scan is using it, since a visitor may start another scan. */
  #memory: ScanMemory | undefined;
  /** The file offset of the last visited record. */
  offset = 0;

  constructor(fd: number, pageBytes: number, path: string) {
    this.#fd = fd;
    this.#pageBytes = pageBytes;
    this.#path = path;
  }

  /** Ends the life of all values that were read. A scan that is in progress keeps its memory. */
  close(): void {
    if (this.#memory === undefined) return;
    for (const block of [this.#memory.leaves, this.#memory.value]) giveBlockBack(block);
    this.#memory = undefined;
  }

  /** As a backend's get. */
  get(tree: LmdbTree, key: Uint8Array): Uint8Array | undefined {
    let found: Uint8Array | undefined;
    this.scan(tree, key, successorOf(key), (_, value) => {
      found = value;
      return false;
    });
    return found;
  }

  /**
   * As a backend's scan. Values of more than `readBytesMax` bytes may have any content.
   * @throws CorruptBackendError
   */
  scan(
    tree: LmdbTree,
    from: Uint8Array,
    to: Uint8Array | undefined,
    visit: Visit,
    readBytesMax = Number.POSITIVE_INFINITY,
  ): void {
    if (tree.depth === 0) return;
    const memory = this.#memory ?? new ScanMemory();
    this.#memory = undefined;
    const scan = { from, to, visit, readBytesMax, memory };
    if (tree.depth > 1) {
      this.#visitBranch(scan, tree.root, tree.depth);
    } else {
      if (!holds(memory, tree.root)) this.#readLeaves(memory, tree.root, 1);
      this.#visitLeaf(scan, tree.root, true);
    }
    this.#memory = memory;
  }

  /** False when the visitor has had enough, or the end was reached. Only the first page of a level has keys before `from`. */
  #visitBranch(scan: Scan, number: number, depth: number, isFirst = true): boolean {
    const page = this.#branch(number);
    const count = this.#countOf(page, 0, number, PageFlag.BRANCH);
    const first = isFirst ? firstNodeAbove(page, 0, count, scan.from) - 1 : 0;
    for (let i = first; i < count; i++) {
      const child = childOf(page, i);
      const mayBeBefore = isFirst && i === first;
      if (depth > 2) {
        if (!this.#visitBranch(scan, child, depth - 1, mayBeBefore)) return false;
        continue;
      }
      if (!holds(scan.memory, child)) this.#readRun(scan.memory, page, i, count);
      if (!this.#visitLeaf(scan, child, mayBeBefore)) return false;
    }
    return true;
  }

  #visitLeaf(scan: Scan, number: number, mayBeBefore: boolean): boolean {
    const { memory, to } = scan;
    const buf = memory.leaves;
    const page = (number - memory.firstPage) * this.#pageBytes;
    const pageEnd = page + this.#pageBytes;
    const count = this.#countOf(buf, page, number, PageFlag.LEAF);
    for (let i = mayBeBefore ? firstNodeFrom(buf, page, count, scan.from) : 0; i < count; i++) {
      const node = nodeOf(buf, page, i);
      const keyStart = node + NODE_HEADER_BYTES;
      const keyEnd = keyStart + readUint16LE(buf, node + KEY_BYTES_AT);
      const size = readUint32LE(buf, node);
      const isBig = (buf[node + NODE_FLAGS_AT]! & NodeFlag.BIG) !== 0;
      if (keyEnd + (isBig ? 8 : size) > pageEnd) this.#fail(number, 'a record ends outside its page');
      if (to !== undefined && compareSlices(buf, keyStart, keyEnd, to, 0, to.length) >= 0) return false;
      this.offset = memory.firstPage * this.#pageBytes + node;
      const value = isBig
        ? this.#bigValue(scan, readUint64LE(buf, keyEnd), size)
        : buf.subarray(keyEnd, keyEnd + size);
      if (!scan.visit(keyOf(memory, keyStart, keyEnd), value)) return false;
    }
    return true;
  }

  #bigValue({ memory, readBytesMax }: Scan, firstPage: number, size: number): Uint8Array {
    if (memory.value.length < size) {
      if (size >= 2 ** 31 || size > fstatSync(this.#fd).size)
        this.#fail(firstPage, `a value claims to have ${size} bytes`);
      memory.value = memory.replace(memory.value, Math.ceil(size * 1.25));
    }
    if (size <= readBytesMax) this.#read(memory.value, size, firstPage, PAGE_HEADER_BYTES);
    return memory.value.subarray(0, size);
  }

  #branch(number: number): Uint8Array {
    const known = this.#branches.get(number);
    if (known !== undefined) return known;
    const page = new Uint8Array(this.#pageBytes);
    this.#read(page, page.length, number, 0);
    if (this.#branches.size >= BRANCHES_KEPT) this.#branches.clear();
    this.#branches.set(number, page);
    return page;
  }

  /**
   * Reads child `index` of a branch, and later children that follow it in the file. The run grows while reads
   * are sequential.
   */
  #readRun(memory: ScanMemory, branch: Uint8Array, index: number, count: number): void {
    const first = childOf(branch, index);
    const isInOrder = follows(memory.firstPage + memory.pageCount - 1, first);
    const pagesMax = isInOrder ? Math.min(2 * memory.pageCount, RUN_BYTES_MAX / this.#pageBytes) : 1;
    let last = first;
    for (let i = index + 1; i < count; i++) {
      const next = childOf(branch, i);
      if (!follows(last, next) || next - first >= pagesMax) break;
      last = next;
    }
    this.#readLeaves(memory, first, last + 1 - first);
  }

  #readLeaves(memory: ScanMemory, first: number, count: number): void {
    const bytes = count * this.#pageBytes;
    if (memory.leaves.length < bytes)
      memory.leaves = memory.replace(memory.leaves, count > 1 ? RUN_BYTES_MAX : bytes);
    this.#read(memory.leaves, bytes, first, 0);
    memory.firstPage = first;
    memory.pageCount = count;
  }

  #read(into: Uint8Array, bytes: number, page: number, skipped: number): void {
    const offset = page * this.#pageBytes + skipped;
    if (!Number.isSafeInteger(offset + bytes)) this.#fail(0, `impossible page number ${page}`);
    for (let at = 0; at < bytes; ) {
      let count: number;
      try {
        count = readSync(this.#fd, into, at, bytes - at, offset + at);
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== 'EIO') throw error;
        this.#fail(page, 'the disk cannot read this page');
      }
      if (count === 0) this.#fail(page, 'the file ends before this page');
      at += count;
    }
  }

  /** Returns the node count of the page at `at`, after checking that it is the requested page. */
  #countOf(buf: Uint8Array, at: number, number: number, flag: number): number {
    const offsetsBytes = readUint16LE(buf, at + OFFSETS_BYTES_AT);
    const isSound =
      readUint64LE(buf, at) === number &&
      (buf[at + PAGE_FLAGS_AT]! & flag) !== 0 &&
      PAGE_HEADER_BYTES + offsetsBytes <= this.#pageBytes;
    if (!isSound) this.#fail(number, 'not the page that its tree refers to');
    return offsetsBytes >>> 1;
  }

  #fail(page: number, reason: string): never {
    throw new CorruptBackendError(this.#path, page * this.#pageBytes, reason);
  }
}

function holds({ firstPage, pageCount }: ScanMemory, page: number): boolean {
  return page >= firstPage && page < firstPage + pageCount;
}

function follows(page: number, next: number): boolean {
  return next > page && next <= page + 1 + GAP_PAGES_MAX;
}

function nodeOf(buf: Uint8Array, page: number, index: number): number {
  return page + PAGE_HEADER_BYTES + readUint16LE(buf, page + PAGE_HEADER_BYTES + index * 2);
}

function childOf(branch: Uint8Array, index: number): number {
  const node = nodeOf(branch, 0, index);
  return readUint32LE(branch, node) + readUint16LE(branch, node + NODE_FLAGS_AT) * 2 ** 32;
}

function keyOf({ leaves, keys }: ScanMemory, start: number, end: number): Uint8Array {
  const length = end - start;
  if (length > COPIED_KEY_BYTES_MAX) return leaves.subarray(start, end);
  keys[length] ??= new Uint8Array(length);
  const key = keys[length];
  for (let i = 0; i < length; i++) key[i] = leaves[start + i]!;
  return key;
}

function compareNode(buf: Uint8Array, page: number, index: number, key: Uint8Array): number {
  const node = nodeOf(buf, page, index);
  const start = node + NODE_HEADER_BYTES;
  return compareSlices(buf, start, start + readUint16LE(buf, node + KEY_BYTES_AT), key, 0, key.length);
}

/** Searches a leaf. */
function firstNodeFrom(buf: Uint8Array, page: number, count: number, key: Uint8Array): number {
  return firstIndex(0, count, (index) => compareNode(buf, page, index, key) >= 0);
}

/** Searches a branch, whose first node has no key. */
function firstNodeAbove(buf: Uint8Array, page: number, count: number, key: Uint8Array): number {
  return firstIndex(1, count, (index) => compareNode(buf, page, index, key) > 0);
}

function firstIndex(low: number, high: number, isReached: (index: number) => boolean): number {
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (isReached(middle)) high = middle;
    else low = middle + 1;
  }
  return low;
}
