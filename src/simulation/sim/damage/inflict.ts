/** Damages the files of a simulated machine. Each function returns false if it found nothing to damage. */

import { EMPTY_BYTES, equalBytes, type Prng, readUint32LE, successorOf } from '../../../base/stdx/index.ts';
import { TABLES, type Table } from '../../../store/mvcc/index.ts';
import type { MemoryBackend, MemoryDisk } from '../../../store/storage/index.ts';

const SECTOR_BYTES = 512;
const FRAME_HEADER_BYTES = 32;

export type StoredRecord = readonly [table: Table, key: Uint8Array, value: Uint8Array];

export function storedRecords(backend: MemoryBackend): StoredRecord[] {
  const records: StoredRecord[] = [];
  for (const table of TABLES) {
    backend.scan(table, EMPTY_BYTES, undefined, (key, value) => records.push([table, key, value]) > 0);
  }
  return records;
}

/** `earlier` are records of the past, one of which may come back as after a lost write. */
export function damageDatabase(
  backend: MemoryBackend,
  earlier: readonly StoredRecord[],
  prng: Prng,
): boolean {
  const records = storedRecords(backend);
  if (records.length === 0) return false;
  const [table, key, value] = prng.pick(records);
  const fault = prng.pick(['flip', 'flip', 'drop', 'misplace', 'outdate', 'truncate']);
  if (fault === 'flip') {
    const flipped = value.slice();
    flipped[prng.below(value.length)]! ^= 1 << prng.below(8);
    backend.tamper(table, key, flipped);
  } else if (fault === 'misplace') {
    backend.tamper(table, key, undefined);
    backend.tamper(table, successorOf(key), value);
  } else if (fault === 'outdate') {
    const outdated = earlier.filter(([t, k, v]) => !equalBytes(backend.get(t, k) ?? EMPTY_BYTES, v));
    if (outdated.length === 0) return false;
    backend.tamper(...prng.pick(outdated));
  } else {
    const lost = fault === 'drop' ? [[table, key] as const] : records.slice(prng.below(records.length));
    for (const [t, k] of lost) backend.tamper(t, k, undefined);
  }
  return true;
}

/** Returns where each frame of a segment begins, and where the last one ends. */
function frameBounds(content: Uint8Array, number: number): number[] {
  const bounds = [0];
  for (let at = 0; at + FRAME_HEADER_BYTES <= content.length && readUint32LE(content, at + 12) === number;) {
    at += FRAME_HEADER_BYTES + readUint32LE(content, at + 4);
    if (at <= content.length) bounds.push(at);
  }
  return bounds;
}

/** The machine must be down. Half of the damage hits the last frame, where it is hardest to tell from a crash. */
export function damageLog(disk: MemoryDisk, prng: Prng): boolean {
  const segments = disk
    .paths()
    .filter((path) => path.endsWith('.wal'))
    .sort()
    .map((path) => {
      const content = disk.contentOf(path);
      return { path, content, bounds: frameBounds(content, Number.parseInt(path.slice(-20, -4), 16)) };
    })
    .filter(({ bounds }) => bounds.length > 1);
  if (segments.length === 0) return false;
  const isLast = prng.chance(0.5);
  const { path, content, bounds } = isLast ? segments.at(-1)! : prng.pick(segments);
  const at = prng.between(isLast ? bounds.at(-2)! : 0, bounds.at(-1)! - 1);
  const sector = at - (at % SECTOR_BYTES);
  const fault = prng.pick(['flip', 'flip', 'zero', 'misdirect', 'truncate']);
  if (fault === 'flip') content[at]! ^= 1 << prng.below(8);
  else if (fault === 'zero') content.fill(0, sector, sector + SECTOR_BYTES);
  else if (fault === 'misdirect')
    content.set(prng.bytes(Math.min(SECTOR_BYTES, content.length - sector)), sector);
  disk.setContent(path, fault === 'truncate' ? content.subarray(0, at) : content);
  return true;
}
