/** `quoin grpc-proxy start`: the proxy, its listeners and its connections to the members. */

import { hostname } from 'node:os';
import type { LogSink } from '../../../base/platform/index.ts';
import { encodeUtf8 } from '../../../base/stdx/index.ts';
import type { Client } from '../../../clients/client/index.ts';
import { refuseCredentials } from '../../../clients/client/index.ts';
import {
  GrpcProxy,
  ListedProxies,
  ProxyCounters,
  Registration,
  STALL_MS,
  Upstream,
} from '../../../clients/proxy/index.ts';
import type { Serving } from '../../../host/embed/listeners/held-listeners.ts';
import { answerHttp2 } from '../../../host/embed/listeners/http2-exchange.ts';
import { systemClock } from '../../../host/node/clock.ts';
import { gunzip } from '../../../host/node/gunzip.ts';
import { createHttpServer } from '../../../host/node/http/http-server.ts';
import { followPlan } from '../../../host/node/runtime/memory-limit.ts';
import { sourceStackOf } from '../../../host/node/source-lines.ts';
import { HttpRouter, OpenEndedCalls, overloaded } from '../../../member/api/index.ts';
import { CallCounters, Intake, type ServiceTable, WriteProgress } from '../../../rpc/transport/index.ts';
import { WRITE_PATHS } from '../../../rpc/wire/index.ts';
import { CommandLineError, type Settings } from './command-line.ts';
import { parseHostPort } from './host-port.ts';
import { loggedServices } from './logged-calls.ts';
import { ProxiedMembers } from './proxied-members.ts';
import { type ProxyEndpointParts, proxyEndpoints } from './proxy-endpoints.ts';
import { ProxyListeners } from './proxy-listeners.ts';
import { tlsToCallers } from './proxy-tls.ts';

/** grpc-go's limit of what a server takes, which etcd's proxy leaves as it is. */
const RECEIVE_BYTES = 4 * 1024 * 1024;
const RECEIVE_OVERHEAD_BYTES = 512 * 1024;

function checkRegistration(settings: Settings): void {
  const [prefix, ttl] = [settings.text('resolver-prefix'), settings.number('resolver-ttl')];
  if (prefix !== '' && ttl < 1) throw new CommandLineError(`invalid resolver-ttl ${ttl}`);
  if (prefix === '' && ttl > 0)
    throw new CommandLineError(`invalid resolver-prefix ${JSON.stringify(prefix)}`);
  refuseCredentials(settings.text('advertise-client-url'));
  if (prefix !== '' && settings.text('advertise-client-url') === '') {
    throw new CommandLineError('invalid advertise-client-url ""');
  }
}

function noteIdleFlags(settings: Settings, log: LogSink): void {
  const idle = {
    'experimental-leasing-prefix': settings.text('experimental-leasing-prefix') !== '',
    'enable-pprof': settings.isOn('enable-pprof'),
  };
  for (const [name, isGiven] of Object.entries(idle)) {
    if (isGiven) log.log('warn', 'the flag has no effect', { flag: `--${name}` });
  }
}

/** Where proxies are registered, which is a part of the namespace; empty if they are not. */
function registryOf(settings: Settings): string {
  const prefix = settings.text('resolver-prefix');
  return prefix === '' ? '' : settings.text('namespace') + prefix;
}

/** Lists the proxies instead of the members, if callers must not bypass them. */
function withMemberList(
  services: ServiceTable,
  settings: Settings,
  client: Client,
  log: LogSink,
): ServiceTable {
  const address = settings.text('advertise-client-url');
  if (address === '') return services;
  const options = { address, hostName: hostname(), prefix: registryOf(settings) };
  const { memberList } = new ListedProxies(client, options, systemClock, log);
  return new Map([...services, ['/etcdserverpb.Cluster/MemberList', memberList]]);
}

function register(settings: Settings, client: Client, log: LogSink): Registration | undefined {
  const prefix = registryOf(settings);
  if (prefix === '') return undefined;
  const address = settings.text('advertise-client-url');
  const options = { prefix, address, hostName: hostname(), ttlSeconds: settings.number('resolver-ttl') };
  return new Registration(client, options, systemClock, log);
}

function servingOf(
  services: ServiceTable,
  settings: Settings,
  members: ProxiedMembers,
  { counters, refusals }: Pick<ProxyEndpointParts, 'counters' | 'refusals'>,
  log: LogSink,
): Serving {
  const calls = new CallCounters();
  const router = new HttpRouter(undefined, proxyEndpoints({ members, counters, refusals, calls, services }));
  const plan = followPlan();
  const sendBytesMax = settings.number('max-send-bytes');
  return {
    options: {
      services,
      counters: calls,
      writes: new WriteProgress({
        clock: systemClock,
        counters: calls,
        paths: WRITE_PATHS,
        stallMs: STALL_MS,
      }),
      maxRecvMessageBytes: Math.max(RECEIVE_BYTES, sendBytesMax + RECEIVE_OVERHEAD_BYTES),
      intake: new Intake({
        clock: systemClock,
        get bytesMax(): number {
          return plan().queueBytes;
        },
        get burstBytes(): number {
          return plan().waitingBytesMax;
        },
        refuse: () => overloaded(refusals, 'request-memory'),
      }),
      gunzip,
      // An error in a handler is a bug. Exit rather than continue in an unknown state.
      onHandlerError: (error: unknown) => {
        log.log('fatal', 'the proxy cannot go on', { error: sourceStackOf(String((error as Error).stack)) });
        process.exit(1);
      },
    },
    http: createHttpServer((request, respond) => router.handle(request, respond)),
    onHttpCall: answerHttp2((request, respond) => router.handle(request, respond)),
  };
}

/**
 * Resolves with a stop function once it serves. Rejects with {@link CommandLineError} for invalid settings.
 */
export async function runGrpcProxy(settings: Settings, log: LogSink): Promise<() => Promise<void>> {
  checkRegistration(settings);
  noteIdleFlags(settings, log);
  const host = parseHostPort(settings.text('listen-addr'))?.host ?? '';
  const listeners = new ProxyListeners(settings, await tlsToCallers(settings, host, log), log);
  const members = await ProxiedMembers.find(settings, log);
  await listeners.bind();
  const { client } = members;
  const { refusals } = listeners;
  const counters = new ProxyCounters();
  const plan = followPlan();
  const options = {
    backlogBytesMax: () => plan().queueBytes,
    refuseWrite: () => overloaded(refusals, 'stalled-writes'),
    namespace: encodeUtf8(settings.text('namespace')),
    sendBytesMax: settings.number('max-send-bytes'),
    ordersReads: settings.isOn('experimental-serializable-ordering'),
  };
  const proxy = new GrpcProxy(new Upstream(members.engine, log), options, counters);
  // The other half is for the calls that the proxy makes for them.
  const openEnded: OpenEndedCalls = new OpenEndedCalls(
    refusals,
    (bytes) => openEnded.bytes + bytes <= plan().dataBytes / 2,
  );
  const served = withMemberList(proxy.services, settings, client, log);
  const isLogged = settings.isOn('experimental-enable-grpc-logging');
  const services = openEnded.follow(isLogged ? loggedServices(served, log) : served);
  listeners.serve(servingOf(services, settings, members, { counters, refusals }, log));
  const registration = register(settings, client, log);
  log.log('info', 'started gRPC proxy', { address: settings.text('listen-addr') });
  return async () => {
    await registration?.close();
    await listeners.close(() => openEnded.end());
    members.close();
  };
}
