/** The time of a first start until the member is healthy, and its memory after an idle period. The members of all rounds share that period. */
import { parseArgs } from 'node:util';
import { sleep } from '../../tests/support/harness/index.ts';
import { Contender } from '../contender.ts';
import { addFigures, report, type Samples } from '../paired-loads.ts';
import { memoryOf } from '../process-usage.ts';
import { findProgram } from '../steady/programs.ts';

/** Quoin returns its spare memory after 20 s. */
const IDLE_MS = 35_000;
/** Keeps the work that follows one start out of the next. */
const SETTLE_MS = 1000;

const { values: flags } = parseArgs({
  options: { rounds: { type: 'string', default: '3' }, etcd: { type: 'string' }, json: { type: 'string' } },
});

const programs = ['etcd', 'quoin'].map((name) => findProgram(name, flags.etcd));
const members: Contender[] = [];
try {
  for (let round = 0; round < Number(flags.rounds); round++) {
    for (const { name, path } of programs) {
      members.push(await Contender.launch(name, path, 1));
      await sleep(SETTLE_MS);
    }
  }
  await sleep(IDLE_MS);
  const samples: Samples = new Map();
  for (const [i, { readyMs, pids }] of members.entries()) {
    const figures = { 'start ms': readyMs, 'anonymous MiB': memoryOf(pids).anonymousBytes / 2 ** 20 };
    addFigures(samples, 'empty', i % programs.length, figures);
  }
  report(samples, flags.json);
} finally {
  await Promise.all(members.map((member) => member.discard()));
}
