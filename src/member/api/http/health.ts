/** `/health`, `/livez` and `/readyz` with etcd's texts. */
import type { HttpRequest, HttpResponse, Respond } from '../../../base/platform/index.js';
import { AlarmType } from '../../../rpc/wire/index.js';
import { alarmName } from '../../../store/state-machine/index.js';
import type { ApiContext } from '../v3/context.js';
import { type Endpoint, METHOD_NOT_ALLOWED, NOT_FOUND, TEXT_HEADERS } from './endpoint.js';
import { HealthCounters } from './health-counters.js';

/** etcd sets no content type, and Go infers this one from the body. */
const HEALTH_HEADERS = { 'Content-Type': 'text/plain; charset=utf-8' };

const DISK_STALLED = 'the disk of this member is stalled, and lacks committed entries';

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

/**
 * Calls back when a linearizable read has succeeded, or with the reason why not. A member that hides a stall can read, but the
 * cluster has one replica less, and must not lose another.
 */
function checkRead({ member }: ApiContext, done: (failure: string | undefined) => void): void {
  if (member.turningAway.isOn || member.stalls.isLogFarBehind) return done(DISK_STALLED);
  member.readBarrier((refusal) => done(refusal?.message));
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
  checkRead(context, (failure) => report(failure === undefined ? '' : `RANGE ERROR:${failure}`));
}

/** Calls back with undefined when healthy, else with what is wrong. */
type Check = (context: ApiContext, done: (failure: string | undefined) => void) => void;

const CHECKS: Readonly<Record<string, Check>> = {
  data_corruption: ({ machine }, done) =>
    done(machine.alarms.list(AlarmType.CORRUPT).length > 0 ? 'alarm activated: CORRUPT' : undefined),
  serializable_read: (_context, done) => done(undefined),
  linearizable_read: checkRead,
  non_learner: ({ member, machine }, done) =>
    done(machine.cluster.get(member.options.memberId)?.isLearner ? 'not supported for learner' : undefined),
};

const LIVEZ = ['serializable_read'];
const READYZ = ['data_corruption', 'serializable_read', 'linearizable_read', 'non_learner'];

/** The checks of `/livez` or of `/readyz`; their type distinguishes them. */
interface CheckSet {
  readonly type: string;
  readonly names: readonly string[];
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
  const lines: string[] = [];
  let failed = false;
  const next = (at: number): void => {
    const name = wanted[at];
    if (name !== undefined) {
      CHECKS[name]!(context, (failure) => {
        failed ||= failure !== undefined;
        counters.noteCheck(type, name, failure === undefined);
        lines.push(failure === undefined ? `[+]${name} ok\n` : `[-]${name} failed: ${failure}\n`);
        next(at + 1);
      });
      return;
    }
    const details = lines.join('');
    if (failed) respond({ status: 503, headers: TEXT_HEADERS, body: details + (explain?.() ?? '') });
    else
      respond({
        status: 200,
        headers: TEXT_HEADERS,
        body: `${request.query.has('verbose') ? details : ''}ok\n`,
      });
  };
  next(0);
}

/** `/livez` with all its checks, `/livez/<check>` with one. */
function checkEndpoints(context: ApiContext, set: CheckSet): Endpoint[] {
  const root = `/${set.type}`;
  return [
    [root, (request, respond) => serveChecks(context, set, request, respond)],
    [
      `${root}/`,
      (request, respond) => {
        const name = request.path.slice(root.length + 1);
        if (set.names.includes(name)) serveChecks(context, { ...set, names: [name] }, request, respond);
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
