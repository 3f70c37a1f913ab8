/** What is left of a damaged database, as records that a store can be built from. */

import { compareBytes, decodeLatin1 } from '../../../base/stdx/index.ts';
import { type BackendReader, mainOfRevisionKey, type Table } from '../../../store/mvcc/index.ts';
import { readStatePoint } from '../../../store/state-machine/index.ts';
import { CommandError } from '../../tool/command-error.ts';
import { type SalvagedKeys, salvageKeys } from './key-table.ts';
import { type DamagedFile, HOLE, type Roots } from './pages.ts';
import { type Revision, storedKeyOf } from './revisions.ts';
import { type SalvagedTable, type SmallTable, salvageMeta, salvageTable } from './small-tables.ts';

type Visit = (key: Uint8Array, value: Uint8Array) => boolean;

const SCHEDULED_COMPACTION = 'scheduledCompactRev';
const FINISHED_COMPACTION = 'finishedCompactRev';

export class SalvagedDatabase implements BackendReader {
  readonly keys: SalvagedKeys;
  readonly tables: Readonly<Record<SmallTable, SalvagedTable>>;
  /** The last entry of the log that it holds. Undefined if that is not known. */
  readonly appliedIndex: number | undefined;
  /** The last compaction. Undefined if that is not known. */
  readonly compacted: number | undefined;
  readonly #file: DamagedFile;

  /** Throws CommandError if the records have no checksums. */
  constructor(file: DamagedFile, roots: Roots, path: string) {
    this.#file = file;
    const meta = salvageMeta(file, roots, path);
    const { manifest, unfinishedFrom } = meta;
    const isKnown = meta.state === 'exact';
    const mark = meta.records.get(SCHEDULED_COMPACTION)?.value;
    this.compacted = mark !== undefined ? mainOfRevisionKey(mark) : isKnown ? 0 : undefined;
    const compacted = this.compacted ?? Number.POSITIVE_INFINITY;
    this.keys = salvageKeys(file, roots, { expected: manifest?.tallies.key, compacted, unfinishedFrom });
    const hasNoChecksums = meta.records.size + this.keys.revisions.length === 0 && hasApplied(file, roots);
    if (manifest?.coverage.isComplete === false || hasNoChecksums) {
      throw new CommandError(
        `${path} has the format of release 0.2, which has no checksums, so the intact records cannot be identified; try quoinutl export`,
      );
    }
    // A store cannot be built with a mark beyond its last record. The snapshot gets a new one.
    const marks = this.keys.isExact && isKnown ? [] : [SCHEDULED_COMPACTION, FINISHED_COMPACTION];
    const table = (name: SmallTable): SalvagedTable => salvageTable(file, roots, name, manifest);
    this.tables = {
      meta: { ...meta, records: new Map([...meta.records].filter(([name]) => !marks.includes(name))) },
      lease: table('lease'),
      auth: table('auth'),
      members: table('members'),
      alarm: table('alarm'),
    };
    this.appliedIndex = isKnown ? (readStatePoint(this)?.index ?? 0) : undefined;
  }

  /** True if everything that a snapshot holds was found. */
  get isExact(): boolean {
    const { meta, lease, auth } = this.tables;
    return this.keys.isExact && [meta, lease, auth].every(({ state }) => state === 'exact');
  }

  get(table: Table, key: Uint8Array): Uint8Array | undefined {
    if (table !== 'key') return this.tables[table].records.get(decodeLatin1(key))?.value;
    const revision = this.keys.revisions[this.#firstFrom(key)];
    return revision && compareBytes(storedKeyOf(revision), key) === 0 ? this.#valueOf(revision) : undefined;
  }

  scan(table: Table, from: Uint8Array, to: Uint8Array | undefined, visit: Visit): void {
    const isBelowEnd = (key: Uint8Array): boolean => to === undefined || compareBytes(key, to) < 0;
    if (table !== 'key') {
      const records = [...this.tables[table].records.values()].sort((a, b) => compareBytes(a.key, b.key));
      records.every(
        ({ key, value }) => compareBytes(key, from) < 0 || (isBelowEnd(key) && visit(key, value)),
      );
      return;
    }
    const { revisions } = this.keys;
    for (let at = this.#firstFrom(from); at < revisions.length; at++) {
      const key = storedKeyOf(revisions[at]!);
      if (!isBelowEnd(key) || !visit(key, this.#valueOf(revisions[at]!))) return;
    }
  }

  #firstFrom(key: Uint8Array): number {
    const { revisions } = this.keys;
    let [low, high] = [0, revisions.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (compareBytes(storedKeyOf(revisions[middle]!), key) < 0) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  #valueOf({ source, length, main }: Revision): Uint8Array {
    const value = typeof source === 'number' ? this.#file.read(source, length) : source;
    if (value === undefined)
      throw new CommandError(`the disk can no longer read revision ${main}; run the command again`);
    return value;
  }
}

function hasApplied(file: DamagedFile, roots: Roots): boolean {
  return [...file.walk(roots.get('meta'))].some(
    (found) => found !== HOLE && decodeLatin1(found.key) === 'applied',
  );
}
