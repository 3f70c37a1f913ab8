/** `backup bump`: the bump that takes a snapshot above every revision in an archive, and lets its cluster continue that archive. */
import { REVISION_STEP, restoredRevision, summarizeAll } from '../../../member/backup/index.ts';
import { ARCHIVE_FLAGS, withArchive } from '../../tool/archive-flags.ts';
import { CommandError } from '../../tool/command-error.ts';
import { badArguments, type Command } from '../command.ts';
import { statusOfFile } from './snapshot-status.ts';

/** The bump, in whole billions, that takes a revision to `start` or just above. */
export const bumpTo = (start: number, revision: number): number =>
  start - Math.floor(revision / REVISION_STEP) * REVISION_STEP;

export const backupBump: Command = {
  operands: '<filename> --from {archive}',
  example: 'backup bump backup.db --from s3://backups/prod',
  flags: ARCHIVE_FLAGS.filter(({ name }) => name !== 'timeline'),
  async run(call) {
    const [path] = call.args;
    if (path === undefined || call.args.length !== 1)
      throw badArguments('backup bump requires exactly one argument, the snapshot file');
    const { revision } = statusOfFile(path, call.log);
    const start = restoredRevision(await withArchive(call, process.env, summarizeAll));
    if (revision >= start) {
      throw new CommandError(
        `${path} is already above every revision in the archive, so restore it without --bump-revision. Unless "quoinutl restore --output" has written it without a bump of your own, give the members a new --backup-url`,
      );
    }
    console.log(bumpTo(start, revision));
  },
};
