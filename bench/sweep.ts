/**
 * The CPU time of every feature on a small and a large input, in two programs in turn. It checks the responses, and exits
 * with 1 if a check fails or a ratio is above `--max`. bench/README.md describes the method.
 *
 * usage: npm run bench -- sweep [--contenders etcd,quoin] [--etcd PATH] [--only REGEXP] [--seed N] [--scale X]
 *                               [--rounds 3] [--round-ms 120] [--max RATIO] [--json FILE]
 */
import { writeFileSync } from 'node:fs';
import { describeMachine } from './process-usage.ts';
import { findContenders, type Program } from './steady/programs.ts';
import { authGroups } from './sweep/auth.ts';
import { connectionGroups } from './sweep/connections.ts';
import { flags } from './sweep/flags.ts';
import { httpRows } from './sweep/http.ts';
import { leaseRows } from './sweep/leases.ts';
import { longKeyRows } from './sweep/long-keys.ts';
import { joinGroup, restartRows, statusRows } from './sweep/maintenance.ts';
import { measureGroup } from './sweep/measure.ts';
import { proxyRows } from './sweep/proxy.ts';
import { readRows } from './sweep/reads.ts';
import { formatCounts, formatHead, formatResult, type Result } from './sweep/report.ts';
import type { Group } from './sweep/row.ts';
import { fillStore } from './sweep/store.ts';
import { toolRows } from './sweep/tools.ts';
import { watchRows } from './sweep/watches.ts';
import { writeRows } from './sweep/writes.ts';

async function wantedGroups(): Promise<Group[]> {
  const groups: Group[] = [
    { fill: fillStore, rows: [readRows, statusRows, httpRows, proxyRows, toolRows, restartRows].flat() },
    joinGroup,
    ...[writeRows, longKeyRows, leaseRows, watchRows].map((rows) => ({ rows })),
    ...authGroups(),
    ...(await connectionGroups()),
  ];
  return groups
    .map((group) => ({ ...group, rows: group.rows.filter(({ name }) => flags.only.test(name)) }))
    .filter(({ rows }) => rows.length > 0);
}

function save(
  file: string,
  contenders: readonly Program[],
  results: readonly Result[],
  isComplete: boolean,
): void {
  const { seed, scale } = flags;
  writeFileSync(file, `${JSON.stringify({ contenders, seed, scale, isComplete, results }, undefined, 2)}\n`);
}

async function main(): Promise<void> {
  const programs = findContenders(flags.contenders, flags.etcd);
  if (programs.length !== 2) throw new Error('--contenders needs two names');
  const groups = await wantedGroups();
  if (groups.length === 0) throw new Error('--only matches no row');
  console.log(`${[...programs.map(({ build }) => build), describeMachine()].join('; ')}\n`);
  console.log(formatHead(programs.map(({ name }) => name)));
  const rowCount = groups.flatMap(({ rows }) => rows).length;
  const results: Result[] = [];
  for (const group of groups) {
    for await (const result of measureGroup(group, programs)) {
      console.log(formatResult(result));
      results.push(result);
      if (flags.json !== undefined) save(flags.json, programs, results, results.length === rowCount);
    }
  }
  console.log(`\n${formatCounts(results).join('.\n')}.`);
  const missed = results.filter((result) => 'error' in result || result.cpu.ratio.ofMedians > flags.max);
  if (missed.length > 0)
    throw new Error(`failed or above --max: ${missed.map(({ name }) => name).join(', ')}`);
}

// Each start of Node.js would read these certificates, which would count against Quoin's tools.
delete process.env['NODE_EXTRA_CA_CERTS'];
// Without a handler, a signal would leave the members running.
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(1));

try {
  await main();
  process.exit(0);
} catch (error) {
  console.error(`sweep: ${error instanceof Error ? error.message : String(error)}`);
  process.exit(1);
}
