/**
 * The first of two passes that write a file. The first pages hold the page count and the root, so this pass
 * computes them from the record sizes, and the second, `BoltWriter`, never has to seek back. Both must be
 * given the same records.
 */
import { assert, compareBytes } from '../../base/stdx/index.ts';
import { BUCKET_HEADER_BYTES, type PageSpan } from './format.ts';
import { KEY_BYTES_MAX, VALUE_BYTES_MAX } from './limits.ts';
import { TreeLayout } from './tree-layout.ts';

/** Two metas and the freelist. */
export const FIRST_TREE_PAGE = 3;

export interface BucketLayout {
  readonly name: Uint8Array;
  readonly tree: TreeLayout;
  readonly isInline: boolean;
}

export class BoltLayout {
  readonly pageBytes: number;
  readonly buckets: BucketLayout[] = [];
  /** The root page of the bucket tree, which comes last. Set by {@link finish}. */
  rootPage = 0;
  #bucketName: Uint8Array | undefined;
  #tree!: TreeLayout;
  #nextPage = FIRST_TREE_PAGE;
  #pageCount = 0;

  constructor(pageBytes = 4096) {
    this.pageBytes = pageBytes;
  }

  /** Begins the next bucket; names ascend. */
  beginBucket(name: Uint8Array): void {
    const last = this.buckets[this.buckets.length - 1];
    assert(last === undefined || compareBytes(last.name, name) < 0, 'buckets are written in order');
    assert(this.#bucketName === undefined, 'one bucket at a time');
    this.#bucketName = name;
    this.#tree = new TreeLayout(this.pageBytes, this.#nextPage);
  }

  /** Adds the next record of the bucket; keys ascend. */
  add(key: Uint8Array, valueBytes: number): void {
    assert(key.length > 0 && key.length <= KEY_BYTES_MAX, 'a key is neither empty nor too long');
    assert(valueBytes <= VALUE_BYTES_MAX, 'a value is not too long');
    this.#tree.add(key, valueBytes);
  }

  endBucket(): void {
    const name = this.#bucketName;
    assert(name !== undefined, 'a bucket has been begun');
    this.#bucketName = undefined;
    const tree = this.#tree;
    tree.finish();
    // bbolt's own rule, so that it never finds an inline bucket that it would not have made.
    const isInline = tree.inlineBytes - BUCKET_HEADER_BYTES <= this.pageBytes / 4;
    if (!isInline) this.#nextPage = tree.nextPage;
    this.buckets.push({ name, tree, isInline });
  }

  finish(): void {
    const root = new TreeLayout(this.pageBytes, this.#nextPage);
    for (const { name, tree, isInline } of this.buckets) {
      root.add(name, isInline ? tree.inlineBytes : BUCKET_HEADER_BYTES);
    }
    this.rootPage = root.finish();
    this.#pageCount = root.nextPage;
  }

  /** The pages of a bucket, unless it is inline. */
  spanOf(name: Uint8Array): PageSpan | undefined {
    let firstPage = FIRST_TREE_PAGE;
    for (const { name: each, tree, isInline } of this.buckets) {
      if (isInline) continue;
      if (compareBytes(each, name) === 0) return { firstPage, endPage: tree.nextPage };
      firstPage = tree.nextPage;
    }
    return undefined;
  }

  /** Pages of the file. */
  get pageCount(): number {
    assert(this.#pageCount > 0, 'the layout is finished');
    return this.#pageCount;
  }

  get fileBytes(): number {
    return this.pageCount * this.pageBytes;
  }
}
