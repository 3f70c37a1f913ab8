/** The last step of `init` and `join`. */
import { setTimeout as sleep } from 'node:timers/promises';
import { shellWord } from '../../../base/stdx/index.ts';
import type { ClusterFile } from '../../../host/cluster-file/index.ts';
import type { PeerResponse } from '../../../member/lifecycle/index.ts';
import { CommandError } from '../../tool/command-error.ts';
import { StepProgress } from '../../tool/step-progress.ts';
import { PEER, urlOf } from './addresses.ts';
import { locationOf } from './bucket.ts';
import type { Host } from './host.ts';
import { Peers } from './peers.ts';

const POLL_MS = 200;
/** A member opens its peer port before it loads its data. */
const SILENCE_MS_MAX = 30_000;

/** Returns what the member is doing, or undefined once it votes. */
function stepOf({ cluster, report }: PeerResponse): string | undefined {
  const own = cluster?.members.find(({ id }) => id.toString(16) === report?.memberId);
  if (own?.isLearner === false && report?.condition?.phase === 'serving') return undefined;
  return (
    report?.condition?.reason ||
    (own?.isLearner === false || cluster === undefined ? 'starting the member' : 'copying the data')
  );
}

/** Resolves with the number of voters. */
async function awaitVote(file: ClusterFile, host: Host): Promise<number> {
  const { poller } = await Peers.open(file, host);
  const { host: ip, port } = host.listening[0]!;
  const url = urlOf({ host: { '0.0.0.0': '127.0.0.1', '::': '::1' }[ip] ?? ip, port }, PEER);
  const progress = new StepProgress();
  for (let heardAt = performance.now(); performance.now() - heardAt < SILENCE_MS_MAX; await sleep(POLL_MS)) {
    const response = (await poller.ask([url])).get(url);
    if (response === undefined) continue;
    heardAt = performance.now();
    const step = stepOf(response);
    if (step !== undefined) progress.show(step);
    else {
      progress.clear();
      return response.cluster!.members.filter(({ isLearner }) => !isLearner).length;
    }
  }
  progress.clear();
  throw new CommandError(
    'the member does not run. "journalctl -u quoin -n 20" shows why. Correct that, and repeat this command',
  );
}

/** Starts the service and resolves with the number of voters once the member is one. Without a service, it says how to start the member. */
export async function startMember(file: ClusterFile, host: Host): Promise<number | undefined> {
  const backup = file.backupUrl === undefined ? undefined : locationOf(file.backupUrl, 'backup-url');
  const directories = [host.dataDir, ...(backup?.kind === 'folder' ? [backup.path] : [])];
  if (await host.service?.start(host.configPath, directories)) return awaitVote(file, host);
  const user = host.service === undefined ? '' : 'sudo -u quoin ';
  console.log(
    `Start the member with this command, now and at each boot:\n  ${user}quoin --config-file ${shellWord(host.configPath)}`,
  );
  return undefined;
}
