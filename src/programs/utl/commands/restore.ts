/** `restore`: a state from an archive, as the data directory of a new member or as a snapshot file. It only reads the archive. */
import { existsSync, mkdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { type LogSink, timeText } from '../../../base/platform/index.ts';
import { REVISION_BUMP_MAX } from '../../../host/config/backup.ts';
import { restoreDrafts, restoreFolder } from '../../../host/data-dir/backup/folders.ts';
import { installState } from '../../../host/data-dir/backup/install.ts';
import { removeTree, withCleanUp } from '../../../host/node/backup/clean-up.ts';
import { NodeWorkspace } from '../../../host/node/backup/workspace.ts';
import {
  choose,
  isRecent,
  type Origin,
  pointText,
  type Replica,
  replayTo,
  restoredRevision,
  type Summary,
  summarizeAll,
  tokenFor,
  type Workspace,
} from '../../../member/backup/index.ts';
import type { DataDir } from '../../../store/storage/index.ts';
import { ageText } from '../../tool/age-text.ts';
import { ARCHIVE_FLAGS, TARGET_FLAGS, targetOf, withArchive } from '../../tool/archive-flags.ts';
import { CommandError } from '../../tool/command-error.ts';
import { StepProgress } from '../../tool/step-progress.ts';
import { badArguments, type Call, type Command, flag } from '../command.ts';
import { restoreInto } from '../data-dir/restore-target.ts';
import { writeSnapshotFile } from '../data-dir/write-snapshot.ts';
import { checkListFormat } from '../output.ts';
import { flagsOf, newCluster, type RestoreFlags, snapshotRestore } from './snapshot-restore.ts';

const MEMBER_FLAGS = snapshotRestore.flags.filter(
  ({ name }) => !['bump-revision', 'mark-compacted'].includes(name),
);

interface Replayed {
  readonly replica: Replica;
  readonly origin: Origin;
}

type Replay = (workspace: Workspace) => Promise<Replayed>;

export const restore: Command = {
  operands:
    '--from {archive} [--to-time {time} | --to-revision {revision}] [--data-dir {dir} | --output {file}]',
  example: 'restore --from s3://backups/prod --to-time "10m ago" --data-dir restored.etcd',
  flags: [
    ...ARCHIVE_FLAGS,
    ...TARGET_FLAGS,
    flag(
      'output',
      'string',
      '',
      'Write a snapshot file, which etcd can restore, instead of a data directory',
    ),
    flag(
      'bump-revision',
      'uint',
      0,
      'How much to raise the revision; if not set, it is raised above every revision in the archive',
    ),
    flag(
      'mark-compacted',
      'bool',
      true,
      'Mark the raised revision as compacted; false keeps the revision and the history',
    ),
    ...MEMBER_FLAGS,
  ],
  async run(call) {
    checkListFormat(call.format);
    if (call.args.length > 0) throw badArguments('restore takes no arguments: name the archive with --from');
    const target = targetOf(call);
    const bump = bumpOf(call);
    const flags = flagsOf(call);
    const path = call.isGiven('output') ? call.text('output') : flags.dataDir || `${flags.name}.etcd`;
    await checkDestination(call, flags, path);
    const progress = new StepProgress();
    const restoreWith = (write: (replay: Replay) => Promise<Replayed>) =>
      withArchive(call, process.env, async (archive) => {
        const summaries = await summarizeAll(archive);
        const summary = await choose(
          archive,
          summaries,
          target,
          call.text('timeline'),
          Date.now(),
          progress.warn,
        );
        if (target.kind === 'latest' && !isRecent(summary, Date.now())) progress.warn(endText(summary));
        const replay: Replay = async (workspace) => {
          const parts = { archive, workspace, onProgress: progress.show, warn: progress.warn };
          const replica = await replayTo(parts, summary, target);
          const { index, revision } = replica.point;
          const newRevision = bump === undefined ? restoredRevision(summaries) : revision + bump;
          return { replica, origin: { timeline: summary.timeline.id, index, revision, newRevision } };
        };
        return { ...(await write(replay)), summary };
      }).finally(() => progress.clear());
    const { replica, origin, summary } = await (call.isGiven('output')
      ? restoreWith((replay) => toFile(path, replay, call.log))
      : restoreInto(path, flags.walDir, call.log, (folders, keepMark) =>
          restoreWith((replay) => {
            keepMark();
            return toDataDir(folders, flags, replay, call);
          }),
        ));
    report(call, path, origin, replica, summary);
  },
};

function endText(summary: Summary): string {
  const { time } = summary.last;
  const ageMs = Date.now() - time;
  const age = ageMs > 0 ? `${ageText(ageMs)} ago` : 'which is in the future';
  return `timeline ${summary.id} ends at ${timeText(time)}, ${age}; any later changes are not included`;
}

/** Returns undefined for the default, which depends on the archive. */
function bumpOf(call: Call): number | undefined {
  const bump = call.number('bump-revision');
  if (bump > REVISION_BUMP_MAX) throw badArguments(`--bump-revision must be at most ${REVISION_BUMP_MAX}`);
  if (call.is('mark-compacted')) return call.isGiven('bump-revision') ? bump : undefined;
  if (bump > 0) throw badArguments('--mark-compacted required if --revision-bump > 0');
  return 0;
}

async function checkDestination(call: Call, flags: RestoreFlags, path: string): Promise<void> {
  if (!call.isGiven('output')) {
    await newCluster(flags, call.log);
    return;
  }
  const other = MEMBER_FLAGS.find(({ name }) => call.isGiven(name));
  if (other !== undefined) throw badArguments(`--output and --${other.name} cannot be set at the same time`);
  if (path === '') throw badArguments('--output needs the name of a file');
  if (existsSync(path)) throw new CommandError(`output ${JSON.stringify(path)} exists`);
  if (!existsSync(dirname(path)))
    throw new CommandError(`the directory of ${JSON.stringify(path)} does not exist`);
}

function toFile(path: string, replay: Replay, log: LogSink): Promise<Replayed> {
  // The name is fixed, so that the next run removes what a killed one has left.
  const workspace = new NodeWorkspace(`${path}.restore.tmp`);
  const cleanUp = (): void => removeTree(workspace.path);
  return withCleanUp(cleanUp, async () => {
    cleanUp();
    mkdirSync(workspace.path, 0o700);
    const { replica, origin } = await replay(workspace);
    try {
      await (origin.newRevision > origin.revision ? replica.raiseTo(origin.newRevision) : replica.settle());
      writeSnapshotFile(replica.backend, path, log);
      return { replica, origin };
    } finally {
      await replica.remove();
    }
  });
}

function toDataDir(folders: DataDir, flags: RestoreFlags, replay: Replay, call: Call): Promise<Replayed> {
  const workspace = new NodeWorkspace(restoreFolder(folders));
  const cleanUp = (): void => {
    for (const path of restoreDrafts(folders)) removeTree(path);
  };
  return withCleanUp(cleanUp, async () => {
    const { replica, origin } = await replay(workspace);
    await replica.settle();
    await replica.backend.close();
    const initialClusterToken = tokenFor(flags.initialClusterToken, origin);
    const start = await newCluster({ ...flags, initialClusterToken }, call.log);
    await installState(folders, join(workspace.path, replica.name, 'db'), origin, start);
    return { replica, origin };
  });
}

function report(
  call: Call,
  path: string,
  origin: Origin,
  { point, machine }: Replica,
  summary: Summary,
): void {
  const keys = machine.store.keyCount;
  if (call.format === 'json') return console.log(JSON.stringify({ path, ...origin, time: point.time, keys }));
  console.log(
    `Restored ${pointText(point)} of timeline ${summary.id} to ${path}: ${keys} ${keys === 1 ? 'key' : 'keys'}.`,
  );
  if (origin.newRevision > origin.revision) {
    console.log(`The revision was raised to ${origin.newRevision} and marked as compacted.`);
  }
  const { clusterId, createdAt, parent } = summary.timeline;
  if (parent !== undefined)
    console.log(
      `Cluster ${clusterId} began this timeline at ${timeText(createdAt)}, from timeline ${parent.timeline}.`,
    );
}
