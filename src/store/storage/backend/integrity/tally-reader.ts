/**
 * Compares the records that are read with the manifest. A scan that reaches the end of a table fails unless it has seen
 * exactly the records that were committed. In a view, which never changes, the scan may come in slices. The tables other
 * than `key` are small, and are scanned before any other use.
 */

import { EMPTY_BYTES, equalBytes } from '../../../../base/stdx/index.ts';
import {
  type BackendIntegrity,
  type BackendReader,
  describeRecord,
  isRevisionKey,
  mainOfRevisionKey,
  revisionHash,
  subOfRevisionKey,
  type Table,
  TableScan,
  Tally,
} from '../../../mvcc/index.ts';
import type { Manifest } from './manifest.ts';
import type { RecordChecksums } from './record-checksums.ts';

type Visit = (key: Uint8Array, value: Uint8Array) => boolean;

/** A scan from the beginning of a table. */
interface Pass {
  readonly scan: TableScan;
  readonly tally: Tally;
}

export class TallyReader implements BackendReader {
  readonly integrity: BackendIntegrity;
  readonly #inner: BackendReader;
  readonly #checksums: RecordChecksums;
  readonly #manifest: () => Manifest;
  /** Undefined if the records may change between two scans. */
  readonly #passes: Map<Table, Pass> | undefined;
  readonly #verified = new Set<Table>();

  /** `manifest` returns the one that belongs to what `inner` has at that moment. */
  constructor(inner: BackendReader, checksums: RecordChecksums, manifest: () => Manifest, isView: boolean) {
    this.#inner = inner;
    this.#checksums = checksums;
    this.#manifest = manifest;
    this.#passes = isView ? new Map() : undefined;
    this.integrity = {
      report: (problem) => checksums.report(problem),
      revisionCount: () => manifest().tallies.key.count,
      hasRevisions: (tally) => this.#differenceOf('key', tally) === undefined,
    };
  }

  get(table: Table, key: Uint8Array): Uint8Array | undefined {
    if (table !== 'key') this.#verify(table);
    return this.#inner.get(table, key);
  }

  scan(table: Table, from: Uint8Array, to: Uint8Array | undefined, visit: Visit): void {
    const pass = to === undefined ? this.#passAt(table, from) : undefined;
    if (pass === undefined && table !== 'key') this.#verify(table);
    const hashOf = table === 'key' ? this.#revisionHasher() : this.#recordHasher(table);
    if (pass === undefined) {
      return this.#inner.scan(table, from, to, (key, value) => {
        hashOf(key, value);
        return visit(key, value);
      });
    }
    this.#passes?.set(table, pass);
    const isOver = pass.scan.resume(this.#inner, (key, value) => {
      pass.tally.add(hashOf(key, value));
      return visit(key, value);
    });
    if (!isOver) return;
    this.#passes?.delete(table);
    const difference = this.#differenceOf(table, pass.tally);
    if (difference !== undefined) throw this.#checksums.report(difference);
    // The position in the log is here, and is read again later, when an old version may have returned.
    if (table !== 'meta' || this.#passes !== undefined) this.#verified.add(table);
  }

  #passAt(table: Table, from: Uint8Array): Pass | undefined {
    if (from.length === 0) return { scan: new TableScan(table), tally: new Tally() };
    const pass = this.#passes?.get(table);
    return pass !== undefined && equalBytes(pass.scan.from, from) ? pass : undefined;
  }

  #verify(table: Table): void {
    if (!this.#verified.has(table)) this.scan(table, EMPTY_BYTES, undefined, () => true);
  }

  #recordHasher(table: Table): (key: Uint8Array, value: Uint8Array) => number {
    return (key, value) => this.#checksums.of(table, key, value);
  }

  /** Also checks the order, on which those who read revisions rely before the scan is over. */
  #revisionHasher(): (key: Uint8Array, value: Uint8Array) => number {
    let lastMain = -1;
    let lastSub = -1;
    return (key, value) => {
      if (!isRevisionKey(key)) return this.#checksums.of('key', key, value);
      const main = mainOfRevisionKey(key);
      const sub = subOfRevisionKey(key);
      if (main < lastMain || (main === lastMain && sub <= lastSub)) {
        throw this.#checksums.report(`${describeRecord('key', key)} is out of order`);
      }
      lastMain = main;
      lastSub = sub;
      return revisionHash(main, sub);
    };
  }

  #differenceOf(table: Table, found: Tally): string | undefined {
    const { coverage, tallies } = this.#manifest();
    const { count, sum } = tallies[table];
    if (!coverage.hasAllOf(table) || (found.count === count && found.sum === sum)) return undefined;
    if (found.count === count) return `the records of the ${table} table differ from those that were written`;
    return `the ${table} table has ${found.count} records, but ${count} were written`;
  }
}
