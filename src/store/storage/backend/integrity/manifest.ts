/**
 * The manifest is a record of the `meta` table that every commit rewrites. It holds a tally of each table, which reveals
 * what a checksum on each record cannot: a record that is missing, or an old one that has returned because the disk
 * dropped a write. A database without a manifest was written by release 0.1 or 0.2 and has no checksums.
 *
 * The value consists of varints: the format version, the number of tables that are fully converted, the key in the next
 * table up to which it is converted (length and bytes), and the count and sum of each table's tally.
 */

import {
  ByteReader,
  ByteWriter,
  compareBytes,
  copyOf,
  EMPTY_BYTES,
  encodeUtf8,
  equalBytes,
} from '../../../../base/stdx/index.ts';
import { type Table, Tally } from '../../../mvcc/index.ts';
import { DataDirError } from '../../data-dir.ts';

export const FORMAT_VERSION = 3;
export const MANIFEST_KEY = encodeUtf8('manifest');

/** The order of conversion. An older release fails on a converted member list, so it never misreads the rest. */
export const CONVERTED_TABLES: readonly Table[] = ['members', 'meta', 'alarm', 'auth', 'lease', 'key'];

export function isManifestRecord(table: Table, key: Uint8Array): boolean {
  return table === 'meta' && equalBytes(key, MANIFEST_KEY);
}

/** Says which records have checksums: those of the first `tables` tables, and those below `key` in the next. */
export class Coverage {
  static readonly NONE = new Coverage(0, EMPTY_BYTES);
  static readonly ALL = new Coverage(CONVERTED_TABLES.length, EMPTY_BYTES);

  readonly tables: number;
  readonly key: Uint8Array;
  readonly isComplete: boolean;

  constructor(tables: number, key: Uint8Array) {
    this.tables = tables;
    this.key = key;
    this.isComplete = tables === CONVERTED_TABLES.length;
  }

  has(table: Table, key: Uint8Array): boolean {
    if (this.isComplete) return true;
    const rank = CONVERTED_TABLES.indexOf(table);
    return rank < this.tables || (rank === this.tables && compareBytes(key, this.key) < 0);
  }

  hasAllOf(table: Table): boolean {
    return CONVERTED_TABLES.indexOf(table) < this.tables;
  }
}

export class Manifest {
  coverage: Coverage;
  /** Each covers the records that have checksums. */
  readonly tallies = Object.fromEntries(CONVERTED_TABLES.map((table) => [table, new Tally()])) as Record<
    Table,
    Tally
  >;

  constructor(coverage: Coverage) {
    this.coverage = coverage;
  }

  /** `bytes` have passed their checksum. */
  static decode(bytes: Uint8Array, path: string): Manifest {
    const reader = new ByteReader(bytes);
    const version = reader.uvarint();
    if (version !== FORMAT_VERSION) {
      throw new DataDirError(
        `${path} has format version ${version}, which a later release of Quoin wrote: use that release or a newer one`,
      );
    }
    const manifest = new Manifest(new Coverage(reader.uvarint(), copyOf(reader.bytes())));
    for (const table of CONVERTED_TABLES) {
      manifest.tallies[table].count = reader.uvarint();
      manifest.tallies[table].sum = reader.uvarint();
    }
    return manifest;
  }

  encode(): Uint8Array {
    const out = new ByteWriter(128);
    out.varint(FORMAT_VERSION);
    out.varint(this.coverage.tables);
    out.varint(this.coverage.key.length);
    out.raw(this.coverage.key);
    for (const table of CONVERTED_TABLES) {
      out.varint(this.tallies[table].count);
      out.varint(this.tallies[table].sum);
    }
    return out.finish();
  }
}
