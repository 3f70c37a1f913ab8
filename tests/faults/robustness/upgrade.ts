/**
 * Command line of the rolling upgrade. Exit code 0: all promises held; 1: faults.
 *
 *   npm run test:long -- upgrade [--rounds 3] [--seed N] [--from PATH] [--to PATH] [--writers 12]
 *
 * A path names a server or a built checkout. `--from` is by default the last release, built from the repository's history.
 */
import { statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { findInPath, findServer } from '../../support/harness/index.ts';
import { releasedProgram } from './released-program.ts';
import { upgradeRounds } from './upgrade-rounds.ts';

const { values } = parseArgs({
  options: {
    rounds: { type: 'string', default: '3' },
    seed: { type: 'string' },
    from: { type: 'string' },
    to: { type: 'string' },
    writers: { type: 'string', default: '12' },
  },
});

function programOf(name: string): string {
  const found = statSync(name, { throwIfNoEntry: false });
  if (found !== undefined) return resolve(found.isDirectory() ? join(name, 'bin', 'quoin') : name);
  const inPath = findInPath(name);
  if (inPath !== undefined) return inPath;
  console.error(`"${name}" is neither a server nor a built checkout.`);
  process.exit(2);
}

const seed = values.seed === undefined ? Math.floor(Math.random() * 1e6) : Number(values.seed);
console.log(`seed ${seed}`);
const result = await upgradeRounds({
  from: values.from === undefined ? releasedProgram() : programOf(values.from),
  to: values.to === undefined ? findServer('quoin')! : programOf(values.to),
  rounds: Number(values.rounds),
  seed,
  writers: Number(values.writers),
  onStep: (text) => console.log(text),
});
for (const fault of result.faults) console.log(`FAULT ${fault}`);
console.log(
  `${result.steps} members changed their version, ${result.acknowledged} writes acknowledged, ${result.faults.length} faults`,
);
if (result.acknowledged === 0) console.log('FAULT no write was acknowledged: the run proved nothing');
process.exit(result.faults.length === 0 && result.acknowledged > 0 ? 0 : 1);
