/**
 * Command line of the replacement there and back. Exit code 0: all promises held; 1: faults.
 *
 *   npm run test:long -- replacement [--rounds 1] [--seed N] [--writers 16] [--peer-tls]
 */
import { parseArgs } from 'node:util';
import { replacementRounds } from './replacement-rounds.ts';

const { values } = parseArgs({
  options: {
    rounds: { type: 'string', default: '1' },
    seed: { type: 'string' },
    writers: { type: 'string', default: '16' },
    'peer-tls': { type: 'boolean', default: false },
  },
});
const seed = values.seed === undefined ? Math.floor(Math.random() * 1e6) : Number(values.seed);
console.log(`seed ${seed}`);
const result = await replacementRounds({
  rounds: Number(values.rounds),
  seed,
  writers: Number(values.writers),
  peerTls: values['peer-tls'],
  onStep: (text) => console.log(text),
});
for (const fault of result.faults) console.log(`FAULT ${fault}`);
const { steps, acknowledged, interruptions, faults } = result;
console.log(
  `${steps} members replaced, ${acknowledged} writes acknowledged, ${interruptions} interrupted, ${faults.length} faults`,
);
if (faults.length > 0) {
  const flags = `--rounds ${values.rounds} --seed ${seed} --writers ${values.writers}`;
  console.log(`replay: npm run test:long -- replacement ${flags}${values['peer-tls'] ? ' --peer-tls' : ''}`);
}
if (acknowledged === 0) console.log('FAULT no write was acknowledged: the run proved nothing');
process.exit(faults.length === 0 && acknowledged > 0 ? 0 : 1);
