/**
 * Single calls by etcd's Go client, real etcd and Quoin in turn: on a quiet machine, and with a spinning process for each
 * processor. Needs Go.
 *
 * usage: npm run bench:go-client -- [--rounds 5] [--etcd PATH] [--quoin PATH] [--json FILE]
 */
import { execFileSync, spawn } from 'node:child_process';
import { availableParallelism } from 'node:os';
import { parseArgs } from 'node:util';
import { sleep } from '../tests/support/harness/index.js';
import { goProgram } from './go-program.js';
import { type Figures, type Load, measure, report, withPair } from './paired-loads.js';

const { values: flags } = parseArgs({
  options: {
    rounds: { type: 'string', default: '5' },
    etcd: { type: 'string' },
    quoin: { type: 'string' },
    json: { type: 'string' },
  },
});

const SETTLE_MS = 300;

function callsBeside(name: string, spinnerCount: number): Load {
  return {
    name,
    async run({ leaderEndpoint }) {
      const spinners = Array.from({ length: spinnerCount }, () =>
        spawn(process.execPath, ['-e', 'for (;;);']),
      );
      try {
        await sleep(SETTLE_MS);
        return JSON.parse(execFileSync(goProgram('.'), [leaderEndpoint], { encoding: 'utf8' })) as Figures;
      } finally {
        for (const spinner of spinners) spinner.kill('SIGKILL');
      }
    },
  };
}

try {
  goProgram('.');
  const loads = [callsBeside('quiet', 0), callsBeside('busy', availableParallelism())];
  await withPair({ etcd: flags.etcd, quoin: flags.quoin, members: 1 }, async (pair) => {
    report(await measure(pair, loads, Number(flags.rounds)), flags.json);
  });
} catch (error) {
  console.error(`bench:go-client: ${error instanceof Error ? error.message : String(error)}`);
  process.exitCode = 1;
}
