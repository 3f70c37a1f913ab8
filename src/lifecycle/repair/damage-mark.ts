/**
 * The file `member/damaged`, which a running member writes when it finds damage that the next start might miss. Its first
 * line is the kind of damage, and the rest describes it.
 */
import type { Disk } from '../../platform/index.js';
import { DivergedError } from '../../server/index.js';
import { DamageError, decodeUtf8, encodeUtf8 } from '../../stdx/index.js';
import { writeAll } from '../../storage/index.js';

export const DAMAGE_MARK_NAME = 'damaged';
const TEXT_BYTES_MAX = 4096;

export function damageMarkText(damage: DamageError): string {
  return `${damage instanceof DivergedError ? 'diverged' : damage.part}\n${damage.message}\n`;
}

export async function writeDamageMark(disk: Disk, memberDir: string, damage: DamageError): Promise<void> {
  const name = `${DAMAGE_MARK_NAME}.tmp`;
  if ((await disk.list(memberDir)).includes(name)) await disk.remove(`${memberDir}/${name}`);
  const file = await disk.create(`${memberDir}/${name}`, 'buffered');
  try {
    await writeAll(file, encodeUtf8(damageMarkText(damage)));
    await file.sync();
  } finally {
    await file.close();
  }
  await disk.rename(`${memberDir}/${name}`, `${memberDir}/${DAMAGE_MARK_NAME}`);
  await disk.syncDir(memberDir);
}

export async function readDamageMark(disk: Disk, memberDir: string): Promise<DamageError | undefined> {
  if (!(await disk.list(memberDir)).includes(DAMAGE_MARK_NAME)) return undefined;
  const file = await disk.open(`${memberDir}/${DAMAGE_MARK_NAME}`, 'read');
  try {
    const bytes = new Uint8Array(TEXT_BYTES_MAX);
    const [kind, ...lines] = decodeUtf8(bytes, 0, await file.read(bytes, 0)).split('\n');
    const message = lines.join(' ').trim();
    if (kind === 'diverged') return new DivergedError(message);
    // If the mark is unreadable, the repair of the log is the one that is right in every case.
    return new DamageError(kind === 'database' ? kind : 'log', message);
  } finally {
    await file.close();
  }
}

export async function clearDamageMark(disk: Disk, memberDir: string): Promise<void> {
  if (!(await disk.list(memberDir)).includes(DAMAGE_MARK_NAME)) return;
  await disk.remove(`${memberDir}/${DAMAGE_MARK_NAME}`);
  await disk.syncDir(memberDir);
}
