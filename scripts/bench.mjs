// npm run bench: lists the benchmarks. npm run bench -- NAME FLAGS...: runs one of them.
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from './prepare.mjs';

const read = (path) => readFileSync(join(root, path), 'utf8');
const { scripts } = JSON.parse(read('package.json'));
const names = Object.keys(scripts).flatMap((script) => /^bench:(.+)/.exec(script)?.[1] ?? []);
const [wanted, ...flags] = process.argv.slice(2);

/** The first sentence of the comment at the top of the benchmark's source, without the command that may precede it. */
function purposeOf(name) {
  const source = read(`${/dist\/(\S+)\.js/.exec(scripts[`bench:${name}`])[1]}.ts`);
  const comment = source.slice(0, source.indexOf('*/')).replace(/\s*\/?\*+\s*/g, ' ');
  const sentence = /^\s*(?:`[^`]*`: )?(.*?\.)\s/.exec(comment)[1].replaceAll('`', '');
  return sentence.startsWith('quoin') ? sentence : sentence[0].toUpperCase() + sentence.slice(1);
}

if (wanted === undefined || wanted === '--help') {
  const width = Math.max(...names.map((name) => name.length));
  console.log('Usage: npm run bench -- NAME [FLAGS]\n');
  for (const name of names.sort()) console.log(`${name.padEnd(width)}  ${purposeOf(name)}`);
  console.log('\nbench/README.md has the figures, and the programs that each benchmark needs.');
} else if (names.includes(wanted)) {
  const words = ['run', '--silent', `bench:${wanted}`, '--', ...flags];
  const { status, error } = spawnSync('npm', words, { cwd: root, stdio: 'inherit' });
  if (error !== undefined) throw error;
  process.exitCode = status ?? 1;
} else {
  console.error(`There is no benchmark "${wanted}". Run "npm run bench" for the names.`);
  process.exitCode = 2;
}
