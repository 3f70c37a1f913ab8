/** The flags for metrics, traces, profiles and the audit log. */
import type { TracingOptions } from '../tracing/index.ts';
import { type AuditConfig, readAudit } from './audit.ts';
import { ConfigError } from './config-error.ts';
import type { ResolvedFlags } from './resolved-flags.ts';
import { sharedSettings } from './shared-settings.ts';

export interface DiagnosticsConfig {
  /** Times calls, too. */
  readonly hasExtensiveMetrics: boolean;
  /** Reported for `join` and `doctor`. */
  readonly sharedSettings: ReadonlyMap<string, string>;
  /** Undefined if tracing is off. */
  readonly tracing: TracingOptions | undefined;
  /** Undefined if the audit log is off. */
  readonly audit: AuditConfig | undefined;
  /** As in etcd, the log level `debug` implies it. */
  readonly enablePprof: boolean;
}

export function readDiagnostics(flags: ResolvedFlags): DiagnosticsConfig {
  return {
    hasExtensiveMetrics: flags.value('metrics') === 'extensive',
    sharedSettings: sharedSettings(flags),
    tracing: readTracing(flags),
    audit: readAudit(flags),
    enablePprof: flags.value('enable-pprof') === true || flags.value('log-level') === 'debug',
  };
}

/** The sampling rate is per million. */
const RATE_MAX = 1_000_000;

/** The error texts are etcd's. */
function readTracing(flags: ResolvedFlags): TracingOptions | undefined {
  if (flags.value('enable-distributed-tracing') !== true) return undefined;
  const samplingRate = flags.value('distributed-tracing-sampling-rate') as number;
  if (samplingRate < 0 || samplingRate > RATE_MAX) {
    const bound = samplingRate < 0 ? 'positive' : `less than ${RATE_MAX}`;
    throw new ConfigError(
      `distributed tracing configurition is not valid: (tracing sampling rate must be ${bound})`,
      1,
    );
  }
  return {
    address: flags.value('distributed-tracing-address') as string,
    serviceName: flags.value('distributed-tracing-service-name') as string,
    instanceId: flags.value('distributed-tracing-instance-id') as string,
    samplingRate,
  };
}
