/**
 * The file `member/history`. It is outside the log and the database, so that it outlasts the repair of either and no older
 * release has to understand it. Its first line is JSON, and the second a checksum of the first.
 */
import type { Disk } from '../../../base/platform/index.ts';
import { crc32c, encodeUtf8 } from '../../../base/stdx/index.ts';
import { readSmallFile, writeSmallFile } from '../small-file.ts';
import type { Restore } from './restored-state.ts';

export const INCARNATION_NAME = 'history';

/** IDs are in hexadecimal. */
export interface IncarnationRecord {
  readonly clusterId: string;
  readonly memberId: string;
  readonly id?: string | undefined;
  /** The members that `--force-new-cluster` has removed. */
  readonly splitOff: readonly string[];
  /** The cluster incarnation of a leader that has contradicted this member's log, or '' if that leader had none. */
  readonly contradictedBy?: string | undefined;
  readonly restore?: Restore | undefined;
}

const checksumOf = (line: string): string => crc32c(encodeUtf8(line)).toString(16);

export function writeIncarnation(disk: Disk, memberDir: string, record: IncarnationRecord): Promise<void> {
  const line = JSON.stringify(record);
  return writeSmallFile(disk, memberDir, INCARNATION_NAME, `${line}\n${checksumOf(line)}\n`);
}

/**
 * A damaged file counts as none, so that it cannot split the member from its cluster. The peers supply the incarnation
 * again.
 */
export async function readIncarnation(disk: Disk, memberDir: string): Promise<IncarnationRecord | undefined> {
  const [line = '', checksum] = (await readSmallFile(disk, memberDir, INCARNATION_NAME))?.split('\n') ?? [];
  return checksum === checksumOf(line) ? (JSON.parse(line) as IncarnationRecord) : undefined;
}
