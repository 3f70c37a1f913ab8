/** A backend that transparently stores the records of the `key` table in packs. */
import type {
  BackendReader,
  BackendSnapshot,
  BackendTransaction,
  ReplaceableBackend,
  StagedBackend,
  Table,
} from '../../../mvcc/index.js';
import { PackedContent } from './packed-content.js';
import { PackedReader } from './packed-reader.js';

export class PackedBackend implements ReplaceableBackend {
  readonly #inner: ReplaceableBackend;
  readonly #mayPack = (): boolean => this.mayPack();
  #content: PackedContent;

  /** True if new records may go into packs, which release 0.1 cannot read. */
  mayPack: () => boolean;

  constructor(inner: ReplaceableBackend, mayPack: () => boolean = () => false) {
    this.#inner = inner;
    this.mayPack = mayPack;
    this.#content = new PackedContent(inner, this.#mayPack);
  }

  get(table: Table, key: Uint8Array): Uint8Array | undefined {
    return this.#content.reader.get(table, key);
  }

  scan(...args: Parameters<BackendReader['scan']>): void {
    this.#content.reader.scan(...args);
  }

  commit(fill: (tx: BackendTransaction) => void): Promise<void> {
    return commitTo(this.#content, (whole) => this.#inner.commit(whole), fill);
  }

  /**
   * Available only where packs are allowed, because after a crash release 0.1 would treat a partial commit as valid.
   */
  get commitInParts(): ReplaceableBackend['commitInParts'] {
    if (this.#inner.commitInParts === undefined || !this.mayPack()) return undefined;
    return (fill) => this.#commitInParts(fill);
  }

  #commitInParts(fill: (tx: BackendTransaction) => boolean): Promise<void> {
    const content = this.#content;
    return content.commit((packs) =>
      this.#inner.commitInParts!((tx) => content.fill(tx, packs, fill, (hasMore) => !hasMore)),
    );
  }

  snapshot(): BackendSnapshot {
    const view = this.#inner.snapshot();
    const reader = new PackedReader(view);
    return {
      get: (table, key) => reader.get(table, key),
      scan: (...args) => reader.scan(...args),
      outline: view.outline && new PackedReader(view.outline),
      close: () => view.close(),
    };
  }

  size(): { readonly allocatedBytes: number; readonly inUseBytes: number } {
    return this.#inner.size();
  }

  close(): Promise<void> {
    return this.#inner.close();
  }

  async stage(): Promise<StagedBackend> {
    return this.#stagedAs(await this.#inner.stage());
  }

  async leftover(): Promise<StagedBackend | undefined> {
    const staged = await this.#inner.leftover();
    return staged && this.#stagedAs(staged);
  }

  #stagedAs(staged: StagedBackend): StagedBackend {
    const content = new PackedContent(staged, this.#mayPack);
    return {
      get: (table, key) => content.reader.get(table, key),
      scan: (...args) => content.reader.scan(...args),
      commit: (fill) => commitTo(content, (whole) => staged.commit(whole), fill),
      promote: () => {
        staged.promote();
        this.#content = new PackedContent(this.#inner, this.#mayPack);
      },
      discard: () => staged.discard(),
    };
  }
}

function commitTo(
  content: PackedContent,
  commit: (fill: (tx: BackendTransaction) => void) => Promise<void>,
  fill: (tx: BackendTransaction) => void,
): Promise<void> {
  return content.commit((packs) => commit((tx) => content.fill(tx, packs, fill, () => true)));
}
