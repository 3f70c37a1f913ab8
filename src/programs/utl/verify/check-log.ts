/** Checks a log: each frame's checksum and position, and each entry's encoding. */

import type { Progress } from '../../../base/platform/index.ts';
import { DiskError } from '../../../base/platform/index.ts';
import { MalformedError } from '../../../base/stdx/index.ts';
import { NODE_CRC32 } from '../../../host/node/checksum.ts';
import { NodeDisk } from '../../../host/node/fs/disk.ts';
import type { EntryFormat } from '../../../member/server/index.ts';
import type { Entry } from '../../../raft/index.ts';
import { CorruptWalError } from '../../../store/storage/index.ts';
import { type Recovery, recoverWal } from '../../../store/storage/wal/recovery.ts';
import { ReadOnlyDisk } from '../data-dir/read-only-disk.ts';
import { describeEntry } from '../log/entry-description.ts';
import { LogFormat } from '../log/entry-format.ts';
import { DAMAGES_MAX, type Damage } from './damage.ts';

export interface LogReport {
  /** Undefined if it is damaged. */
  readonly log: Recovery | undefined;
  readonly damages: readonly Damage[];
  /** The last entry that can be read. */
  readonly last: Entry | undefined;
}

export async function checkLog(walDir: string, progress?: Progress): Promise<LogReport> {
  const damages: Damage[] = [];
  let last: Entry | undefined;
  const format = new LogFormat();
  try {
    const log = await recoverWal(
      new ReadOnlyDisk(new NodeDisk()),
      walDir,
      NODE_CRC32,
      (records, file, offset) => {
        format.note(records);
        for (const entry of records.entries) {
          const problem = problemOf(entry, format.present);
          if (problem !== undefined && damages.length < DAMAGES_MAX) {
            damages.push({ part: 'log', file, offset, record: `entry ${entry.index}`, problem });
          }
          last = entry;
        }
        progress?.show('checking the log', `entry ${last?.index ?? 0}`);
      },
    );
    return { log, damages, last };
  } catch (error) {
    const record = last === undefined ? '' : `after entry ${last.index}`;
    if (error instanceof CorruptWalError) {
      const { file, offset, reason: problem } = error;
      damages.push({ part: 'log', file, offset, record, problem });
    } else if (error instanceof DiskError) {
      damages.push({ part: 'log', file: error.path, offset: undefined, record, problem: error.message });
    } else {
      throw error;
    }
    return { log: undefined, damages, last };
  }
}

function problemOf(entry: Entry, format: EntryFormat): string | undefined {
  try {
    describeEntry(entry, format);
    return undefined;
  } catch (error) {
    if (error instanceof MalformedError) return error.message;
    throw error;
  }
}
