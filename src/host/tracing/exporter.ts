/**
 * Sends spans to an OTLP collector by gRPC. OpenTelemetry's own exporter cannot be bundled, and reads the environment differently
 * from etcd's.
 */

import { Client, compressionAlgorithms, status } from '@grpc/grpc-js';
import { ExportResultCode } from '@opentelemetry/core';
import { ProtobufTraceSerializer } from '@opentelemetry/otlp-transformer';
import type { SpanExporter } from '@opentelemetry/sdk-trace';
import type { LogSink } from '../../base/platform/index.ts';
import { withoutPassword } from '../../base/stdx/index.ts';
import {
  collectorCredentials,
  collectorHeaders,
  exportTimeoutMs,
  usesGzip,
  withProxyFor,
} from './environment.ts';

const EXPORT = '/opentelemetry.proto.collector.trace.v1.TraceService/Export';

const asIs = (bytes: Buffer): Buffer => bytes;

/** Throws if the address is malformed. */
function targetOf(address: string): string {
  if (address.startsWith('unix:')) return address;
  if (/^https:/i.test(address))
    throw new Error('the address takes no scheme. To use TLS, set OTEL_EXPORTER_OTLP_CERTIFICATE');
  // gRPC sends no password of a URL, but its errors would show it.
  const host = address.replace(/^(.*@|dns:(\/\/\/)?|http:\/\/)/s, '').replace(/^(?=:)/, 'localhost');
  return `dns:${new URL(`grpc://${host}`).host}`;
}

/** Logs when exports begin to fail, and when they succeed again. Throws if the address is malformed, or a certificate is unusable. */
export function openExporter(address: string, log: LogSink): SpanExporter {
  const target = targetOf(address);
  const credentials = collectorCredentials();
  const headers = collectorHeaders(log);
  const options = usesGzip() ? { 'grpc.default_compression_algorithm': compressionAlgorithms.gzip } : {};
  const shown = withoutPassword(address);
  let client: Client | undefined;
  let isFailing = false;
  const close = (): void => {
    client?.close();
    client = undefined;
  };
  const note = (error: Error | null): void => {
    if (error !== null && !isFailing)
      log.log('warn', 'failed to export traces; spans are dropped', { address: shown, error: error.message });
    else if (error === null && isFailing) log.log('info', 'traces are exported again', { address: shown });
    isFailing = error !== null;
  };
  return {
    export(spans, done) {
      client ??= withProxyFor(target, () => new Client(target, credentials, options));
      const request = Buffer.from(ProtobufTraceSerializer.serializeRequest(spans)!);
      const deadline = Date.now() + exportTimeoutMs();
      client.makeUnaryRequest(EXPORT, asIs, asIs, request, headers, { deadline }, (error) => {
        // The collector may have vanished without closing the connection.
        if (error?.code === status.DEADLINE_EXCEEDED) close();
        note(error);
        done(error === null ? { code: ExportResultCode.SUCCESS } : { code: ExportResultCode.FAILED, error });
      });
    },
    shutdown: async () => close(),
  };
}
