/**
 * Deletes from a member's own timeline what no restore within the retention period needs. An interrupted run leaves a
 * valid archive.
 */
import { assert } from '../../../base/stdx/index.ts';
import { type Archive, collect } from '../archive.ts';
import { contradicts } from '../format/link.ts';
import {
  type BaseName,
  baseOfPart,
  parseHash,
  parseWriteOnceHead,
  writeOnceHeadName,
} from '../format/names.ts';
import { MERGE_LEVELS, ORPHAN_AGE_MS } from '../limits.ts';
import type { BackupSettings } from './settings.ts';

/** A reading of the wall clock, and of the timeline's age. */
export type Moment = Pick<BaseName, 'time' | 'ageMs'>;

type Settings = Pick<BackupSettings, 'retentionMs' | 'baseIntervalMs'>;

export interface Expired {
  readonly objects: number;
  /** Nothing more expires for this long. */
  readonly nextMs: number;
}

/** Time counts only if both clocks agree that it has passed. */
function elapsedMs(from: Moment, to: Moment, { baseIntervalMs }: Settings): number {
  const wallMs = Math.max(to.time - from.time, 0);
  if (from.ageMs !== undefined && to.ageMs !== undefined)
    return Math.max(Math.min(to.ageMs - from.ageMs, wallMs), 0);
  // Release 0.3 records no age. An unusual distance between its base snapshots may be a step or a gap.
  return wallMs <= 2 * baseIntervalMs ? Math.min(wallMs, baseIntervalMs) : 0;
}

/** `headAgeMs` is the age in the newest head that the archive is known to have. */
export async function expire(
  archive: Archive,
  id: string,
  now: Moment,
  headAgeMs: number,
  settings: Settings,
): Promise<Expired> {
  const { retentionMs } = settings;
  assert(retentionMs > 0, 'without a retention period, nothing is deleted');
  let objects = 0;
  const remove = async (name: string): Promise<void> => {
    await archive.store.delete(name);
    objects++;
  };
  const bases = await archive.bases(id);
  let nextMs = retentionMs;
  // Until a base snapshot is that old, nothing has expired, and another member may still be uploading an earlier one.
  let kept: BaseName | undefined;
  for (let i = bases.length - 1, ageMs = 0; i >= 0 && kept === undefined; i--) {
    ageMs += elapsedMs(bases[i]!, bases[i + 1] ?? now, settings);
    if (ageMs >= retentionMs) kept = bases[i];
    else nextMs = retentionMs - ageMs;
  }
  const keptIndex = kept?.index ?? 0;
  // An idle cluster takes further base snapshots of one state if they are damaged or cold.
  const isKeptReadable = archive.linkCipher === undefined || kept?.link !== '';
  const expired = bases
    .slice(0, kept === undefined ? 0 : bases.indexOf(kept))
    .filter(({ index, link }) => index < keptIndex || (isKeptReadable && !contradicts(link, kept!.link)))
    .map(({ name }) => name);
  // Manifests go first, so that no reader finds a base snapshot whose parts or log are gone.
  for (const name of expired) await remove(name);
  for (const part of await collect(archive.store.list(`${id}/parts/`))) {
    const base = baseOfPart(part);
    if (base === undefined) continue;
    const isOrphan = base.ageMs !== undefined && !bases.some(({ name }) => name === base.name);
    if (
      base.index < keptIndex ||
      expired.includes(base.name) ||
      (isOrphan && elapsedMs(base, now, settings) > ORPHAN_AGE_MS)
    )
      await remove(part);
  }
  if (keptIndex === 0) return { objects, nextMs };
  for (let level = 0; level <= MERGE_LEVELS; level++) {
    for await (const { name, index } of archive.segments(id, 0, level)) {
      if (index >= keptIndex) break;
      await remove(name);
    }
  }
  const hashes = await archive.listed(`${id}/hashes/`, parseHash);
  for (const { name, index } of [...hashes, ...(await archive.gaps(id)), ...(await archive.jumps(id, 0))]) {
    if (index < keptIndex) await remove(name);
  }
  const oldHeads = archive.store.list(
    `${id}/heads/`,
    writeOnceHeadName(id, Math.max(headAgeMs - retentionMs, 0), ''),
  );
  for await (const name of oldHeads) if (parseWriteOnceHead(name) !== undefined) await remove(name);
  return { objects, nextMs };
}
