/**
 * One table of real etcd and Quoin. Its parts are other benchmarks, and each is saved as soon as it ends.
 *
 * usage: npm run bench -- summary --out FOLDER [--etcd PATH] [--only PART,...] [--report] [-- FLAGS OF THE PARTS]
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { tempDir } from '../tests/support/harness/index.ts';
import { describeMachine, machineTicks, stolenPercent } from './process-usage.ts';
import { findProgram } from './steady/programs.ts';
import { PARTS, type Part } from './summary/parts.ts';
import { formatSummary, type Saved, samplesOf } from './summary/table.ts';

const { values: flags, positionals: extraFlags } = parseArgs({
  allowPositionals: true,
  options: {
    out: { type: 'string' },
    etcd: { type: 'string' },
    only: { type: 'string' },
    report: { type: 'boolean', default: false },
  },
});

const fileOf = (folder: string, { name }: Part): string => join(folder, `${name}.json`);

function partOf(name: string): Part {
  const part = PARTS.find((each) => each.name === name);
  if (part === undefined)
    throw new Error(`--only ${name}: want ${PARTS.map((each) => each.name).join(', ')}`);
  return part;
}

/** Returns whether it succeeded. A process group and a temporary folder keep an interrupted one from leaving members or data. */
async function run(program: string, args: readonly string[]): Promise<boolean> {
  const path = fileURLToPath(new URL(`${program}.ts`, import.meta.url));
  const env = { ...process.env, TMPDIR: tempDir('summary') };
  const child = spawn(process.execPath, [path, ...args], { detached: true, env, stdio: ['ignore', 2, 2] });
  const killGroup = (): void => {
    try {
      process.kill(-child.pid!, 'SIGKILL');
    } catch {
      // All of them have ended.
    }
  };
  process.prependListener('exit', killGroup);
  const [code] = await once(child, 'exit');
  process.off('exit', killGroup);
  killGroup();
  return code === 0;
}

async function measurePart(part: Part, folder: string, etcd: string): Promise<void> {
  const builds = ['etcd', 'quoin'].map((name) => findProgram(name, etcd).build);
  const setup = [...builds, describeMachine()].join('; ');
  const raw = join(folder, `${part.name}.raw`);
  rmSync(raw, { recursive: true, force: true });
  const before = machineTicks();
  const args = [...part.flags, ...extraFlags, '--etcd', etcd, part.output.flag, raw];
  const hasPassed = await run(part.program, args);
  if (!existsSync(raw)) throw new Error('it has written no figures');
  const { samples, notes = [] } = part.output.read(raw);
  for (const [, , key] of part.rows) samplesOf(samples, key);
  if (extraFlags.length > 0) notes.push(`measured with \`${extraFlags.join(' ')}\``);
  // Complete figures are kept even so. Otherwise only good runs would reach the table.
  if (!hasPassed) {
    notes.push('the benchmark reported a failure or a missed limit');
    process.exitCode = 1;
  }
  const saved: Saved = { setup, stolenPercent: stolenPercent(before, machineTicks()), notes, samples };
  const file = fileOf(folder, part);
  writeFileSync(`${file}.part`, `${JSON.stringify(saved, undefined, 2)}\n`);
  renameSync(`${file}.part`, file);
}

async function measure(folder: string): Promise<void> {
  const parts = flags.only?.split(',').map(partOf) ?? PARTS;
  const etcd = findProgram('etcd', flags.etcd).path;
  mkdirSync(folder, { recursive: true });
  for (const part of parts) {
    const isSaved = existsSync(fileOf(folder, part));
    const obstacle = isSaved ? undefined : part.obstacle?.();
    const skipped = isSaved ? 'already saved' : obstacle && `its rows are skipped, because ${obstacle}`;
    console.error(`== ${part.name}: ${skipped ?? 'measuring'}`);
    if (skipped !== undefined) continue;
    const beganMs = performance.now();
    try {
      await measurePart(part, folder, etcd);
      console.error(`== ${part.name}: saved after ${Math.round((performance.now() - beganMs) / 1000)} s`);
    } catch (error) {
      console.error(`== ${part.name}: FAILED: ${(error as Error).message}`);
      process.exitCode = 1;
    }
  }
}

function report(folder: string): void {
  const saved = new Map<string, Saved>();
  const obstacles = new Map<string, string>();
  for (const part of PARTS) {
    const file = fileOf(folder, part);
    if (existsSync(file)) saved.set(part.name, JSON.parse(readFileSync(file, 'utf8')));
    else {
      const obstacle = part.obstacle?.();
      if (obstacle !== undefined) obstacles.set(part.name, obstacle);
    }
  }
  if (saved.size === 0) throw new Error(`${folder} has no saved parts`);
  console.log(formatSummary(PARTS, saved, obstacles));
}

for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => process.exit(1));
try {
  if (flags.out === undefined) throw new Error('give --out FOLDER');
  if (!flags.report) await measure(flags.out);
  report(flags.out);
} catch (error) {
  console.error(`summary: ${error instanceof Error ? error.message : String(error)}`);
  process.exitCode = 1;
}
