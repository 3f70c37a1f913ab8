/** Wires the repair of a damaged member. Meanwhile the client port is closed, so that clients move to other members. */
import { join } from 'node:path';
import type { Closing } from '../lifecycle/index.js';
import {
  clearDamageMark,
  DAMAGE_MARK_NAME,
  OwnReport,
  Repair,
  RepairImpossibleError,
  readDamageMark,
} from '../lifecycle/index.js';
import { NODE_CRC32 } from '../node/checksum.js';
import { systemClock } from '../node/clock.js';
import { createHttpServer } from '../node/http/http-server.js';
import { OpenConnections } from '../node/net/open-connections.js';
import { systemRandom } from '../node/random.js';
import { fileDescriptorLimit } from '../node/runtime-metrics.js';
import { RepairPeerNetwork } from '../peer/index.js';
import type { LogSink } from '../platform/index.js';
import { type DamageError, must } from '../stdx/index.js';
import { DataDirError } from '../storage/index.js';
import type { ServerConfig } from './config/server-config.js';
import { folderFlagsOf } from './folder-flags.js';
import { MetricsListeners } from './listeners/metrics-listeners.js';
import { PeerListeners } from './listeners/peer-listener.js';
import { openTls } from './listeners/tls-files.js';
import { peerCaller } from './peer-network.js';
import type { MemberStorage } from './storage.js';

/** With the autopilot, a repair that a working cluster cannot complete ends in a replacement after so long. */
const AUTOPILOT_PATIENCE_MS = 15_000;

/** Rejects with the damage that an earlier run has found. `--force-new-cluster` uses the data as it is. */
export async function refuseMarked(config: ServerConfig, { disk, folders }: MemberStorage): Promise<void> {
  if (config.forceNewCluster) await clearDamageMark(disk, folders.memberDir);
  const damage = await readDamageMark(disk, folders.memberDir);
  if (damage !== undefined) throw damage;
}

/**
 * Resolves with what was done, or with undefined if `closing` has ended the repair or `startOver` has taken its place.
 * Rejects with {@link DataDirError},
 * whose message has the remedy, if the member cannot repair itself.
 */
export async function repairMember(
  damage: DamageError,
  config: ServerConfig,
  storage: MemberStorage,
  log: LogSink,
  closing: Closing,
  startOver: (reason: string) => boolean,
): Promise<string | undefined> {
  const { folders } = storage;
  const tls = await openTls(config, folders.path, log);
  const connections = new OpenConnections(fileDescriptorLimit(), log);
  const peers = new PeerListeners(config, tls.peers, log, connections);
  const condition = { ...new OwnReport('').condition(), phase: 'repairing', reason: damage.message } as const;
  const metrics = new MetricsListeners(config, tls.clients, log, connections, () => condition);
  closing.add(async () => void (await Promise.all([peers.close(), metrics.close(0)])));
  await peers.bind();
  await metrics.bind();
  if (closing.hasBegun) return undefined;
  const options = {
    folders,
    listedUrls: [...(config.autopilot?.candidates ?? config.initialCluster)].flatMap(([name, urls]) =>
      name === config.name ? [] : urls,
    ),
    electionMs: config.electionMs,
    isAlone: config.forceNewCluster,
    patienceMs: config.autopilot && AUTOPILOT_PATIENCE_MS,
  };
  const repair = new Repair(damage, options, {
    ...storage,
    checksum: NODE_CRC32,
    clock: systemClock,
    random: systemRandom,
    sink: log,
    openBackend: () => storage.openBackend(),
    setBackendAside: must(storage.setBackendAside, 'only a member with files is repaired'),
    openNetwork: (self) => {
      const { electionMs } = config;
      const http = peerCaller(tls.peers);
      const network = new RepairPeerNetwork({ self, http, clock: systemClock, log, electionMs });
      const server = createHttpServer((request, respond) => network.serve(request, respond));
      peers.serve({ services: new Map(), messageBytesMax: 0, http: server, onHandlerError: () => {} });
      return network;
    },
  });
  const running = repair.run();
  closing.add(async () => {
    repair.stop();
    await running.catch(() => {});
  });
  try {
    return await running;
  } catch (error) {
    if (!(error instanceof RepairImpossibleError)) throw error;
    if (error.mayHavePeers && !config.forceNewCluster && startOver(error.message)) return undefined;
    throw new DataDirError(await refusalOf(error, storage));
  }
}

async function refusalOf(error: RepairImpossibleError, { disk, folders }: MemberStorage): Promise<string> {
  const refusal = `${error.message}. To repair it, ${error.remedy(folderFlagsOf(folders))}`;
  if (error.hasLostLog || (await readDamageMark(disk, folders.memberDir)) === undefined) return refusal;
  return `${refusal}. To use this data anyway, delete ${join(folders.memberDir, DAMAGE_MARK_NAME)}`;
}
