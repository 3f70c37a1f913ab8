import type { LogSink } from '../../base/platform/index.ts';
import type { SharedParts } from './host-parts.ts';

const LOG_LINES_KEPT = 40;

/** Keeps the last lines of a member's log in `lines`, and counts the faults that only the log shows. */
export function hostSink(hostName: string, lines: string[], { counts, queue }: SharedParts): LogSink {
  return {
    log: (level, message, fields = {}) => {
      if (message.startsWith('an unfinished write was cut')) counts.tornTails++;
      if (message.startsWith('the disk is full')) counts.diskFullRetries++;
      if (message.startsWith('the link to a peer is broken')) counts.detours++;
      const words = Object.entries(fields).map(([name, value]) => `${name}=${String(value)}`);
      lines.push(`${queue.now.toFixed(1)} ${hostName} ${level} ${message} ${words.join(' ')}`);
      if (lines.length > LOG_LINES_KEPT) lines.shift();
    },
  };
}
