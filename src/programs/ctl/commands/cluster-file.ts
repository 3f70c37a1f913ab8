import {
  accessFileText,
  backupFileText,
  backupKeysOf,
  type ClusterFile,
  clusterFileText,
  newClusterFile,
} from '../../../host/cluster-file/index.ts';
import { clusterFileFor, toolFileOf } from '../../tool/cluster-file-flag.ts';
import { clusterEndpoints } from '../cluster-endpoints.ts';
import { badArguments, type Call, type Command, option, refuseSurplus } from '../command.ts';

async function addressesOf(
  call: Call,
  old: readonly string[],
): Promise<Pick<ClusterFile, 'endpoints' | 'peerUrls'>> {
  const client = await call.connect();
  // The list is wanted most when members are dead, so it needs no leader.
  const { members } = await client.rpc.cluster.memberList({ linearizable: false });
  const endpoints = await clusterEndpoints(call, old, members);
  return { endpoints: endpoints.sort(), peerUrls: members.flatMap((member) => member.peerUrls).sort() };
}

/** The result is the file that the hosts have when the rotation is finished. */
function withNewSecret(file: ClusterFile): ClusterFile {
  if (file.nextSecret ?? file.formerSecret)
    throw badArguments(
      'the cluster file is that of an unfinished rotation. Finish it with "quoin rotate" first',
    );
  return { ...file, secret: newClusterFile(file).secret, oldBackupKeys: backupKeysOf(file) };
}

async function textOf(call: Call): Promise<string> {
  const isNew = call.is('new-secret');
  if (isNew && call.is('backup-only'))
    throw badArguments('--new-secret and --backup-only cannot be combined');
  const { access } = toolFileOf(call);
  if (access !== undefined && !isNew && !call.is('backup-only'))
    return accessFileText({ ...access, ...(await addressesOf(call, access.endpoints)) });
  const file = clusterFileFor('this command', call);
  if (call.is('backup-only')) return backupFileText({ url: file.backupUrl, keys: backupKeysOf(file) });
  return clusterFileText({
    ...(isNew ? withNewSecret(file) : file),
    ...(await addressesOf(call, file.endpoints)),
  });
}

export const clusterFile: Command = {
  operands: '',
  example: 'cluster-file --cluster-file=cluster.quoin',
  flags: [
    option('backup-only', 'bool', false, "Print a backup file, which has only the backup's URL and keys"),
    option('new-secret', 'bool', false, 'Print the file with a new secret, for "quoin rotate trust"'),
  ],
  async run(call) {
    refuseSurplus(call, 0, 'Name the file with --cluster-file.');
    call.say((await textOf(call)).trimEnd());
  },
};
