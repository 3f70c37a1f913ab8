/** Connects the audit log to its destination. This file is loaded only if `--audit-log` is set. */
import type { LogSink } from '../../base/platform/index.ts';
import type { Exposition } from '../../member/api/index.ts';
import { type AuditedMember, AuditLog, audited } from '../../member/audit/index.ts';
import { BootstrapError } from '../../member/lifecycle/index.ts';
import type { ServiceTable } from '../../rpc/transport/index.ts';
import type { AuditConfig } from '../config/audit.ts';
import { systemClock } from '../node/clock.ts';
import { AUDIT_FILES, type AuditDestination, openAuditFile } from '../node/fs/audit-file.ts';
import { openStandardStream } from '../node/log-destination.ts';
import { LogWriter } from '../node/log-writer.ts';

/** About 20,000 lines wait for a slow destination. */
const QUEUE_BYTES_MAX = 4 * 1024 * 1024;
/** A file gets one write in each iteration of the event loop, and that must keep up with the busiest one. */
const BATCH_BYTES_MAX = 1024 * 1024;
const CLOSE_MS_MAX = 1000;

function destinationOf({ destination, bytesMax }: AuditConfig): AuditDestination {
  try {
    return destination === 'stdout' ? openStandardStream(1) : openAuditFile(destination, bytesMax);
  } catch (error) {
    throw new BootstrapError(`cannot open --audit-log: ${(error as Error).message}`);
  }
}

export function writeAuditMetrics(
  out: Exposition,
  { lineCount }: AuditLog,
  { droppedCount, isBroken }: LogWriter,
): void {
  out.counter(
    'quoin_audit_lines_total',
    'The number of audit log lines, including dropped ones. Only with --audit-log.',
    lineCount,
  );
  out.counter(
    'quoin_audit_lines_dropped_total',
    'The number of audit log lines that were dropped because the destination did not accept them.',
    droppedCount,
  );
  out.gauge('quoin_audit_failing', 'Whether the last write to the audit log has failed.', Number(isBroken));
}

export class Audit {
  readonly #lines: AuditLog;
  readonly #writer: LogWriter;
  readonly #log: LogSink;
  #closing: Promise<void> | undefined;

  /** Throws a BootstrapError if the destination cannot be opened. */
  constructor(config: AuditConfig, member: string, log: LogSink) {
    this.#log = log;
    const destination = destinationOf(config);
    this.#writer = new LogWriter(destination, {
      queueBytesMax: QUEUE_BYTES_MAX,
      batchBytesMax: Math.min(BATCH_BYTES_MAX, config.bytesMax / AUDIT_FILES),
      use: 'audit',
      onBroken: ({ message }) => log.log('warn', 'failed to write to the audit log', { error: message }),
      droppedLine: (count) => this.#lines.gapLine(count),
    });
    this.#lines = new AuditLog({
      member,
      reads: config.reads,
      clock: systemClock,
      timeText: (wallTime) => new Date(wallTime).toISOString(),
      write: (chunks) => this.#writer.writeAll(chunks),
    });
    // This goes through the queue, because a full volume must not stop the start.
    if (destination.isCut) this.#writer.write('\n');
    process.once('exit', this.#onExit);
    log.log('info', 'the audit log is on', { destination: config.destination });
  }

  wrap(services: ServiceTable, member: AuditedMember): ServiceTable {
    return audited(services, this.#lines, member);
  }

  noteConsoleLogin(user: string | undefined, address: string, isAdmitted: boolean): void {
    this.#lines.record({ user, address, via: 'console' }, 'Authenticate', '', isAdmitted ? 'ok' : 'denied');
  }

  writeMetrics(out: Exposition): void {
    writeAuditMetrics(out, this.#lines, this.#writer);
  }

  /** Writes the remaining lines, unless that takes too long. */
  close(): Promise<void> {
    return (this.#closing ??= this.#close());
  }

  async #close(): Promise<void> {
    process.off('exit', this.#onExit);
    this.#lines.finish();
    await this.#writer.close(performance.now() + CLOSE_MS_MAX);
    const count = this.#writer.unwrittenCount;
    if (count > 0) this.#log.log('warn', 'the audit log lacks its last lines', { count });
  }

  /** A fatal error ends the process without closing the server. */
  readonly #onExit = (): void => {
    this.#lines.finish();
    this.#writer.closeSync(performance.now() + CLOSE_MS_MAX);
  };
}
