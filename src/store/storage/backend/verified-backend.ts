/**
 * The backend of a member. It stores the records of the `key` table in packs and verifies every read, and the store
 * above it is unaware of both.
 */
import type {
  BackendDisk,
  BackendIntegrity,
  BackendReader,
  BackendSize,
  BackendSnapshot,
  BackendTransaction,
  DefragmentationControl,
  ReplaceableBackend,
  StagedBackend,
  Table,
} from '../../mvcc/index.ts';
import type { IntegrityOptions } from './integrity/record-checksums.ts';
import { VerifiedContent } from './integrity/verified-content.ts';
import { verifiedView } from './integrity/verified-view.ts';
import { PACK_BYTES_MAX } from './packs/pack.ts';

export class VerifiedBackend implements ReplaceableBackend {
  readonly disk: BackendDisk | undefined;
  readonly #inner: ReplaceableBackend;
  readonly #mayPack: boolean;
  readonly #options: IntegrityOptions;
  #content: VerifiedContent;

  /**
   * `mayPack` is true if new records may go into packs. Throws DamageError, as every later
   * read may.
   */
  constructor(inner: ReplaceableBackend, options: IntegrityOptions, mayPack = false) {
    this.#options = options;
    this.#inner = inner;
    this.disk = inner.disk && this.#diskOf(inner.disk);
    this.#mayPack = mayPack;
    this.#content = new VerifiedContent(inner, this.#mayPack, options);
  }

  /** Only a real lookup finds the pack of a short record. */
  #diskOf(inner: BackendDisk): BackendDisk {
    const touch: BackendDisk['touch'] = (table, key, valueBytesMin) => {
      if (table === 'key' && valueBytesMin <= PACK_BYTES_MAX) this.get(table, key);
      else this.#content.reporting(() => inner.touch(table, key, valueBytesMin));
    };
    return { ...inner, touch, deletesUnread: (key) => this.#content.isUnpacked(key) };
  }

  get integrity(): BackendIntegrity | undefined {
    return this.#content.reader.integrity;
  }

  /** See {@link VerifiedContent.conversion}. */
  get conversion(): VerifiedContent['conversion'] {
    return this.#content.conversion;
  }

  /** Adds checksums to about `bytesMax` bytes that an older release wrote. A rejection is fatal to the member. */
  convert(bytesMax: number): Promise<void> {
    return this.#content.convert((fill) => this.#inner.commit(fill), bytesMax);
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

  get commitInParts(): ReplaceableBackend['commitInParts'] {
    if (this.#inner.commitInParts === undefined) return undefined;
    return (fill) => this.#commitInParts(fill);
  }

  #commitInParts(fill: (tx: BackendTransaction) => boolean): Promise<void> {
    const content = this.#content;
    return content.commit((packs) =>
      this.#inner.commitInParts!((tx) => {
        // Nothing reads the packs of earlier parts before the commit ends, and all of them together may not fit the memory.
        packs.byPlace.clear();
        packs.blocks.length = 0;
        return content.fill(tx, packs, fill, (hasMore) => !hasMore);
      }),
    );
  }

  snapshot(): BackendSnapshot {
    const view = this.#content.reporting(() => this.#inner.snapshot());
    try {
      const { reader, outlineOf } = verifiedView(view, this.#options);
      return {
        get: (table, key) => reader.get(table, key),
        scan: (...args) => reader.scan(...args),
        integrity: reader.integrity,
        outline: view.outline && outlineOf(view.outline),
        close: () => view.close(),
      };
    } catch (error) {
      view.close();
      throw error;
    }
  }

  size(): BackendSize {
    return this.#content.reporting(() => this.#inner.size());
  }

  async defragment(control?: DefragmentationControl): Promise<boolean> {
    return (await this.#inner.defragment?.(control)) ?? false;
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
    const content = new VerifiedContent(staged, this.#mayPack, this.#options);
    return {
      get: (table, key) => content.reader.get(table, key),
      scan: (...args) => content.reader.scan(...args),
      commit: (fill) => commitTo(content, (whole) => staged.commit(whole), fill),
      promote: () => {
        staged.promote();
        this.#content = new VerifiedContent(this.#inner, this.#mayPack, this.#options);
      },
      discard: () => staged.discard(),
    };
  }
}

function commitTo(
  content: VerifiedContent,
  commit: (fill: (tx: BackendTransaction) => void) => Promise<void>,
  fill: (tx: BackendTransaction) => void,
): Promise<void> {
  return content.commit((packs) => commit((tx) => content.fill(tx, packs, fill, () => true)));
}
