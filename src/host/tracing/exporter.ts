/** Sends spans to an OTLP collector by gRPC. */

import { type ExportResult, ExportResultCode } from '@opentelemetry/core';
import { OTLPTraceExporter } from '@opentelemetry/exporter-trace-otlp-grpc';
import type { SpanExporter } from '@opentelemetry/sdk-trace';
import type { LogSink } from '../../base/platform/index.js';
import { withoutPassword } from '../../base/stdx/index.js';
import { collectorCredentials, withHeaders, withProxyFor } from './environment.js';

/** etcd takes a gRPC target, and the exporter takes a URL. With the scheme `http`, it would lose the port 80. */
function urlOf(address: string): string {
  if (address.startsWith('unix:')) return address.replace(/^unix:(\/\/)?/, 'unix://');
  // gRPC sends no password of a URL, but its errors would show it.
  return `grpc://${address.replace(/^(.*@|dns:(\/\/\/)?|http:\/\/)/s, '').replace(/^(?=:)/, 'localhost')}`;
}

/** Logs when exports begin to fail, and when they succeed again. Throws if the address is malformed, or a certificate is unusable. */
export function openExporter(address: string, log: LogSink): SpanExporter {
  const url = urlOf(address);
  const exporter = withHeaders(
    log,
    (metadata) => new OTLPTraceExporter({ url, credentials: collectorCredentials(), metadata }),
  );
  const shown = withoutPassword(address);
  let isFailing = false;
  return {
    export(spans, done) {
      const report = (result: ExportResult): void => {
        const hasFailed = result.code !== ExportResultCode.SUCCESS;
        if (hasFailed && !isFailing)
          log.log('warn', 'failed to export traces; spans are dropped', {
            address: shown,
            error: result.error?.message,
          });
        else if (!hasFailed && isFailing) log.log('info', 'traces are exported again', { address: shown });
        isFailing = hasFailed;
        done(result);
      };
      // The exporter opens its channel in the first export, and again after repeated timeouts.
      withProxyFor(url, () => exporter.export(spans, report));
    },
    shutdown: () => exporter.shutdown(),
  };
}
