/**
 * One content of a backend, with checksums and a manifest. From the top down: tallies count the store's records, packs
 * combine them, and checksums protect the values that reach the file.
 */

import {
  BLOCK_BYTES,
  decodeLatin1,
  EMPTY_BYTES,
  takeBlock,
  takeLargeBlock,
} from '../../../../base/stdx/index.ts';
import {
  type BackendReader,
  type BackendTransaction,
  isRevisionKey,
  mainOfRevisionKey,
  revisionHash,
  subOfRevisionKey,
  type Table,
} from '../../../mvcc/index.ts';
import { PackedContent, type Packs } from '../packs/packed-content.ts';
import { ChecksumReader, readManifest } from './checksum-reader.ts';
import { convertSlice } from './conversion.ts';
import { Coverage, MANIFEST_KEY, Manifest } from './manifest.ts';
import { type IntegrityOptions, RecordChecksums, TRAILER_BYTES } from './record-checksums.ts';
import { TallyReader } from './tally-reader.ts';

/** The checksums of the records that a commit writes outside the `key` table. Undefined stands for a deletion. */
type Written = Map<string, number | undefined>;

export class VerifiedContent {
  readonly reader: BackendReader;
  readonly #stored: BackendReader;
  readonly #checksums: RecordChecksums;
  readonly #checked: ChecksumReader;
  readonly #packed: PackedContent;
  /** As of the last commit that was begun. */
  readonly #manifest: Manifest;
  /** The commits in progress, oldest first. */
  readonly #underWay = new Map<Packs, Written>();
  #isConverting = false;
  /** The rest of the block that receives values with their checksums. */
  #room = EMPTY_BYTES;
  #roomAt = 0;

  constructor(stored: BackendReader, mayPack: boolean, options: IntegrityOptions) {
    const checksums = new RecordChecksums(options);
    const committed = (): Manifest => readManifest(stored, checksums);
    this.#stored = stored;
    this.#checksums = checksums;
    this.#manifest = committed();
    if (options.keepsOldFormat === true && stored.get('meta', MANIFEST_KEY) === undefined)
      this.#manifest.coverage = Coverage.NONE;
    // A commit becomes visible before its promise resolves, so only the file can tell how far it is converted.
    const coverage = (): Coverage => (this.#isConverting ? committed() : this.#manifest).coverage;
    this.#checked = new ChecksumReader(stored, checksums, coverage);
    this.#packed = new PackedContent(this.#checked, mayPack);
    this.reader = new TallyReader(this.#packed.reader, checksums, committed, false);
  }

  /** How much has checksums: nothing, a part, or everything. */
  get conversion(): 'not-begun' | 'begun' | 'complete' {
    const { coverage } = this.#manifest;
    return coverage.isComplete ? 'complete' : coverage === Coverage.NONE ? 'not-begun' : 'begun';
  }

  /** See {@link PackedContent.isUnpacked}. */
  isUnpacked(key: Uint8Array): boolean {
    return this.#packed.isUnpacked(key);
  }

  /** Runs `read` on the file below, and tells the member of any damage that it meets. */
  reporting<T>(read: () => T): T {
    try {
      return read();
    } catch (error) {
      throw this.#checksums.pass(error);
    }
  }

  /** Converts about `bytesMax` bytes. It does nothing while another commit is in progress, whose changes it cannot read. */
  async convert(
    commit: (fill: (tx: BackendTransaction) => void) => Promise<void>,
    bytesMax: number,
  ): Promise<void> {
    if (this.#underWay.size > 0 || this.#isConverting || this.#manifest.coverage.isComplete) return;
    this.#isConverting = true;
    await commit((tx) => {
      convertSlice(this.#stored, tx, this.#manifest, this.#checksums, bytesMax);
      this.#putManifest(tx);
    });
    this.#isConverting = false;
  }

  /** Runs `commit`, and remembers what it fills until that can be read. */
  commit(commit: (packs: Packs) => Promise<void>): Promise<void> {
    return this.#packed.commit((packs) => {
      this.#underWay.set(packs, new Map());
      return commit(packs).finally(() => this.#forgetUpTo(packs));
    });
  }

  /** Earlier commits can be read too, even if their promises have not settled yet. */
  #forgetUpTo(packs: Packs): void {
    if (!this.#underWay.has(packs)) return;
    for (const each of this.#underWay.keys()) {
      this.#underWay.delete(each);
      if (each === packs) return;
    }
  }

  /** Has `fill` write a transaction, or with `isWhole` false a part of one. */
  fill<T>(
    tx: BackendTransaction,
    packs: Packs,
    fill: (tx: BackendTransaction) => T,
    isWhole: (result: T) => boolean,
  ): T {
    if (this.#manifest.coverage === Coverage.NONE) return this.#packed.fill(tx, packs, fill, isWhole);
    const written = this.#underWay.get(packs)!;
    const tallied = (packing: BackendTransaction): T => fill(this.#tallying(packing, written));
    const before = this.#manifest.encode();
    try {
      const result = this.#packed.fill(this.#sealing(tx, packs.blocks), packs, tallied, isWhole);
      if (isWhole(result)) this.#putManifest(tx);
      return result;
    } catch (error) {
      // The transaction is dropped.
      Object.assign(this.#manifest.tallies, Manifest.decode(before, this.#checksums.path).tallies);
      this.#underWay.delete(packs);
      throw error;
    }
  }

  #putManifest(tx: BackendTransaction): void {
    const value = this.#manifest.encode();
    const sealed = new Uint8Array(value.length + TRAILER_BYTES);
    tx.put('meta', MANIFEST_KEY, this.#checksums.seal('meta', MANIFEST_KEY, value, sealed));
  }

  #sealing(tx: BackendTransaction, blocks: Uint8Array[]): BackendTransaction {
    const { coverage } = this.#manifest;
    this.#room = EMPTY_BYTES;
    return {
      put: (table, key, value) => {
        if (!coverage.has(table, key)) return tx.put(table, key, value);
        const into = this.#take(value.length + TRAILER_BYTES, blocks);
        tx.put(table, key, this.#checksums.seal(table, key, value, into));
      },
      delete: (table, key) => tx.delete(table, key),
    };
  }

  #take(bytes: number, blocks: Uint8Array[]): Uint8Array {
    if (bytes > BLOCK_BYTES) {
      blocks.push(takeLargeBlock(bytes));
      return blocks.at(-1)!.subarray(0, bytes);
    }
    if (this.#roomAt + bytes > this.#room.length) {
      this.#room = takeBlock();
      this.#roomAt = 0;
      blocks.push(this.#room);
    }
    this.#roomAt += bytes;
    return this.#room.subarray(this.#roomAt - bytes, this.#roomAt);
  }

  #tallying(tx: BackendTransaction, written: Written): BackendTransaction {
    const { coverage, tallies } = this.#manifest;
    const count = (table: Table, key: Uint8Array, value: Uint8Array | undefined): void => {
      if (!coverage.has(table, key)) return;
      if (table !== 'key' || !isRevisionKey(key)) return this.#replace(table, key, value, written);
      const hash = revisionHash(mainOfRevisionKey(key), subOfRevisionKey(key));
      if (value === undefined) tallies.key.remove(hash);
      else tallies.key.add(hash);
    };
    const tallying: BackendTransaction = {
      put(table, key, value) {
        count(table, key, value);
        tx.put(table, key, value);
      },
      delete(table, key, valueBytesMin) {
        count(table, key, undefined);
        tx.delete(table, key, valueBytesMin);
      },
    };
    if (tx.putRevision === undefined || !coverage.isComplete) return tallying;
    tallying.putRevision = (main, sub, isDelete, buf, start, end) => {
      tallies.key.add(revisionHash(main, sub));
      tx.putRevision!(main, sub, isDelete, buf, start, end);
    };
    return tallying;
  }

  /** Updates the tally for a record that can change. */
  #replace(table: Table, key: Uint8Array, value: Uint8Array | undefined, written: Written): void {
    const name = `${table} ${decodeLatin1(key)}`;
    const before = this.#checksumOf(table, key, name);
    const after = value && this.#checksums.of(table, key, value);
    const tally = this.#manifest.tallies[table];
    if (before !== undefined) tally.remove(before);
    if (after !== undefined) tally.add(after);
    written.set(name, after);
  }

  #checksumOf(table: Table, key: Uint8Array, name: string): number | undefined {
    let newest: Written | undefined;
    for (const written of this.#underWay.values()) if (written.has(name)) newest = written;
    if (newest !== undefined) return newest.get(name);
    const value = this.#checked.get(table, key);
    return value && this.#checksums.of(table, key, value);
  }
}
