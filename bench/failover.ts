/**
 * What clients notice when a member fails, real etcd and Quoin in turn. Exits with 1 if Quoin misses a requirement.
 * bench/README.md describes the method.
 *
 * usage: npm run bench -- failover [--members 3] [--tls] [--rounds 5] [--etcd-rounds N] [--quoin-only] [--only REGEXP]
 *                                  [--etcd PATH] [--quoin PATH] [--json FILE] [--plots FOLDER]
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { findServer } from '../tests/support/harness/index.ts';
import { INCIDENT_ROWS } from './failover/incidents.ts';
import { plotLatency } from './failover/latency-plot.ts';
import { formatTable, hasMissed, type Result, summarize } from './failover/report.ts';
import { ROLLING_RESTART } from './failover/rolling-restart.ts';
import type { Figures, Row, Trace } from './failover/row.ts';
import { STABILITY_ROWS } from './failover/stability.ts';
import { type Entrant, type Layout, withTestbeds } from './failover/testbed.ts';
import { findPrograms } from './paired-loads.ts';

const { values: flags } = parseArgs({
  options: {
    members: { type: 'string', default: '3' },
    tls: { type: 'boolean', default: false },
    rounds: { type: 'string', default: '5' },
    'etcd-rounds': { type: 'string' },
    'quoin-only': { type: 'boolean', default: false },
    only: { type: 'string', default: '' },
    etcd: { type: 'string' },
    quoin: { type: 'string' },
    plots: { type: 'string' },
    json: { type: 'string' },
  },
});

function count(flag: string, text: string, least: number): number {
  const value = Number(text);
  if (Number.isInteger(value) && value >= least) return value;
  throw new Error(`--${flag} must be a whole number of at least ${least}`);
}

function findEntrants(): Entrant[] {
  const rounds = count('rounds', flags.rounds, 1);
  const path = flags.quoin ?? findServer('quoin');
  if (path === undefined) throw new Error('there is no bin/quoin; give --quoin PATH');
  const quoin: Entrant = { program: 'quoin', path, rounds };
  if (flags['quoin-only']) return [quoin];
  const etcd = findPrograms({ etcd: flags.etcd, quoin: path })?.etcd;
  if (etcd === undefined) throw new Error('give --quoin-only to run without etcd');
  const etcdRounds = count('etcd-rounds', flags['etcd-rounds'] ?? flags.rounds, 1);
  return [{ program: 'etcd', path: etcd, rounds: etcdRounds }, quoin];
}

async function measure(row: Row, entrants: readonly Entrant[], layout: Layout): Promise<Result> {
  const skipped = row.whyNot?.();
  if (skipped !== undefined) return { name: row.name, skipped };
  const samples = { etcd: [] as Figures[], quoin: [] as Figures[] };
  const traces = new Map<string, Trace>();
  await withTestbeds(entrants, layout, row.wiring ?? {}, async (testbeds) => {
    const rounds = row.isOneRun ? 1 : Math.max(...entrants.map((entrant) => entrant.rounds));
    const settling = testbeds.map(() => Promise.resolve());
    for (let round = 0; round < rounds; round++) {
      for (const [i, testbed] of testbeds.entries()) {
        if (round >= testbed.entrant.rounds) continue;
        await settling[i];
        await testbed.repair();
        const { figures, trace } = await row.run(testbed);
        // Lost requests wait seconds for their timeout, which costs no CPU time, so the other program goes on meanwhile.
        settling[i] = figures.then(async (settled) => {
          const { program } = testbed.entrant;
          samples[program].push(settled);
          if (round === 0 && trace !== undefined)
            traces.set(program === 'quoin' ? 'Quoin' : program, await trace);
        });
      }
    }
    await Promise.all(settling);
  });
  if (flags.plots !== undefined && traces.size > 0) {
    writeFileSync(join(flags.plots, `${row.name.replace('/', '-')}.svg`), plotLatency(row.name, traces));
  }
  return summarize(row, samples);
}

async function main(): Promise<void> {
  const layout = { members: count('members', flags.members, 3), tls: flags.tls };
  const entrants = findEntrants();
  const only = new RegExp(flags.only);
  const rows = [...INCIDENT_ROWS, ROLLING_RESTART, ...STABILITY_ROWS].filter(({ name }) => only.test(name));
  if (rows.length === 0) throw new Error(`no row matches ${flags.only}`);
  if (flags.plots !== undefined) mkdirSync(flags.plots, { recursive: true });
  const results: Result[] = [];
  for (const row of rows) {
    const began = performance.now();
    // One broken row must not cost the figures of the others.
    results.push(
      await measure(row, entrants, layout).catch((error) => ({ name: row.name, error: String(error) })),
    );
    console.error(`${row.name}: done in ${Math.round((performance.now() - began) / 1000)} s`);
    if (flags.json === undefined) continue;
    writeFileSync(flags.json, `${JSON.stringify({ ...layout, entrants, results }, undefined, 2)}\n`);
  }
  const rounds = entrants.map((entrant) => `${entrant.rounds} of ${entrant.program}`).join(', ');
  console.log(`\n${layout.members} members, ${layout.tls ? 'TLS' : 'plain text'}; rounds: ${rounds}\n`);
  console.log(formatTable(results));
  if (results.some(hasMissed)) process.exitCode = 1;
}

// Without a handler, a signal would leave stopped processes, control groups and network namespaces behind.
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(1));

try {
  await main();
} catch (error) {
  console.error(`failover: ${error instanceof Error ? error.message : String(error)}`);
  process.exitCode = 1;
}
