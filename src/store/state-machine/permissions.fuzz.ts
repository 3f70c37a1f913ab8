/** Compares permission decisions, and what the inspection service shows a user, with naive models: `npm run test:long -- fuzz:permissions --seed N --count N`. */
import { parseArgs } from 'node:util';
import { compareInspection } from '../../../tests/support/fixtures/api/inspection-model.ts';
import { comparePermissions } from '../../../tests/support/fixtures/state-machine/permissions-model.ts';

const { values } = parseArgs({
  options: { seed: { type: 'string', default: '1' }, count: { type: 'string', default: '1000000' } },
});
const started = performance.now();
const { allowed, denied } = comparePermissions(Number(values.seed), Number(values.count));
const ms = Math.round(performance.now() - started);
console.log(
  `${allowed + denied} decisions from seed ${values.seed} equal: ${allowed} allowed, ${denied} denied, ${ms} ms`,
);
const DECISIONS_PER_INSPECTION = 200;
const rounds = Math.ceil(Number(values.count) / DECISIONS_PER_INSPECTION);
compareInspection(Number(values.seed), rounds);
console.log(`${rounds} rounds of the inspection service showed exactly the readable keys`);
