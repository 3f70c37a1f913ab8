/** The sums over many seeds. */
import type { SimulationResult } from '../../src/simulation/sim/index.ts';
import type { BackupResult } from '../../tests/simulated/sim/backup/backup-run.ts';
import { overusedExemptions } from '../../tests/simulated/sim/backup/exemptions.ts';

const SUMMED = [
  'members',
  'lives',
  'events',
  'answered',
  'unknown',
  'revisions',
  'watchEvents',
  'compactions',
  'elections',
  'membershipChanges',
  'revocations',
  'denials',
  'grants',
] as const satisfies readonly (keyof SimulationResult)[];

/** Plain, so that it can be sent between processes. */
export interface Totals {
  seeds: number;
  recoveryMsMax: number;
  readonly sums: Record<string, number>;
  readonly leases: Record<string, number>;
  readonly faults: Record<string, number>;
  readonly backup: Record<string, number>;
  /** The number of seeds that have used each exemption of the backup's checks. */
  readonly exemptions: Record<string, number>;
}

export function noTotals(): Totals {
  return { seeds: 0, recoveryMsMax: 0, sums: {}, leases: {}, faults: {}, backup: {}, exemptions: {} };
}

function add(into: Record<string, number>, from: Readonly<Record<string, number>>): void {
  for (const name of Object.keys(from)) into[name] = (into[name] ?? 0) + from[name]!;
}

export function count(totals: Totals, result: SimulationResult | BackupResult): void {
  totals.seeds++;
  totals.recoveryMsMax = Math.max(totals.recoveryMsMax, result.recoveryMs);
  for (const name of SUMMED) add(totals.sums, { [name]: result[name] ?? 0 });
  add(totals.leases, { ...result.leases });
  add(totals.faults, { ...result.faults });
  if ('backup' in result) add(totals.backup, result.backup);
  if ('exemptions' in result) add(totals.exemptions, result.exemptions);
}

export function merge(into: Totals, from: Totals): void {
  into.seeds += from.seeds;
  into.recoveryMsMax = Math.max(into.recoveryMsMax, from.recoveryMsMax);
  add(into.sums, from.sums);
  add(into.leases, from.leases);
  add(into.faults, from.faults);
  add(into.backup, from.backup);
  add(into.exemptions, from.exemptions);
}

/** Returns the exit code, which is 1 if the seeds have used an exemption implausibly often. */
export function reportTotals(totals: Totals, firstSeed: number, kind: string, ms: number): number {
  const seconds = ms / 1000;
  console.log(`${totals.seeds} seeds ${kind}, no violation`);
  console.log(`${seconds.toFixed(1)} s, ${Math.round((totals.seeds * 3600) / seconds)} seeds an hour`);
  const { sums, leases, recoveryMsMax, faults, backup, exemptions } = totals;
  const { members, lives, events, revisions } = sums;
  if (Object.keys(backup).length > 0)
    console.log({ members, lives, events, revisions, recoveryMsMax, ...backup, exemptions });
  else console.log({ ...sums, leases, recoveryMsMax, faults });
  const overused = overusedExemptions(exemptions, firstSeed, totals.seeds);
  for (const line of overused) console.log(line);
  if (overused.length === 0) return 0;
  console.log(`replay: npm run sim -- --seed ${firstSeed} --seeds ${totals.seeds} --backup`);
  return 1;
}
