/** The endpoints that need only a member's condition, and so work while it starts, waits or repairs. */

import type { HttpResponse } from '../../../base/platform/index.ts';
import { CONDITION_PATH } from '../../../rpc/wire/index.ts';
import type { Condition } from '../../lifecycle/index.ts';
import { conditionMessage, publicCondition } from '../inspection/condition.ts';
import { writeBuildInfo } from '../metrics/build-info.ts';
import { writeConditionMetrics } from '../metrics/condition-metrics.ts';
import { EXPOSITION_CONTENT_TYPE, Exposition } from '../metrics/exposition.ts';
import { type HostFacts, writeHostMetrics } from '../metrics/host-metrics.ts';
import { type Endpoint, METHOD_NOT_ALLOWED, TEXT_HEADERS } from './endpoint.ts';
import { compressed, type Gzip, prefersGzip } from './scrape-encoding.ts';

const JSON_HEADERS = { 'Content-Type': 'application/json' };
const ALIVE: HttpResponse = { status: 200, headers: TEXT_HEADERS, body: 'ok\n' };
const NO_LEADER = '{"health":"false","reason":"RAFT NO LEADER"}';

export function conditionEndpoint(condition: () => Condition): Endpoint {
  return [
    CONDITION_PATH,
    ({ method }, respond) => {
      if (method !== 'GET') return respond(METHOD_NOT_ALLOWED);
      const body = `${JSON.stringify(publicCondition(conditionMessage(condition())))}\n`;
      respond({ status: 200, headers: JSON_HEADERS, body });
    },
  ];
}

function phaseLine({ phase, reason }: Condition): string {
  return `the member is ${phase}${reason === '' ? '' : `: ${reason}`}\n`;
}

/** A line that says why a running member is not ready. It is empty if etcd's lines say all that is known. */
export function whyNotReady({ reason }: Condition): string {
  return reason === '' ? '' : `${reason}\n`;
}

function metricsText(condition: Condition, host: HostFacts | undefined): string {
  const out = new Exposition();
  out.gauge('etcd_server_has_leader', 'Whether or not a leader exists. 1 is existence, 0 is not.', 0);
  writeBuildInfo(out);
  writeConditionMetrics(out, condition, undefined);
  if (host !== undefined) writeHostMetrics(out, host);
  return out.text();
}

/**
 * Health and metrics. A member that waits or repairs is alive, so a liveness probe must not have it killed. One that opens
 * its database may block for minutes, so a startup probe must not succeed before that is over.
 */
export function notServingEndpoints(
  condition: () => Condition,
  gzip: Gzip,
  host?: () => HostFacts,
): Endpoint[] {
  const headers = { 'Content-Type': EXPOSITION_CONTENT_TYPE };
  const notReady = (): HttpResponse => ({ status: 503, headers: TEXT_HEADERS, body: phaseLine(condition()) });
  const isOpening = ({ phase, reason }: Condition): boolean => phase === 'starting' && reason === '';
  return [
    conditionEndpoint(condition),
    ['/livez', (_request, respond) => respond(isOpening(condition()) ? notReady() : ALIVE)],
    ['/health', (_request, respond) => respond({ status: 503, headers: JSON_HEADERS, body: NO_LEADER })],
    [
      '/metrics',
      (request, respond) => {
        const response = { status: 200, headers, body: metricsText(condition(), host?.()) };
        respond(prefersGzip(request) ? compressed(response, gzip) : response);
      },
    ],
    ['/', (_request, respond) => respond(notReady())],
  ];
}
