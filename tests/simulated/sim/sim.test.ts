/** A few seeds of the simulator, and that it is deterministic. */
import assert from 'node:assert/strict';
import { type ObservedWorld, type SimulationResult, simulate } from '../../../src/simulation/sim/index.ts';
import { test } from '../../support/fixtures/unhooked-test.ts';
import { PATCHING_MUTANTS } from './all-mutants.ts';
import { environment } from './environment.ts';
import { assertFits } from './patched-simulator.ts';

const MINUTES = 0.15;
const SEEDS = Number(process.env['QUOIN_SIM_SEEDS'] ?? 12);

function report(result: SimulationResult): string {
  const { violation, log, seed } = result;
  const replay = `npm run sim -- --seed ${seed} --minutes ${MINUTES}`;
  return `${log.join('\n')}\nseed ${seed}: ${violation?.stack}\nreplay: ${replay}`;
}

test('client histories are consistent under crashes, disk faults and network faults', async () => {
  let crashes = 0;
  let answered = 0;
  let elections = 0;
  let partitions = 0;
  for (let seed = 1; seed <= SEEDS; seed++) {
    const result = await simulate({ seed, minutes: MINUTES, ...environment });
    assert.equal(result.violation, undefined, report(result));
    crashes += result.faults.powerFailures + result.faults.kills;
    answered += result.answered;
    elections += result.elections;
    partitions += result.faults.partitions;
  }
  assert.ok(crashes >= SEEDS && answered >= 50 * SEEDS, 'the seeds contain crashes and requests');
  assert.ok(elections >= SEEDS / 2 && partitions >= SEEDS / 10, 'the seeds contain elections and partitions');
});

test("operators' mistakes cost no acknowledged write, and their runs are deterministic", async () => {
  const input = { minutes: 0, mistakes: true, ...environment };
  let mistakes = 0;
  for (let seed = 1; seed <= SEEDS / 2; seed++) {
    const { violation, hash, faults, revisions } = await simulate({ seed, ...input });
    assert.equal(
      violation,
      undefined,
      `${violation?.stack}\nreplay: npm run sim -- --seed ${seed} --mistakes`,
    );
    assert.ok(revisions > 0, 'writes were acknowledged');
    mistakes += faults.mistakes;
    if (seed === 1) assert.equal((await simulate({ seed, ...input })).hash, hash);
  }
  assert.ok(mistakes > SEEDS / 2);
});

test('a seed gives the same run each time, another seed another one', async () => {
  const [one, two, three] = [
    await simulate({ seed: 5, minutes: MINUTES, ...environment }),
    await simulate({ seed: 5, minutes: MINUTES, ...environment }),
    await simulate({ seed: 6, minutes: MINUTES, ...environment }),
  ];
  assert.equal(one.hash, two.hash);
  assert.equal(one.events, two.events);
  assert.notEqual(one.hash, three.hash);
});

test('a browser, which drains promises by counting iterations, sees the same run', async () => {
  const { sha1, settle } = environment;
  for (const seed of [5, 6, 7]) {
    const here = await simulate({ seed, minutes: MINUTES, sha1, settle });
    const there = await simulate({ seed, minutes: MINUTES, sha1 });
    assert.equal(here.hash, there.hash, `seed ${seed}`);
  }
});

test('work that keeps time from passing is noticed', async () => {
  const observer = {
    begins({ queue }: ObservedWorld): void {
      const again = (): void => queue.after(0, 'turn', again);
      queue.after(1000, 'turn', again);
    },
    opened(): void {},
    trace(): void {},
    failed(): void {},
  };
  const { violation } = await simulate({ seed: 5, minutes: MINUTES, ...environment, observer });
  assert.match(String(violation), /time stands still/);
});

test("every mutant's patch applies to the product", () => {
  for (const { patches } of PATCHING_MUTANTS) {
    for (const patch of patches) assertFits(patch);
  }
});
