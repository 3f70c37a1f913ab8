/**
 * grpc.health.v1.Health. The empty name is always serving, as in etcd, because liveness probes ask for it. The name `readyz`
 * follows `/readyz`. The list has only the first, so that it never waits for a read.
 */
import {
  type MethodHandler,
  type ServerCall,
  Status,
  type StreamCall,
} from '../../../../rpc/transport/index.ts';
import {
  HealthCheckRequest,
  HealthCheckResponse,
  HealthListRequest,
  HealthListResponse,
  ServingStatus,
} from '../../../../rpc/wire/index.ts';
import { type ApiContext, admit, refuseMalformedMessage } from '../context.ts';
import { replyWith, unaryMethod } from '../unary.ts';
import { knownFault, READYZ, runChecks } from './readiness.ts';

const READINESS = 'readyz';
/** How often the readiness is checked while somebody watches it. */
const WATCH_INTERVAL_MS = 500;

export function healthService(context: ApiContext): [string, MethodHandler][] {
  const respond = (call: ServerCall, { service }: HealthCheckRequest): void => {
    const reply = (status: ServingStatus): void => {
      if (!call.finished) replyWith(context, call, HealthCheckResponse, { status });
    };
    if (service === READINESS) return checkReadiness(context, reply);
    if (!admit(context, call)) return;
    if (service === '') reply(ServingStatus.SERVING);
    else call.finish(Status.NOT_FOUND, 'unknown service');
  };
  const check = unaryMethod(context, HealthCheckRequest, respond, { servesLearner: true });
  const watchers = new ReadinessWatchers(context);
  const list = unaryMethod(context, HealthListRequest, (call) => {
    replyWith(context, call, HealthListResponse, {
      statuses: [{ key: '', value: { status: ServingStatus.SERVING } }],
    });
  });
  return [
    ['/grpc.health.v1.Health/Check', check],
    ['/grpc.health.v1.Health/List', list],
    ['/grpc.health.v1.Health/Watch', { kind: 'stream', handle: (call) => watch(context, watchers, call) }],
  ];
}

function checkReadiness(context: ApiContext, done: (status: ServingStatus) => void): void {
  runChecks(context, READYZ, (results) =>
    done(
      results.every(({ failure }) => failure === undefined)
        ? ServingStatus.SERVING
        : ServingStatus.NOT_SERVING,
    ),
  );
}

function send(call: StreamCall, status: ServingStatus): void {
  const response = HealthCheckResponse.toBytes({ status });
  call.send(response, 0, response.length);
}

/** Sends the current status and keeps the stream open for changes. An unknown service is reported as such. */
function watch(context: ApiContext, watchers: ReadinessWatchers, call: StreamCall): void {
  if (!admit(context, call, true)) return;
  call.onMessage = (buf, start, end) => {
    try {
      const { service } = HealthCheckRequest.decode(buf, start, end);
      if (service === READINESS) watchers.add(call);
      else if (admit(context, call))
        send(call, service === '' ? ServingStatus.SERVING : ServingStatus.SERVICE_UNKNOWN);
    } catch (error) {
      refuseMalformedMessage(call, error);
    }
  };
}

/** The watches of `readyz`, which share one check at a time. */
class ReadinessWatchers {
  readonly #context: ApiContext;
  /** The status that each has been sent last. */
  readonly #sent = new Map<StreamCall, ServingStatus | undefined>();
  #isTicking = false;
  #isChecking = false;

  constructor(context: ApiContext) {
    this.#context = context;
  }

  add(call: StreamCall): void {
    this.#sent.set(call, undefined);
    call.onCancel = () => this.#sent.delete(call);
    if (!this.#isTicking) this.#tick();
  }

  #tick(): void {
    this.#isTicking = this.#sent.size > 0;
    if (!this.#isTicking) return;
    this.#context.member.clock.setTimer(WATCH_INTERVAL_MS, () => this.#tick());
    // The read of an earlier check may go on waiting until the request timeout.
    if (knownFault(this.#context) !== undefined) return this.#publish(ServingStatus.NOT_SERVING);
    if (this.#isChecking) return;
    this.#isChecking = true;
    checkReadiness(this.#context, (status) => {
      this.#isChecking = false;
      this.#publish(status);
    });
  }

  #publish(status: ServingStatus): void {
    for (const [call, sent] of this.#sent) {
      if (call.finished) this.#sent.delete(call);
      else if (status !== sent) {
        this.#sent.set(call, status);
        send(call, status);
      }
    }
  }
}
