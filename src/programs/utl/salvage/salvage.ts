/** Builds the best state that a damaged member's database and log allow, and says where it may be wrong. Changes no file. */

import type { Progress } from '../../../base/platform/index.ts';
import { decodeLatin1, EMPTY_BYTES, encodeUtf8 } from '../../../base/stdx/index.ts';
import { isPresent } from '../../../host/data-dir/takeover/layout.ts';
import { type Entry, EntryKind } from '../../../raft/index.ts';
import { LeaseRecord } from '../../../rpc/wire/index.ts';
import { raiseRevision } from '../../../store/formats/index.ts';
import type { BackendReader } from '../../../store/mvcc/index.ts';
import { MemoryBackend, OverlayBackend, type Replay } from '../../../store/storage/index.ts';
import { CommandError } from '../../tool/command-error.ts';
import { type Counter, countedStep } from '../../tool/step-progress.ts';
import type { MemberFolders } from '../data-dir/folders.ts';
import { type IntactLog, readIntactLog, refuseForeignLog, restoreState } from '../data-dir/stopped-member.ts';
import { entryFormatOf } from '../log/entry-format.ts';
import { SalvagedDatabase } from './database.ts';
import { Doubts } from './doubts.ts';
import { DamagedFile } from './pages.ts';

export interface SalvageOptions {
  readonly entries: 'committed' | 'all';
  /** Makes the snapshot open to everyone. */
  readonly disablesAuth: boolean;
  readonly progress?: Progress | undefined;
}

/** Keys and names are in Latin-1. */
export interface SalvageReport {
  readonly revision: number;
  readonly keyCount: number;
  /** The last entry that the state holds. Undefined if that is not known. */
  readonly index: number | undefined;
  /** True if the log is damaged or missing, or does not continue the database. */
  readonly mayLackLastWrites: boolean;
  /** Entries that are not known to be committed. */
  readonly entriesLeftOut: number;
  readonly correctedKeys: readonly string[];
  readonly lostKeys: readonly string[];
  readonly uncertainKeys: readonly string[];
  /** True if keys may be missing whose names are lost too. */
  readonly hasUnnamedLoss: boolean;
  readonly isHistoryLost: boolean;
  /** Leases that keys still name, and that the snapshot has with a new TTL. */
  readonly lostLeases: readonly string[];
  readonly areLeasesUncertain: boolean;
  readonly lostUsers: readonly string[];
  readonly lostRoles: readonly string[];
  readonly isAuthUncertain: boolean;
  /** True if authentication was switched on because it is not known to have been off. */
  readonly isAuthForced: boolean;
  readonly isAuthEnabled: boolean;
}

/** Long enough for a client to renew the lease after the restore. */
export const LOST_LEASE_TTL_SECONDS = 3600;
const AUTH_ENABLED_KEY = encodeUtf8('eauthEnabled');

/** The records are valid during `use`. Throws CommandError. */
export async function salvageMember(
  folders: MemberFolders,
  options: SalvageOptions,
  use: (records: BackendReader) => void,
): Promise<SalvageReport> {
  const log = await readIntactLog(folders);
  const files: DamagedFile[] = [];
  try {
    const onLeaf = countedStep(options.progress, 'reading the intact records', 'pages');
    const database = bestDatabase(folders, log, files, onLeaf);
    if (database?.tables.meta.state === 'exact') refuseForeignLog(folders, log.intact, database);
    const { records, report } = await salvageState(database, log, options);
    use(records);
    return report;
  } finally {
    for (const file of files) file.close();
  }
}

/** The log's entries can be applied to a state that ends at `index`, and lead at least as far as `indexMin`. */
function continues(log: Replay | undefined, index: number | undefined, indexMin = index): log is Replay {
  if (log?.metadata === undefined || index === undefined) return false;
  const first = log.entries[0]?.index ?? log.marker.index + 1;
  return first <= index + 1 && log.marker.index <= index && log.lastIndex >= (indexMin ?? index);
}

/** Undefined if the log alone is better. The files that are opened are added to `files`. */
function bestDatabase(
  { backendPath }: MemberFolders,
  log: IntactLog,
  files: DamagedFile[],
  onLeaf: Counter,
): SalvagedDatabase | undefined {
  const found: SalvagedDatabase[] = [];
  const isPerfect = (each: SalvagedDatabase): boolean =>
    each.isExact && continues(log.intact, each.appliedIndex, found[0]!.appliedIndex);
  // A snapshot from the leader may have arrived completely, with the crash coming before it was installed.
  for (const path of [backendPath, `${backendPath}.staged`].filter(isPresent)) {
    const file = new DamagedFile(path, onLeaf);
    files.push(file);
    for (const roots of file.commits()) {
      found.push(new SalvagedDatabase(file, roots, path));
      if (isPerfect(found.at(-1)!)) return found.at(-1);
    }
  }
  const placed = found.slice(0, 2).filter(({ appliedIndex }) => appliedIndex !== undefined);
  const indexMin = Math.max(1, ...placed.map(({ appliedIndex }) => appliedIndex!));
  const isLogEnough = log.state === 'sound' || placed.length > 0 || found.length === 0;
  if (isLogEnough && continues(log.intact, 0, indexMin)) return undefined;
  const best = placed.find(({ appliedIndex }) => appliedIndex === indexMin) ?? found[0];
  if (best !== undefined && (best.keys.revisions.length > 0 || best.isExact)) return best;
  if (continues(log.intact, 0, 1)) return undefined;
  throw new CommandError(`no intact key was found in ${backendPath}, and the log cannot replace it`);
}

async function salvageState(database: SalvagedDatabase | undefined, log: IntactLog, options: SalvageOptions) {
  const base = new OverlayBackend(database ?? new MemoryBackend());
  const lostLeases = database === undefined ? [] : await replaceLostLeases(database, base);
  const index = database === undefined ? 0 : database.appliedIndex;
  const continued = continues(log.intact, index) ? log.intact : undefined;
  // A change of members may not fit a damaged list of them, and a restore replaces that list anyway.
  if (continued !== undefined && database !== undefined && database.tables.members.state !== 'exact')
    continued.entries = continued.entries.map(withoutMemberChange);
  const onRead = countedStep(options.progress, 'building the index');
  const { machine, backend, entriesLeftOut } = await restoreState(base, continued, options.entries, onRead);
  const { keys, tables } = database ?? {};
  const leases = new Map([...(keys?.newest ?? [])].map(([name, { lease }]) => [name, lease]));
  const doubts = new Doubts(leases, keys?.lost ?? [], keys?.uncertain ?? []);
  const [isAuthExact, areLeasesExact] = [tables?.auth, tables?.lease].map(
    (each) => (each?.state ?? 'exact') === 'exact',
  );
  const metadata = log.intact?.metadata;
  const format = metadata && entryFormatOf(metadata, () => machine.version.minor, machine.protocol);
  for (const entry of format === undefined ? [] : log.intact!.entries) {
    const isApplied = continued !== undefined && entry.index <= machine.appliedIndex;
    if (entry.index <= (index ?? 0) || (isApplied && database?.isExact !== false)) continue;
    doubts.note(entry, format!, isApplied && isAuthExact! && areLeasesExact!);
  }
  const isHistoryLost = keys?.isExact === false || (database !== undefined && tables?.meta.state !== 'exact');
  // Reads and watches of earlier revisions would silently miss what is lost, and no revision may be used twice.
  const last = Math.max(machine.store.revision, database?.compacted ?? 0);
  const revision = isHistoryLost ? last + Math.max(1, keys?.lostCount ?? 0) : last;
  const wasEnabled = backend.get('auth', AUTH_ENABLED_KEY)?.[0] === 1;
  const isAuthForced =
    !options.disablesAuth && !wasEnabled && database !== undefined && mayHaveHadAuth(database);
  const isAuthEnabled = !options.disablesAuth && (wasEnabled || isAuthForced);
  await backend.commit((tx) => {
    if (isHistoryLost) raiseRevision(tx, revision);
    if (isAuthEnabled !== wasEnabled) tx.put('auth', AUTH_ENABLED_KEY, Uint8Array.of(isAuthEnabled ? 1 : 0));
  });
  const damagedAuth = (tables?.auth.damaged ?? []).map((key) => decodeLatin1(key));
  const lostAuth = (letter: string): string[] =>
    damagedAuth.filter((key) => key[0] === letter).map((key) => key.slice(1));
  const corrected = [...(keys?.newest.values() ?? [])].filter(
    (each) => typeof each.source !== 'number' && !each.isDelete,
  );
  const report: SalvageReport = {
    revision,
    keyCount: machine.store.keyCount,
    index: index === undefined ? undefined : machine.appliedIndex,
    mayLackLastWrites: continued === undefined || log.state !== 'sound',
    entriesLeftOut: entriesLeftOut.length,
    correctedKeys: corrected.map(({ name }) => name).sort(),
    lostKeys: [...doubts.lost].sort(),
    uncertainKeys: [...doubts.uncertain].sort(),
    hasUnnamedLoss: keys?.hasUnnamedLoss ?? false,
    isHistoryLost,
    lostLeases,
    areLeasesUncertain: !areLeasesExact,
    lostUsers: lostAuth('u'),
    lostRoles: lostAuth('r'),
    isAuthUncertain: !isAuthExact || doubts.hasAuthChange,
    isAuthForced,
    isAuthEnabled,
  };
  return { records: backend, report };
}

function withoutMemberChange(entry: Entry): Entry {
  return entry.kind === EntryKind.NORMAL ? entry : { ...entry, kind: EntryKind.NORMAL, data: EMPTY_BYTES };
}

/** The record of the switch is absent if authentication was never on, so only a complete table shows that. */
function mayHaveHadAuth(database: SalvagedDatabase): boolean {
  const { state } = database.tables.auth;
  return state === 'unknown' || (state === 'named' && database.get('auth', AUTH_ENABLED_KEY) === undefined);
}

/** A key whose lease is missing would never expire. Returns the IDs of the leases that were added. */
async function replaceLostLeases(database: SalvagedDatabase, base: OverlayBackend): Promise<string[]> {
  if (database.tables.lease.state === 'exact') return [];
  const ids = new Set([...database.keys.newest.values()].map(({ lease }) => lease));
  const added: string[] = [];
  await base.commit((tx) => {
    for (const id of ids) {
      const key = new Uint8Array(8);
      new DataView(key.buffer).setBigInt64(0, id);
      if (id === 0n || database.get('lease', key) !== undefined) continue;
      tx.put(
        'lease',
        key,
        LeaseRecord.toBytes({ id, ttl: LOST_LEASE_TTL_SECONDS, remainingTtl: 0, keptAlive: false }),
      );
      added.push(key.toHex());
    }
  });
  return added;
}
