/** The client and metrics ports of a standby. */

import type { MemoryPlan } from '../../../base/memory/index.ts';
import { type HttpRequest, type LogSink, type Respond, timeText } from '../../../base/platform/index.ts';
import {
  type Endpoint,
  type Exposition,
  type HostFacts,
  HttpRouter,
  logRefusedOrigins,
  metricsEndpoint,
  StandbyServices,
  TEXT_HEADERS,
  Traffic,
  writeBuildInfo,
  writeHostMetrics,
  writeRefusalMetrics,
} from '../../../member/api/index.ts';
import type { Followed, Follower } from '../../../member/backup/index.ts';
import type { MemberFiles } from '../../../member/lifecycle/index.ts';
import { API_VERSION } from '../../../rpc/wire/index.ts';
import type { ServerConfig } from '../../config/server-config.ts';
import { systemClock } from '../../node/clock.ts';
import { gunzip } from '../../node/gunzip.ts';
import { gzip } from '../../node/gzip.ts';
import { createHttpServer } from '../../node/http/http-server.ts';
import { openJwtSigner } from '../../node/jwt.ts';
import { OpenConnections } from '../../node/net/open-connections.ts';
import { systemRandom } from '../../node/random.ts';
import { followPlan } from '../../node/runtime/memory-limit.ts';
import { fileDescriptorLimit, RuntimeMetrics } from '../../node/runtime/runtime-metrics.ts';
import type { Audit } from '../audit.ts';
import { HostFactsReader } from '../host-facts.ts';
import { ClientListeners } from '../listeners/client-listeners.ts';
import type { HeldListeners } from '../listeners/held-listeners.ts';
import { answerHttp2 } from '../listeners/http2-exchange.ts';
import { MetricsListeners } from '../listeners/metrics-listeners.ts';
import { openTls } from '../listeners/tls-files.ts';
import { passwordHasher } from '../password-hasher.ts';

export interface StandbyServerParts {
  readonly config: ServerConfig;
  readonly log: LogSink;
  readonly audit: Audit | undefined;
  readonly follower: Follower;
  /** Why the last poll of the archive failed, if it did. */
  readonly error: () => string | undefined;
  readonly onFatal: (error: Error) => void;
}

export class StandbyServer {
  readonly #parts: StandbyServerParts;
  readonly #services: StandbyServices;
  readonly #plan: () => MemoryPlan;
  readonly #traffic: Traffic;
  readonly #connections: OpenConnections;
  #listeners: HeldListeners[] = [];
  #copy: Followed | undefined;

  constructor(parts: StandbyServerParts) {
    const { config, log } = parts;
    this.#parts = parts;
    this.#plan = followPlan(config.memoryLimitBytes);
    this.#connections = new OpenConnections(fileDescriptorLimit(), log, this.#plan);
    const { refusals } = this.#connections;
    this.#traffic = new Traffic({ clock: systemClock, hasLeader: true }, this.#plan, undefined, refusals);
    this.#services = new StandbyServices({
      clock: systemClock,
      log,
      traffic: this.#traffic,
      options: { maxTxnOps: config.maxTxnOps, version: API_VERSION },
      rateLimits: config.rateLimits,
      needsLogin: config.rootPassword !== undefined,
      loginOptions: {
        hasher: passwordHasher(config.bcryptCost),
        signer: config.jwt === undefined ? undefined : openJwtSigner(config.jwt),
        simpleTokenTtlMs: config.simpleTokenTtlMs,
        random: systemRandom,
      },
    });
  }

  async open(files: Pick<MemberFiles, 'folders' | 'copies'>): Promise<void> {
    const { config, log, audit, onFatal } = this.#parts;
    const { table, userOf } = this.#services;
    const tls = await openTls(config, files.folders.path, log);
    const connections = this.#connections;
    const clients = new ClientListeners(config, tls.clients, log, connections, undefined);
    const metrics = new MetricsListeners(config, tls.clients, log, connections, undefined);
    this.#listeners = [clients, metrics];
    await clients.bind();
    await metrics.bind();
    const endpoints = this.#endpoints(new HostFactsReader(files, tls, log).readAndRefresh);
    const forClients = new HttpRouter(config, endpoints, logRefusedOrigins(systemClock, log));
    const forProbes = new HttpRouter(undefined, endpoints);
    const handle = (request: HttpRequest, respond: Respond): void => forClients.handle(request, respond);
    metrics.serveHttp(createHttpServer((request, respond) => forProbes.handle(request, respond)));
    clients.serve({
      options: {
        services: audit?.wrap(table, { userOf, txnItemsMax: () => this.#traffic.txnItemsMax }) ?? table,
        maxRecvMessageBytes: config.maxRequestBytes,
        intake: this.#traffic.intake,
        unsent: this.#traffic.unsent,
        gunzip,
        onHandlerError: (error) => onFatal(error as Error),
      },
      http: createHttpServer(handle),
      onHttpCall: answerHttp2(handle),
    });
  }

  serve(copy: Followed | undefined): void {
    this.#copy = copy;
    if (copy === undefined) return this.#services.serve(undefined);
    const { machine, header, backend } = copy.replica;
    this.#services.serve({ machine, header, backend, clusterId: BigInt(`0x0${copy.timeline.clusterId}`) });
  }

  async close(): Promise<void> {
    this.serve(undefined);
    await Promise.all(this.#listeners.map((each) => each.close(0)));
  }

  get #lagSeconds(): number {
    return Math.round(this.#parts.follower.lagMs) / 1000;
  }

  #endpoints(host: () => HostFacts): Endpoint[] {
    const runtime = new RuntimeMetrics();
    const status = (): number => (this.#copy === undefined ? 503 : 200);
    const headers = { 'Content-Type': 'application/json' };
    const write = (out: Exposition): void => {
      writeBuildInfo(out);
      writeHostMetrics(out, host());
      writeRefusalMetrics(out, this.#traffic.refusals);
      this.#parts.audit?.writeMetrics(out);
      writeStandbyMetrics(out, {
        isFailing: this.#parts.error() !== undefined,
        isForked: this.#parts.follower.isForked,
        lagSeconds: this.#lagSeconds,
        revision: this.#copy?.replica.point.revision,
      });
    };
    return [
      metricsEndpoint(write, () => runtime.text(), gzip),
      ['/livez', (_, respond) => respond({ status: 200, headers: TEXT_HEADERS, body: 'ok\n' })],
      [
        '/readyz',
        (_, respond) =>
          respond({ status: status(), headers: TEXT_HEADERS, body: status() === 200 ? 'ok\n' : 'loading\n' }),
      ],
      [
        '/health',
        (_, respond) => respond({ status: status(), headers, body: `${JSON.stringify(this.#health())}\n` }),
      ],
    ];
  }

  /** The error itself is only in the log, because this page needs no authentication. */
  #health(): object {
    const { follower, error } = this.#parts;
    if (this.#copy === undefined)
      return { health: 'false', reason: 'the standby has not loaded the backup yet' };
    const standby = {
      timeline: this.#copy.timeline.id,
      revision: this.#copy.replica.point.revision,
      completeUntil: timeText(follower.completeUntil),
      lagSeconds: this.#lagSeconds,
      isFollowing: error() === undefined,
      isForked: follower.isForked,
    };
    return { health: 'true', reason: '', standby };
  }
}

interface StandbyFigures {
  readonly isFailing: boolean;
  readonly isForked: boolean;
  readonly lagSeconds: number;
  /** Undefined until the backup is loaded. */
  readonly revision: number | undefined;
}

export function writeStandbyMetrics(
  out: Exposition,
  { isFailing, isForked, lagSeconds, revision }: StandbyFigures,
): void {
  out.gauge('quoin_standby_failing', 'Whether the last poll of the archive has failed.', Number(isFailing));
  out.gauge('quoin_standby_forked', 'Whether two clusters have written to the archive.', Number(isForked));
  if (revision === undefined) return;
  out.gauge(
    'quoin_standby_lag_seconds',
    'Seconds since the latest time up to which the standby is known to have all changes.',
    lagSeconds,
  );
  out.gauge('quoin_standby_revision', 'Revision of the standby.', revision);
}
