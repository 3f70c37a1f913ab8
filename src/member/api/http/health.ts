/** `/health`, `/livez` and `/readyz` with etcd's texts. */
import type { HttpRequest, HttpResponse, Respond } from '../../../base/platform/index.ts';
import { alarmName } from '../../../store/state-machine/index.ts';
import type { ApiContext } from '../v3/context.ts';
import { CHECKS, type CheckName, READYZ, runChecks } from '../v3/maintenance/readiness.ts';
import { type Endpoint, METHOD_NOT_ALLOWED, NOT_FOUND, TEXT_HEADERS } from './endpoint.ts';
import { HealthCounters } from './health-counters.ts';

/** etcd sets no content type, and Go infers this one from the body. */
const HEALTH_HEADERS = { 'Content-Type': 'text/plain; charset=utf-8' };

function healthResponse(reason: string): HttpResponse {
  if (reason === '') return { status: 200, headers: HEALTH_HEADERS, body: '{"health":"true","reason":""}' };
  const body = `${JSON.stringify({ health: 'false', reason })}\n`;
  return { status: 503, headers: HEALTH_HEADERS, body };
}

/** The first alarm that was not excluded. */
function alarmReason({ machine }: ApiContext, excluded: ReadonlySet<string>): string | undefined {
  const names = machine.alarms.list().map(({ alarm }) => alarmName(alarm));
  const name = names.find((each) => !excluded.has(each));
  return name === undefined ? undefined : `ALARM ${name}`;
}

/** `/health`: no alarm is raised (but those of `exclude`), a leader is known and a read succeeds; with `serializable=true` a local read is enough. */
function serveHealth(
  context: ApiContext,
  counters: HealthCounters,
  request: HttpRequest,
  respond: Respond,
): void {
  if (request.method !== 'GET') return respond(METHOD_NOT_ALLOWED);
  const report = (reason: string): void => {
    counters.note(reason === '');
    if (reason !== '') context.log.log('warn', '/health error', { reason, 'status-code': 503 });
    respond(healthResponse(reason));
  };
  const alarm = alarmReason(context, new Set(request.query.getAll('exclude')));
  if (alarm !== undefined) {
    context.log.log('warn', 'serving /health false due to an alarm', { alarm });
    return report(alarm);
  }
  if (request.query.get('serializable') === 'true') return report('');
  if (!context.member.hasLeader) return report('RAFT NO LEADER');
  CHECKS.linearizable_read(context, (failure) =>
    report(failure === undefined ? '' : `RANGE ERROR:${failure}`),
  );
}

const LIVEZ: readonly CheckName[] = ['serializable_read'];

/** The checks of `/livez` or of `/readyz`; their type distinguishes them. */
interface CheckSet {
  readonly type: string;
  readonly names: readonly CheckName[];
  readonly counters: HealthCounters;
  /** Lines to add if a check fails. */
  readonly explain?: (() => string) | undefined;
}

function serveChecks(
  context: ApiContext,
  { type, names, counters, explain }: CheckSet,
  request: HttpRequest,
  respond: Respond,
): void {
  if (request.method !== 'GET') return respond(METHOD_NOT_ALLOWED);
  const excluded = new Set(request.query.getAll('exclude'));
  const wanted = names.filter((name) => !excluded.has(name));
  if (type === 'readyz' && request.query.has('direct')) wanted.push('direct_links');
  runChecks(context, wanted, (results) => {
    for (const { name, failure } of results) counters.noteCheck(type, name, failure === undefined);
    const details = results
      .map(({ name, failure }) =>
        failure === undefined ? `[+]${name} ok\n` : `[-]${name} failed: ${failure}\n`,
      )
      .join('');
    if (results.some(({ failure }) => failure !== undefined))
      respond({ status: 503, headers: TEXT_HEADERS, body: details + (explain?.() ?? '') });
    else
      respond({
        status: 200,
        headers: TEXT_HEADERS,
        body: `${request.query.has('verbose') ? details : ''}ok\n`,
      });
  });
}

/** `/livez` with all its checks, `/livez/<check>` with one. */
function checkEndpoints(context: ApiContext, set: CheckSet): Endpoint[] {
  const root = `/${set.type}`;
  return [
    [root, (request, respond) => serveChecks(context, set, request, respond)],
    [
      `${root}/`,
      (request, respond) => {
        const name = set.names.find((each) => request.path === `${root}/${each}`);
        if (name !== undefined) serveChecks(context, { ...set, names: [name] }, request, respond);
        else respond(NOT_FOUND);
      },
    ],
  ];
}

export function healthEndpoints(
  context: ApiContext,
  counters: HealthCounters = new HealthCounters(),
  whyNotReady?: () => string,
): Endpoint[] {
  return [
    ['/health', (request, respond) => serveHealth(context, counters, request, respond)],
    ...checkEndpoints(context, { type: 'livez', names: LIVEZ, counters }),
    ...checkEndpoints(context, { type: 'readyz', names: READYZ, counters, explain: whyNotReady }),
  ];
}
