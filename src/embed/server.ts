/**
 * The composition root of the server: chooses the implementations, wires them, opens in the order in which a start may
 * fail, and closes in reverse. No decision is taken here.
 */
import {
  type ApiContext,
  authService,
  clusterService,
  electionService,
  HttpRouter,
  healthService,
  judgeAdmin,
  kvService,
  leaseService,
  lockService,
  maintenanceService,
  OpenEndedCalls,
  rateLimited,
  snapshotService,
  WatchTimes,
  watchService,
} from '../api/index.js';
import { AbandonedError, Closing, type OwnReport, writeDamageMark } from '../lifecycle/index.js';
import { newSha256 } from '../node/background-sha256.js';
import { serverClock } from '../node/clock.js';
import { gunzip } from '../node/gunzip.js';
import { createHttpServer } from '../node/http/http-server.js';
import { OpenConnections } from '../node/net/open-connections.js';
import { systemRandom } from '../node/random.js';
import { fileDescriptorLimit } from '../node/runtime-metrics.js';
import type { LogSink } from '../platform/index.js';
import { AutoCompactor, AutomaticActions, type Member } from '../server/index.js';
import { ByteWriter, DamageError } from '../stdx/index.js';
import { type DataDir, Wal } from '../storage/index.js';
import { type ServiceTable, SlowCalls } from '../transport/index.js';
import { API_VERSION } from '../wire/index.js';
import { Steering } from './autopilot/steering.js';
import { backupOf, standBy, startPortsOf } from './backup/hooks.js';
import { withAssignedPorts } from './config/assigned-ports.js';
import type { ServerConfig } from './config/server-config.js';
import type { MemberConsole } from './console/member-console.js';
import { type InspectionSetup, type OpenInspection, openInspection } from './inspection.js';
import { startIntegrityMaintenance } from './integrity-maintenance.js';
import { type ClientHttpParts, clientHttp, readLab } from './listeners/client-http.js';
import { ClientListeners } from './listeners/client-listeners.js';
import { MetricsListeners } from './listeners/metrics-listeners.js';
import { PeerListeners } from './listeners/peer-listener.js';
import { openTls } from './listeners/tls-files.js';
import { type Monitoring, openMonitoring } from './monitoring.js';
import { type OpenMember, openMember } from './open-member.js';
import { peerEndpoints } from './peer-endpoints.js';
import { startProtocolMaintenance } from './protocol-maintenance.js';
import { refuseMarked, repairMember } from './repair.js';
import { requireRootPassword } from './root-user.js';
import { closingFields, noteServing, noteStart } from './start-note.js';
import { startPatiently } from './start-patiently.js';
import { type MemberStorage, type OpenStorage, openOnDisk } from './storage.js';
import { newIntake } from './traffic.js';

/** grpc-go's receive limit is the largest request plus this much for its envelope. */
const RECEIVE_OVERHEAD_BYTES = 512 * 1024;

/** If the member does not start after so many repairs, another one will not help. */
const REPAIRS_IN_A_ROW_MAX = 3;

/** The initial size of the response buffer, which grows as needed. */
const SCRATCH_BYTES = 256 * 1024;

function servicesOf(
  config: ServerConfig,
  context: ApiContext,
  open: OpenMember,
  times: WatchTimes,
): ServiceTable {
  return new Map([
    ...rateLimited(context, kvService(context), config.rateLimits),
    ...leaseService(context),
    ...watchService(context, open.watchable, { clock: serverClock, random: systemRandom, config, times }),
    ...clusterService(context),
    ...authService(context),
    ...lockService(context, open.watchable),
    ...electionService(context, open.watchable),
    ...maintenanceService(context, open.backend),
    ...snapshotService(context, { backend: open.backend, newSha256 }),
    ...healthService(context),
  ]);
}

function startAutoCompaction(config: ServerConfig, member: Member, log: LogSink): AutoCompactor | undefined {
  if (config.autoCompaction === undefined) return undefined;
  const compactor = new AutoCompactor(member, serverClock, log, config.autoCompaction);
  compactor.start();
  return compactor;
}

function elapsed(ms: number): Promise<void> {
  return new Promise((resolve) => void serverClock.setTimer(ms, resolve));
}

/** Starts serving peers. No leader can be elected without them, so this comes before the member is ready. */
function servePeers(
  open: OpenMember,
  api: Api,
  listeners: PeerListeners,
  report: OwnReport,
  fatal: (error: Error) => void,
): void {
  const { member, network, logins } = open;
  const endpoints = peerEndpoints({
    version: API_VERSION,
    clusterId: member.options.clusterId,
    members: () => member.machine.cluster.list(),
    reportHeaders: () => report.headers(),
    // The first version is decided only once all members are up. Until then an etcd cluster reports 3.0.
    clusterVersion: () =>
      member.machine.version.text ||
      (member.isReady && member.machine.protocol.usesEtcdFormat ? '3.0.0' : ''),
    isDowngrading: (done) =>
      member.readBarrier((refusal) =>
        done(refusal === undefined ? member.machine.downgrade.target.enabled : undefined),
      ),
    judgeAdmin: (token, done) => judgeAdmin({ machine: member.machine, logins }, token, done),
    report: api.inspection.reportEndpoint,
    network,
  });
  listeners.serve({
    services: network.services,
    messageBytesMax: network.messageBytesMax,
    http: createHttpServer(endpoints),
    onHandlerError: (error) => fatal(error as Error),
  });
}

/** The services for clients, and the endpoints for monitoring. */
interface Api {
  readonly context: ApiContext;
  readonly services: ServiceTable;
  readonly openEnded: OpenEndedCalls;
  readonly monitoring: Monitoring;
  readonly inspection: OpenInspection;
}

function openApi(config: ServerConfig, log: LogSink, open: OpenMember, setup: InspectionSetup): Api {
  const context: ApiContext = {
    member: open.member,
    machine: open.member.machine,
    logins: open.logins,
    options: { maxTxnOps: config.maxTxnOps, version: API_VERSION },
    traffic: open.traffic,
    log,
    scratch: new ByteWriter(SCRATCH_BYTES),
  };
  const openEnded = new OpenEndedCalls();
  const watchTimes = new WatchTimes(serverClock);
  const services = openEnded.follow(servicesOf(config, context, open, watchTimes));
  const monitoring = openMonitoring(context, open, setup, services, watchTimes, config);
  const inspection = openInspection(context, open, monitoring.writeMetrics, setup);
  return {
    context,
    services: new Map([...services, ...inspection.methods]),
    openEnded,
    monitoring,
    inspection,
  };
}

function serveMetrics(listeners: MetricsListeners, { monitoring }: Api): void {
  const router = new HttpRouter(undefined, monitoring.endpoints);
  listeners.serveHttp(createHttpServer((request, respond) => router.handle(request, respond)));
}

function serveClients(
  config: ServerConfig,
  log: LogSink,
  { context, services, monitoring }: Api,
  clients: ClientListeners,
  pages: Pick<ClientHttpParts, 'lab' | 'consoleUrl'>,
  fatal: (error: Error) => void,
): void {
  const shared = {
    services,
    maxRecvMessageBytes: config.maxRequestBytes + RECEIVE_OVERHEAD_BYTES,
    intake: newIntake(),
    unsent: context.traffic.unsent,
    // An exception in a handler is a bug, and the member must not continue from an unknown state.
    onHandlerError: (error: unknown) => fatal(error as Error),
  };
  const isAuthEnabled = (): boolean => context.machine.auth.enabled;
  const http = clientHttp(config, {
    gateway: {
      ...shared,
      counters: monitoring.calls,
      clock: serverClock,
      isAuthEnabled,
      txnItemsMax: context.traffic.txnItemsMax,
    },
    clusterVersion: () => context.machine.version.orOf(API_VERSION),
    monitoring: [...monitoring.endpoints, ...monitoring.debugEndpoints],
    ...pages,
  });
  clients.serve({
    options: {
      ...shared,
      counters: monitoring.calls,
      slowCalls: new SlowCalls(serverClock, log, config.warningUnaryMs, config.warningApplyMs),
      gunzip,
    },
    http: http.server,
    handleShort: http.handleShort,
    onHttpCall: http.onHttpCall,
  });
}

/** Why a server has stopped. */
export type ServerEnd =
  | { readonly kind: 'closed' }
  /** The member was removed from its cluster. Its data can be deleted. */
  | { readonly kind: 'removed' }
  /** A disk failure, damage that cannot be repaired, or a bug. Some ports and files may stay open until the process exits. */
  | { readonly kind: 'failed'; readonly error: Error };

export interface ServerParts {
  readonly config: ServerConfig;
  readonly log: LogSink;
  /** Default: on disk, where the configuration says. */
  readonly openStorage?: OpenStorage;
  /** Called synchronously when a serving member hits a fatal error, before any further response is sent. */
  readonly onFailure?: (error: Error) => void;
  /** Called when a standby serves. The start goes on when it is promoted. */
  readonly onStandby?: () => void;
}

/** One member with its ports, in this process. It touches neither the process's signals nor its exit code. */
export class Server {
  readonly #parts: ServerParts;
  /** Each opening of the member, and each repair, has its own. */
  #closing = new Closing();
  #isClosed = false;
  /** From the first opening on it has the assigned ports, which clients must find again after a repair. */
  #config: ServerConfig;
  #steering: Steering | undefined;
  /** Why the member is to be opened again once this opening has been closed. */
  #reopensFor: DamageError | 'new-id' | undefined;
  readonly #end: (end: ServerEnd) => void;
  /** Resolves when the server has stopped, whatever the cause. */
  readonly ended: Promise<ServerEnd>;
  /** What the server has done by itself. The record outlives each opening of the member. */
  readonly actions: AutomaticActions;
  /** Where the member keeps its files; undefined before the start. */
  folders: DataDir | undefined;
  #clientUrls: readonly string[] = [];
  #isServing = false;
  #console: MemberConsole | undefined;
  #context: ApiContext | undefined;

  constructor(parts: ServerParts) {
    this.#parts = parts;
    this.#config = parts.config;
    this.actions = new AutomaticActions(serverClock, parts.log);
    let end: (end: ServerEnd) => void;
    this.ended = new Promise((resolve) => {
      end = resolve;
    });
    this.#end = end!;
  }

  /** The URLs at which clients reach the server, with port 0 replaced by the assigned port. */
  get clientUrls(): readonly string[] {
    return this.#clientUrls;
  }

  /** The address at which to open the console, with its one-time code if it needs one. Undefined if the console is off. */
  get consoleLink(): string | undefined {
    return this.#console?.link;
  }

  /** False while it starts or repairs its files, and if it was closed meanwhile. */
  get isServing(): boolean {
    return this.#isServing && !this.#closing.hasBegun;
  }

  /** Grows by one with each client request and each applied entry. It may fall after a repair. */
  get operationCount(): number {
    const context = this.#context;
    return context === undefined ? 0 : context.traffic.shares.requestCount + context.machine.appliedIndex;
  }

  /** Resolves once the member serves, or when it was closed before. Rejects if it cannot start, with all closed again. */
  async start(): Promise<void> {
    try {
      await this.#openUntilSettled();
    } catch (error) {
      await this.#closing.run();
      this.#end({ kind: 'failed', error: error as Error });
      throw error;
    }
  }

  /**
   * Transfers leadership, finishes the requests in progress, and closes. It may be called at any time, even during the
   * start.
   */
  async close(): Promise<void> {
    this.#isClosed = true;
    if (this.isServing && this.#parts.config.autopilot !== undefined) await this.#steering?.depart();
    await this.#closing.run();
    this.#end({ kind: 'closed' });
  }

  /** Opens the member, and does so again after a repair of its files or the loss of its id. */
  async #openUntilSettled(): Promise<void> {
    let repairs = 0;
    do {
      const cause = this.#reopensFor;
      if (cause instanceof DamageError && ++repairs > REPAIRS_IN_A_ROW_MAX) throw cause;
      if (cause instanceof DamageError && (await this.#closeForNext())) await this.#repair(cause);
      if (cause !== undefined && !(await this.#closeForNext())) return;
      this.#reopensFor = undefined;
      await this.#open().catch((error: unknown) => {
        if (this.#isRepairable(error)) this.#reopensFor ??= error;
        if (this.#reopensFor === undefined && !(error instanceof AbandonedError)) throw error;
      });
    } while (this.#reopensFor !== undefined);
    if (this.#closing.hasBegun) await this.#closing.run();
  }

  /** Closes what is open. Resolves with false if the server was closed meanwhile. */
  async #closeForNext(): Promise<boolean> {
    await this.#closing.run();
    this.#isServing = false;
    if (!this.#isClosed) this.#closing = new Closing();
    return !this.#isClosed;
  }

  #reopen(cause: DamageError | 'new-id'): void {
    const wasServing = this.isServing;
    const closing = this.#closing;
    this.#reopensFor ??= cause;
    this.#isServing = false;
    // The work that has met the cause must unwind first. A start that is in progress opens the member again by itself.
    serverClock.defer(() => {
      (wasServing ? this.#openUntilSettled() : closing.run()).catch((error: Error) => {
        this.#closing.run().catch(() => {});
        this.#fail(error);
      });
    });
  }

  async #repair(damage: DamageError): Promise<void> {
    const { log } = this.#parts;
    log.log('error', 'the member stops serving to repair its files', { error: damage.message });
    const storage = await openOnDisk(this.#config, log, this.#closing);
    const startOver = (reason: string): boolean => this.#steering?.startOver(reason) === true;
    const outcome = await repairMember(damage, this.#config, storage, log, this.#closing, startOver).catch(
      (error: unknown) => {
        // More damage has appeared meanwhile. The next opening finds it, and another repair follows.
        if (!(error instanceof DamageError)) throw error;
      },
    );
    if (outcome !== undefined) this.actions.record(`repair-${damage.part}`, `${damage.message}; ${outcome}`);
  }

  /** Data in memory would not outlast the closing. */
  #isRepairable(error: unknown): error is DamageError {
    return error instanceof DamageError && (this.#parts.openStorage ?? openOnDisk) === openOnDisk;
  }

  #fail(error: Error): void {
    this.#parts.onFailure?.(error);
    this.#end({ kind: 'failed', error });
  }

  #onFatal(error: Error, { disk, folders }: MemberStorage): void {
    if (!this.#isRepairable(error)) return this.#fail(error);
    // If the mark cannot be written, the damage is found again after a restart.
    this.#closing.add(() => writeDamageMark(disk, folders.memberDir, error).catch(() => {}));
    if (!this.#closing.hasBegun) this.#reopen(error);
  }

  #onRemoved(dataDir: string): void {
    const { log } = this.#parts;
    if (this.#reopensFor !== undefined) return;
    log.log('warn', 'server error', { error: 'the member has been permanently removed from the cluster' });
    if (!this.#isClosed && this.#steering?.startOver('the cluster has removed its id') === true)
      return this.#reopen('new-id');
    log.log('warn', 'data-dir used by this member must be removed', { 'data-dir': dataDir });
    void this.#closing.run().then(() => this.#end({ kind: 'removed' }));
  }

  /** Returns the console's URL, if it is on. Its code is loaded only then. */
  async #bindConsole(connections: OpenConnections): Promise<string | undefined> {
    const { config, log } = this.#parts;
    if (config.console.urls.length === 0) return undefined;
    this.#console ??= new (await import('./console/member-console.js')).MemberConsole(config, log);
    await this.#console.bind(connections, this.#closing);
    return this.#console.url;
  }

  async #open(): Promise<void> {
    const { log, openStorage = openOnDisk } = this.#parts;
    const config = this.#config;
    const closing = this.#closing;
    const storage = await openStorage(config, log, closing);
    const { folders } = storage;
    if (!(await standBy({ ...this.#parts, config, storage, closing }))) return closing.run();
    const tls = await openTls(config, folders.path, log);
    const connections = new OpenConnections(fileDescriptorLimit(), log);
    const steering = new Steering({ config, storage, tls: tls.peers, log, actions: this.actions, closing });
    this.#steering = steering;
    await refuseMarked(config, storage);
    const condition = () => steering.report.condition();
    const clientListeners = new ClientListeners(config, tls.clients, log, connections, condition);
    const headers = () => steering.report.headers();
    const peerListeners = new PeerListeners(config, tls.peers, log, connections, headers);
    const metricsListeners = new MetricsListeners(config, tls.clients, log, connections, condition);
    const listeners = [clientListeners, peerListeners, metricsListeners];
    closing.add(async () => void (await Promise.all(listeners.map((each) => each.close(0)))));
    // Bind the ports first, so that a port in use is reported before a long recovery.
    for (const each of listeners) await each.bind();
    const consoleUrl = await this.#bindConsole(connections);
    this.#clientUrls = clientListeners.boundUrls();
    this.#config = withAssignedPorts(config, this.#clientUrls);
    this.folders = folders;
    noteStart(config, folders, await Wal.exists(storage.disk, folders.walDir), log);
    let failure: Error | undefined;
    const fatal = (error: Error): void => {
      // Damage ends whatever was in progress, which may cause further errors.
      if (failure instanceof DamageError) return;
      failure = error;
      if (error instanceof DamageError) open.member.fail(error);
      this.#onFatal(error, storage);
    };
    const events = { onFatal: fatal, onRemoved: () => this.#onRemoved(folders.path) };
    const starting = { config, storage, log, closing, steering, onWait() {} };
    const ports = { events, ...(await startPortsOf(starting)) };
    const open: OpenMember = await openMember(this.#config, storage, log, closing, tls.peers, ports);
    const { member } = open;
    closing.add(() => peerListeners.close());
    closing.add(() => member.stop());
    steering.attach(member, open.backend, events);
    open.backup = await backupOf(config, member, storage, log, closing);
    const setup = { actions: this.actions, peerTls: tls.peers, consoleUrl, closing, fatal, condition };
    const api = openApi(config, log, open, setup);
    this.#context = api.context;
    servePeers(open, api, peerListeners, steering.report, fatal);
    serveMetrics(metricsListeners, api);
    closing.add(() => metricsListeners.close(0));
    this.#console?.serve(api, fatal, closing);
    const lab = await readLab(config);
    await startPatiently(member, log, closing, config.featureGates.get('InitialCorruptCheck')!.isOn);
    await requireRootPassword(config, member, log, closing);
    if (failure !== undefined) throw failure;
    if (closing.hasBegun) return closing.run();
    api.inspection.start();
    open.backup?.start();
    const compactor = startAutoCompaction(config, member, log);
    closing.add(() => compactor?.stop());
    closing.add(startProtocolMaintenance(config, open, tls.peers, log));
    closing.add(startIntegrityMaintenance(config, open, tls.peers, log, this.actions));
    serveClients(config, log, api, clientListeners, { lab, consoleUrl }, fatal);
    closing.add(() =>
      clientListeners.close(member.hasFailed ? 0 : member.requestTimeoutMs, () => api.openEnded.end()),
    );
    // Leadership is transferred first, so that the peers need not wait for an election timeout.
    closing.add(() => Promise.race([member.handOver(), elapsed(config.electionMs)]));
    closing.add(() => log.log('info', 'closing etcd server', closingFields(config, folders)));
    this.#isServing = true;
    noteServing(config, member.options.memberId, log);
    log.log('info', 'ready to serve client requests', {});
  }
}
