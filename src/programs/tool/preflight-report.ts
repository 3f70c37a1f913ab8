/** The result of `preflight`, for a running cluster and for a data directory. */
import { CommandError } from './command-error.ts';

export interface Remark {
  /** A stable name for scripts. */
  readonly code: string;
  readonly message: string;
}

export interface PreflightReport {
  /** What was examined, a line each. */
  readonly facts: readonly string[];
  readonly blockers: readonly Remark[];
  readonly warnings: readonly Remark[];
  /** Disk space, memory, time and flags. */
  readonly needs: readonly Remark[];
}

/** A cautious estimate for two cores. bench/README.md has the measurement. */
const CONVERTED_BYTES_PER_SECOND = 30e6;
const START_SECONDS = 2;

export function takeoverSeconds(databaseBytes: number): number {
  return START_SECONDS + Math.round(databaseBytes / CONVERTED_BYTES_PER_SECOND);
}

/** Prints the report. Throws CommandError with exit code 2 if anything blocks. */
export function concludePreflight(
  report: PreflightReport,
  format: string,
  print: (line: string) => void,
): void {
  const { facts, blockers, warnings, needs } = report;
  if (format === 'json') {
    print(JSON.stringify({ isSafe: blockers.length === 0, ...report }));
  } else {
    const section = (title: string, remarks: readonly Remark[]): string[] =>
      remarks.length === 0 ? [] : ['', title, ...remarks.map(({ message }) => `  - ${message}`)];
    const verdict =
      blockers.length === 0 ? 'It is safe to go ahead.' : 'Do not go ahead until the blockers are resolved.';
    const lines = [
      ...facts,
      ...section('Blockers:', blockers),
      ...section('Warnings:', warnings),
      ...section('Needs:', needs),
    ];
    // Names and paths come from others, and must not control the terminal.
    for (const line of [...lines, '', `${verdict} Nothing was changed.`])
      print(line.replace(/\p{Cc}/gu, '?'));
  }
  if (blockers.length > 0) throw new CommandError('', 2);
}

/** Throws CommandError unless the report can be printed in this format. */
export function checkPreflightFormat(format: string): void {
  if (format !== 'simple' && format !== 'json')
    throw new CommandError(`${format} not supported as output format`, 4);
}
