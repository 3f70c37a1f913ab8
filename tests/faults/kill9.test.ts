import assert from 'node:assert/strict';
import { test } from 'node:test';
import { programUnderTest, skipWithoutServer } from '../harness/index.js';
import { kill9 } from './presets/kill9.js';

/** A few rounds in the gate; `QUOIN_KILL_ROUNDS=100` for the full proof. */
const rounds = Number(process.env['QUOIN_KILL_ROUNDS'] ?? '3');
const program = programUnderTest();
const skip = skipWithoutServer(program);

/** As it is, and with a log that is cut all the time, so that a start rests on the backend alone. */
const VARIANTS = [
  { name: '', flags: [], valueBytesMax: 4000 },
  { name: ', with a short log', flags: ['--snapshot-count=20'], valueBytesMax: 100_000 },
];

for (const { name, flags, valueBytesMax } of VARIANTS) {
  test(`${rounds} rounds of kill -9 under load lose nothing${name}`, { skip }, async () => {
    const seed = Number(process.env['QUOIN_SEED'] ?? 1);
    const changes = { program, rounds, 'load-ms': 300, flag: flags, 'value-bytes': valueBytesMax };
    const { problems } = await kill9.run({ ...kill9.defaults, ...changes }, seed, () => {});
    const words = [
      `--program ${program} --rounds ${rounds} --load-ms 300 --seed ${seed} --value-bytes ${valueBytesMax}`,
      ...flags.map((flag) => `--flag=${flag}`),
    ];
    assert.deepEqual(problems, [], `npm run kill9 -- ${words.join(' ')}\n${problems.join('\n')}`);
  });
}
