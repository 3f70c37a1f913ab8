/**
 * A member that runs out of something, round after round. Exit code 0: all promises held; 1: faults.
 *
 *   node tests/faults/robustness/exhaustion.ts --resource descriptors|threads|disk|memory [--rounds 100] [--seed N]
 */
import { spawnSync } from 'node:child_process';
import { parseArgs } from 'node:util';
import { exhaustionRounds } from './exhaustion-rounds.ts';
import { type Resource, SCARCITIES } from './scarcity.ts';

const { values } = parseArgs({
  options: {
    resource: { type: 'string', default: '' },
    rounds: { type: 'string', default: '100' },
    seed: { type: 'string' },
    quiet: { type: 'boolean', default: false },
  },
});
const resource = values.resource as Resource;
if (!Object.hasOwn(SCARCITIES, resource)) {
  console.error(`--resource is one of ${Object.keys(SCARCITIES).join(', ')}`);
  process.exit(2);
}
if (resource === 'disk' && process.env['QUOIN_OWN_MOUNTS'] !== '1') {
  // Mounts from here on go with the last process that sees them.
  const env = { ...process.env, QUOIN_OWN_MOUNTS: '1' };
  const command = ['--mount', process.execPath, ...process.argv.slice(1)];
  process.exit(spawnSync('unshare', command, { stdio: 'inherit', env }).status ?? 1);
}
const seed = values.seed === undefined ? Math.floor(Math.random() * 1e6) : Number(values.seed);
console.log(`${resource}, seed ${seed}`);
const began = performance.now();
const result = await exhaustionRounds({
  resource,
  seed,
  rounds: Number(values.rounds),
  ...(values.quiet ? {} : { onRound: (round, text) => console.log(`round ${round}: ${text}`) }),
});
for (const fault of result.faults) console.log(`FAULT ${fault}`);
console.log(
  `${result.rounds} rounds without enough ${resource}; ${result.acknowledged} writes acknowledged, the member ended ` +
    `${result.ends} times by itself; ${((performance.now() - began) / 1000).toFixed(0)} s; ${result.faults.length} faults`,
);
process.exit(result.faults.length === 0 ? 0 : 1);
