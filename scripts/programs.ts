// `npm run bench` and `npm run test:long`. Each lists its programs, or builds and runs the one that is named.
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { buildStalePages, ensureBuilt, ensureInstalled, root } from './prepare.ts';
import { BENCHMARKS, LONG_TESTS } from './program-list.ts';

const COMMANDS = {
  bench: { programs: BENCHMARKS, kind: 'benchmark', guide: 'bench/README.md' },
  'test:long': { programs: LONG_TESTS, kind: 'long test', guide: 'tests/README.md' },
};

const [command, name, ...flags] = process.argv.slice(2);
const { programs, kind, guide } = COMMANDS[command as keyof typeof COMMANDS];

if (name === undefined || name === '--help') {
  const width = Math.max(...Object.keys(programs).map(({ length }) => length));
  console.log(`Usage: npm run ${command} -- NAME [FLAGS]\n`);
  for (const [each, [, purpose]] of Object.entries(programs))
    console.log(`${each.padEnd(width)}  ${purpose}`);
  console.log(`\n${guide} says more, and the comment at the top of a program has its flags.`);
} else if (Object.hasOwn(programs, name)) {
  const [file, , { words = [], nodeFlags = [], needsPages = false } = {}] = programs[name];
  ensureInstalled();
  ensureBuilt();
  if (needsPages && !buildStalePages()) process.exit(1);
  const all = [...nodeFlags, join(root, `${file}.ts`), ...words, ...flags];
  process.exitCode = spawnSync(process.execPath, all, { stdio: 'inherit' }).status ?? 1;
} else {
  console.error(`There is no ${kind} "${name}". Run "npm run ${command}" for the names.`);
  process.exitCode = 2;
}
