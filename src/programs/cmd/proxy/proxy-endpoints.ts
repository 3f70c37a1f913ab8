/** A proxy's HTTP endpoints: its own health and metrics, and the cluster's. */

import type { HttpResponse, Refusals } from '../../../base/platform/index.ts';
import { EtcdError } from '../../../clients/client/index.ts';
import type { ProxyCounters } from '../../../clients/proxy/index.ts';
import { gzip } from '../../../host/node/gzip.ts';
import { NodeHttpClient } from '../../../host/node/http/http-client.ts';
import { RuntimeMetrics } from '../../../host/node/runtime/runtime-metrics.ts';
import { SharedScrapes } from '../../../member/api/http/shared-scrapes.ts';
import {
  type Endpoint,
  METHOD_NOT_ALLOWED,
  metricsEndpoint,
  writeBuildInfo,
  writeRefusalMetrics,
} from '../../../member/api/index.ts';
import { CallMetrics } from '../../../member/api/metrics/call-metrics.ts';
import type { Exposition } from '../../../member/api/metrics/exposition.ts';
import type { CallCounters, ServiceTable } from '../../../rpc/transport/index.ts';
import type { ProxiedMembers } from './proxied-members.ts';

export interface ProxyEndpointParts {
  readonly members: ProxiedMembers;
  readonly counters: ProxyCounters;
  readonly refusals: Refusals;
  readonly calls: CallCounters;
  readonly services: ServiceTable;
}

const TIMEOUT_MS = 1000;
const SCRAPE_TIMEOUT_MS = 10_000;
const TEXT = { 'Content-Type': 'text/plain; charset=utf-8' };
const METRICS = { 'Content-Type': 'text/plain; version=0.0.4' };

/** With auth enabled, healthy members return these errors to a proxy that has no user. */
const DECIDED = new Set(['PERMISSION_DENIED', 'USER_EMPTY']);

async function problemOf(ask: () => Promise<unknown>): Promise<string> {
  try {
    await ask();
    return '';
  } catch (error) {
    if (error instanceof EtcdError && DECIDED.has(error.reason)) return '';
    return `GET ERROR:${(error as Error).message}`;
  }
}

function healthEndpoint(path: string, check: () => Promise<string>): Endpoint {
  return [
    path,
    (request, respond) => {
      if (request.method !== 'GET') return respond(METHOD_NOT_ALLOWED);
      void check().then((reason) => {
        const body = JSON.stringify({ health: reason === '' ? 'true' : 'false', reason });
        respond({ status: reason === '' ? 200 : 503, headers: TEXT, body });
      });
    },
  ];
}

/** Returns the metrics of the first member that responds. */
async function memberMetrics(members: ProxiedMembers): Promise<HttpResponse> {
  for (const { name, isSecure } of members.engine.endpoints) {
    try {
      const http = new NodeHttpClient(isSecure ? members.files : undefined);
      const url = `${isSecure ? 'https' : 'http'}://${name}/metrics`;
      const { status, body } = await http.get(url, SCRAPE_TIMEOUT_MS);
      return { status, headers: METRICS, body };
    } catch {
      // Try the next member.
    }
  }
  return { status: 500, headers: TEXT, body: 'Internal server error\n' };
}

/** etcd's names; it calls gauges and counters alike `total`. */
function writeCounters(out: Exposition, counters: ProxyCounters): void {
  const { watchersCoalesced, eventsCoalesced, rangesOpen, rangesJoined, rangesAsked } = counters;
  out.gauge(
    'etcd_grpc_proxy_watchers_coalescing_total',
    'Number of watches that are merged with others.',
    watchersCoalesced,
  );
  out.counter(
    'etcd_grpc_proxy_events_coalescing_total',
    'Number of events that members did not have to send because watches were merged.',
    eventsCoalesced,
  );
  out.gauge('etcd_grpc_proxy_cache_keys_total', 'Number of serializable ranges in progress.', rangesOpen);
  out.gauge(
    'etcd_grpc_proxy_cache_hits_total',
    'Number of serializable ranges that shared the response to an identical request.',
    rangesJoined,
  );
  out.gauge(
    'etcd_grpc_proxy_cache_misses_total',
    'Number of serializable ranges that were sent to a member.',
    rangesAsked,
  );
}

export function proxyEndpoints(parts: ProxyEndpointParts): Endpoint[] {
  const { members, counters, calls, services } = parts;
  const range = (): Promise<string> =>
    problemOf(() => members.client.rpc.kv.range({ key: Uint8Array.of(97) }, { timeoutMs: TIMEOUT_MS }));
  const callMetrics = new CallMetrics(calls, services.keys());
  const runtime = new RuntimeMetrics();
  const [, serveMetrics] = metricsEndpoint(
    (out) => {
      writeBuildInfo(out);
      callMetrics.write(out);
      writeCounters(out, counters);
      writeRefusalMetrics(out, parts.refusals);
    },
    () => runtime.text(),
    gzip,
  );
  const scrapes = new SharedScrapes(() => memberMetrics(members), gzip);
  return [
    healthEndpoint('/health', range),
    healthEndpoint('/proxy/health', range),
    ['/proxy/metrics', serveMetrics],
    ['/metrics', (request, respond) => scrapes.add(request, respond)],
  ];
}
