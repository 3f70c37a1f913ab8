/** `quoin join` checks that this host can join, and writes its files and the mark. The member then adds itself. */
import { existsSync } from 'node:fs';
import { join as joinPath } from 'node:path';
import { currentEndpoints, isBalancer } from '../../../admin/doctor/index.ts';
import type { Arguments } from '../../../base/flags/arguments.ts';
import { ToolFlagError } from '../../../base/flags/index.ts';
import { includesUrl } from '../../../base/stdx/index.ts';
import {
  type ClusterFile,
  hasDropped,
  idOf,
  readClusterFile,
  secretsOf,
} from '../../../host/cluster-file/index.ts';
import { SYSTEM } from '../../../host/embed/supervision.ts';
import { publishContent } from '../../../host/node/fs/publish.ts';
import {
  isRunning,
  isSilent,
  JOIN_MARK_NAME,
  joinMarkText,
  obstacleToJoining,
  type PeerResponses,
  type RunningResponse,
  tokenHash,
} from '../../../member/lifecycle/index.ts';
import type { Member } from '../../../store/membership/index.ts';
import { CommandError } from '../../tool/command-error.ts';
import { PEER, parseAddress, refuseUsedPorts, urlOf } from './addresses.ts';
import { tryBackup } from './bucket.ts';
import { clusterSettingsOf, printSettings } from './cluster-settings.ts';
import { Host } from './host.ts';
import { Peers } from './peers.ts';
import { startMember } from './start.ts';

interface Found {
  readonly responses: PeerResponses;
  readonly running: readonly RunningResponse[];
  /** It includes all committed changes. */
  readonly view: RunningResponse;
}

export async function findCluster(
  peers: Peers,
  urls: readonly string[],
  { token }: ClusterFile,
): Promise<Found> {
  const responses = await peers.explore(urls);
  const all = [...responses.values()].filter(isRunning);
  const running = all.filter(({ report }) => report?.token === tokenHash(SYSTEM.sha1, token));
  if (running.length === 0 && all.length > 0) {
    throw new CommandError(
      `the member at ${all[0]!.cluster.peerUrl} has another token, so either it or this cluster file is from before a restore. Use the file that the last "quoin init" has written`,
    );
  }
  if (running.length === 0) {
    const cause = (url: string): string =>
      responses.has(url)
        ? 'its member does not run yet'
        : (peers.problems.get(url)?.text ?? 'it does not respond, as behind a firewall');
    throw new CommandError(
      `no member can be reached:\n${urls.map((url) => `  ${url}: ${cause(url)}`).join('\n')}\nStart the member and open that port, or name another member with --endpoints`,
    );
  }
  const view = await peers.poller.current(running);
  if (view !== undefined) return { responses, running, view };
  throw new CommandError(
    'the cluster has no working majority. Start the members that have data. If a majority is lost for good, restore the cluster with "quoin init --restore-from"',
  );
}

/** `others` are the members at other addresses. */
function refuseConflicts({ responses, view }: Found, others: readonly Member[], host: Host): void {
  const own = view.cluster.members.find((member) => !others.includes(member));
  if (own !== undefined && !isSilent(responses, view, own))
    throw new CommandError(`the member ${own.name} runs at ${host.peerUrl}. Correct --address`);
  const prepared = String(host.presentSettings?.get('advertise-client-urls')).split(',');
  const copied = others.find(({ peerUrls }) =>
    peerUrls.some((url) =>
      includesUrl(
        prepared,
        url.replace(/\d+$/, (port) => `${Number(port) - PEER}`),
      ),
    ),
  );
  if (copied !== undefined)
    throw new CommandError(
      `${host.configPath} advertises the address of the member ${copied.name}. Remove advertise-client-urls there`,
    );
  const evidence = { responses, view, name: host.name, peerUrls: [host.peerUrl] };
  const obstacle = obstacleToJoining({ ...evidence, isReplacing: own !== undefined }, 'command');
  if (obstacle !== undefined) throw new CommandError(obstacle);
}

/** A member that joins at another step of a rotation would be cut off by the next one. */
function refuseOtherSecrets({ running }: Found, file: ClusterFile): void {
  const own = secretsOf(file).map(idOf).join();
  const other = running.find(({ report }) => {
    const { secret, nextSecret, formerSecret } = report?.secrets ?? {};
    return secret !== undefined && [secret, nextSecret, formerSecret].filter(Boolean).join() !== own;
  });
  if (other === undefined) return;
  throw new CommandError(
    `the member at ${other.cluster.peerUrl} is at another step of a rotation than this cluster file. Finish the present step on all hosts, and then use the cluster file of one of them`,
  );
}

/** Resolves with the number of voters that the cluster will have. */
async function prepare(given: Arguments, file: ClusterFile, host: Host): Promise<number> {
  const isSetUp = host.present?.token === file.token && host.keepsSettings;
  // A host that has missed a rotation joins anew.
  const isRepeated = isSetUp && !hasDropped(file, host.present!.secret);
  if (!isSetUp) host.refuseOccupied(file);
  host.refuseLeftLog();
  const named = given.list('endpoints').map((text) => urlOf(parseAddress(text, 'endpoints'), PEER));
  const known = [...file.peerUrls, ...(isRepeated ? host.present!.peerUrls : [])];
  const peers = await Peers.open(file, host);
  const found = await findCluster(peers, named.length > 0 ? named : [...new Set(known)], file);
  const others = found.view.cluster.members.filter(({ peerUrls }) => !includesUrl(peerUrls, host.peerUrl));
  const voters = others.filter(({ isLearner }) => !isLearner).length + 1;
  const isListed = others.length < found.view.cluster.members.length;
  if (host.hasData && !isListed) throw host.setAside('this member has been removed from the cluster', file);
  host.useCredentials(file.backupUrl ?? '');
  await tryBackup(file, host);
  const markPath = joinPath(host.dataDir, JOIN_MARK_NAME);
  const isNameTaken = others.some(({ name }) => name === host.name);
  if (isRepeated && (isListed || (existsSync(markPath) && !isNameTaken))) {
    await host.installCredentials(file);
    return voters;
  }
  refuseOtherSecrets(found, file);
  if (isSetUp && host.hasData) {
    throw new CommandError(
      `this member has a secret that the others have dropped. Copy the given file over ${host.clusterPath}, restart the member, and run "quoin rotate drop". It keeps its data`,
    );
  }
  // Cloned machines and containers often have the same name.
  if (isNameTaken && !given.isGiven('name')) host.name = host.addresses[0]!.host;
  refuseConflicts(found, others, host);
  const reports = await peers.reports(found.running);
  const advertised = others.flatMap(({ clientUrls }) => clientUrls);
  const balancers = advertised.filter((url) => isBalancer(others, url));
  const settings = clusterSettingsOf(reports, host, file.backupUrl !== undefined, balancers);
  host.clusterSettings = settings.values;
  // A member that was removed may be waiting with these very files. It checks its address itself.
  if (!isRepeated || isNameTaken) {
    host.service?.stop();
    await refuseUsedPorts(host.listening);
    if (!(await peers.reach(found.running, host)))
      throw new CommandError(
        `the cluster does not reach this host at ${host.peerUrl}. Correct --address, or open that port in the firewall`,
      );
  }
  const peerUrls = [...others.flatMap((member) => member.peerUrls), host.peerUrl];
  const own = {
    ...file,
    peerUrls,
    endpoints: currentEndpoints(file.endpoints, [...advertised, ...host.clientUrls], reports),
  };
  await host.begin(own, 'quoin join');
  await publishContent(markPath, joinMarkText(file.token, peerUrls));
  host.giveToService(markPath);
  await host.commit(own);
  printSettings(settings);
  return voters;
}

export async function join(given: Arguments): Promise<void> {
  if (!given.isGiven('cluster-file'))
    throw new ToolFlagError('--cluster-file is required: the file cluster.quoin of any member');
  const file = readClusterFile(given.text('cluster-file'));
  const host = await Host.find(given);
  const expected = await prepare(given, file, host);
  const voters = await startMember(file, host);
  if (voters === undefined) {
    // Another host may have run this command too, and be unknown until its member starts.
    const advice = ' Unless another host joins too, there are then two voters, and no failure is tolerated.';
    return console.log(`It then joins by itself as ${host.name}.${expected === 2 ? advice : ''}`);
  }
  console.log(`${host.name} is one of ${voters} voters.`);
  if (voters === 2) console.log('With two voters, no failure is tolerated yet. Add a third host.');
}
