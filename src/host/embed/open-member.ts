/** Opens a member with its storage and its peer network, up to the point where it can be started. */
import { createHash } from 'node:crypto';
import {
  type Disk,
  DiskError,
  databaseSizeFields,
  defragmentationFields,
  durationText,
  type LogSink,
} from '../../base/platform/index.js';
import { must } from '../../base/stdx/index.js';
import type { Traffic } from '../../member/api/index.js';
import { LEGACY_PROTOCOL } from '../../member/legacy/index.js';
import type { Closing } from '../../member/lifecycle/index.js';
import { type BootstrapPorts, bootstrapMember } from '../../member/lifecycle/index.js';
import {
  type BackgroundTask,
  BackgroundWork,
  IndexImageKeeper,
  Logins,
  type Member,
} from '../../member/server/index.js';
import { type Store, WatchableStore } from '../../store/mvcc/index.js';
import { type DataDir, type IndexImageFile, Wal } from '../../store/storage/index.js';
import type { ServerConfig } from '../config/server-config.js';
import { NODE_CRC32 } from '../node/checksum.js';
import { serverClock } from '../node/clock.js';
import { openJwtSigner } from '../node/jwt.js';
import { resolveHost } from '../node/net/host-resolver.js';
import { NodeServiceResolver } from '../node/net/service-resolver.js';
import { hashPasswordSync } from '../node/password-hash-sync.js';
import { systemRandom } from '../node/random.js';
import { cacheBytes, memoryBytes, requestBytesMax } from '../node/runtime/memory-limit.js';
import { systemProcessor } from '../node/runtime/processor.js';
import type { MemberBackup } from './backup/member-backup.js';
import { discoverByRegistry } from './discovery/discover-by-registry.js';
import { discoverCluster } from './discovery/discover-cluster.js';
import { RegistryClient } from './discovery/registry-client.js';
import { passwordHasher } from './password-hasher.js';
import { openNetworkOf, type ServedPeerNetwork } from './peer-network.js';
import { raftLog } from './raft-logging.js';
import { restoreStore } from './restore-store.js';
import type { MemberStorage, ServedBackend } from './storage.js';
import type { Listeners } from './supervision.js';
import { newTraffic } from './traffic.js';

/** Events kept for watchers that lag slightly. */
const EVENT_LOG_BYTES = 16 * 1024 * 1024;

function sha1(bytes: Uint8Array): Uint8Array {
  return createHash('sha1').update(bytes).digest();
}

export interface OpenMember {
  readonly member: Member;
  readonly backend: ServedBackend;
  readonly watchable: WatchableStore;
  readonly network: ServedPeerNetwork;
  readonly wal: Wal;
  readonly logins: Logins;
  readonly traffic: Traffic;
  /** Set by the server if `--backup-url` is. */
  backup?: MemberBackup | undefined;
  /** The etcd version that the member reports. */
  readonly etcdVersion: () => string;
}

/** Discovery runs only at the first start. After that the log has the members. */
async function initialClusterOf(
  config: ServerConfig,
  folders: DataDir,
  disk: Disk,
  log: LogSink,
): Promise<Pick<ServerConfig, 'initialCluster' | 'initialClusterToken'>> {
  const { discovery, initialCluster, initialClusterToken } = config;
  if (discovery === undefined || (await Wal.exists(disk, folders.walDir))) {
    return { initialCluster, initialClusterToken };
  }
  if (discovery.kind === 'dns') {
    const found = await discoverCluster({ ...config, discovery }, new NodeServiceResolver());
    return { initialCluster: found, initialClusterToken };
  }
  const registry = new RegistryClient(discovery, log);
  const { token } = discovery;
  const found = await discoverByRegistry({ ...config, token }, registry, sha1, log);
  registry.close();
  return { initialCluster: found, initialClusterToken: token };
}

/** Defragments the backend before anything reads it. A failure leaves it unchanged. */
async function tidyUp(
  backend: ServedBackend,
  path: string,
  thresholdBytes: number,
  log: LogSink,
): Promise<void> {
  const before = backend.size();
  if (before.allocatedBytes - before.inUseBytes < thresholdBytes) {
    log.log('info', 'Skipping defragmentation', {
      path,
      ...databaseSizeFields(before),
      'bootstrap-defrag-threshold-bytes': thresholdBytes,
    });
    return;
  }
  const began = serverClock.now();
  try {
    await backend.defragment();
  } catch (error) {
    // There may be no room for the copy, which is no reason not to serve.
    if (!(error instanceof DiskError)) throw error;
    log.log('warn', 'failed to defragment directory', { path, error: error.message });
    return;
  }
  log.log('info', 'finished defragmenting directory', {
    path,
    ...defragmentationFields(before, backend.size()),
    took: durationText(serverClock.now() - began),
  });
}

async function openBackend(
  { openBackend: open, folders }: MemberStorage,
  defragmentAboveBytes: number,
  log: LogSink,
  closing: Closing,
  onDamage: (error: Error) => void,
): Promise<ServedBackend> {
  const began = serverClock.now();
  const backend = await open(onDamage);
  closing.add(() => backend.close());
  const took = durationText(serverClock.now() - began);
  log.log('info', 'opened backend db', { path: folders.backendPath, took });
  if (defragmentAboveBytes > 0) await tidyUp(backend, folders.backendPath, defragmentAboveBytes, log);
  return backend;
}

function backgroundOf(member: Member, task: BackgroundTask): BackgroundWork {
  return new BackgroundWork(serverClock, member.maintenance.pacing.paceOf(task));
}

function keepImage(member: Member, file: IndexImageFile, sink: LogSink, closing: Closing): void {
  const { store } = member.machine;
  const background = backgroundOf(member, 'index-image');
  const keeper = new IndexImageKeeper({ store, file, clock: serverClock, sink, background });
  closing.add(() => keeper.stop());
  keeper.start();
}

function openWatchable(member: Member, store: Store, { room }: Traffic): WatchableStore {
  const background = backgroundOf(member, 'watchers');
  return new WatchableStore(store, {
    defer: (fn) => serverClock.defer(fn),
    batchBytesMax: () => room.bytesMax / 4,
    logBytes: cacheBytes(EVENT_LOG_BYTES, 1 / 2),
    background: (slice, isUrgent) => background.run(slice, isUrgent),
  });
}

/** The member's options that are not simply those of the configuration. */
function optionsOf(config: ServerConfig, { folders, segments }: MemberStorage, log: LogSink) {
  return {
    walDir: folders.walDir,
    clientUrls: config.advertiseClientUrls,
    raft: { trace: raftLog(log, config.logLevel === 'debug') },
    memoryBytes,
    proposalBytesMax: requestBytesMax(),
    bufferBytesMax: cacheBytes(Number.POSITIVE_INFINITY),
    hashPassword: (password: Parameters<typeof hashPasswordSync>[0]) =>
      hashPasswordSync(password, config.bcryptCost),
    ...(segments !== undefined && { segments }),
  };
}

/** Opens or creates the member's data. Resources are added to `closing`. */
export async function openMember(
  config: ServerConfig,
  storage: MemberStorage,
  log: LogSink,
  closing: Closing,
  { peerTls, connections }: Pick<Listeners, 'peerTls' | 'connections'>,
  ports: Pick<BootstrapPorts, 'events' | 'http' | 'waiting' | 'enrol' | 'listedUrls' | 'history'>,
): Promise<OpenMember> {
  // Unreadable keys are reported before anything is opened.
  const signer = config.jwt === undefined ? undefined : openJwtSigner(config.jwt);
  const { disk, folders } = storage;
  // Until the member exists, damage simply fails the start.
  let running: Member | undefined;
  const backend = await openBackend(storage, config.defragmentAboveBytes, log, closing, (error) =>
    running?.fail(error),
  );
  const store = await restoreStore(backend, storage.image, log);
  const initial = await initialClusterOf(config, folders, disk, log);
  let peers: Pick<OpenMember, 'network' | 'etcdVersion'> | undefined;
  const { member, wal } = await bootstrapMember(
    { ...config, ...initial, ...optionsOf(config, storage, log) },
    {
      disk,
      backend,
      store,
      checksum: NODE_CRC32,
      sha1,
      clock: serverClock,
      processor: systemProcessor,
      random: systemRandom,
      sink: log,
      ...ports,
      resolveHost,
      openSpool: storage.openSpool,
      legacyProtocol: LEGACY_PROTOCOL,
      onLogOpened: (opened) => closing.add(() => opened.close()),
      openNetwork: (self) => {
        const { etcdVersion } = self;
        const parts = { ...self, config, log, connections, tls: peerTls, version: etcdVersion };
        const network = openNetworkOf(self.protocol, parts);
        peers = { network, etcdVersion };
        return network;
      },
    },
  );
  running = member;
  const traffic = newTraffic(member, storage.temporaryFiles, member.guard.memory);
  member.machine.limitResponses(traffic.appliedBytesMax, () => traffic.fileForWrite());
  closing.add(() => traffic.files?.close());
  // Release 0.1 can read neither packs nor etcd's entry format, so packs are allowed once the log has switched.
  backend.mayPack = () => member.machine.protocol.usesEtcdFormat;
  const watchable = openWatchable(member, store, traffic);
  member.guard.memory.watchers = watchable;
  // This must exist before any entry is applied, because the log contains logins.
  const logins = new Logins(member, {
    hasher: passwordHasher(config.bcryptCost),
    signer,
    simpleTokenTtlMs: config.simpleTokenTtlMs,
    random: systemRandom,
  });
  closing.add(() => logins.stop());
  if (storage.image !== undefined) keepImage(member, storage.image, log, closing);
  return {
    member,
    backend,
    watchable,
    logins,
    traffic,
    wal,
    ...must(peers, 'a member is made with its network'),
  };
}
