// npm run bench: lists the benchmarks from the table in bench/README.md. npm run bench -- NAME FLAGS...: runs one of them.
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from './prepare.mjs';

const ROW = /^\| `npm run bench:([\w-]+)` \| ([^|]+) \|([^|]*)\|$/gm;

const rows = readFileSync(join(root, 'bench/README.md'), 'utf8').matchAll(ROW);
const benchmarks = Array.from(rows, ([, name, measures, needs]) => ({ name, measures, needs: needs.trim() }));
const [wanted, ...flags] = process.argv.slice(2);

if (wanted === undefined || wanted === '--help') {
  const width = Math.max(...benchmarks.map(({ name }) => name.length));
  console.log('Usage: npm run bench -- NAME [FLAGS]\n');
  for (const { name, measures, needs } of benchmarks)
    console.log(`${name.padEnd(width)}  ${measures}${needs && ` Needs ${needs}.`}`.replaceAll('`', ''));
} else if (benchmarks.some(({ name }) => name === wanted)) {
  const words = ['run', '--silent', `bench:${wanted}`, '--', ...flags];
  const { status, error } = spawnSync('npm', words, { cwd: root, stdio: 'inherit' });
  if (error !== undefined) throw error;
  process.exitCode = status ?? 1;
} else {
  console.error(`There is no benchmark "${wanted}". Run "npm run bench" for the names.`);
  process.exitCode = 2;
}
