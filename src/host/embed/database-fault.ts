import { join } from 'node:path';
import type { LogSink } from '../../base/platform/index.ts';
import { DAMAGE_MARK_NAME, damageMarkText } from '../../member/lifecycle/index.ts';
import type { DataDir } from '../../store/storage/index.ts';
import { writeOwnedFile } from '../node/fs/owner.ts';
import { CorruptBackendError, checkLmdbFile } from '../node/lmdb/check.ts';
import { catchMappedFileFaults } from '../node/runtime/mapped-file-fault.ts';

/** Holds the time of the last restart for which no damage was found. It outlasts the restart. */
const RESTARTED_AT = 'QUOIN_RESTARTED_AT';
/** A second such crash within this time ends the process. */
const CRASH_LOOP_MS = 60_000;

/** If the database is to blame, the server starts again and repairs it, unless it has been told to stop. */
export function restartOnDatabaseFault(
  { backendPath, memberDir, path }: DataDir,
  log: LogSink & { closeSync(): void },
  isStopping: () => boolean,
): void {
  const decide = (signal: string): 'restart' | 'exit' | 'crash' => {
    try {
      checkLmdbFile(backendPath, 'whole');
    } catch (error) {
      if (error instanceof CorruptBackendError) {
        const next = isStopping() ? 'stops, and its next start will' : 'restarts to';
        log.log('error', `the member ${next} repair its database`, { signal, error: error.message });
        writeMark(join(memberDir, DAMAGE_MARK_NAME), damageMarkText(error));
        return isStopping() ? 'exit' : 'restart';
      }
    }
    // A commit may have replaced the damaged page since. An abort is left alone, because operators send it for a core dump.
    const isLooping = Date.now() - Number(process.env[RESTARTED_AT] ?? 0) < CRASH_LOOP_MS;
    if (signal !== 'SIGABRT' && !isLooping && !isStopping()) {
      log.log('error', 'the member has crashed, and restarts', { signal, database: backendPath });
      process.env[RESTARTED_AT] = String(Date.now());
      return 'restart';
    }
    const remedy = `check the system log for errors of the disk, and run quoinutl verify on ${path}`;
    log.log('fatal', 'the member has crashed', { signal, database: backendPath, remedy });
    return 'crash';
  };
  catchMappedFileFaults((signal) => {
    const action = decide(signal);
    // None of the three ways runs the listeners of `exit`.
    log.closeSync();
    return action;
  });
}

function writeMark(path: string, text: string): void {
  try {
    writeOwnedFile(path, text);
  } catch {
    // The start checks the file too, though not all of a large one.
  }
}
