/** One run of a member's process: what the server program wires together, on the simulator's ports. */

import type { Clock, Disk, LogSink, PasswordHasher, Processor, Random } from '../../base/platform/index.js';
import { ByteWriter, encodeUtf8, equalBytes } from '../../base/stdx/index.js';
import {
  type ApiContext,
  authService,
  clusterService,
  electionService,
  healthService,
  kvService,
  leaseService,
  lockService,
  maintenanceService,
  Traffic,
  watchService,
} from '../../member/api/index.js';
import { type BootstrapPorts, bootstrapMember, type RaftChoices } from '../../member/lifecycle/index.js';
import { BackgroundWork, type Member, type MemberObserver, MemorySpool } from '../../member/server/index.js';
import type { ServiceTable } from '../../rpc/transport/index.js';
import { API_VERSION } from '../../rpc/wire/index.js';
import type { Sha1 } from '../../store/membership/index.js';
import { type ReplaceableBackend, Store, WatchableStore } from '../../store/mvcc/index.js';
import { CRC32C, openDataDir, VerifiedBackend, type Wal } from '../../store/storage/index.js';
import type { FirstStart } from './host-parts.js';
import { KnownCallers } from './known-callers.js';
import type { OldBehaviour } from './old-behaviour.js';
import { OldWatchableStore } from './old-watchable-store.js';
import type { MemberTuning } from './options.js';
import type { OpeningPorts } from './program/program.js';
import { legacyProtocolOf, type SimProtocol } from './protocol.js';
import { simProcessor } from './sim-processor.js';
import { WrappedNode } from './wrapped-node.js';

export const DATA_DIR = 'data';
export const DEFAULT_TOKEN = 'simulation';
const SCRATCH_BYTES = 64 * 1024;
/** etcd's defaults for what is not tuned. */
const MAX_REQUEST_BYTES = 1_572_864;
const TOKEN_TTL_MS = 300_000;
/** Nothing is secret here. */
const PLAIN_TEXT: PasswordHasher = {
  hash: async (password) => encodeUtf8(password),
  matches: async (password, stored) => equalBytes(encodeUtf8(password), stored),
};
const MAX_TXN_OPS = 128;

export interface ProcessPorts {
  readonly disk: Disk;
  readonly backend: ReplaceableBackend;
  readonly clock: Clock;
  readonly processor?: Processor | undefined;
  readonly random: Random;
  readonly sink: LogSink;
  readonly sha1: Sha1;
  readonly openNetwork: BootstrapPorts['openNetwork'];
  readonly start: OpeningPorts['start'];
  readonly protocol: SimProtocol;
  readonly observer: MemberObserver | undefined;
}

/** An operator's flags. */
export interface ProcessSettings extends FirstStart {
  readonly name: string;
  readonly tuning: MemberTuning;
  readonly hashSeed: number;
  /** Turns checksums off, so that a deliberately broken backend shows the harm that it does. */
  readonly isUnverified?: boolean;
  /** Default: yes. */
  readonly preVote?: boolean;
  readonly raft?: RaftChoices;
  /** Fails over as release 0.3 did. */
  readonly waitsForTimeouts?: boolean;
  readonly oldBehaviour?: OldBehaviour | undefined;
}

export interface MemberProcess {
  readonly member: Member;
  readonly node: WrappedNode;
  /** How much of the log the member keeps. Changes take effect at the next log compaction. */
  readonly retention: { snapshotCount: number; snapshotCatchupEntries: number };
  readonly store: Store;
  readonly backend: ReplaceableBackend;
  readonly wal: Wal;
  readonly services: ServiceTable;
}

/** Opens what the machine's disk holds. The member takes part after `member.start()`. */
export async function openProcess(settings: ProcessSettings, ports: ProcessPorts): Promise<MemberProcess> {
  const { name, tuning, hashSeed, oldBehaviour: old } = settings;
  const { disk, clock, random, sink, sha1, openNetwork, protocol, observer } = ports;
  let running: Member | undefined;
  const onDamage = (error: Error): void => running?.fail(error);
  const integrity = {
    checksum: CRC32C,
    path: 'db',
    keepsOldFormat: settings.isUnverified === true,
    onDamage,
  };
  const packed = protocol === 'legacy' ? undefined : new VerifiedBackend(ports.backend, integrity);
  const backend = packed ?? ports.backend;
  // Otherwise the supervisor has opened it.
  if (old?.isUnsupervised) await openDataDir(disk, DATA_DIR, { log: sink });
  const store = new Store(backend, { ringBytes: tuning.ringBytes, hashSeed, sliceKeys: tuning.sliceKeys });
  store.restore();
  const { snapshotCount, snapshotCatchupEntries } = tuning;
  const retention = { snapshotCount, snapshotCatchupEntries };
  const options = {
    ...tuning,
    retention,
    waitsForTimeouts: settings.waitsForTimeouts === true,
    ...old,
    ...(old?.leavesUnmarked && { segments: { ...tuning.segments, leavesUnmarked: true } }),
    name,
    clientUrls: [`http://${name}:2379`],
    maxRequestBytes: MAX_REQUEST_BYTES,
    walDir: `${DATA_DIR}/member/wal`,
    initialCluster: settings.initialCluster,
    initialClusterState: settings.initialClusterState,
    initialClusterToken: settings.token ?? DEFAULT_TOKEN,
    forceNewCluster: settings.forceNewCluster === true,
    preVote: settings.preVote ?? true,
    peerProtocol: protocol === 'etcd' ? ('etcd' as const) : ('quoin' as const),
    ...(settings.raft !== undefined && { raft: settings.raft }),
    // An operator would leave this on, but safety must not depend on it.
    strictReconfigCheck: false,
    maxLearners: 2,
  };
  let node!: WrappedNode;
  const { member, wal } = await bootstrapMember(options, {
    disk,
    backend,
    store,
    checksum: CRC32C,
    sha1,
    clock,
    processor: ports.processor ?? simProcessor(clock),
    random,
    sink,
    ...ports.start,
    openNetwork,
    openSpool: async () => new MemorySpool(),
    legacyProtocol: legacyProtocolOf(protocol),
    observer,
    makeNode: (config, log) => {
      node = new WrappedNode(config, log);
      return node;
    },
  });
  running = member;
  if (packed !== undefined) packed.mayPack = () => member.machine.protocol.usesEtcdFormat;
  const background = new BackgroundWork(clock, member.maintenance.pacing.paceOf('watchers'));
  const watchable = new (old ? OldWatchableStore : WatchableStore)(store, {
    defer: (fn) => clock.defer(fn),
    background: (slice, isUrgent) => background.run(slice, isUrgent),
    logBytes: tuning.watchLogBytes,
  });
  const services = servicesOf(member, watchable, tuning, { ...ports, backend });
  return { member, node, retention, store, backend, wal, services };
}

function servicesOf(
  member: Member,
  watchable: WatchableStore,
  tuning: MemberTuning,
  { backend, clock, random }: ProcessPorts,
): ServiceTable {
  const context: ApiContext = {
    member,
    machine: member.machine,
    logins: new KnownCallers(member, {
      hasher: PLAIN_TEXT,
      signer: undefined,
      simpleTokenTtlMs: TOKEN_TTL_MS,
      random,
    }),
    options: { maxTxnOps: MAX_TXN_OPS, version: API_VERSION },
    traffic: new Traffic(member),
    log: { log: () => {} },
    scratch: new ByteWriter(SCRATCH_BYTES),
  };
  const config = {
    maxRequestBytes: MAX_REQUEST_BYTES,
    electionMs: tuning.electionMs,
    watchProgressNotifyMs: tuning.progressNotifyMs,
  };
  return new Map([
    ...kvService(context),
    ...authService(context),
    ...leaseService(context),
    ...watchService(context, watchable, { clock, random, config }),
    ...clusterService(context),
    ...lockService(context, watchable),
    ...electionService(context, watchable),
    ...maintenanceService(context, {
      path: 'db',
      size: () => backend.size(),
      snapshot: () => backend.snapshot(),
      defragment: () => Promise.resolve(),
    }),
    ...healthService(context),
  ]);
}
