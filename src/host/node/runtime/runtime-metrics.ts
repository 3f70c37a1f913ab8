/**
 * The process and Node.js itself, as Prometheus metrics: memory, descriptors, event loop, garbage collection.
 * `prom-client` knows how to ask the runtime; the other metrics of Go's library are read from `/proc`, where there is
 * one.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { collectDefaultMetrics, Gauge, Registry } from 'prom-client';
import { realImmediate } from './deferred-work.ts';

/** The library samples the event loop every 10 ms by default, which would be most of an idle member's CPU time. */
const LAG_SAMPLE_MS = 500;
const USUAL_LAG_SAMPLE_MS = 10;
const LAG_LINE = /^(nodejs_eventloop_lag_(?:min|max|mean|p\d+)_seconds) (\S+)$/gm;

/** The figures include the sampling interval. Dashboards expect the usual one. */
export function withUsualLag(text: string): string {
  const extraSeconds = (LAG_SAMPLE_MS - USUAL_LAG_SAMPLE_MS) / 1000;
  return text.replace(
    LAG_LINE,
    (_, name, value) => `${name} ${Math.max(0, Number(value) - extraSeconds) || 0}`,
  );
}

/** A file of `/proc`, or nothing on systems without. */
function readProc(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}

/** Open files this process may have; 0 if that is not known. */
export function fileDescriptorLimit(): number {
  const limit = /^Max open files\s+(\d+)/m.exec(readProc('/proc/self/limits'))?.[1];
  return limit === undefined ? 0 : Number(limit);
}

function fileDescriptorsInUse(): number {
  try {
    return readdirSync('/proc/self/fd').length;
  } catch {
    return 0;
  }
}

/** In bytes; unlimited is the greatest 64-bit number, as in Go's library. */
function addressSpaceLimit(): number {
  const limit = /^Max address space\s+(\d+)/m.exec(readProc('/proc/self/limits'))?.[1];
  return limit === undefined ? 2 ** 64 : Number(limit);
}

/** Bytes received and sent by the network namespace of this process. */
function networkBytes(): { readonly received: number; readonly sent: number } {
  let received = 0;
  let sent = 0;
  const table = readProc('/proc/self/net/netstat');
  const octets = /^IpExt: (\d.*)$/m.exec(table)?.[1]?.split(' ');
  const names = /^IpExt: ([A-Z].*)$/m.exec(table)?.[1]?.split(' ');
  if (octets !== undefined && names !== undefined) {
    received = Number(octets[names.indexOf('InOctets')] ?? 0);
    sent = Number(octets[names.indexOf('OutOctets')] ?? 0);
  }
  return { received, sent };
}

/** The first instance starts the runtime's observers. A process has only one. */
export class RuntimeMetrics {
  readonly #registry = new Registry();

  constructor() {
    collectDefaultMetrics({ register: this.#registry, eventLoopMonitoringPrecision: LAG_SAMPLE_MS });
    this.#gauge('os_fd_limit', 'Maximum number of open file descriptors.', fileDescriptorLimit);
    this.#gauge('os_fd_used', 'Number of open file descriptors.', fileDescriptorsInUse);
    this.#gauge('process_virtual_memory_max_bytes', 'Maximum amount of virtual memory.', addressSpaceLimit);
  }

  /** Returns these metrics in the Prometheus text format. */
  async text(): Promise<string> {
    // The scrapes that arrive in this event-loop iteration share the result.
    await new Promise((resolve) => realImmediate(resolve));
    return `${withUsualLag(await this.#registry.metrics())}\n${networkText()}`;
  }

  #gauge(name: string, help: string, read: () => number): void {
    new Gauge({
      name,
      help,
      registers: [this.#registry],
      collect() {
        this.set(read());
      },
    });
  }
}

/** The library does not support counters whose value is read rather than incremented. */
function networkText(): string {
  const { received, sent } = networkBytes();
  return [
    '# HELP process_network_receive_bytes_total Bytes received in the network namespace of the process.',
    '# TYPE process_network_receive_bytes_total counter',
    `process_network_receive_bytes_total ${received}`,
    '# HELP process_network_transmit_bytes_total Bytes sent in the network namespace of the process.',
    '# TYPE process_network_transmit_bytes_total counter',
    `process_network_transmit_bytes_total ${sent}`,
    '',
  ].join('\n');
}
