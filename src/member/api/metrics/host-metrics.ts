/** The metrics of a member's disks, certificates, log output and measured memory, which etcd does not have. */
import type { Exposition, Labels } from './exposition.ts';

export interface VolumeSpace {
  /** `wal` only if the log has a file system of its own. */
  readonly volume: 'data' | 'wal';
  readonly freeBytes: number;
  readonly sizeBytes: number;
}

export interface CertificateValidity {
  /** The flag that names the file, without its dashes. */
  readonly flag: string;
  readonly fromMs: number;
  readonly untilMs: number;
}

export interface HostFacts {
  readonly volumes: readonly VolumeSpace[];
  readonly unusedDatabaseBytes: number;
  /** True if the member has a database file, and cannot ask which of its pages are cached. */
  readonly isCacheUnknown: boolean;
  readonly certificates: readonly CertificateValidity[];
  readonly admitsClientsAsPeers: boolean;
  readonly droppedLogLines: number;
}

export function writeHostMetrics(out: Exposition, facts: HostFacts): void {
  const { volumes, unusedDatabaseBytes, certificates, admitsClientsAsPeers, droppedLogLines } = facts;
  out.counter(
    'quoin_log_lines_dropped_total',
    'The number of log lines that were dropped because an output did not accept them, summed over all outputs.',
    droppedLogLines,
  );
  out.series(
    'quoin_disk_free_bytes',
    'gauge',
    'The free disk space that the member can use on the volume "data", and on the volume "wal" if the write-ahead log has a separate one.',
    volumes.map(({ volume, freeBytes }): [Labels, number] => [{ volume }, freeBytes]),
  );
  out.series(
    'quoin_disk_size_bytes',
    'gauge',
    'The size of the volume.',
    volumes.map(({ volume, sizeBytes }): [Labels, number] => [{ volume }, sizeBytes]),
  );
  out.gauge(
    'quoin_unused_database_bytes',
    'The size of the database files that the member has set aside, in member/snap/db.unused* and member/replaced*.',
    unusedDatabaseBytes,
  );
  out.gauge(
    'quoin_page_cache_unknown',
    'Whether the member cannot ask which pages of its database are cached, so that a read from the disk stops all its other work.',
    Number(facts.isCacheUnknown),
  );
  out.series(
    'quoin_certificate_expiry_timestamp_seconds',
    'gauge',
    'The earliest Unix time at which a certificate expires in the file that this TLS flag names.',
    certificates.map(({ flag, untilMs }): [Labels, number] => [{ flag }, untilMs / 1000]),
  );
  out.series(
    'quoin_certificate_start_timestamp_seconds',
    'gauge',
    'The Unix time from which the certificate that expires first is valid.',
    certificates.map(({ flag, fromMs }): [Labels, number] => [{ flag }, fromMs / 1000]),
  );
  out.gauge(
    'quoin_certificate_authority_shared',
    'Whether a client certificate is also accepted on the peer port, because that port trusts a certificate authority of the clients and does not restrict names.',
    Number(admitsClientsAsPeers),
  );
}

/** A figure that is not known has no sample. */
export function writeAnonymousMemoryMetrics(
  out: Exposition,
  { bytes, sustainedBytes }: Readonly<Record<'bytes' | 'sustainedBytes', number | undefined>>,
): void {
  if (bytes !== undefined)
    out.gauge(
      'quoin_anonymous_memory_bytes',
      'The memory of the process that is not backed by a file, whether resident or swapped out. Only on Linux.',
      bytes,
    );
  if (sustainedBytes !== undefined)
    out.gauge(
      'quoin_anonymous_memory_sustained_bytes',
      'The lowest value of quoin_anonymous_memory_bytes in the last five minutes, once the member has run that long.',
      sustainedBytes,
    );
}
