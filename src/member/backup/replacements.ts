/**
 * The records that a restore has replaced a cluster. A withdrawal is a further object, so that it works in a bucket that
 * forbids deleting and overwriting, and so that writing the record again has no effect.
 */
import { encodeUtf8 } from '../../base/stdx/index.ts';
import { type Archive, collect } from './archive.ts';
import { ArchiveDamageError, BackupError } from './errors.ts';

const WITHDRAWN = '-withdrawn';

export interface ReplacementRecord {
  /** The time of the restore. */
  readonly time: number;
  /** That of the new cluster's first member. */
  readonly peerUrl: string;
}

/** One restore. Its record is stored once for each key, under this name with a number appended. */
export interface StoredReplacement extends ReplacementRecord {
  readonly name: string;
  readonly isWithdrawn: boolean;
}

function hashOf({ newSha256 }: Archive, token: string): string {
  const hash = newSha256();
  hash.update(encodeUtf8(token));
  return hash.digest().subarray(0, 16).toHex();
}

const folderOf = (hash: string): string => `replaced/${hash}/`;

/** Resolves with undefined unless the object is sealed with one of the archive's keys. */
function readAuthentic<T>(archive: Archive, name: string): Promise<T | undefined> {
  return archive.readRecord<T>(name).catch((error: unknown) => {
    const isForeign = error instanceof BackupError && error.fault?.cause === 'key';
    return isForeign || error instanceof ArchiveDamageError ? undefined : Promise.reject(error);
  });
}

/**
 * `archive` must have only the keys that may seal a record about the cluster with this token. `everKnown` has the dropped
 * keys too, because a withdrawal must outlast a rotation.
 */
export function replacementsOf(
  archive: Archive,
  everKnown: Archive,
  token: string,
): Promise<StoredReplacement[]> {
  return recordsIn(archive, everKnown, folderOf(hashOf(archive, token)));
}

/**
 * Resolves with the starts of the names of a restore's records. The old file may be from before earlier restores, so the clusters that
 * those have made are replaced too. A name has the new token, because a withdrawn record must not hide a later one.
 */
export async function replacementNames(
  archive: Archive,
  oldToken: string,
  newToken: string,
): Promise<string[]> {
  const own = hashOf(archive, newToken);
  const replaced = new Set([hashOf(archive, oldToken)]);
  for (const hash of replaced) {
    for (const { name } of await recordsIn(archive, archive, folderOf(hash)))
      replaced.add(name.slice(folderOf(hash).length));
  }
  return [...replaced].filter((hash) => hash !== own).map((hash) => folderOf(hash) + own);
}

async function recordsIn(archive: Archive, everKnown: Archive, folder: string): Promise<StoredReplacement[]> {
  const names = await collect(archive.store.list(folder));
  const found: StoredReplacement[] = [];
  for (const copy of names.filter((each) => !each.endsWith(WITHDRAWN))) {
    const name = copy.replace(/-\d+$/, '');
    if (found.some((each) => each.name === name)) continue;
    const record = await readAuthentic<ReplacementRecord>(archive, copy);
    if (record === undefined) continue;
    const withdrawal = names.includes(name + WITHDRAWN) && (await readAuthentic(everKnown, name + WITHDRAWN));
    found.push({ ...record, name, isWithdrawn: Boolean(withdrawal) });
  }
  return found;
}

export async function withdrawReplacement(archive: Archive, { name }: StoredReplacement): Promise<void> {
  await archive.writeRecord(name + WITHDRAWN, {});
}
