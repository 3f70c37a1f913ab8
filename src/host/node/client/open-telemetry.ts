/** Spans of requests by OpenTelemetry, if the program has it. */
import type { CallTrace, Tracer } from '../../../clients/client/index.ts';
import { loadPackage } from '../runtime/load-package.ts';

/** The part of `@opentelemetry/api` that the client uses. */
export interface OpenTelemetryApi {
  readonly trace: {
    getTracer(name: string): {
      startSpan(name: string, options: SpanOptions): Span;
    };
    setSpan(context: unknown, span: Span): unknown;
  };
  readonly context: { active(): unknown };
  readonly propagation: { inject(context: unknown, carrier: Record<string, string>): void };
}

interface SpanOptions {
  readonly kind: number;
  readonly attributes: Record<string, string | number>;
}

interface Span {
  isRecording(): boolean;
  spanContext(): { readonly traceId: string };
  setAttribute(name: string, value: string | number): unknown;
  setStatus(status: { code: number; message?: string }): unknown;
  end(): void;
}

const SPAN_KIND_CLIENT = 2;
const SPAN_STATUS_ERROR = 2;
const NO_TRACE = '0'.repeat(32);

/** The package, if it is installed next to the program. */
export function findOpenTelemetry(): OpenTelemetryApi | undefined {
  try {
    return loadPackage<OpenTelemetryApi>('@opentelemetry/api');
  } catch {
    return undefined;
  }
}

function optionsOf(path: string): SpanOptions {
  const slash = path.lastIndexOf('/');
  const attributes = {
    'rpc.system': 'grpc',
    'rpc.service': path.slice(1, slash),
    'rpc.method': path.slice(slash + 1),
  };
  return { kind: SPAN_KIND_CLIENT, attributes };
}

/** Names follow OpenTelemetry's conventions for RPCs. */
export function tracerOf(api: OpenTelemetryApi): Tracer {
  const tracer = api.trace.getTracer('quoin/client');
  const optionsByPath = new Map<string, SpanOptions>();
  return {
    begin(path): CallTrace | undefined {
      let options = optionsByPath.get(path);
      if (options === undefined) optionsByPath.set(path, (options = optionsOf(path)));
      const span = tracer.startSpan(path.slice(1), options);
      // Without a listener there is nothing to carry on.
      if (!span.isRecording() && span.spanContext().traceId === NO_TRACE) return undefined;
      const carrier: Record<string, string> = {};
      api.propagation.inject(api.trace.setSpan(api.context.active(), span), carrier);
      return {
        metadata: Object.entries(carrier),
        end(code, message, endpoint) {
          span.setAttribute('rpc.grpc.status_code', code);
          if (endpoint !== undefined) span.setAttribute('server.address', endpoint);
          if (code !== 0) span.setStatus({ code: SPAN_STATUS_ERROR, message });
          span.end();
        },
      };
    },
  };
}
