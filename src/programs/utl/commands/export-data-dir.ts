/**
 * `export-data-dir`: converts a Quoin data directory to etcd's format, with its ids, members and history. In
 * a cluster that uses etcd's protocol, the member keeps its Raft state and rejoins the others. In one that
 * uses Quoin's own protocol, all directories are made from the newest one, so that the logs are identical.
 */
import { existsSync, readdirSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { EXPORT_DRAFT_NAME, layoutOf, namesIn } from '../../../host/data-dir/takeover/layout.ts';
import { NodeDisk } from '../../../host/node/fs/disk.ts';
import { makeFolder } from '../../../host/node/fs/make-folder.ts';
import { keepOwnersIn, writeOwnedFile } from '../../../host/node/fs/owner.ts';
import { publish, syncDirOf, syncParents } from '../../../host/node/fs/publish.ts';
import { DAMAGE_MARK_NAME, readDamageMark } from '../../../member/lifecycle/index.ts';
import { QUOTA_BYTES_DEFAULT } from '../../../member/server/index.ts';
import {
  clusterVersionOf,
  FIRST_LOG_FILE,
  newEtcdLog,
  newEtcdSnapshot,
  type Promises,
} from '../../../store/formats/index.ts';
import type { Cluster, Member } from '../../../store/membership/index.ts';
import { CommandError } from '../../tool/command-error.ts';
import { countedStep } from '../../tool/step-progress.ts';
import { badArguments, type Call, type Command, flag } from '../command.ts';
import { type EtcdQuota, etcdQuotaOf, etcdQuotaText } from '../data-dir/etcd-quota.ts';
import { FOLDER_FLAGS, memberFolders, NEWEST_LOG_FLAG } from '../data-dir/folders.ts';
import { handBack } from '../data-dir/hand-back.ts';
import { type EntryChoice, StoppedMember } from '../data-dir/stopped-member.ts';
import { writeSnapshotFile } from '../data-dir/write-snapshot.ts';

export const exportDataDir: Command = {
  operands: '<new data dir | --in-place> --data-dir {data dir}',
  example: 'export-data-dir /var/lib/etcd --data-dir /var/lib/quoin',
  flags: [
    ...FOLDER_FLAGS,
    flag('in-place', 'bool', false, "Replace Quoin's files with etcd's in --data-dir and --wal-dir"),
    flag(
      'member',
      'string',
      '',
      'Name or ID of the member that will use the new directory; by default, this member',
    ),
    NEWEST_LOG_FLAG,
  ],
  required: ['data-dir'],
  async run(call) {
    const isInPlace = call.is('in-place');
    if (call.args.length !== (isInPlace ? 0 : 1)) {
      throw badArguments(
        isInPlace
          ? 'export-data-dir --in-place takes no argument'
          : 'export-data-dir requires exactly one argument',
      );
    }
    const entries = call.is('newest-log') ? 'all' : 'committed';
    await refuseMarked(join(call.text('data-dir'), 'member'));
    if (!isInPlace) return exportToNewDirectory(call.args[0]!, call, entries);
    await handBack(
      layoutOf(call.text('data-dir'), call.text('wal-dir')),
      call,
      async (from, snapDir, walDir) => {
        const member = await StoppedMember.read(
          from,
          entries,
          countedStep(call.log.progress, 'reading the data directory'),
        );
        try {
          writeEtcdFiles(member, exportOf(member, call), snapDir, walDir, call);
        } finally {
          await member.close();
        }
      },
    );
  },
};

/** The member that will use the directory. */
interface Export {
  readonly user: Member;
  readonly promises: Promises | undefined;
}

async function exportToNewDirectory(target: string, call: Call, entries: EntryChoice): Promise<void> {
  if (existsSync(target) && !isEmptyOrUnfinished(target)) {
    const isSame = resolve(target) === resolve(call.text('data-dir'));
    const advice = isSame ? '; to convert it in place, use --in-place instead' : '';
    throw new CommandError(`data-dir ${JSON.stringify(target)} not empty or could not be read${advice}`);
  }
  const member = await StoppedMember.open(
    await memberFolders(call.text('data-dir'), call.text('wal-dir')),
    call,
    entries,
  );
  try {
    const { machine } = member;
    const wanted = exportOf(member, call);
    writeDirectory(resolve(target), member, wanted, call);
    call.log.log('info', 'exported', {
      path: target,
      'cluster-id': machine.identity!.clusterId,
      'member-id': wanted.user.id,
      name: wanted.user.name,
      revision: machine.store.revision,
      'applied-index': machine.appliedIndex,
    });
  } finally {
    await member.close();
  }
}

function exportOf(member: StoppedMember, call: Call): Export {
  const { machine } = member;
  if (machine.ahead !== undefined) {
    throw new CommandError(
      'the log has not caught up with the snapshot that this member received: start the member and let it catch up, or save its data with quoinutl export',
    );
  }
  const { voters } = machine.confState;
  const isNewestLog = call.is('newest-log');
  const promises = isNewestLog ? undefined : promisesOf(member);
  if (voters.length > 1 && !isNewestLog && promises === undefined) {
    throw new CommandError(
      `the cluster has ${voters.length} voting members: stop all of them, choose the one with the newest log ` +
        "(quoinutl verify), and create every member's directory from it with --newest-log and --member",
    );
  }
  const ownId = machine.identity!.memberId;
  const user = userOf(machine.cluster, call.text('member'), ownId);
  if (promises !== undefined && user.id !== ownId) {
    throw new CommandError('to create a directory for another member, stop all members and use --newest-log');
  }
  return { user, promises };
}

/** Returns undefined if etcd could not read the entries, in which case it cannot rejoin the others. */
function promisesOf({ log, machine, entriesLeftOut }: StoppedMember): Promises | undefined {
  if (log?.metadata?.protocol !== 'etcd') return undefined;
  const { hardState } = log;
  const commit = Math.max(hardState.commit, machine.appliedIndex);
  return { hardState: { ...hardState, commit }, entries: entriesLeftOut };
}

function userOf(cluster: Cluster, wanted: string, ownId: bigint): Member {
  const isWanted = ({ id, name }: Member): boolean =>
    wanted === '' ? id === ownId : name === wanted || id.toString(16) === wanted;
  const found = cluster.list().filter(isWanted);
  if (found.length === 1) return found[0]!;
  const names = cluster.list().map(({ id, name }) => `${id.toString(16)} (${name})`);
  throw new CommandError(
    `${JSON.stringify(wanted)} does not identify exactly one member; the members are ${names.join(', ')}`,
  );
}

/** A kill just before the draft of the log was made leaves only the empty directories that lead to it. */
function isEmptyOrUnfinished(target: string): boolean {
  const { memberDir, walDir } = layoutOf(target);
  const holdsOnly = (dir: string, ...names: string[]): boolean =>
    !existsSync(dir) || readdirSync(dir).every((name) => names.includes(name));
  const isMarked = namesIn(walDir).includes(EXPORT_DRAFT_NAME);
  return (
    holdsOnly(target, 'member', ...(isMarked ? ['fixtures'] : [])) &&
    holdsOnly(memberDir, 'wal', ...(isMarked ? ['snap'] : [])) &&
    holdsOnly(walDir, EXPORT_DRAFT_NAME)
  );
}

/** The draft of the log is made first and published last. Without it, a server would start an empty cluster on partial files. */
function writeDirectory(target: string, member: StoppedMember, wanted: Export, call: Call): void {
  const { snapDir, walDir } = layoutOf(target);
  const draft = join(walDir, EXPORT_DRAFT_NAME);
  keepOwnersIn(target, undefined, call.log);
  makeFolder(walDir, 0o700);
  writeOwnedFile(draft, '');
  syncParents(draft);
  rmSync(snapDir, { recursive: true, force: true });
  makeFolder(snapDir, 0o700);
  syncDirOf(snapDir);
  // With --wal-dir, etcd does not see the draft. It cannot open this as a database either.
  writeDurably(join(snapDir, 'db.part'), join(snapDir, 'db'), Buffer.from('This export has not finished.\n'));
  writeEtcdFiles(member, wanted, snapDir, walDir, call);
}

function writeEtcdFiles(
  { machine, backend }: StoppedMember,
  { user, promises }: Export,
  snapDir: string,
  walDir: string,
  call: Call,
): void {
  const { appliedIndex: index, appliedTerm: term, confState } = machine;
  const point = { index, term, confState };
  const fileBytes = writeSnapshotFile(backend, join(snapDir, 'db'), call.log, false);
  logQuota(etcdQuotaOf(backend), fileBytes, call);
  const { name, content } = newEtcdSnapshot(point, machine.cluster, clusterVersionOf(backend));
  writeDurably(join(snapDir, `${name}.part`), join(snapDir, name), content);
  const identity = { clusterId: machine.identity!.clusterId, memberId: user.id };
  writeDurably(
    join(walDir, EXPORT_DRAFT_NAME),
    join(walDir, FIRST_LOG_FILE),
    newEtcdLog(identity, point, promises),
  );
}

/** The member's quota is a flag, which its directory does not record. */
function logQuota(quota: EtcdQuota, fileBytes: number, call: Call): void {
  call.log.log(quota.bytes > QUOTA_BYTES_DEFAULT ? 'warn' : 'info', etcdQuotaText(quota), {
    'db-size-bytes': fileBytes,
  });
}

function writeDurably(draft: string, path: string, content: Uint8Array): void {
  writeOwnedFile(draft, content);
  publish(draft, path);
}

/** etcd would serve keys that differ from those of its peers. */
async function refuseMarked(memberDir: string): Promise<void> {
  const path = join(memberDir, DAMAGE_MARK_NAME);
  const damage = existsSync(path) ? await readDamageMark(new NodeDisk(), memberDir) : undefined;
  if (damage !== undefined)
    throw new CommandError(`${damage.message}. To use this data anyway, delete ${path}`);
}
