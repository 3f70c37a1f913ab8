/** Fills the database of a new cluster's member from a snapshot file, and raises its revision and its term. */
import type { LogSink } from '../../../base/platform/index.ts';
import { REVISION_STEP } from '../../../member/backup/index.ts';
import { type FirstStart, raisedTerm } from '../../../member/lifecycle/index.ts';
import type { BoltFile } from '../../../store/bolt/index.ts';
import { importSnapshot, snapshotTerm } from '../../../store/formats/index.ts';
import type { Backend } from '../../../store/mvcc/index.ts';
import type { DataDir } from '../../../store/storage/index.ts';
import { FileLocalState } from '../../node/backup/local-state.ts';

export interface FileImport {
  readonly folders: DataDir;
  readonly start: FirstStart;
  /** The amount that the operator has chosen. The default is a constant, because each host restores alone. */
  readonly bump: number | undefined;
  /** The flags with which the caller's user chooses an amount. */
  readonly bumpFlags: (amount: number) => string;
  readonly log: LogSink;
}

/** Where the new cluster begins. */
export interface ImportedFile {
  readonly revision: number;
  readonly term: number;
}

export async function importFile(
  file: BoltFile,
  backend: Backend,
  { folders, start, bump, bumpFlags, log }: FileImport,
): Promise<ImportedFile> {
  const bumpRevision = bump ?? REVISION_STEP;
  const options = { identity: start.metadata, members: start.founders, bumpRevision };
  const { revision, revisionBefore, compactRevision, unknownBuckets } = await importSnapshot(
    file,
    backend,
    options,
  );
  for (const bucket of unknownBuckets)
    log.log('warn', 'a bucket that is not of etcd was left out', { bucket });
  // An archive takes only a chosen revision for evidence that the file came from it. `restore --output` writes a round one.
  const round = revisionBefore % REVISION_STEP === 0 ? revisionBefore : undefined;
  const chosenRevision = bump ? revision : round;
  // This also replaces the notes about any data that was set aside.
  await new FileLocalState(folders.memberDir, start.metadata.clusterId).saveLineage({ chosenRevision });
  const term = bumpRevision > 0 || round !== undefined ? raisedTerm(revision, snapshotTerm(file)) : 1;
  if (bumpRevision === 0) {
    log.log('warn', 'the revision goes back to that of the snapshot, so running watchers will miss changes', {
      revision,
      remedy: `unless the snapshot has the last write of the old cluster, restart all clients, or restore with ${bumpFlags(REVISION_STEP)}`,
    });
    return { revision, term };
  }
  log.log('info', 'bumping latest revision', {
    'latest-revision': revisionBefore,
    'bump-amount': bumpRevision,
    'new-latest-revision': revision,
    'new-raft-term': term,
  });
  log.log('info', 'marking revision compacted', { revision: compactRevision });
  if (bump === undefined) {
    log.log('info', 'a second restore of this file, or of an older one, would repeat these revisions', {
      remedy: `if a restored cluster has served since the file was saved, restore with ${bumpFlags(2 * REVISION_STEP)}, and add a billion for each further one`,
    });
  }
  return { revision, term };
}
