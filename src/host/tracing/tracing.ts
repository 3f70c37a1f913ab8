/** Samples calls as etcd does, and exports their spans. Nothing is registered globally, so a program that embeds a member keeps its own tracing. */
import { type Context, type HrTime, ROOT_CONTEXT, type TextMapGetter } from '@opentelemetry/api';
import { W3CTraceContextPropagator } from '@opentelemetry/core';
import { resourceFromAttributes } from '@opentelemetry/resources';
import {
  AlwaysOnSampler,
  BatchSpanProcessor,
  type SpanExporter,
  TracerProvider,
} from '@opentelemetry/sdk-trace';
import type { Clock, LogSink, Random } from '../../base/platform/index.ts';
import type { BreakdownMember } from '../../member/api/index.ts';
import type { MethodHandler, ServerCall, ServiceTable } from '../../rpc/transport/index.ts';
import { resourceAttributes } from './environment.ts';
import { openExporter } from './exporter.ts';
import { operationOf } from './operations.ts';
import { ATTRIBUTE_LENGTH_MAX, TracedCall, type TraceParts } from './traced-call.ts';

export interface TracingOptions {
  readonly address: string;
  readonly serviceName: string;
  /** Empty if there is none. */
  readonly instanceId: string;
  /** How many of a million calls without a parent are traced. */
  readonly samplingRate: number;
}

export interface TracingParts {
  readonly member: BreakdownMember;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: LogSink;
}

export interface Tracing {
  /** Returns the same services, with their calls sampled. */
  traced(services: ServiceTable): ServiceTable;
  /** Exports the remaining spans, unless the collector takes too long. */
  close(): Promise<void>;
}

/** Further spans are dropped while this many wait. It is etcd's limit. */
const WAITING_SPANS_MAX = 2048;

/** A batch is encoded in one step, during which requests wait. */
const BATCH_SPANS_MAX = 256;

/** Further calls of a method are not traced while this many are open. They might all end at once, and stall the member. */
const OPEN_CALLS_MAX = 512;

const CLOSE_MS_MAX = 1000;

/** W3C's `traceparent`: version, trace, parent and flags, of which the lowest bit means "sampled". */
const TRACE_PARENT = /^(?!ff)[\da-f]{2}-(?!0{32})[\da-f]{32}-(?!0{16})[\da-f]{16}-[\da-f]{2}(?:-|$)/;
const FLAGS_AT = 54;

const METADATA: TextMapGetter<ServerCall> = { get: (call, name) => call.metadata(name), keys: () => [] };

/** The time of day has whole milliseconds only, so the offset from the clock is kept until that is found to be wrong. */
function timeConverter(clock: Clock): (at: number) => HrTime {
  let offset = performance.timeOrigin + performance.now() - clock.now();
  let checkedAt = Number.NEGATIVE_INFINITY;
  return (at) => {
    if (at - checkedAt > 1000) {
      checkedAt = at;
      const measured = clock.wallTime() + 0.5 - clock.now();
      if (Math.abs(measured - offset) > 2) offset = measured;
    }
    const ms = at + offset;
    return [Math.floor(ms / 1000), Math.floor((ms % 1000) * 1e6)];
  };
}

function newProvider(
  { serviceName, instanceId }: TracingOptions,
  exporter: SpanExporter,
  log: LogSink,
): TracerProvider {
  const own = {
    'service.name': serviceName,
    ...(instanceId !== '' && { 'service.instance.id': instanceId }),
  };
  return new TracerProvider({
    resource: resourceFromAttributes({ ...resourceAttributes(log), ...own }),
    // The decision is made before any span is created, because most calls are not traced.
    sampler: new AlwaysOnSampler(),
    spanLimits: { attributeValueLengthLimit: ATTRIBUTE_LENGTH_MAX },
    spanProcessors: [
      new BatchSpanProcessor({
        exporter,
        maxQueueSize: WAITING_SPANS_MAX,
        maxExportBatchSize: BATCH_SPANS_MAX,
      }),
    ],
  });
}

/** Throws if the address is malformed, or a certificate is unusable. */
export function openTracing(options: TracingOptions, { member, clock, random, log }: TracingParts): Tracing {
  const exporter = openExporter(options.address, log);
  const provider = newProvider(options, exporter, log);
  const parts: TraceParts = {
    member,
    clock,
    etcd: provider.getTracer('go.etcd.io/etcd'),
    quoin: provider.getTracer('quoin'),
    timeOf: timeConverter(clock),
  };
  const propagator = new W3CTraceContextPropagator();
  const share = options.samplingRate / 1_000_000;

  /** Returns undefined if the call is not traced. A caller's decision takes precedence over the rate. */
  const parentOf = (call: ServerCall, openCalls: number): Context | undefined => {
    if (openCalls >= OPEN_CALLS_MAX) return undefined;
    const header = call.metadata('traceparent');
    if (header === undefined || !TRACE_PARENT.test(header))
      return share > 0 && random.float() < share ? ROOT_CONTEXT : undefined;
    const isSampled = Number.parseInt(header[FLAGS_AT]!, 16) % 2 === 1;
    return isSampled ? propagator.extract(ROOT_CONTEXT, call, METADATA) : undefined;
  };

  const traced = (handler: MethodHandler): MethodHandler => {
    const open = { count: 0 };
    if (handler.kind === 'stream') {
      return {
        kind: 'stream',
        handle(call) {
          const parent = parentOf(call, open.count);
          if (parent !== undefined) call.trace = new TracedCall(parts, call, parent, open);
          handler.handle(call);
        },
      };
    }
    return {
      kind: 'unary',
      handle(call, message, start, end) {
        const parent = parentOf(call, open.count);
        if (parent !== undefined)
          call.trace = new TracedCall(
            parts,
            call,
            parent,
            open,
            operationOf(call.path, message.subarray(start, end)),
          );
        handler.handle(call, message, start, end);
      },
    };
  };

  return {
    traced: (services) => new Map([...services].map(([path, handler]) => [path, traced(handler)])),
    close: () =>
      new Promise((resolve) => {
        const timer = clock.setTimer(CLOSE_MS_MAX, resolve);
        const done = (): void => {
          timer.cancel();
          resolve();
        };
        // After a failed export, which the exporter has logged, the provider would leave the connection open.
        provider
          .shutdown()
          .catch(() => exporter.shutdown())
          .then(done, done);
      }),
  };
}
