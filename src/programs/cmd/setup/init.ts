/** `quoin init` draws the secret, and creates the first member's data by running it once, without clients. */
import type { Arguments } from '../../../base/flags/arguments.ts';
import { ToolFlagError } from '../../../base/flags/index.ts';
import { must, shellWord } from '../../../base/stdx/index.ts';
import {
  backupKeysOf,
  type ClusterFile,
  newClusterFile,
  newToken,
  readClusterFile,
} from '../../../host/cluster-file/index.ts';
import { REVISION_BUMP_MAX } from '../../../host/config/backup.ts';
import { readServerConfig, type ServerConfig } from '../../../host/config/server-config.ts';
import { layoutOf } from '../../../host/data-dir/takeover/layout.ts';
import { Server } from '../../../host/embed/server.ts';
import { SYSTEM } from '../../../host/embed/supervision.ts';
import { isRunning, obstacleToFounding } from '../../../member/lifecycle/index.ts';
import { computeMemberId } from '../../../store/membership/index.ts';
import { CommandError } from '../../tool/command-error.ts';
import { readIntactLog } from '../../utl/data-dir/stopped-member.ts';
import { refuseForeignAddress, refuseUsedPorts } from './addresses.ts';
import { absoluteUrl, tryBackup } from './bucket.ts';
import { descendsFrom, Host, hasOrigin } from './host.ts';
import { Peers } from './peers.ts';
import { Restore, recordReplacement, sharesBackup } from './restore.ts';
import { startMember } from './start.ts';

const RESTORE_FLAGS = [
  'cluster-file',
  'new-secret',
  'backup-key-file',
  'timeline',
  'to-time',
  'to-revision',
  'restore-bump-revision',
  'go-back',
  'no-wait',
];

const backupUrlOf = (given: Arguments, old: ClusterFile | undefined): string | undefined =>
  given.isGiven('backup-url') ? given.text('backup-url') : old?.backupUrl;

function newFileOf(given: Arguments, host: Host, old: ClusterFile | undefined): ClusterFile {
  const url = backupUrlOf(given, old);
  const places = {
    endpoints: host.clientUrls,
    peerUrls: [host.peerUrl],
    backupUrl: url ? absoluteUrl(url, 'backup-url') : undefined,
  };
  if (old !== undefined && !given.is('new-secret')) return { ...old, ...places, token: newToken() };
  return newClusterFile({ ...places, oldBackupKeys: old === undefined ? [] : backupKeysOf(old) });
}

/** Two clusters with the same CA and passwords would both serve the applications. */
async function refuseLeader(old: ClusterFile, host: Host, urls: readonly string[]): Promise<void> {
  const peers = await Peers.open(old, host);
  const view = await peers.poller.current([...(await peers.explore(urls)).values()].filter(isRunning));
  // The address may belong to another cluster by now, which must not prevent a restore.
  for (const [url, { kind }] of peers.problems) {
    if (kind === 'untrusted')
      console.error(
        `warning: something runs at ${url} with another certificate. If it is an old member, stop it before clients use the new cluster`,
      );
  }
  if (view === undefined) return;
  throw new CommandError(
    `the member at ${view.cluster.peerUrl} has a leader, so nothing is restored. To add this host to that cluster, run "quoin join". To replace the cluster, stop all its members first`,
  );
}

/** The settings with which the member runs once, alone and without clients, so that root gets its password. */
function setupConfigOf(host: Host): ServerConfig {
  const settings = Object.entries({ ...host.settings(), 'cluster-file': host.draftPath });
  const command = readServerConfig(
    settings.map(([name, value]) => `--${name}=${value}`),
    {},
  );
  const config = must(command.kind === 'run' ? command.config : undefined, 'settings make a member run');
  return { ...config, autopilot: undefined, backup: undefined, setup: true };
}

/** Resolves with the other peer URLs of the restored state. A second run completes the data of one that was interrupted. */
async function createData(
  host: Host,
  restore: Restore | undefined,
  old: ClusterFile | undefined,
): Promise<readonly string[]> {
  const config = setupConfigOf(host);
  const server = new Server({ config, log: { log() {} } });
  let former: readonly string[] = [];
  try {
    await restore?.write(config, async (peerUrls) => {
      former = [...new Set(peerUrls)].filter((url) => url !== host.peerUrl);
      if (old !== undefined) await refuseLeader(old, host, former);
    });
    await server.start();
  } catch (error) {
    host.clearUnfinishedRestore();
    if (!host.hasData) host.abandon();
    throw new CommandError((error as Error).message);
  } finally {
    await server.close();
  }
  return former;
}

/** Checks what can be checked before anything is written. */
async function check(
  host: Host,
  file: ClusterFile,
  restore: Restore | undefined,
  old: ClusterFile | undefined,
): Promise<void> {
  if (old !== undefined) await refuseLeader(old, host, old.peerUrls);
  const archive = { url: file.backupUrl ?? '', timelines: await tryBackup(file, host) };
  const obstacle = restore === undefined ? obstacleToFounding(archive, 'command') : undefined;
  if (obstacle !== undefined) throw new CommandError(obstacle);
  host.service?.stop();
  await refuseUsedPorts(host.listening);
  await refuseForeignAddress(host.addresses, host.listening);
  await restore?.check();
}

/** Resolves with the file of an interrupted command, if that has created the present data. The member's ID follows from the token. */
async function draftOfData(host: Host, origin: string): Promise<ClusterFile | undefined> {
  if (!hasOrigin(host.draftPath, origin)) return undefined;
  const draft = readClusterFile(host.draftPath);
  const { intact } = await readIntactLog({
    ...layoutOf(host.dataDir, ''),
    path: host.dataDir,
  });
  const memberId = computeMemberId(SYSTEM.sha1, [host.peerUrl], host.restoredToken ?? draft.token);
  return intact?.metadata?.memberId === memberId ? draft : undefined;
}

/** Resolves with the file of the cluster, whether this command or an earlier one has created it. */
async function create(given: Arguments, host: Host, old: ClusterFile | undefined): Promise<ClusterFile> {
  const fresh = newFileOf(given, host, old);
  const source = ['restore-from', 'timeline', 'to-time', 'to-revision', 'restore-bump-revision'].filter(
    (flag) => given.isGiven(flag),
  );
  const origin = [
    'quoin init',
    ...source.map((flag) => `--${flag} ${given.text(flag)}`),
    ...(given.is('new-secret') ? ['--new-secret'] : []),
  ].join(' ');
  const isSame = (file: ClusterFile): boolean =>
    file.peerUrls.includes(host.peerUrl) &&
    file.backupUrl === fresh.backupUrl &&
    (old === undefined || (file.token !== old.token && descendsFrom(file, old)));
  const draft = await draftOfData(host, origin);
  if (
    draft === undefined &&
    host.present !== undefined &&
    isSame(host.present) &&
    host.keepsSettings &&
    hasOrigin(host.clusterPath, origin)
  ) {
    if (host.hasData) {
      await tryBackup(host.present, host);
      await host.installCredentials(host.present);
      console.log('This host has been set up by the same command, and keeps its data.');
      return host.present;
    }
    throw host.setAside(
      'this host has lost the data of its cluster. Start its member, which heals itself if a majority runs. Otherwise restore the cluster with --restore-from and its present --cluster-file. A new cluster would replace its files',
      undefined,
    );
  }
  if (draft === undefined && host.hasData && host.keepsSettings && host.present !== undefined) {
    throw host.setAside(
      `this host is a member already. To change a setting, edit ${host.configPath}, and for the backup's URL also ${host.clusterPath}. To change the backup's credentials, run "quoin join". This command would replace its data`,
      old && fresh,
    );
  }
  const file = draft !== undefined && isSame(draft) ? draft : fresh;
  if (file === fresh) host.refuseOccupied(old && file);
  const from = given.text('restore-from');
  using restore = from && file === fresh ? await Restore.open({ given, host, file, old }) : undefined;
  if (file === fresh) {
    await check(host, file, restore, old);
    await host.begin(file, origin);
  }
  const former = await createData(host, restore, old);
  const isRecorded = old !== undefined && sharesBackup(file, old);
  if (isRecorded) await recordReplacement(host, file, old);
  await host.dropWalDir();
  await host.commit(file);
  console.log(
    `The cluster has been ${from ? `restored from ${absoluteUrl(from, 'restore-from')}` : 'created'}.`,
  );
  if (isRecorded)
    console.log(
      'Once it serves, it records in the backup that it has replaced the old cluster, whose members stop when they read that.',
    );
  if (old !== undefined && former.length > 0) {
    console.log(
      `Keep the old members stopped until they join again, or they could serve old data: ${former.join(', ')}`,
    );
  }
  return file;
}

export async function init(given: Arguments): Promise<void> {
  const needless = RESTORE_FLAGS.find((flag) => given.isGiven(flag));
  if (needless !== undefined && !given.isGiven('restore-from'))
    throw new ToolFlagError(
      `--${needless} needs --restore-from. To add this host to a cluster, run "quoin join"`,
    );
  if (given.number('restore-bump-revision') > REVISION_BUMP_MAX)
    throw new ToolFlagError(`--restore-bump-revision must be at most ${REVISION_BUMP_MAX}`);
  if (given.is('new-secret') && !given.isGiven('cluster-file'))
    throw new ToolFlagError('--new-secret needs the old --cluster-file');
  const old = given.isGiven('cluster-file') ? readClusterFile(given.text('cluster-file')) : undefined;
  const host = await Host.find(given);
  host.useCredentials(backupUrlOf(given, old) ?? '', given.text('restore-from'));
  const file = await create(given, host, old);
  if ((await startMember(file, host)) !== undefined)
    console.log(`The member ${host.name} serves at ${host.clientUrls.join(', ')}.`);
  if (file.nextSecret ?? file.formerSecret) {
    console.error(
      `warning: the cluster file is from the middle of a rotation, so the old secret opens the restored cluster. Finish it with ${file.nextSecret ? '"quoin rotate present" and ' : ''}"quoin rotate drop"`,
    );
  }
  const credentials = given.isGiven('backup-credentials') ? ' --backup-credentials FILE' : '';
  const isNewAuthority = old !== undefined && given.is('new-secret');
  console.log(
    [
      `\nThe cluster file is ${shellWord(host.clusterPath)}. Keep a copy in a safe place${file.backupUrl === undefined ? '' : ', because the backup cannot be read without it'}.`,
      'Whoever has that file owns the cluster and its backups, also a host that is removed later.',
      `Applications need only ${isNewAuthority ? 'the new ' : ''}${shellWord(host.authorityPath)} and a password.`,
      `\nTo add a host, copy the cluster file to it, and run there:\n  quoin join --address ADDRESS --cluster-file cluster.quoin${credentials}`,
    ].join('\n'),
  );
}
