/**
 * Checks in real cgroups that Quoin completes whatever etcd completes with a fifth less memory, and that no member is
 * killed when Quoin is filled until it refuses. It needs the right to create a cgroup. README.md has the options.
 */
import { rmdirSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { shellWord } from '../../../src/base/stdx/index.ts';
import { findEtcdProgram, versionOf } from '../../support/harness/index.ts';
import { makeMemoryGroup } from '../../support/harness/memory-group.ts';
import { compare, type Result } from './comparison.ts';
import { fill, SHAPES } from './filling.ts';
import { IMPORTS, importEach } from './importing.ts';
import { LEAKS, leakEach } from './leaking.ts';
import type { Outcome, Setting } from './limited-cluster.ts';
import { KINDS } from './trials.ts';

const { values: flags } = parseArgs({
  options: {
    seed: { type: 'string', default: String(Date.now() % 100_000) },
    mebibytes: { type: 'string', default: '256,512,1024' },
    members: { type: 'string', default: '1,3' },
    kinds: { type: 'string', default: '' },
    scale: { type: 'string', default: '1' },
    etcd: { type: 'string' },
    'always-etcd': { type: 'boolean', default: false },
    all: { type: 'boolean', default: false },
  },
});

function exitWith(code: number, message: string): never {
  console.log(message);
  process.exit(code);
}

function numbersOf(name: 'seed' | 'mebibytes' | 'members' | 'scale'): number[] {
  const numbers = flags[name].split(',').map(Number);
  return numbers.every((n) => n >= 0) ? numbers : exitWith(2, `--${name} takes numbers`);
}

function describe({ problem, peakMebibytes, seconds }: Outcome): string {
  return `${problem ?? 'completed'} (${seconds.toFixed(1)} s, ${peakMebibytes} MiB)`;
}

function report({ kind, details, quoin, etcd, hasFailed }: Result): void {
  const verdict = hasFailed ? 'FAILED' : quoin.problem === undefined ? 'ok' : 'neither';
  console.log(`${verdict.padEnd(8)}${kind}: ${details}\n          Quoin: ${describe(quoin)}`);
  if (etcd.length > 0) console.log(`          etcd, run ${etcd.length}: ${describe(etcd.at(-1)!)}`);
}

const kinds = new RegExp(flags.kinds);
const names = [...KINDS, ...SHAPES, ...LEAKS, ...IMPORTS].map(({ name }) => name);
if (!names.some((name) => kinds.test(name))) exitWith(2, `--kinds matches none of ${names.join(', ')}`);
try {
  rmdirSync(makeMemoryGroup(`quoin-limits-${process.pid}`, 256).path);
} catch (error) {
  exitWith(0, `skipped: a cgroup with a memory limit cannot be created (${(error as Error).message})`);
}
const options = {
  seed: numbersOf('seed')[0]!,
  scale: numbersOf('scale')[0]!,
  kinds,
  etcdPath: flags.etcd ?? findEtcdProgram('etcd') ?? exitWith(2, 'etcd is needed: set QUOIN_ETCD or --etcd'),
  runsEtcdAlways: flags['always-etcd'],
  runsAll: flags.all,
};
console.log(
  `seed ${options.seed}, Node.js ${process.version}, ${versionOf(options.etcdPath, ['--version'])}`,
);

const replays: string[] = [];
let trials = 0;
for (const mebibytes of numbersOf('mebibytes')) {
  for (const members of numbersOf('members')) {
    console.log(`\n${mebibytes} MiB, ${members} ${members === 1 ? 'member' : 'members'}`);
    const setting: Setting = { program: 'quoin', mebibytes, members };
    const others = (members === 1 ? leakEach : importEach)(setting, kinds);
    for (const results of [compare(setting, options), fill(setting, options), others]) {
      for await (const result of results) {
        report(result);
        trials++;
        if (!result.hasFailed) continue;
        const words = [
          `--seed ${options.seed} --mebibytes ${mebibytes} --members ${members} --kinds ${result.kind}`,
        ];
        if (options.scale !== 1) words.push(`--scale ${options.scale}`);
        if (flags.etcd !== undefined) words.push(`--etcd ${shellWord(flags.etcd)}`);
        replays.push(`replay: npm run test:long -- limits ${words.join(' ')}`);
      }
    }
  }
}
const summary = `\n${replays.length} of ${trials} trials failed in ${Math.round(performance.now() / 1000)} s`;
exitWith(replays.length === 0 ? 0 : 1, [summary, ...replays].join('\n'));
