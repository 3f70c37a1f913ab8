/** Reads an lmdb file that may be damaged anywhere (`node/lmdb/layout.ts`). Nothing that it returns is verified. */
import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { decodeLatin1, readUint16LE, readUint32LE, readUint64LE } from '../../../base/stdx/index.ts';
import { isLmdbFileStart } from '../../../host/node/lmdb/check.ts';
import {
  KEY_BYTES_AT,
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
} from '../../../host/node/lmdb/layout.ts';
import { type LmdbTree, treeAt } from '../../../host/node/lmdb/trees.ts';
import type { Counter } from '../../tool/step-progress.ts';

export interface PageRecord {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
  /** Of the value in the file. */
  readonly offset: number;
}

/** Stands for a place where records may be missing. */
export const HOLE = 'hole';
export type Found = PageRecord | typeof HOLE;

/** The tree of each table as of one commit. Undefined for a table that was not found. */
export type Roots = ReadonlyMap<string, LmdbTree>;

const PAGE_SIZES = [4096, 8192, 16384, 32768, 65536];
const UPPER_BOUND_AT = 22;
const OVERFLOW_REFERENCE_BYTES = 24;
/** lmdb's own limit. */
const DEPTH_MAX = 32;

export class DamagedFile {
  readonly #fd: number;
  readonly #fileBytes: number;
  readonly #pageBytes: number;
  readonly #onLeaf: Counter;
  #leavesRead = 0;

  constructor(path: string, onLeaf: Counter) {
    this.#onLeaf = onLeaf;
    this.#fd = openSync(path, 'r');
    this.#fileBytes = fstatSync(this.#fd).size;
    const first = this.read(0, META_BYTES);
    const named = first && readUint32LE(first, PAGE_BYTES_AT);
    const isSecondMeta = (offset: number): boolean =>
      isLmdbFileStart(this.read(offset, META_BYTES) ?? new Uint8Array(META_BYTES));
    this.#pageBytes =
      PAGE_SIZES.find(isSecondMeta) ?? PAGE_SIZES.find((size) => size === named) ?? PAGE_SIZES[0]!;
  }

  close(): void {
    closeSync(this.#fd);
  }

  /** Undefined if the file is too short, or the disk cannot read the bytes. */
  read(offset: number, length: number): Uint8Array | undefined {
    if (offset + length > this.#fileBytes) return undefined;
    const bytes = new Uint8Array(length);
    try {
      return readSync(this.#fd, bytes, 0, length, offset) === length ? bytes : undefined;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'EIO') return undefined;
      throw error;
    }
  }

  /** The last commit, and the one before it, whose pages lmdb has not used again yet. */
  commits(): Roots[] {
    const metas = [0, this.#pageBytes].map(
      (offset) => this.read(offset, META_BYTES) ?? new Uint8Array(META_BYTES),
    );
    metas.sort((a, b) => readUint64LE(b, TRANSACTION_AT) - readUint64LE(a, TRANSACTION_AT));
    return metas.map((meta) => {
      const roots = new Map<string, LmdbTree>();
      for (const found of this.walk(treeAt(meta, MAIN_TREE_AT))) {
        if (found !== HOLE && found.value.length === TREE_BYTES)
          roots.set(decodeLatin1(found.key).replace(/\0$/, ''), treeAt(found.value));
      }
      return roots;
    });
  }

  *walk(tree: LmdbTree | undefined): Generator<Found> {
    const isEmpty = tree !== undefined && tree.depth === 0 && tree.root > Number.MAX_SAFE_INTEGER;
    if (tree === undefined) yield HOLE;
    else if (!isEmpty) yield* this.#below(tree.root, 1, tree.depth, new Set());
  }

  /** The records of every page that looks like a leaf, including free pages with records of earlier commits. */
  *leaves(): Generator<PageRecord[]> {
    for (let number = 2; number * this.#pageBytes < this.#fileBytes; number++) {
      const page = this.read(number * this.#pageBytes, this.#pageBytes);
      if (page === undefined || (page[PAGE_FLAGS_AT]! & PageFlag.LEAF) === 0) continue;
      if (readUint64LE(page, 0) !== number) continue;
      yield [...this.#recordsOf(page, number)].filter((found) => found !== HOLE);
    }
  }

  *#below(number: number, level: number, depth: number, seen: Set<number>): Generator<Found> {
    const isNew = number >= 2 && level <= DEPTH_MAX && !seen.has(number);
    const page = isNew ? this.read(number * this.#pageBytes, this.#pageBytes) : undefined;
    if (page === undefined) return yield HOLE;
    seen.add(number);
    const kind = page[PAGE_FLAGS_AT]! & (PageFlag.BRANCH | PageFlag.LEAF);
    if (kind === PageFlag.LEAF || (kind !== PageFlag.BRANCH && level >= depth))
      return yield* this.#recordsOf(page, number);
    let usedBytes = 0;
    for (const at of nodesOf(page)) {
      if (at === undefined) {
        yield HOLE;
        continue;
      }
      usedBytes += even(NODE_HEADER_BYTES + readUint16LE(page, at + KEY_BYTES_AT));
      const child = readUint32LE(page, at) + readUint16LE(page, at + NODE_FLAGS_AT) * 2 ** 32;
      yield* this.#below(child, level + 1, depth, seen);
    }
    if (!isFilledBy(page, usedBytes)) yield HOLE;
  }

  *#recordsOf(page: Uint8Array, number: number): Generator<Found> {
    this.#onLeaf(++this.#leavesRead);
    let usedBytes = 0;
    for (const at of nodesOf(page)) {
      const node = at === undefined ? undefined : this.#nodeAt(page, number, at);
      usedBytes += node?.usedBytes ?? 0;
      yield node ?? HOLE;
    }
    if (!isFilledBy(page, usedBytes)) yield HOLE;
  }

  #nodeAt(page: Uint8Array, number: number, at: number): (PageRecord & { usedBytes: number }) | undefined {
    const size = readUint32LE(page, at);
    const isBig = (page[at + NODE_FLAGS_AT]! & NodeFlag.BIG) !== 0;
    const keyEnd = at + NODE_HEADER_BYTES + readUint16LE(page, at + KEY_BYTES_AT);
    const end = keyEnd + (isBig ? OVERFLOW_REFERENCE_BYTES : size);
    if (end > page.length) return undefined;
    const offset = isBig
      ? readUint64LE(page, keyEnd) * page.length + PAGE_HEADER_BYTES
      : number * page.length + keyEnd;
    const value = isBig ? this.read(offset, size) : page.subarray(keyEnd, end);
    return (
      value && {
        key: page.subarray(at + NODE_HEADER_BYTES, keyEnd),
        value,
        offset,
        usedBytes: even(end - at),
      }
    );
  }
}

/** Yields the position of each node, or undefined for one that is out of bounds. */
function* nodesOf(page: Uint8Array): Generator<number | undefined> {
  let offsetsEnd = Math.min(PAGE_HEADER_BYTES + readUint16LE(page, OFFSETS_BYTES_AT), page.length);
  const upper = PAGE_HEADER_BYTES + readUint16LE(page, UPPER_BOUND_AT);
  if (upper < offsetsEnd && upper > PAGE_HEADER_BYTES) offsetsEnd = upper;
  for (let place = PAGE_HEADER_BYTES; place + 2 <= offsetsEnd; place += 2) {
    const at = PAGE_HEADER_BYTES + readUint16LE(page, place);
    yield at > place && at + NODE_HEADER_BYTES <= page.length ? at : undefined;
  }
}

/** lmdb leaves no gaps between nodes, so their sizes reveal a wrong count. */
function isFilledBy(page: Uint8Array, usedBytes: number): boolean {
  return usedBytes > 0 && PAGE_HEADER_BYTES + readUint16LE(page, UPPER_BOUND_AT) + usedBytes === page.length;
}

function even(bytes: number): number {
  return bytes + (bytes % 2);
}
