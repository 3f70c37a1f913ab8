/**
 * The entry point of `embed`, which runs a member as a real server on Node.js. This file is the composition root: it
 * chooses the implementations of the ports, opens the parts in the order in which a start may fail, and closes them in
 * reverse. The supervisor in `member/lifecycle` decides when the member itself is opened and closed.
 *
 * Start reading here. `storage.ts` opens the data directory, `open-member.ts` assembles the member, `peer-network.ts`
 * connects it to its peers, and `listeners/` holds the sockets. `backup/`, `console/` and `discovery/` connect the
 * optional features.
 */

import type { MemoryPlan } from '../../base/memory/index.ts';
import { type LogSink, Reworded } from '../../base/platform/index.ts';
import {
  type ApiContext,
  HttpRouter,
  judgeAdmin,
  knownUser,
  writeProgressOf,
} from '../../member/api/index.ts';
import {
  AbandonedError,
  type Closing,
  type MemberFiles,
  type Opening,
  type ServerEnd,
  Supervisor,
} from '../../member/lifecycle/index.ts';
import type { AutomaticActions } from '../../member/server/index.ts';
import { type ServerCall, type ServiceTable, SlowCalls } from '../../rpc/transport/index.ts';
import { API_VERSION } from '../../rpc/wire/index.ts';
import { type DataDir, Wal } from '../../store/storage/index.ts';
import { withAssignedPorts } from '../config/assigned-ports.ts';
import type { ServerConfig } from '../config/server-config.ts';
import { folderFlagsOf } from '../data-dir/folder-flags.ts';
import { serverClock } from '../node/clock.ts';
import { gunzip } from '../node/gunzip.ts';
import { createHttpServer } from '../node/http/http-server.ts';
import type { OpenConnections } from '../node/net/open-connections.ts';
import { readMemory } from '../node/runtime/memory-limit.ts';
import type { Profiling } from '../profiling/index.ts';
import type { Tracing } from '../tracing/index.ts';
import type { Audit } from './audit.ts';
import { backupOf, recordsOf, standBy, startPortsOf } from './backup/hooks.ts';
import type { MemberConsole } from './console/member-console.ts';
import { startProfiling, startTracing } from './diagnostics.ts';
import { type InspectionSetup, type OpenInspection, openInspection } from './inspection.ts';
import { type ClientHttpParts, clientHttp } from './listeners/client-http.ts';
import type { ClientListeners } from './listeners/client-listeners.ts';
import type { MetricsListeners } from './listeners/metrics-listeners.ts';
import type { PeerListeners } from './listeners/peer-listener.ts';
import { type Monitoring, openMonitoring } from './monitoring.ts';
import { type OpenMember, openMember } from './open-member.ts';
import { peerEndpoints } from './peer-endpoints.ts';
import { requireRootPassword } from './root-user.ts';
import { finishRotations, usersEndpoint } from './rotation.ts';
import { closingFields, noteServing, noteStart, noteUnknownCache } from './start-note.ts';
import { type MemberStorage, type OpenStorage, openOnDisk } from './storage.ts';
import { bindListeners, listenWithoutMember, SYSTEM, supervisorSettingsOf } from './supervision.ts';

/** grpc-go's receive limit is the largest request plus this much for its envelope. */
const RECEIVE_OVERHEAD_BYTES = 512 * 1024;

/** Starts serving peers. No leader can be elected without them, so this comes before the member is ready. */
function servePeers(
  config: ServerConfig,
  open: OpenMember,
  api: Api,
  listeners: PeerListeners,
  opening: Opening,
): void {
  const { member, network, context } = open;
  const endpoints = peerEndpoints({
    version: API_VERSION,
    clusterId: member.options.clusterId,
    members: () => member.machine.cluster.list(),
    reportHeaders: () => opening.report.headers(),
    reach: (path) => opening.reach(path),
    // The first version is decided only once all members are up. Until then an etcd cluster reports 3.0.
    clusterVersion: () => member.machine.version.text || (member.isReady ? '3.0.0' : ''),
    isDowngrading: (done) =>
      member.readBarrier((refusal) =>
        done(refusal === undefined ? member.machine.downgrade.target.enabled : undefined),
      ),
    judgeAdmin: (token, done) => judgeAdmin(context, token, done),
    report: api.inspection.reportEndpoint,
    users: config.clusterFile && usersEndpoint(member),
    network,
  });
  listeners.serveHttp(createHttpServer(endpoints, { closesIdle: true }));
}

/** The services for clients, and the endpoints for monitoring. */
interface Api {
  readonly context: ApiContext;
  readonly services: ServiceTable;
  readonly audit: Audit | undefined;
  readonly monitoring: Monitoring;
  readonly inspection: OpenInspection;
}

function openApi(config: ServerConfig, open: OpenMember, setup: InspectionSetup): Api {
  const monitoring = openMonitoring(open, setup, config);
  const inspection = openInspection(open, monitoring.writeMetrics, setup, config.sharedSettings);
  const { context } = open;
  const { audit } = setup;
  const all = new Map([...open.services, ...inspection.methods]);
  const txnItemsMax = (): number => context.traffic.txnItemsMax;
  const services = audit?.wrap(all, { userOf: (call) => knownUser(context, call), txnItemsMax }) ?? all;
  return { context, services, audit, monitoring, inspection };
}

function serveMetrics(listeners: MetricsListeners, { monitoring }: Api): void {
  const router = new HttpRouter(undefined, monitoring.endpoints);
  listeners.serveHttp(createHttpServer((request, respond) => router.handle(request, respond)));
}

/** The parts of the client port that may be off. */
interface Extras extends Pick<ClientHttpParts, 'consoleUrl'> {
  readonly tracing: Tracing | undefined;
  readonly profiling: Profiling | undefined;
}

function serveClients(
  config: ServerConfig,
  log: LogSink,
  { context, services, monitoring, inspection }: Api,
  clients: ClientListeners,
  { tracing, profiling, ...pages }: Extras,
  fatal: (error: Error) => void,
): void {
  const { warningUnaryMs, warningApplyMs } = config;
  const shared = {
    services: tracing?.traced(services) ?? services,
    slowCalls: new SlowCalls(serverClock, log, warningUnaryMs, warningApplyMs, inspection.slowRequests),
    maxRecvMessageBytes: config.maxRequestBytes + RECEIVE_OVERHEAD_BYTES,
    intake: context.traffic.intake,
    unsent: context.traffic.unsent,
    // An exception in a handler is a bug, and the member must not continue from an unknown state.
    onHandlerError: (error: unknown) => fatal(error as Error),
  };
  const isAuthEnabled = (): boolean => context.machine.auth.enabled;
  const { turningAway } = context.member;
  const isSendingAway = (): boolean => turningAway.isOn;
  const shouldLeave = (call: ServerCall | undefined): boolean => turningAway.shouldLeave(call);
  // This comes first, because the open calls show who the clients are.
  turningAway.onBegin.unshift(() => clients.goAwayIf(shouldLeave));
  turningAway.onEnd = () => clients.welcomeBack();
  const http = clientHttp(config, {
    log,
    gateway: {
      ...shared,
      counters: monitoring.calls,
      clock: serverClock,
      isAuthEnabled,
      isSendingAway,
      txnItemsMax: () => context.traffic.txnItemsMax,
    },
    clusterVersion: () => context.machine.version.orOf(API_VERSION),
    monitoring: [...monitoring.endpoints, ...monitoring.debugEndpoints, ...(profiling?.endpoints ?? [])],
    ...pages,
  });
  context.member.abandoned.follow(clients);
  clients.serve({
    options: {
      ...shared,
      counters: monitoring.calls,
      writes: writeProgressOf(context.member, context.traffic.writes, monitoring.calls),
      gunzip,
    },
    http: http.server,
    handleShort: http.handleShort,
    onHttpCall: http.onHttpCall,
    sendingAway: () => (turningAway.isOn ? shouldLeave : undefined),
  });
}

export type { ServerEnd };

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

type ServedFiles = MemberStorage & MemberFiles;

/** One member with its ports, in this process. It touches neither the process's signals nor its exit code. */
export class Server {
  readonly #parts: ServerParts;
  readonly #supervisor: Supervisor<ServedFiles>;
  /** From the first opening on it has the assigned ports, which clients must find again after a repair. */
  #config: ServerConfig;
  /** Resolves when the server has stopped, whatever the cause. */
  readonly ended: Promise<ServerEnd>;
  /** What the server has done by itself. The record outlives each opening of the member. */
  readonly actions: AutomaticActions;
  /** Where the member keeps its files; undefined before the start. */
  folders: DataDir | undefined;
  #clientUrls: readonly string[] = [];
  #console: MemberConsole | undefined;
  #context: ApiContext | undefined;
  /** It outlives each opening, so that a repair neither loses lines nor depends on the destination. */
  #audit: Audit | undefined;

  constructor(parts: ServerParts) {
    const { config, log, openStorage = openOnDisk, onFailure = () => {} } = parts;
    this.#parts = parts;
    this.#config = config;
    if (openStorage === openOnDisk) noteUnknownCache(log);
    this.#supervisor = new Supervisor(supervisorSettingsOf(config, log), {
      ...SYSTEM,
      clock: serverClock,
      sink: log,
      readMemory: () => readMemory(config.memoryLimitBytes),
      openRecords: recordsOf(config),
      onFailure,
      openFiles: async (closing) => {
        const storage = await openStorage(this.#config, log, closing);
        return { ...storage, folderFlags: folderFlagsOf(storage.folders) };
      },
      serve: (files, opening) => this.#serve(files, opening),
      listen: (files, closing) =>
        listenWithoutMember({ config: this.#config, files, report: this.#supervisor.report, log, closing }),
    });
    this.ended = this.#supervisor.ended.then(async (end) => {
      // After a failure, calls may still arrive until the server is closed.
      if (end.kind !== 'failed') await this.#audit?.close();
      return end;
    });
    this.actions = this.#supervisor.actions;
    const file = config.clusterFile;
    this.#supervisor.report.secrets = file && (() => file.report());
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
    return this.#supervisor.isServing;
  }

  /** Grows by one with each client request and each applied entry. It may fall after a repair. */
  get operationCount(): number {
    const context = this.#context;
    return context === undefined ? 0 : context.traffic.shares.requestCount + context.machine.appliedIndex;
  }

  /** The budgets of the open member, if there is one. */
  get memoryPlan(): MemoryPlan | undefined {
    return this.#context?.member.storageChecks.memory.plan;
  }

  /** Resolves once the member serves, or when it was closed before. Rejects if it cannot start, with all closed again. */
  start(): Promise<void> {
    return this.#supervisor.start().catch(async (error: unknown) => {
      await this.#audit?.close();
      throw error;
    });
  }

  /**
   * Transfers leadership, finishes the requests in progress, and closes. It may be called at any time, even during the
   * start.
   */
  close(): Promise<void> {
    return this.#supervisor.close().finally(() => this.#audit?.close());
  }

  /** Its code is loaded only if it is on. */
  async #openAudit(closing: Closing): Promise<Audit | undefined> {
    const { config, log } = this.#parts;
    if (config.audit === undefined || this.#audit !== undefined) return this.#audit;
    const { Audit } = await import('./audit.ts');
    if (closing.hasBegun) throw new AbandonedError();
    this.#audit = new Audit(config.audit, config.name, log);
    return this.#audit;
  }

  /** Returns the console's URL, if it is on. Its code is loaded only then. */
  async #bindConsole(connections: OpenConnections, closing: Closing): Promise<string | undefined> {
    const { config, log } = this.#parts;
    if (config.console.urls.length === 0) return undefined;
    this.#console ??= new (await import('./console/member-console.ts')).MemberConsole(config, log);
    await this.#console.bind(connections, closing);
    return this.#console.advertisedUrl;
  }

  async #serve(storage: ServedFiles, opening: Opening): Promise<void> {
    const { log } = this.#parts;
    const { closing, report } = opening;
    const { folders } = storage;
    const config = this.#config;
    const audit = await this.#openAudit(closing);
    if (!(await standBy({ ...this.#parts, config, storage, closing, audit }))) return closing.run();
    // Bind the ports first, so that a port in use is reported before a long recovery.
    const listeners = await bindListeners({ config, files: storage, report, log, closing });
    const { clients: clientListeners, peers: peerListeners, metrics: metricsListeners, peerTls } = listeners;
    const consoleUrl = await this.#bindConsole(listeners.connections, closing);
    this.#clientUrls = clientListeners.boundUrls();
    this.#config = withAssignedPorts(config, this.#clientUrls);
    this.folders = folders;
    noteStart(config, folders, await Wal.exists(storage.disk, folders.walDir), log);
    const fatal = opening.events.onFatal;
    const start = await startPortsOf({ ...listeners, config, storage, log, closing, opening });
    const profiling = await startProfiling(config, () => open.member, log);
    const open: OpenMember = await openMember({
      config: { ...this.#config, forceNewCluster: opening.isForced },
      storage,
      log,
      closing,
      actions: this.actions,
      listeners,
      start,
    });
    const { member } = open;
    await opening.attach(member, open.backend);
    const tracing = await startTracing(config, member, log, closing);
    const backup = await backupOf(config, storage, { ...listeners, member, report, log, closing });
    const condition = () => report.condition();
    const setup = {
      actions: this.actions,
      peerTls,
      routes: listeners.routes,
      consoleUrl,
      backup,
      audit,
      closing,
      fatal,
      condition,
      host: listeners.host,
      refreshHost: listeners.refreshHost,
    };
    const api = openApi(config, open, setup);
    this.#context = api.context;
    // The index of a closed member must be garbage before the next one is built.
    closing.add(() => {
      this.#context = undefined;
    });
    servePeers(config, open, api, peerListeners, opening);
    serveMetrics(metricsListeners, api);
    closing.add(() => metricsListeners.close(0));
    this.#console?.serve(api, fatal, closing);
    await open.start();
    await requireRootPassword(config, member, log, closing);
    if (closing.hasBegun || member.hasFailed || config.setup !== undefined) return;
    api.inspection.start();
    finishRotations(config, { member, http: listeners.peerClient, log }, closing).catch(fatal);
    opening.whenFreeToUpload(() => backup?.start());
    open.serve((endOpenCalls) => {
      profiling?.close();
      return clientListeners.close(member.hasFailed ? 0 : member.requestTimeoutMs, endOpenCalls);
    });
    serveClients(config, log, api, clientListeners, { consoleUrl, tracing, profiling }, fatal);
    closing.add(() => log.log('info', 'closing etcd server', closingFields(config, folders)));
    noteServing(config, member.options.memberId, log);
    log.log('info', Reworded.READY, {});
  }
}
