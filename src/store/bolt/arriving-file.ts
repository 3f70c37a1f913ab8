/**
 * Splits a file that arrives in order. If its first page names the pages of one tree, those are read at once, and only the
 * others need to be stored. Every other file is stored whole.
 */
import { concatBytes } from '../../base/stdx/index.ts';
import { ArrivingTree, type RecordVisitor } from './arriving-tree.ts';
import { BoltFile } from './bolt-file.ts';
import { CorruptBoltError } from './errors.ts';
import { decodeSpan, PageFlag, type PageSpan, putPageHeader, SPAN_END } from './format.ts';
import type { BoltSource } from './source.ts';

interface Streamed extends PageSpan {
  readonly pageBytes: number;
  readonly tree: ArrivingTree;
}

export class ArrivingFile {
  readonly #visit: RecordVisitor;
  #head: Uint8Array = new Uint8Array(0);
  #streamed: Streamed | undefined;
  #offset = 0;

  constructor(visit: RecordVisitor) {
    this.#visit = visit;
  }

  /** True once the first page has named a tree. */
  get isStreamed(): boolean {
    return this.#streamed !== undefined;
  }

  /** Takes the next bytes, which must not change afterwards, and returns those parts that the caller must store. */
  push(chunk: Uint8Array): Uint8Array[] {
    const offset = this.#offset;
    this.#offset += chunk.length;
    if (offset < SPAN_END) this.#readHead(chunk.subarray(0, SPAN_END - offset));
    if (this.#streamed === undefined) return [chunk];
    const { firstPage, endPage, pageBytes, tree } = this.#streamed;
    const from = Math.max(0, firstPage * pageBytes - offset);
    const to = Math.max(0, endPage * pageBytes - offset);
    tree.push(chunk.subarray(from, to));
    return [chunk.subarray(0, from), chunk.subarray(to)].filter(({ length }) => length > 0);
  }

  /** Opens the file from its stored parts. The tree that was read must be that of `bucket`, which then appears empty. */
  open(stored: BoltSource, bucket: Uint8Array): BoltFile {
    if (this.#streamed === undefined) return new BoltFile(stored);
    const { firstPage, endPage, pageBytes, tree } = this.#streamed;
    const root = tree.finish();
    const [from, to] = [firstPage * pageBytes, endPage * pageBytes];
    const read = (offset: number, length: number): Uint8Array => {
      if (offset + length <= from) return stored.read(offset, length);
      if (offset >= to) return stored.read(offset - (to - from), length);
      if (offset !== root * pageBytes || length !== pageBytes)
        throw new CorruptBoltError(Math.floor(offset / pageBytes), pageBytes, 'it is used twice');
      const emptyLeaf = new Uint8Array(pageBytes);
      putPageHeader(emptyLeaf, 0, root, PageFlag.LEAF, 0, 0);
      return emptyLeaf;
    };
    const file = new BoltFile(
      { sizeBytes: stored.sizeBytes + to - from, read },
      { firstPage, endPage, root },
    );
    if (file.pageBytes !== pageBytes || file.bucket(bucket)?.page.place.page !== root)
      throw new CorruptBoltError(root, pageBytes, 'it is not the root of the bucket that was announced');
    return file;
  }

  #readHead(bytes: Uint8Array): void {
    this.#head = concatBytes([this.#head, bytes]);
    const span = this.#head.length === SPAN_END ? decodeSpan(this.#head) : undefined;
    if (span !== undefined)
      this.#streamed = { ...span, tree: new ArrivingTree(span, span.pageBytes, this.#visit) };
  }
}
