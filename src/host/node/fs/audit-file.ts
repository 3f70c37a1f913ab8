/** Opens the destination of the audit log. */
import {
  accessSync,
  close,
  closeSync,
  constants,
  fchmodSync,
  fstatSync,
  openSync,
  readSync,
  realpathSync,
  statSync,
} from 'node:fs';
import { dirname } from 'node:path';
import type { LogDestination } from '../log-destination.ts';
import { createIfMissing } from './owner.ts';
import { RotatingFile } from './rotating-file.ts';

/** The file in use and the older ones share the size. */
export const AUDIT_FILES = 5;
const MODE = 0o600;

export interface AuditDestination extends LogDestination {
  /** True if its last line lacks the line feed. */
  readonly isCut?: boolean;
}

/** Makes the file private. Returns true if a crash or a full disk has cut its last line. */
function prepare(path: string): boolean {
  createIfMissing(path);
  const descriptor = openSync(path, 'a+', MODE);
  try {
    const { size, mode } = fstatSync(descriptor);
    if ((mode & 0o077) !== 0) fchmodSync(descriptor, MODE);
    const last = Buffer.from('\n');
    if (size > 0) readSync(descriptor, last, 0, 1, size - 1);
    return last.toString() !== '\n';
  } finally {
    closeSync(descriptor);
  }
}

/** Throws the system's error. A named pipe or a device is not rotated, and a pipe must have a reader. */
export function openAuditFile(given: string, bytesMax: number): AuditDestination {
  const stats = statSync(given, { throwIfNoEntry: false });
  if (stats !== undefined && !stats.isFile()) {
    const descriptor = openSync(given, constants.O_WRONLY | constants.O_NONBLOCK);
    return { descriptor, isNonBlocking: stats.isFIFO(), close: () => close(descriptor, () => {}) };
  }
  const isCut = prepare(given);
  // Rotation renames the file, not a link to it, and creates another.
  const path = realpathSync(given);
  accessSync(dirname(path), constants.W_OK);
  const rotation = { daysMax: 0, backupsMax: AUDIT_FILES - 1, isLocalTime: false, isCompressed: false };
  const file = new RotatingFile(path, {
    ...rotation,
    bytesMax: bytesMax / AUDIT_FILES,
    isPrivate: true,
    use: 'audit',
  });
  return {
    isCut,
    isNonBlocking: false,
    get descriptor() {
      return file.descriptor;
    },
    makeRoom: (bytes) => file.followPath().then(() => file.rotateFor(bytes)),
    noteWritten: (bytes) => file.noteWritten(bytes),
    close: () => file.close(),
  };
}
