/**
 * `export-data-dir`: a data directory of etcd's from one of Quoin's, with its ids, members and history. A member of a cluster that
 * speaks etcd's protocol keeps its promises there and goes on with the others. Of a cluster of Quoin's own all directories are
 * made from one, the newest, so that no two logs differ.
 */
import { existsSync, mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import {
  clusterVersionOf,
  FIRST_LOG_FILE,
  newEtcdLog,
  newEtcdSnapshot,
  type Promises,
} from '../../formats/index.js';
import type { Cluster, Member } from '../../membership/index.js';
import { NodeDisk } from '../../node/disk.js';
import { syncAncestors } from '../../storage/ancestors.js';
import { CommandError } from '../../tool/command-error.js';
import { badArguments, type Command, flag } from '../command.js';
import { FOLDER_FLAGS, memberFolders } from '../data-dir/folders.js';
import { StoppedMember } from '../data-dir/stopped-member.js';
import { writeSnapshotFile } from '../data-dir/write-snapshot.js';
import { NEWEST_LOG_FLAG } from './export.js';

export const exportDataDir: Command = {
  operands: '<new data dir> --data-dir {data dir}',
  example: 'export-data-dir /var/lib/etcd --data-dir /var/lib/quoin',
  flags: [
    ...FOLDER_FLAGS,
    flag('member', 'string', '', 'Name or ID of the member that will use the directory; default: the same'),
    NEWEST_LOG_FLAG,
  ],
  required: ['data-dir'],
  async run(call) {
    const [target] = call.args;
    if (target === undefined || call.args.length !== 1) {
      throw badArguments('export-data-dir requires exactly one argument');
    }
    if (existsSync(target) && readdirSync(target).length > 0) {
      throw new CommandError(`data-dir ${JSON.stringify(target)} not empty or could not be read`);
    }
    const folders = memberFolders(call.text('data-dir'), call.text('wal-dir'));
    const isNewestLog = call.is('newest-log');
    const member = await StoppedMember.open(folders, call, isNewestLog ? 'all' : 'committed');
    try {
      const { machine } = member;
      const { voters } = machine.confState;
      const promises = isNewestLog ? undefined : promisesOf(member);
      if (voters.length > 1 && !isNewestLog && promises === undefined) {
        throw new CommandError(
          `the cluster has ${voters.length} voting members: stop all, take the one whose log is the newest ` +
            '(quoinutl verify), give --newest-log, and make the directories of all from it with --member',
        );
      }
      const ownId = machine.identity!.memberId;
      const user = userOf(machine.cluster, call.text('member'), ownId);
      if (promises !== undefined && user.id !== ownId) {
        throw new CommandError(
          'the directory is for this very member, unless all are stopped: then give --newest-log',
        );
      }
      await writeDirectory(resolve(target), member, user, promises);
      call.log.log('info', 'exported', {
        path: target,
        'cluster-id': machine.identity!.clusterId,
        'member-id': user.id,
        name: user.name,
        revision: machine.store.revision,
        'applied-index': machine.appliedIndex,
      });
    } finally {
      await member.close();
    }
  },
};

/** Undefined if etcd could not read the entries: then it cannot go on with the others. */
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
  throw new CommandError(`there is no one member ${JSON.stringify(wanted)}; there are ${names.join(', ')}`);
}

async function writeDirectory(
  target: string,
  { machine, backend }: StoppedMember,
  user: Member,
  promises: Promises | undefined,
): Promise<void> {
  const existed = existsSync(target);
  const snapDir = join(target, 'member', 'snap');
  const walDir = join(target, 'member', 'wal');
  const { appliedIndex: index, appliedTerm: term, confState } = machine;
  const point = { index, term, confState };
  try {
    for (const dir of [snapDir, walDir]) mkdirSync(dir, { recursive: true, mode: 0o700 });
    writeSnapshotFile(backend, join(snapDir, 'db'), false);
    const { name, content } = newEtcdSnapshot(point, machine.cluster, clusterVersionOf(backend));
    writeDurably(join(snapDir, name), content);
    const identity = { clusterId: machine.identity!.clusterId, memberId: user.id };
    writeDurably(join(walDir, FIRST_LOG_FILE), newEtcdLog(identity, point, promises));
    for (const path of [join(snapDir, name), join(walDir, FIRST_LOG_FILE)])
      await syncAncestors(new NodeDisk(), path);
  } catch (error) {
    rmSync(existed ? join(target, 'member') : target, { recursive: true, force: true });
    throw error;
  }
}

function writeDurably(path: string, content: Uint8Array): void {
  writeFileSync(path, content, { mode: 0o600, flush: true });
}
