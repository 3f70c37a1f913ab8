/**
 * Builds a member with its services and background tasks. The server, the simulator, `quoin/testing` and the Raft Lab all call
 * this, and differ only in their ports, settings and limits.
 */
import { Refusals } from '../../base/platform/index.ts';
import { ByteWriter, must } from '../../base/stdx/index.ts';
import { NOBODY } from '../../raft/index.ts';
import type { ServiceTable } from '../../rpc/transport/index.ts';
import { API_VERSION } from '../../rpc/wire/index.ts';
import { type ReplaceableBackend, WatchableStore } from '../../store/mvcc/index.ts';
import {
  type ApiContext,
  endCallsOfWithdrawn,
  endCallsWhenTurningAway,
  OpenEndedCalls,
  Traffic,
  turningAway,
  WatchTimes,
} from '../api/index.ts';
import { type Bootstrapped, bootstrapMember, PresenceFile } from '../lifecycle/index.ts';
import {
  BackgroundWork,
  Logins,
  Member,
  MemberCounters,
  MemoryBudget,
  Pacing,
  type PeerNetwork,
  Presence,
  requestTimeoutFor,
  whenHung,
} from '../server/index.ts';
import { keepIndexImage, startTasks, type TaskParts } from './background-tasks.ts';
import type { AssemblyPorts, MemberLimits, MemberSettings } from './inputs.ts';
import { openStore } from './open-store.ts';
import { servicesOf } from './services.ts';
import { startPatiently } from './start-patiently.ts';

/** The initial size of the response buffer, which grows as needed. */
const SCRATCH_BYTES = 64 * 1024;

/** A batch for lagging watchers takes at most this share of the memory for responses. */
const WATCH_BATCH_SHARE = 1 / 4;

export interface AssembledMember<B extends ReplaceableBackend, N extends PeerNetwork> extends TaskParts {
  readonly backend: B;
  readonly network: N;
  readonly watchable: WatchableStore;
  readonly watchTimes: WatchTimes;
  readonly context: ApiContext;
  readonly services: ServiceTable;
  /** Resolves when the member is ready, or when closing begins before that. */
  start(): Promise<void>;
  /**
   * Starts the background tasks of a member that is ready. At closing, a leader first hands over. Then `closeClientPort` is
   * called, with a function that ends the calls that would never finish.
   */
  serve(closeClientPort: (endOpenCalls: () => void) => void | Promise<void>): void;
}

/** Opens or creates the member's data. The member takes no part in its cluster until it is started. */
export async function assembleMember<B extends ReplaceableBackend, N extends PeerNetwork>(
  settings: MemberSettings,
  limits: MemberLimits,
  ports: AssemblyPorts<B, N>,
): Promise<AssembledMember<B, N>> {
  const { closing, sink, random } = ports;
  let running: Member | undefined;
  const { backend, store } = await openStore(
    settings,
    limits,
    ports,
    {
      // Until the member exists, damage simply fails the start.
      onDamage: (error) => running?.fail(error),
    },
    () => running?.storageChecks.memory.plan,
  );
  let peers: Pick<AssembledMember<B, N>, 'network' | 'etcdVersion'> | undefined;
  const restored = await bootstrapMember(settings, {
    ...ports,
    backend,
    store,
    onLogOpened: (wal) => closing.add(() => wal.close()),
    openNetwork: (self) => {
      peers = { network: ports.openNetwork(self), etcdVersion: self.etcdVersion };
      return peers.network;
    },
  });
  const presenceFile = presenceFileOf(restored, ports);
  if (presenceFile !== undefined) await presenceFile.load();
  const { member, watchable, traffic, openEnded } = newMember(restored, limits, ports);
  running = member;
  const presence = presenceFile && new Presence(member, ports.logins.simpleTokenTtlMs, presenceFile);
  // This must exist before any entry is applied, because the log contains authentication requests.
  const logins = new (ports.Logins ?? Logins)(member, {
    ...ports.logins,
    random,
    presence,
    tokenBytesMax: () => member.storageChecks.memory.plan.queueBytes,
  });
  keepIndexImage(member, ports);
  closing.add(() => {
    traffic.files?.close();
    logins.stop();
    return ports.closePeerPort();
  });
  closing.add(() => member.stop());
  const context: ApiContext = {
    member,
    machine: member.machine,
    logins,
    options: { maxTxnOps: settings.maxTxnOps, version: API_VERSION },
    traffic,
    log: sink,
    scratch: new ByteWriter(SCRATCH_BYTES),
  };
  const { wal } = restored.parts;
  const watchTimes = new WatchTimes(ports.clock);
  const parts = {
    member,
    backend,
    wal,
    watchable,
    watchTimes,
    context,
    ...must(peers, 'the network is open'),
  };
  return withServices(settings, parts, openEnded, ports, () => presence?.noteReady());
}

/** Signed tokens carry their own time, and need none. */
function presenceFileOf(
  { options }: Bootstrapped,
  { disk, memberDir, logins, closing, sink }: AssemblyPorts<ReplaceableBackend, PeerNetwork>,
): PresenceFile | undefined {
  if (memberDir === undefined || logins.signer !== undefined) return undefined;
  const file = new PresenceFile(disk, memberDir, options, sink);
  closing.add(() => file.writing);
  return file;
}

function withServices<B extends ReplaceableBackend, N extends PeerNetwork>(
  settings: MemberSettings,
  parts: Omit<AssembledMember<B, N>, 'services' | 'start' | 'serve'>,
  openEnded: OpenEndedCalls,
  ports: AssemblyPorts<B, N>,
  onServing: () => void,
): AssembledMember<B, N> {
  const { member, watchable } = parts;
  const { closing, sink, random, newSha256 } = ports;
  endCallsWhenTurningAway(parts.context, openEnded, () => watchable.announceProgress());
  endCallsOfWithdrawn(parts.context, openEnded);
  return {
    ...parts,
    services: turningAway(
      parts.context,
      openEnded.follow(servicesOf(settings, { ...parts, random, newSha256 })),
    ),
    start: () => startPatiently(member, sink, closing, settings.comparesAtStart === true),
    serve(closeClientPort) {
      onServing();
      startTasks(settings, parts, ports);
      const endOpenCalls = (): void => {
        if (!member.hasFailed) watchable.announceProgress();
        openEnded.end();
      };
      closing.add(() => closeClientPort(endOpenCalls));
      closing.add(() => handOver(member));
    },
  };
}

interface MemoryUsers {
  readonly member: Member;
  readonly watchable: WatchableStore;
  readonly traffic: Traffic;
  readonly openEnded: OpenEndedCalls;
}

/** Constructs the member after the parts that share its memory. */
function newMember(
  { options, parts }: Bootstrapped,
  limits: MemberLimits,
  { temporaryFiles, connections, refusals: shared }: AssemblyPorts<ReplaceableBackend, PeerNetwork>,
): MemoryUsers {
  const { node, machine, clock, sink } = parts;
  const { store, lessor } = machine;
  const refusals = shared ?? new Refusals(clock, sink);
  const counters = new MemberCounters(refusals);
  const pacing = new Pacing(clock);
  const background = new BackgroundWork(clock, pacing.newPace());
  const watchable: WatchableStore = new WatchableStore(store, {
    defer: (fn) => clock.defer(fn),
    batchBytesMax: () => traffic.responses.bytesMax * WATCH_BATCH_SHARE,
    logBytes: limits.eventLogBytes,
    logBytesNow: () => memory.plan.eventLogBytes,
    background: (slice, isUrgent) => background.run(slice, isUrgent),
    whenHung: (loading, onHung) => whenHung(clock, store, loading, onHung),
  });
  let member: Member | undefined;
  const openEnded = new OpenEndedCalls(refusals, (bytes) => memory.hasRoomFor('calls', bytes));
  const limitResponses = (): void =>
    machine.limitResponses(traffic.appliedBytesMax, () => traffic.fileForWrite());
  const memory: MemoryBudget = new MemoryBudget({
    ...{ store, lessor, watchers: watchable, calls: openEnded, connections, clock, sink },
    logBytes: () => member?.logBytes ?? 0,
    readMemory: limits.readMemory,
    onResize: limitResponses,
  });
  const leader = {
    clock,
    get hasLeader(): boolean {
      return node.leader !== NOBODY;
    },
    get term(): number {
      return node.term;
    },
    get isDiskStalled(): boolean {
      const stalls = member?.stalls;
      return (temporaryFiles?.isApartFromLog ? stalls?.isBackendStalled : stalls?.isStalled) === true;
    },
    requestTimeoutMs: requestTimeoutFor(options.electionMs),
  };
  const traffic = new Traffic(leader, () => memory.plan, temporaryFiles, refusals);
  memory.lentBytes = () => traffic.intake.lentBytes;
  limitResponses();
  member = new Member(options, { ...parts, counters, pacing, memory });
  return { member, watchable, traffic, openEnded };
}

/** Transfers the leadership, so that the peers need not wait for an election timeout, and gives up after one. */
function handOver(member: Member): Promise<void> {
  const { clock, options } = member;
  return Promise.race([
    member.handOver(),
    new Promise<void>((resolve) => void clock.setTimer(options.electionMs, resolve)),
  ]);
}
