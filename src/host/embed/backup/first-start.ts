/**
 * `--restore-from` for a member without data. If the cluster is running, the member joins it and the archive or
 * snapshot file is not read. Otherwise the initial members agree on a new cluster as usual. Its ID includes the
 * restored state, so they can agree only if they have all found the same one.
 */
import type { HttpClient, LogSink } from '../../../base/platform/index.ts';
import type { Closing, Opening, PeerClient, StartPorts } from '../../../member/lifecycle/index.ts';
import { AbandonedError, type FirstStart, firstStart } from '../../../member/lifecycle/index.ts';
import { fetchRemoteCluster } from '../../../member/server/index.ts';
import type { RestoreConfig } from '../../config/backup.ts';
import type { ServerConfig } from '../../config/server-config.ts';
import { clearRestore, markRestore, removeRestoreFolders } from '../../data-dir/backup/folders.ts';
import { systemClock } from '../../node/clock.ts';
import { resolveHost } from '../../node/net/host-resolver.ts';
import type { ReloadingFiles } from '../../node/tls/reloading-files.ts';
import type { MemberStorage } from '../storage.ts';
import { sha1 } from './founding.ts';
import { openSource, type Source } from './restore-source.ts';

const ASK_PEER_MS = 2000;

export interface FirstStartParts {
  readonly config: ServerConfig;
  readonly storage: MemberStorage;
  readonly log: LogSink;
  readonly closing: Closing;
  readonly opening: Opening;
  readonly peerClient: PeerClient;
  readonly peerTls: ReloadingFiles;
}

export type OpeningPorts = StartPorts & { readonly http: HttpClient };

type PortsWith = (findToken: () => Promise<string>) => OpeningPorts;

/** Resolves with the ports for opening the member, whose data has been restored if it is an initial member. */
export async function startFromArchive(
  parts: FirstStartParts,
  restore: RestoreConfig,
  portsWith: PortsWith,
): Promise<OpeningPorts> {
  const { config, log, closing } = parts;
  const source = await openSource({ restore, backup: config.backup, token: config.initialClusterToken, log });
  closing.add(() => source.close());
  try {
    return await startFrom(source, parts, portsWith);
  } catch (error) {
    throw closing.hasBegun ? new AbandonedError() : error;
  } finally {
    source.close();
  }
}

async function startFrom(
  source: Source,
  parts: FirstStartParts,
  portsWith: PortsWith,
): Promise<OpeningPorts> {
  const { opening, storage, closing } = parts;
  clearRestore(storage.folders);
  const ports = portsWith(() => source.token());
  const start = await (ports.enrol?.() ?? withoutAutopilot(source, parts, ports));
  if (start.founders.length === 0) {
    removeRestoreFolders(storage.folders);
    return { ...ports, enrol: async () => start };
  }
  opening.noteWaiting('the member is restoring its data');
  markRestore(storage.folders);
  const installed = source.install(storage.folders, start).then(() => removeRestoreFolders(storage.folders));
  closing.add(async () => {
    source.close();
    await installed.catch(() => {});
  });
  await installed;
  return ports;
}

async function withoutAutopilot(
  source: Source,
  { config, log: sink }: FirstStartParts,
  { http, waiting }: OpeningPorts,
): Promise<FirstStart> {
  const ports = { sha1, clock: systemClock, sink, http, waiting, resolveHost };
  const others = [...config.initialCluster].flatMap(([name, urls]) => (name === config.name ? [] : urls));
  const exists =
    config.initialClusterState === 'existing' ||
    (await fetchRemoteCluster(others, http, ASK_PEER_MS, undefined)) !== undefined;
  if (exists) return firstStart({ ...config, initialClusterState: 'existing' }, ports);
  const initialClusterToken = await source.token();
  return firstStart({ ...config, initialClusterToken }, ports);
}
