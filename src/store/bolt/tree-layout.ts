/**
 * How a tree's records are spread over pages, found from sizes alone as they come: leaves are filled one after the other, and a
 * branch follows its children as soon as it is full, so that the root comes last. A leaf grows by overflow pages until little of it is
 * padding. Only the children of one branch of each level are kept.
 */
import { copyOf, EMPTY_BYTES } from '../../base/stdx/index.ts';
import { BUCKET_HEADER_BYTES, ELEMENT_BYTES, PAGE_HEADER_BYTES } from './format.ts';

/** A branch with one child would add a useless level, and bbolt treats it as damage. */
const CHILDREN_MIN = 2;

/**
 * A leaf ends once at most this share of it is padding, which is so at 32 pages at the latest. bbolt's leaves have none at some
 * record sizes, and a file that is much larger than bbolt's own would not fit etcd's quota.
 */
const PADDING_SHARE_MAX = 1 / 32;

export interface Child {
  /** The first key in the child's subtree. */
  readonly key: Uint8Array;
  readonly id: number;
}

/** Called for each page in the order of the file; it stretches over `run` pages. */
export interface PageListener {
  /** The leaf holds the records added since the previous leaf, except the one being added now. */
  onLeaf(id: number, run: number): void;
  onBranch(id: number, run: number, children: readonly Child[]): void;
}

/** Pages that wait for their branch. */
interface Level {
  readonly children: Child[];
  /** The size of a branch that holds all these children. */
  bytes: number;
}

const bytesOf = ({ key }: Child): number => ELEMENT_BYTES + key.length;

export class TreeLayout {
  readonly #pageBytes: number;
  readonly #listener: PageListener | undefined;
  /** From the leaves upwards. */
  readonly #levels: Level[] = [];
  /** The first key of the current leaf. */
  #firstKey = EMPTY_BYTES;
  #bytes = PAGE_HEADER_BYTES;
  #contentBytes = 0;
  recordCount = 0;
  /** The first page after those that are laid out. */
  nextPage: number;

  constructor(pageBytes: number, firstPage: number, listener?: PageListener) {
    this.#pageBytes = pageBytes;
    this.nextPage = firstPage;
    this.#listener = listener;
  }

  /** Bytes of the bucket's value if the bucket is inline. */
  get inlineBytes(): number {
    return BUCKET_HEADER_BYTES + PAGE_HEADER_BYTES + this.#contentBytes;
  }

  add(key: Uint8Array, valueBytes: number): void {
    const bytes = ELEMENT_BYTES + key.length + valueBytes;
    if (this.#bytes > PAGE_HEADER_BYTES && this.#endsBefore(bytes)) this.#endLeaf();
    if (this.#bytes === PAGE_HEADER_BYTES) this.#firstKey = copyOf(key);
    this.#bytes += bytes;
    this.#contentBytes += bytes;
    this.recordCount++;
  }

  /** All records are there. Returns the root's page id; an empty tree is one empty leaf. */
  finish(): number {
    this.#endLeaf();
    for (let height = 0; ; height++) {
      const level = this.#levels[height]!;
      if (level.children.length === 1) return level.children[0]!.id;
      this.#split(height, level.bytes);
      this.#endBranch(height, level.children.length);
    }
  }

  #endsBefore(recordBytes: number): boolean {
    const runBytes = Math.ceil(this.#bytes / this.#pageBytes) * this.#pageBytes;
    const paddingBytes = runBytes - this.#bytes;
    return recordBytes > paddingBytes && paddingBytes <= runBytes * PADDING_SHARE_MAX;
  }

  #endLeaf(): void {
    const id = this.nextPage;
    const run = this.#take(this.#bytes);
    this.#listener?.onLeaf(id, run);
    this.#bytes = PAGE_HEADER_BYTES;
    this.#addChild(0, { key: this.#firstKey, id });
  }

  #addChild(height: number, child: Child): void {
    this.#levels[height] ??= { children: [], bytes: PAGE_HEADER_BYTES };
    const level = this.#levels[height];
    const bytesBefore = level.bytes;
    level.children.push(child);
    level.bytes += bytesOf(child);
    this.#split(height, bytesBefore);
  }

  /** If `bytes` exceed a page, makes a branch of the children of a level, and leaves enough of them for the next one. */
  #split(height: number, bytes: number): void {
    const count = this.#levels[height]!.children.length - CHILDREN_MIN;
    if (bytes > this.#pageBytes && count >= CHILDREN_MIN) this.#endBranch(height, count);
  }

  #endBranch(height: number, count: number): void {
    const level = this.#levels[height]!;
    const children = level.children.splice(0, count);
    const bytes = children.reduce((sum, child) => sum + bytesOf(child), 0);
    level.bytes -= bytes;
    const id = this.nextPage;
    const run = this.#take(PAGE_HEADER_BYTES + bytes);
    this.#listener?.onBranch(id, run, children);
    this.#addChild(height + 1, { key: children[0]!.key, id });
  }

  /** Allocates pages for `bytes`, and returns their number. */
  #take(bytes: number): number {
    const run = Math.ceil(bytes / this.#pageBytes);
    this.nextPage += run;
    return run;
  }
}
