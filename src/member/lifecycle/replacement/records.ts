/** What the life cycle needs to know of the replacement records in the archive, and the mark of a member that one has stopped. */
import { type Disk, DiskError } from '../../../base/platform/index.ts';
import type { Replacement } from '../../server/index.ts';
import { readSmallFile, removeSmallFile, writeSmallFile } from '../small-file.ts';

export interface ReplacementRecords {
  /** How often a serving member looks. */
  readonly intervalMs: number;
  /** The command line that withdraws the records about this cluster. */
  readonly withdrawal: string;
  /** Resolves with the authentic records about this cluster. Rejects if the archive gives no answer. */
  look(): Promise<readonly (Replacement & { readonly isWithdrawn: boolean })[]>;
  /** Uploads the record that a restore has left with this member, if there is one. */
  publish(): Promise<void>;
  close(): void;
}

/** How soon a member looks again while an answer would change what it does. */
export const retryMsOf = ({ intervalMs }: ReplacementRecords): number => Math.min(intervalMs, 5000);

/** Keeps the member stopped while the archive cannot be read. */
export const SUPERSEDED_MARK_NAME = 'superseded';

function ignoreDiskError(error: unknown): void {
  if (!(error instanceof DiskError)) throw error;
}

/** `token` is the hash of the cluster's. Without the mark the member decides again, so a full disk is no failure. */
export function writeSupersededMark(
  disk: Disk,
  memberDir: string,
  token: string,
  { id, text }: Replacement,
): Promise<void> {
  return writeSmallFile(disk, memberDir, SUPERSEDED_MARK_NAME, `${token}\n${id}\n${text}\n`).catch(
    ignoreDiskError,
  );
}

/** The mark of another token is left from before this host joined the new cluster. */
export async function readSupersededMark(
  disk: Disk,
  memberDir: string,
  token: string,
): Promise<Replacement | undefined> {
  const [own, id, text] = (await readSmallFile(disk, memberDir, SUPERSEDED_MARK_NAME))?.split('\n') ?? [];
  return own === token && id !== undefined && text !== undefined ? { id, text } : undefined;
}

export function clearSupersededMark(disk: Disk, memberDir: string): Promise<void> {
  return removeSmallFile(disk, memberDir, SUPERSEDED_MARK_NAME).catch(ignoreDiskError);
}
