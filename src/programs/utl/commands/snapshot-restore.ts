/**
 * `snapshot restore`: makes the data directory of a member of a new cluster from a file. Every member of that cluster is
 * restored from the same file, each under its own name; they then start without a leader and elect one.
 */

import { createHash } from 'node:crypto';
import { join } from 'node:path';
import type { LogSink } from '../../../base/platform/index.ts';
import { listHasCredentials } from '../../../base/stdx/index.ts';
import { ConfigError } from '../../../host/config/config-error.ts';
import { parseInitialCluster } from '../../../host/config/endpoints.ts';
import { parseMemberUrls, UrlError } from '../../../host/config/urls.ts';
import { restoreFolder } from '../../../host/data-dir/backup/folders.ts';
import { type ImportedFile, importFile } from '../../../host/data-dir/backup/import-file.ts';
import { type Database, openDatabase } from '../../../host/data-dir/database.ts';
import { installRestored } from '../../../host/data-dir/restored-log.ts';
import { systemClock } from '../../../host/node/clock.ts';
import { resolveHost } from '../../../host/node/net/host-resolver.ts';
import { BootstrapError, type FirstStart, firstStart } from '../../../member/lifecycle/index.ts';
import type { BoltFile } from '../../../store/bolt/index.ts';
import { SnapshotError } from '../../../store/formats/index.ts';
import type { Member } from '../../../store/membership/index.ts';
import { CorruptStoreError, StoreBuilder } from '../../../store/mvcc/index.ts';
import type { DataDir } from '../../../store/storage/index.ts';
import { CommandError } from '../../tool/command-error.ts';
import { countedStep } from '../../tool/step-progress.ts';
import { badArguments, type Call, type Command, flag } from '../command.ts';
import { withSnapshotOfDatabase } from '../data-dir/database-copy.ts';
import { restoreInto } from '../data-dir/restore-target.ts';
import { checkedBoltFile, integrityError, isQuoinDatabase, openSnapshot } from '../snapshot-input.ts';

export interface RestoreFlags {
  readonly name: string;
  readonly dataDir: string;
  readonly walDir: string;
  readonly initialCluster: string;
  readonly initialClusterToken: string;
  readonly initialAdvertisePeerUrls: string;
  readonly skipHashCheck: boolean;
}

const MAP_BYTES_DEFAULT = 10_737_418_240;
const EMPTY_FILE_ADVICE =
  'If kubectl cp has copied the data directory of release 0.6, 0.7 or 0.8, only one of member/db and member/snap/db has the database: restore the other';

export const snapshotRestore: Command = {
  operands: '<filename> --data-dir {output dir} [options]',
  example: 'snapshot restore backup.db --data-dir restored.etcd',
  flags: [
    flag(
      'bump-revision',
      'uint',
      0,
      "How much to raise the revision; if not set, a billion, or 0 under the name of etcd's tool; 0 keeps the revision and the history",
    ),
    flag('data-dir', 'string', '', "Path of the data directory to create ('${name}.etcd' if none given)"),
    flag(
      'initial-advertise-peer-urls',
      'string',
      'http://localhost:2380',
      "This member's peer URLs, comma-separated",
    ),
    flag(
      'initial-cluster',
      'string',
      'default=http://localhost:2380',
      'Members of the new cluster, as NAME=URL,NAME=URL',
    ),
    flag(
      'initial-cluster-token',
      'string',
      'etcd-cluster',
      'Token that distinguishes the new cluster from others',
    ),
    flag(
      'initial-memory-map-size',
      'uint',
      MAP_BYTES_DEFAULT,
      'Accepted for compatibility with etcdutl; has no effect',
    ),
    flag(
      'mark-compacted',
      'bool',
      false,
      'Mark the bumped revision as compacted (required with --bump-revision)',
    ),
    flag('name', 'string', 'default', 'Human-readable name of this member'),
    flag(
      'skip-hash-check',
      'bool',
      false,
      'Do not require the integrity hash (for a file copied from a data directory)',
    ),
    flag('wal-dir', 'string', '', 'Path to a dedicated directory for the write-ahead log'),
  ],
  async run(call) {
    const [path] = call.args;
    if (path === undefined || call.args.length !== 1) {
      throw badArguments('snapshot restore requires exactly one argument');
    }
    await restore(path, flagsOf(call), bumpOf(call), call.log);
  },
};

/** Returns undefined for Quoin's default. */
function bumpOf(call: Call): number | undefined {
  const bump = call.number('bump-revision');
  if (bump > 0 !== call.is('mark-compacted')) {
    throw badArguments('--mark-compacted required if --revision-bump > 0');
  }
  // Other hosts may restore the same file with the real etcdutl.
  const isChosen =
    call.program === 'etcdutl' || call.isGiven('bump-revision') || call.isGiven('mark-compacted');
  return isChosen ? bump : undefined;
}

export function flagsOf(call: Call): RestoreFlags {
  if (['initial-cluster', 'initial-advertise-peer-urls'].some((flag) => listHasCredentials(call.text(flag))))
    throw new CommandError(
      'a peer URL must not contain a user name or a password: remove the part up to "@"',
      128,
    );
  return {
    name: call.text('name'),
    dataDir: call.text('data-dir'),
    walDir: call.text('wal-dir'),
    initialCluster: call.text('initial-cluster'),
    initialClusterToken: call.text('initial-cluster-token'),
    initialAdvertisePeerUrls: call.text('initial-advertise-peer-urls'),
    skipHashCheck: call.is('skip-hash-check'),
  };
}

async function restore(
  path: string,
  flags: RestoreFlags,
  bump: number | undefined,
  log: LogSink,
): Promise<void> {
  const dataDir = flags.dataDir === '' ? `${flags.name}.etcd` : flags.dataDir;
  const start = await newCluster(flags, log);
  const walDir = flags.walDir === '' ? `${dataDir}/member/wal` : flags.walDir;
  const fields = { path, 'wal-dir': walDir, 'data-dir': dataDir };
  await restoreInto(dataDir, flags.walDir, log, async (folders) => {
    const fill = (file: BoltFile, backend: Database): Promise<ImportedFile> =>
      importFile(file, backend, {
        folders,
        start,
        bump,
        bumpFlags: (amount) => `--bump-revision=${amount} --mark-compacted`,
        log,
      });
    log.log('info', 'restoring snapshot', fields);
    const source = openSnapshot(path, 'open');
    try {
      if (source.sizeBytes === 0) throw new CommandError(`${path} is empty. ${EMPTY_FILE_ADVICE}`);
      if (flags.skipHashCheck && isQuoinDatabase(source)) {
        await fillDataDir(folders, start, log, (backend) =>
          withSnapshotOfDatabase(path, `${backend.path}.snapshot`, log, (file) => fill(file, backend)),
        );
      } else {
        const file = checkedBoltFile(source, flags.skipHashCheck ? 'skip' : 'required', log.progress);
        source.showReads(log.progress, 'restoring the records', bump === 0 ? 1 : 2);
        await fillDataDir(folders, start, log, (backend) => fill(file, backend));
      }
    } catch (error) {
      throw commandErrorOf(error);
    } finally {
      source.close();
    }
  });
  for (const member of start.founders) noteMember(member, start, log);
  log.log('info', 'restored snapshot', fields);
}

/** Ids and members of the cluster that the restored members will be. */
export async function newCluster(flags: RestoreFlags, log: LogSink): Promise<FirstStart> {
  try {
    const advertised = flags.initialAdvertisePeerUrls.split(',');
    return await firstStart(
      {
        name: flags.name,
        initialCluster: parseInitialCluster(flags.initialCluster),
        initialClusterState: 'new',
        initialClusterToken: flags.initialClusterToken,
        advertisePeerUrls: parseMemberUrls(advertised).map((url) => url.text),
      },
      {
        sha1: (bytes) => createHash('sha1').update(bytes).digest(),
        clock: systemClock,
        sink: log,
        resolveHost,
      },
    );
  } catch (error) {
    throw commandErrorOf(error);
  }
}

/** Errors that the operator can fix become command errors. Anything else is a bug. */
function commandErrorOf(error: unknown): unknown {
  const isExpected =
    error instanceof BootstrapError ||
    error instanceof ConfigError ||
    error instanceof UrlError ||
    error instanceof SnapshotError ||
    error instanceof CorruptStoreError;
  return isExpected ? new CommandError(error.message) : integrityError(error);
}

/** Builds and publishes the database, and creates a log that starts where its state ends. */
async function fillDataDir(
  folders: DataDir,
  start: FirstStart,
  { progress }: LogSink,
  fill: (backend: Database) => Promise<ImportedFile>,
): Promise<void> {
  const backend = await openDatabase(join(restoreFolder(folders), 'db'), { mayPack: true });
  let imported: ImportedFile;
  try {
    imported = await fill(backend);
    // Read the data as the server will, so that a failure shows now rather than at startup.
    StoreBuilder.check(backend, countedStep(progress, 'checking the restored data'));
  } finally {
    await backend.close();
  }
  await installRestored(folders, backend.path, start, imported.term);
}

function noteMember(member: Member, { metadata }: FirstStart, log: LogSink): void {
  log.log('info', 'added member', {
    'cluster-id': metadata.clusterId,
    'added-peer-id': member.id,
    'added-peer-peer-urls': member.peerUrls,
    'added-peer-is-learner': member.isLearner,
  });
}
