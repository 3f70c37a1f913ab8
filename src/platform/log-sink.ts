export type LogLevel = 'debug' | 'info' | 'warn' | 'error' | 'fatal';

/**
 * Where log lines go. `fields` are printed in order after the message, as etcd's JSON log does; `logger`
 * names a component with its own logger, such as raft.
 */
export interface LogSink {
  log(level: LogLevel, message: string, fields?: Readonly<Record<string, unknown>>, logger?: string): void;
}
