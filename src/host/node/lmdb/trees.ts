/**
 * Walks trees of a database file without lmdb (layout.ts describes the layout). The library needs a call into
 * C, a copy and several objects for each record; here leaves that follow one another in the file are read at
 * once, and their records visited in place. The pages of a tree must not change meanwhile: its member has
 * stopped, a read transaction keeps them, or they belong to the last commit.
 */
import {
  BLOCK_BYTES,
  compareSlices,
  EMPTY_BYTES,
  giveBlockBack,
  readUint16LE,
  readUint32LE,
  readUint64LE,
  takeBlockFor,
} from '../../../base/stdx/index.ts';
import type { DatabaseFile } from './database-file.ts';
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
} from './layout.ts';

/** Two megabytes, enough for the branches of a database of a few hundred megabytes. */
const BRANCHES_KEPT = 512;
/** Leaves that are read together stay in the CPU cache until they are used. */
const RUN_BYTES_MAX = 128 * 1024;
/** Branches, and few long values, lie between leaves that were written in order. */
const GAP_PAGES_MAX = 2;
/** Any length can be added to this without losing precision. */
const OFFSET_MAX = 2 ** 52;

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
  /** The tree in which a get has found the first of those pages. */
  foundIn: LmdbTree | undefined;
  value = EMPTY_BYTES;
  /** By length. Copying a key is cheaper than making a view. */
  readonly keys: Uint8Array[] = [];
  /** By depth, for the branches that are not kept. */
  readonly branches: (Uint8Array | undefined)[] = [];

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
  readonly #file: DatabaseFile;
  readonly #pageBytes: number;
  readonly #branches = new Map<number, Uint8Array>();
  /** The buffers of branches that were forgotten. */
  readonly #spares: Uint8Array[] = [];
  /** Undefined while a scan is using it, since a visitor may start another scan. */
  #memory: ScanMemory | undefined;
  /** The file offset of the last visited record. */
  offset = 0;

  constructor(file: DatabaseFile) {
    this.#file = file;
    this.#pageBytes = file.pageBytes;
  }

  /** Forgets the pages that it has read, because a commit may have reused them. No scan may be in progress. */
  forget(): void {
    for (const page of this.#branches.values()) this.#spares.push(page);
    this.#branches.clear();
    const memory = this.#memory;
    if (memory === undefined) return;
    memory.pageCount = 0;
    memory.foundIn = undefined;
    if (memory.value.length > BLOCK_BYTES) memory.value = memory.replace(memory.value, 0);
  }

  /** Ends the life of all values that were read. A scan that is in progress keeps its memory. */
  close(): void {
    if (this.#memory === undefined) return;
    for (const block of [this.#memory.leaves, this.#memory.value]) giveBlockBack(block);
    this.#memory = undefined;
  }

  /** As a backend's get. Without `readsBigValue`, a value that has pages of its own is only touched, and not returned. */
  get(tree: LmdbTree, key: Uint8Array, readsBigValue = true): Uint8Array | undefined {
    if (tree.depth === 0) return undefined;
    this.#memory ??= new ScanMemory();
    const memory = this.#memory;
    if (memory.foundIn !== tree || !spans(memory.leaves, key)) this.#findLeaf(memory, tree, key);
    const buf = memory.leaves;
    const count = nodeCountOf(buf, 0);
    const index = firstNodeFrom(buf, 0, count, key);
    if (index === count || compareNode(buf, 0, index, key) !== 0) return undefined;
    const node = this.#recordAt(memory, memory.firstPage, index);
    if (readsBigValue || !isBig(buf, node)) return this.#valueOf(memory, node, undefined);
    this.#file.touch(this.#bigValueAt(buf, node), readUint32LE(buf, node));
    return EMPTY_BYTES;
  }

  /** Makes the leaf in which `key` belongs the first page of `memory.leaves`. */
  #findLeaf(memory: ScanMemory, tree: LmdbTree, key: Uint8Array): void {
    let number = tree.root;
    for (let depth = tree.depth; depth > 1; depth--) {
      const branch = this.#branch(memory, number, depth);
      number = childOf(branch, firstNodeAbove(branch, nodeCountOf(branch, 0), key) - 1);
    }
    if (memory.pageCount === 0 || memory.firstPage !== number) this.#readLeaves(memory, number, 1);
    this.#countOf(memory.leaves, 0, number, PageFlag.LEAF);
    memory.foundIn = tree;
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
    try {
      if (tree.depth > 1) {
        this.#visitBranch(scan, tree.root, tree.depth);
      } else {
        if (!holds(memory, tree.root)) this.#readLeaves(memory, tree.root, 1);
        this.#visitLeaf(scan, tree.root, true);
      }
    } finally {
      this.#memory = memory;
    }
  }

  /** False when the visitor has had enough, or the end was reached. Only the first page of a level has keys before `from`. */
  #visitBranch(scan: Scan, number: number, depth: number, isFirst = true): boolean {
    const page = this.#branch(scan.memory, number, depth);
    const count = nodeCountOf(page, 0);
    const first = isFirst ? firstNodeAbove(page, count, scan.from) - 1 : 0;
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
    const count = this.#countOf(buf, page, number, PageFlag.LEAF);
    for (let i = mayBeBefore ? firstNodeFrom(buf, page, count, scan.from) : 0; i < count; i++) {
      const node = this.#recordAt(memory, number, i);
      const keyStart = node + NODE_HEADER_BYTES;
      const keyEnd = keyEndOf(buf, node);
      if (to !== undefined && compareSlices(buf, keyStart, keyEnd, to, 0, to.length) >= 0) return false;
      const value = this.#valueOf(memory, node, scan);
      if (!scan.visit(keyOf(memory, keyStart, keyEnd), value)) return false;
    }
    return true;
  }

  /** Returns the position of a leaf's record in `memory.leaves`. */
  #recordAt({ leaves, firstPage }: ScanMemory, number: number, index: number): number {
    const page = (number - firstPage) * this.#pageBytes;
    const node = nodeOf(leaves, page, index);
    const end = keyEndOf(leaves, node) + (isBig(leaves, node) ? 8 : readUint32LE(leaves, node));
    if (end > page + this.#pageBytes) this.#fail(number, 'a record ends outside its page');
    this.offset = firstPage * this.#pageBytes + node;
    return node;
  }

  #valueOf(memory: ScanMemory, node: number, scan: Scan | undefined): Uint8Array {
    const buf = memory.leaves;
    const size = readUint32LE(buf, node);
    if (!isBig(buf, node)) return buf.subarray(keyEndOf(buf, node), keyEndOf(buf, node) + size);
    const offset = this.#bigValueAt(buf, node);
    if (memory.value.length < size) {
      if (size >= 2 ** 31 || size > this.#file.sizeBytes)
        this.#file.fail(offset, `a value claims to have ${size} bytes`);
      memory.value = memory.replace(memory.value, Math.ceil(size * 1.25));
    }
    if (size <= (scan?.readBytesMax ?? size)) this.#file.read(memory.value, offset, size, scan !== undefined);
    return memory.value.subarray(0, size);
  }

  #bigValueAt(buf: Uint8Array, node: number): number {
    return this.#offsetOf(readUint64LE(buf, keyEndOf(buf, node))) + PAGE_HEADER_BYTES;
  }

  /** The upper branches are read first, and so are among those that are kept. */
  #branch(memory: ScanMemory, number: number, depth: number): Uint8Array {
    const known = this.#branches.get(number);
    if (known !== undefined) return known;
    const page = (memory.branches[depth] ??= this.#spares.pop() ?? new Uint8Array(this.#pageBytes));
    this.#file.read(page, this.#offsetOf(number), page.length);
    this.#countOf(page, 0, number, PageFlag.BRANCH);
    if (this.#branches.size >= BRANCHES_KEPT) return page;
    this.#branches.set(number, page);
    memory.branches[depth] = undefined;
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
    // A read that fails may have overwritten the pages.
    memory.pageCount = 0;
    memory.foundIn = undefined;
    if (memory.leaves.length < bytes)
      memory.leaves = memory.replace(memory.leaves, count > 1 ? RUN_BYTES_MAX : bytes);
    this.#file.read(memory.leaves, this.#offsetOf(first), bytes, count > 1);
    memory.firstPage = first;
    memory.pageCount = count;
  }

  #offsetOf(page: number): number {
    const offset = page * this.#pageBytes;
    if (offset > OFFSET_MAX) this.#fail(0, `impossible page number ${page}`);
    return offset;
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
    return this.#file.fail(page * this.#pageBytes, reason);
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

function nodeCountOf(buf: Uint8Array, page: number): number {
  return readUint16LE(buf, page + OFFSETS_BYTES_AT) >>> 1;
}

function keyEndOf(buf: Uint8Array, node: number): number {
  return node + NODE_HEADER_BYTES + readUint16LE(buf, node + KEY_BYTES_AT);
}

function isBig(buf: Uint8Array, node: number): boolean {
  return (buf[node + NODE_FLAGS_AT]! & NodeFlag.BIG) !== 0;
}

function childOf(branch: Uint8Array, index: number): number {
  const node = nodeOf(branch, 0, index);
  return readUint32LE(branch, node) + readUint16LE(branch, node + NODE_FLAGS_AT) * 2 ** 32;
}

function keyOf({ leaves, keys }: ScanMemory, start: number, end: number): Uint8Array {
  const length = end - start;
  keys[length] ??= new Uint8Array(length);
  const key = keys[length];
  for (let i = 0; i < length; i++) key[i] = leaves[start + i]!;
  return key;
}

function compareNode(buf: Uint8Array, page: number, index: number, key: Uint8Array): number {
  const node = nodeOf(buf, page, index);
  return compareSlices(buf, node + NODE_HEADER_BYTES, keyEndOf(buf, node), key, 0, key.length);
}

/** True if `key` lies between the first and the last key of the leaf. */
function spans(leaf: Uint8Array, key: Uint8Array): boolean {
  const last = nodeCountOf(leaf, 0) - 1;
  return last >= 0 && compareNode(leaf, 0, 0, key) <= 0 && compareNode(leaf, 0, last, key) >= 0;
}

/** Searches a leaf. */
function firstNodeFrom(buf: Uint8Array, page: number, count: number, key: Uint8Array): number {
  return firstNode(buf, page, 0, count, key, 0);
}

/** Searches a branch, whose first node has no key. */
function firstNodeAbove(buf: Uint8Array, count: number, key: Uint8Array): number {
  return firstNode(buf, 0, 1, count, key, 1);
}

/** Returns the first node from `low` to `high` that is at least `key`, or with `order` 1 above it. */
function firstNode(
  buf: Uint8Array,
  page: number,
  low: number,
  high: number,
  key: Uint8Array,
  order: 0 | 1,
): number {
  // The nodes between two others share with the key what both of them do. Revisions begin with many zeros.
  let lowShared = 0;
  let highShared = 0;
  while (low < high) {
    const middle = (low + high) >>> 1;
    const node = nodeOf(buf, page, middle);
    const start = node + NODE_HEADER_BYTES;
    const length = readUint16LE(buf, node + KEY_BYTES_AT);
    const end = Math.min(length, key.length);
    let shared = Math.min(lowShared, highShared);
    while (shared < end && buf[start + shared] === key[shared]) shared++;
    if ((shared < end ? buf[start + shared]! - key[shared]! : length - key.length) >= order) {
      high = middle;
      highShared = shared;
    } else {
      low = middle + 1;
      lowShared = shared;
    }
  }
  return low;
}
