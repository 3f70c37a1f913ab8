export type LogLevel = 'debug' | 'info' | 'warn' | 'error' | 'fatal';

/** A line that says how far a long step is. */
export interface Progress {
  /** `amount` is the share from 0 to 1, or a text such as `12 MB`. It is left out if nothing is known. */
  show(step: string, amount?: number | string): void;
  /** Removes the line from a terminal. */
  clear(): void;
}

/**
 * Where log lines go. `fields` are printed in order after the message, as etcd's JSON log does; `logger`
 * names a component with its own logger, such as raft.
 */
export interface LogSink {
  /** Present only if a person watches the log on a terminal. A log line clears it. */
  readonly progress?: Progress | undefined;
  /** The lines that were lost because a destination did not take them. */
  readonly droppedCount?: number;
  log(level: LogLevel, message: string, fields?: Readonly<Record<string, unknown>>, logger?: string): void;
}
