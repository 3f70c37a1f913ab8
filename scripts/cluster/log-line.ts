/** A member's log line for human eyes: the JSON object with time, message and fields in one short line. */
import { Reworded } from '../../src/base/platform/index.ts';

export interface LogLine {
  readonly text: string;
  readonly level: string;
  /** What the line says about the member: its new role, or that it is serving. */
  readonly role: string | undefined;
  readonly serves: boolean;
  /** Undefined if the line is not from the log. */
  readonly record?: { readonly message: string; readonly fields: Readonly<Record<string, unknown>> };
}

const MESSAGE_OF_ROLE = / became ([a-z-]+) at term \d+$/;

function show(value: unknown): string {
  if (typeof value === 'string') return value;
  return Array.isArray(value) ? value.map(show).join(',') : JSON.stringify(value);
}

/** A line that is not a JSON object is returned unchanged. */
export function readLogLine(line: string): LogLine {
  let record: Record<string, unknown>;
  try {
    const parsed: unknown = JSON.parse(line);
    if (typeof parsed !== 'object' || parsed === null) throw new SyntaxError('no object');
    record = parsed as Record<string, unknown>;
  } catch {
    return { text: line, level: 'info', role: undefined, serves: false };
  }
  const { level, ts, caller: _caller, logger: _logger, msg, ...fields } = record;
  const time = /T(\d\d:\d\d:\d\d\.\d{3})/.exec(String(ts))?.[1] ?? '';
  const shown = Object.entries(fields).map(([name, value]) => `${name}=${show(value)}`);
  const head = level === 'info' ? [] : [String(level)];
  return {
    text: [time, ...head, String(msg), ...shown].join(' '),
    level: String(level),
    role: MESSAGE_OF_ROLE.exec(String(msg))?.[1],
    serves: msg === Reworded.READY,
    record: { message: String(msg), fields },
  };
}
