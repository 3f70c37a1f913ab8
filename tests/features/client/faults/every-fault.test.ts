/** Every recipe with a seeded fault at every await. QUOIN_FAULTS=all tries every kind of fault at each, which takes minutes. */
import { test } from 'node:test';
import { SCENARIOS } from './recipes.ts';
import { atEveryPoint } from './stage.ts';

const seed = Number(process.env['QUOIN_SEED'] ?? 1);
const mode = process.env['QUOIN_FAULTS'] === 'all' ? 'all' : 'one';

for (const [i, [name, scenario]] of [...SCENARIOS].entries()) {
  test(`${name} (QUOIN_SEED=${seed})`, () => atEveryPoint(scenario, seed * 100 + i, mode));
}
