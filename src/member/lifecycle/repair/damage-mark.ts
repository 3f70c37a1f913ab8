/**
 * The file `member/damaged`, which a running member writes when it finds damage that the next start might miss. Its first
 * line is the kind of damage, and the rest describes it.
 */
import type { Disk } from '../../../base/platform/index.ts';
import { DamageError } from '../../../base/stdx/index.ts';
import { DivergedError } from '../../server/index.ts';
import { readSmallFile, removeSmallFile, writeSmallFile } from '../small-file.ts';

export const DAMAGE_MARK_NAME = 'damaged';

export function damageMarkText(damage: DamageError): string {
  return `${damage instanceof DivergedError ? 'diverged' : damage.part}\n${damage.message}\n`;
}

export function writeDamageMark(disk: Disk, memberDir: string, damage: DamageError): Promise<void> {
  return writeSmallFile(disk, memberDir, DAMAGE_MARK_NAME, damageMarkText(damage));
}

export async function readDamageMark(
  disk: Disk,
  memberDir: string,
  names?: readonly string[],
): Promise<DamageError | undefined> {
  const text = await readSmallFile(disk, memberDir, DAMAGE_MARK_NAME, names);
  if (text === undefined) return undefined;
  const [kind, ...lines] = text.split('\n');
  const message = lines.join(' ').trim();
  if (kind === 'diverged') return new DivergedError(message);
  // If the mark is unreadable, the repair of the log is the one that is right in every case.
  return new DamageError(kind === 'database' ? kind : 'log', message);
}

export function clearDamageMark(disk: Disk, memberDir: string): Promise<void> {
  return removeSmallFile(disk, memberDir, DAMAGE_MARK_NAME);
}
