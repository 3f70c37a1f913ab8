/**
 * Distributed tracing with OpenTelemetry. It samples client calls as etcd does, and exports their spans to an OTLP
 * collector.
 *
 * Start with `tracing.ts`. `traced-call.ts` builds the spans of one call, `exporter.ts` sends them, and
 * `environment.ts` reads OpenTelemetry's environment variables.
 */

export { openTracing, type Tracing, type TracingOptions } from './tracing.ts';
