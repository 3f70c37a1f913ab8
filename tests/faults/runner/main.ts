/** `node tests/faults/runner/main.ts PRESET [FLAG...]`. Exits with 0 if all held, 1 after a problem, 3 if a server is missing. */
import { type ParseArgsConfig, parseArgs } from 'node:util';
import { findServer, type Program } from '../../support/harness/index.ts';
import type { Flags, Preset } from './preset.ts';

const PRESETS: Record<string, () => Promise<Preset>> = {
  kill9: async () => (await import('./presets/kill9.ts')).kill9,
  chaos: async () => (await import('./presets/chaos.ts')).chaos,
  damage: async () => (await import('./presets/damage.ts')).damage,
  soak: async () => (await import('./presets/soak.ts')).soak,
  'backup:chaos': async () => (await import('./presets/backup.ts')).backup,
  'client:chaos': async () => (await import('./presets/client.ts')).client,
  'proxy:chaos': async () => (await import('./presets/proxy.ts')).proxy,
};

// Exit handlers end the members and remove the network namespaces.
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => process.exit(1));

function parseFlags(args: string[], defaults: Flags): Flags {
  const options: ParseArgsConfig['options'] = {};
  for (const [flag, value] of Object.entries(defaults))
    options[flag] = {
      type: typeof value === 'boolean' ? 'boolean' : 'string',
      multiple: Array.isArray(value),
    };
  const given: Flags = {};
  for (const [flag, value] of Object.entries(parseArgs({ args, options }).values)) {
    given[flag] = typeof defaults[flag] === 'number' ? Number(value) : (value as Flags[string]);
    if (Number.isNaN(given[flag])) throw new Error(`--${flag} takes a number`);
  }
  return given;
}

function wordsOf(flags: Flags): string[] {
  return Object.entries(flags)
    .flatMap(([flag, value]) =>
      [value].flat().map((each) => (each === true ? `--${flag}` : `--${flag}=${each}`)),
    )
    .map((word) => (word.includes(' ') ? `'${word}'` : word));
}

const [name = '', ...args] = process.argv.slice(2);
if (!(name in PRESETS)) throw new Error(`the presets are ${Object.keys(PRESETS).join(', ')}`);
const { defaults, run, series } = await PRESETS[name]!();
const given = parseFlags(args, { ...defaults, seed: 0 });
const flags: Flags = { ...defaults, seed: Math.floor(Math.random() * 1e6), ...given };
const program = (flags['etcd'] === true ? 'etcd' : (flags['program'] ?? 'quoin')) as Program;
if (findServer(program) === undefined) {
  console.error(`there is no ${program} server`);
  process.exit(3);
}
const log = flags['quiet'] === false || flags['verbose'] === true ? console.log : () => {};
const count = series === undefined ? 1 : Number(flags[series.countFlag]);
const began = performance.now();
let [runs, failures] = [0, 0];

async function work(): Promise<void> {
  while (runs < count && !series?.isOver?.(flags, failures)) {
    const seed = Number(flags['seed']) + runs++;
    const { problems, report } = await run(flags, seed, log).catch((error: Error) => ({
      problems: [`${error.stack}`],
      report: [],
    }));
    for (const line of report) console.log(`seed ${seed}: ${line}`);
    if (problems.length === 0) continue;
    failures++;
    for (const problem of problems) console.log(`FAULT ${problem}`);
    const replay = wordsOf({ ...given, seed, ...(series && { [series.countFlag]: 1 }) });
    console.log(`replay: npm run test:long -- ${name} ${replay.join(' ')}`);
  }
}

console.log(`${name} with ${program}, seed ${flags['seed']}`);
await Promise.all(Array.from({ length: Number(flags['parallel'] ?? 1) }, work));
series?.printSummary?.();
console.log(`${failures} of ${runs} runs failed; ${((performance.now() - began) / 1000).toFixed(0)} s`);
process.exit(failures === 0 ? 0 : 1);
