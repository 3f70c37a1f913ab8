/**
 * The note file in a preserved data directory. Its name is the directory's state, so a change of state is one rename
 * and needs no free disk space.
 */
import { readFileSync } from 'node:fs';
import type { CopyNote } from '../../../member/lifecycle/index.ts';

export const NOTE_NAMES = {
  /** Nothing is decided, and the preserved directory has no data. */
  draft: 'note.draft',
  /** The data in use is moving into the preserved directory. */
  filling: 'note.filling',
  complete: 'note.json',
  deleting: 'note.deleting',
} as const;

export type CopyState = keyof typeof NOTE_NAMES;

export const NOTE_FILE = /^note\./;

/** Undefined if the file is missing or damaged. */
export function readNote(path: string): CopyNote | undefined {
  let fields: Record<string, unknown>;
  try {
    fields = { ...JSON.parse(readFileSync(path, 'utf8')) };
  } catch {
    return undefined;
  }
  const { reason, wallTime } = fields;
  if (typeof reason !== 'string' || typeof wallTime !== 'number') return undefined;
  const typed = (type: string, ...keys: (keyof CopyNote)[]): Partial<CopyNote> =>
    Object.fromEntries(keys.filter((key) => typeof fields[key] === type).map((key) => [key, fields[key]]));
  return {
    reason,
    wallTime,
    ...typed('string', 'clusterId', 'memberId', 'history'),
    ...typed('number', 'index', 'term'),
    ...typed('boolean', 'isKept'),
  };
}
