/** The spans of one sampled call: the RPC, etcd's operation below it, and the steps below that. */
import {
  type Attributes,
  type Context,
  type HrTime,
  ROOT_CONTEXT,
  type Span,
  SpanKind,
  SpanStatusCode,
  type Tracer,
  trace,
} from '@opentelemetry/api';
import type { Clock } from '../../base/platform/index.ts';
import { decodeUtf8, Status, statusName } from '../../base/stdx/index.ts';
import {
  type BreakdownMember,
  type Interval,
  intervalsOf,
  marksOf,
  totalsOf,
} from '../../member/api/index.ts';
import type { CallTrace, ServerCall, SpanAttributes, TimedCall } from '../../rpc/transport/index.ts';
import type { Operation } from './operations.ts';

export interface TraceParts {
  readonly member: BreakdownMember;
  readonly clock: Clock;
  /** The tracers for the spans that etcd defines, and for the others. */
  readonly etcd: Tracer;
  readonly quoin: Tracer;
  /** Converts a time of the clock. */
  timeOf(at: number): HrTime;
}

/** Counts the traced calls of one method that have not ended. */
export interface OpenCalls {
  count: number;
}

/** Keys are cut to this length, so that the spans that wait for the collector have a bounded size. */
export const ATTRIBUTE_LENGTH_MAX = 512;

/** A call with more intervals gets one span for each step, with its total time. */
const STEP_SPANS_MAX = 16;

/** A stream that ends reports this many of its open watches. More would stall the member, and the exporter would drop them. */
const CHILDREN_AT_END_MAX = 1024;

/** Shorter intervals get no span. */
const STEP_MS_MIN = 0.05;

/** The statuses that OpenTelemetry counts as errors of the server. */
const SERVER_ERRORS: readonly number[] = [
  Status.UNKNOWN,
  Status.DEADLINE_EXCEEDED,
  Status.UNIMPLEMENTED,
  Status.INTERNAL,
  Status.UNAVAILABLE,
  Status.DATA_LOSS,
];

/** OpenTelemetry for JavaScript has no 64-bit integers, so a large ID becomes a string rather than a rounded number. */
function convert(attributes: SpanAttributes): Attributes {
  const converted: Attributes = {};
  for (const [name, value] of Object.entries(attributes)) {
    if (value instanceof Uint8Array) converted[name] = decodeUtf8(value.subarray(0, ATTRIBUTE_LENGTH_MAX));
    else if (typeof value !== 'bigint') converted[name] = value;
    else converted[name] = Number.isSafeInteger(Number(value)) ? Number(value) : String(value);
  }
  return converted;
}

function rpcAttributes(call: ServerCall): Attributes {
  const [, host, port] = /^\[?(.*?)\]?(?::(\d+))?$/.exec(call.metadata(':authority') ?? '') ?? [];
  return {
    'rpc.system.name': 'grpc',
    'rpc.method': call.path.slice(1),
    'server.address': host || undefined,
    'server.port': port === undefined ? undefined : Number(port),
  };
}

function condensed(intervals: readonly Interval[]): readonly Interval[] {
  if (intervals.length <= STEP_SPANS_MAX) return intervals;
  let to = intervals[0]!.from;
  return totalsOf(intervals).map(([step, ms]) => {
    to += ms;
    return { step, from: to - ms, to };
  });
}

export class TracedCall implements CallTrace {
  readonly id: string;
  readonly #parts: TraceParts;
  readonly #call: ServerCall | TimedCall;
  readonly #open: OpenCalls;
  readonly #beganAt: number;
  readonly #span: Span;
  readonly #context: Context;
  readonly #operation: Span | undefined;
  /** The functions that end the open spans of a stream. */
  #children: Set<() => void> | undefined;

  constructor(
    parts: TraceParts,
    call: ServerCall | TimedCall,
    parent: Context,
    open: OpenCalls,
    operation?: Operation,
  ) {
    this.#parts = parts;
    this.#call = call;
    this.#open = open;
    open.count++;
    const first = 'mark' in call ? marksOf(call)[0] : undefined;
    this.#beganAt = first?.at ?? parts.clock.now();
    const startTime = parts.timeOf(this.#beganAt);
    const options = { kind: SpanKind.SERVER, startTime, attributes: rpcAttributes(call) };
    this.#span = parts.quoin.startSpan(call.path.slice(1), options, parent);
    this.#context = trace.setSpan(ROOT_CONTEXT, this.#span);
    this.id = this.#span.spanContext().traceId;
    this.#operation =
      operation &&
      parts.etcd.startSpan(
        operation.name,
        { startTime, attributes: convert(operation.attributes) },
        this.#context,
      );
  }

  /** The span is created at its end, because a stream may have very many open ones. */
  child(name: string, attributes: SpanAttributes): () => void {
    const { clock, etcd, timeOf } = this.#parts;
    const beganAt = clock.now();
    const converted = convert(attributes);
    this.#children ??= new Set();
    const end = (): void => {
      if (this.#children?.delete(end) !== true) return;
      const options = { startTime: timeOf(beganAt), attributes: converted };
      etcd.startSpan(name, options, this.#context).end(timeOf(clock.now()));
    };
    this.#children.add(end);
    return end;
  }

  end(code: number, message: string): void {
    this.#open.count--;
    let ended = 0;
    for (const end of this.#children ?? []) if (ended++ < CHILDREN_AT_END_MAX) end();
    this.#children = undefined;
    const endedAt = this.#parts.clock.now();
    const endTime = this.#parts.timeOf(endedAt);
    const call = this.#call;
    if ('mark' in call && call.dispatchedAt !== 0) this.#addSteps(call, endedAt);
    if (SERVER_ERRORS.includes(code)) {
      this.#span.setStatus({ code: SpanStatusCode.ERROR, message });
      this.#operation?.recordException(message, endTime);
    }
    this.#operation?.end(endTime);
    this.#span.setAttribute('rpc.response.status_code', statusName(code));
    this.#span.end(endTime);
  }

  #addSteps(call: TimedCall, endedAt: number): void {
    const { member, quoin, timeOf } = this.#parts;
    const operation = this.#operation;
    const context = operation === undefined ? this.#context : trace.setSpan(ROOT_CONTEXT, operation);
    const intervals = intervalsOf(member, call, this.#beganAt, endedAt);
    for (const { step, from, to } of condensed(intervals))
      if (to - from >= STEP_MS_MIN)
        quoin.startSpan(step, { startTime: timeOf(from) }, context).end(timeOf(to));
    this.#span.setAttribute('quoin.slowest_step', totalsOf(intervals)[0]?.[0] ?? 'other');
    for (const { phase, at } of operation === undefined ? [] : marksOf(call)) {
      if (phase === 'propose') operation!.addEvent('Send raft proposal', timeOf(at));
      else if (phase === 'apply') operation!.addEvent('Receive raft result', timeOf(at));
    }
  }
}
