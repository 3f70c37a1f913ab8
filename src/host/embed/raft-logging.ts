/**
 * Raft's decisions as lines of the log: elections, votes and changes of the configuration are what etcd's operators
 * look for.
 */
import type { LogLevel, LogSink } from '../../base/platform/index.ts';
import { etcdLogLines, type TraceEvent } from '../../raft/index.ts';

const LEVELS: Readonly<Record<string, LogLevel>> = {
  DEBUG: 'debug',
  INFO: 'info',
  WARN: 'warn',
  ERROR: 'error',
};

/**
 * Events that etcd logs at level debug only, those that come with every message to a slow or absent follower, and the
 * harmless second acknowledgment of entries that are already durable.
 */
const VERBOSE: ReadonlySet<TraceEvent['kind']> = new Set([
  'ack-unknown',
  'append-rejected',
  'append-refused',
  'progress-decreased',
  'replication-paused',
  'snapshot-sent',
  'snapshot-caught-up',
  'peer-unreachable',
] as const);

export function raftLog(sink: LogSink, isVerbose: boolean): (event: TraceEvent) => void {
  return (event) => {
    if (!isVerbose && VERBOSE.has(event.kind)) return;
    for (const { level, text } of etcdLogLines(event)) sink.log(LEVELS[level] ?? 'info', text, {}, 'raft');
  };
}
