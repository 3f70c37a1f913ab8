/** Salvages the tables other than `key`. Their records change in place, so only the manifest shows that one is current. */

import { decodeLatin1 } from '../../../base/stdx/index.ts';
import { type Table, Tally } from '../../../store/mvcc/index.ts';
import { MANIFEST_KEY, Manifest } from '../../../store/storage/backend/integrity/manifest.ts';
import { CHECKSUMS, type CheckedRecord, checkedRecord, intactRecord } from './checksums.ts';
import { type DamagedFile, HOLE, type Roots } from './pages.ts';

export type SmallTable = Exclude<Table, 'key'>;

/** By key, in Latin-1. */
type Records = ReadonlyMap<string, CheckedRecord>;

export interface SalvagedTable {
  readonly records: Records;
  /** The keys of the damaged records, which may be damaged themselves. */
  readonly damaged: readonly Uint8Array[];
  /** `exact`: nothing is missing. `named`: only the damaged records are. `unknown`: any may be missing or out of date. */
  readonly state: 'exact' | 'named' | 'unknown';
}

export interface SalvagedMeta extends SalvagedTable {
  readonly manifest: Manifest | undefined;
  /** The records of the `key` table from this one on belong to a commit that was not finished (`node/lmdb/parts.ts`). */
  readonly unfinishedFrom: Uint8Array | undefined;
}

const MANIFEST = decodeLatin1(MANIFEST_KEY);
const UNFINISHED = 'unfinished';

export function isSameTally(a: Tally, b: Tally | undefined): boolean {
  return a.count === b?.count && a.sum === b.sum;
}

export function salvageMeta(file: DamagedFile, roots: Roots, path: string): SalvagedMeta {
  const found = walkTable(file, roots, 'meta');
  const stored = found.records.get(MANIFEST);
  const manifest = stored && Manifest.decode(stored.value, path);
  found.records.delete(MANIFEST);
  const isExact = isSameTally(tallyOf('meta', found.records), manifest?.tallies.meta);
  return { ...found, manifest, state: isExact ? 'exact' : 'unknown' };
}

export function salvageTable(
  file: DamagedFile,
  roots: Roots,
  table: SmallTable,
  manifest: Manifest | undefined,
): SalvagedTable {
  const { records, damaged, hasHole } = walkTable(file, roots, table);
  const expected = manifest?.tallies[table];
  if (expected === undefined)
    return { records, damaged, state: hasHole || damaged.length > 0 ? 'unknown' : 'exact' };
  if (expected.count === 0) return { records: new Map(), damaged: [], state: 'exact' };
  if (isSameTally(tallyOf(table, records), expected)) return { records, damaged: [], state: 'exact' };
  // The tree may have lost its way to a page, or another page may still have the same records.
  for (const leaf of file.leaves()) {
    const more = leaf.flatMap((record) => intactRecord(table, record) ?? []);
    if (more.length === 0) continue;
    const page = new Map(more.map((record) => [decodeLatin1(record.key), record]));
    const whole = [page, new Map([...page, ...records])].find((each) =>
      isSameTally(tallyOf(table, each), expected),
    );
    if (whole !== undefined) return { records: whole, damaged: [], state: 'exact' };
  }
  const isNamed = !hasHole && damaged.length > 0 && records.size + damaged.length === expected.count;
  return { records, damaged, state: isNamed ? 'named' : 'unknown' };
}

function walkTable(file: DamagedFile, roots: Roots, table: SmallTable) {
  const records = new Map<string, CheckedRecord>();
  const damaged: Uint8Array[] = [];
  let hasHole = false;
  let unfinishedFrom: Uint8Array | undefined;
  for (const found of file.walk(roots.get(table))) {
    if (found === HOLE) {
      hasHole = true;
    } else if (table === 'meta' && decodeLatin1(found.key) === UNFINISHED) {
      unfinishedFrom = found.value;
    } else {
      const record = checkedRecord(table, found);
      if (record === undefined) damaged.push(found.key);
      else records.set(decodeLatin1(record.key), record);
    }
  }
  return { records, damaged, hasHole, unfinishedFrom };
}

function tallyOf(table: SmallTable, records: Records): Tally {
  const tally = new Tally();
  for (const { key, value } of records.values()) tally.add(CHECKSUMS.of(table, key, value));
  return tally;
}
