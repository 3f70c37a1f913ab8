/** Makes a replayed state the data of a member of a new cluster. */
import { existsSync } from 'node:fs';
import type { Origin } from '../../../member/backup/index.ts';
import { type FirstStart, raisedTerm } from '../../../member/lifecycle/index.ts';
import { isRaisedTo, raiseRevision, writeAgreement, writeMembership } from '../../../store/formats/index.ts';
import type { DataDir } from '../../../store/storage/index.ts';
import { FileLocalState } from '../../node/backup/local-state.ts';
import { openDatabase } from '../database.ts';
import { installRestored } from '../restored-log.ts';

/**
 * `databasePath` is a settled and closed replica on the disk of the data directory, and is moved there. The log is
 * created last. Until then the call can be repeated after a crash.
 */
export async function installState(
  folders: DataDir,
  databasePath: string,
  origin: Origin,
  start: FirstStart,
): Promise<void> {
  const { timeline, revision, newRevision, flags } = origin;
  if (existsSync(databasePath)) {
    const backend = await openDatabase(databasePath);
    try {
      // A revision that is written twice is counted twice, and the database then looks damaged.
      const mustRaise = newRevision > revision && !isRaisedTo(backend, newRevision);
      await backend.commit((tx) => {
        if (mustRaise) raiseRevision(tx, newRevision);
        // The new cluster decides on its version itself.
        writeAgreement(tx, { clusterVersion: '', downgrade: { enabled: false, version: '' } });
      });
      await writeMembership(backend, { identity: start.metadata, members: start.founders });
    } finally {
      await backend.close();
    }
  }
  await new FileLocalState(folders.memberDir, start.metadata.clusterId).saveLineage({
    parent: { timeline, revision, flags },
  });
  await installRestored(folders, databasePath, start, newRevision > revision ? raisedTerm(newRevision) : 1);
}
