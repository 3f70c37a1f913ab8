/**
 * Kills each command that writes files after a chosen call, and runs it on disks that are too small. What it leaves must be
 * whole, absent or refused, and in the last two cases running it again must make it whole.
 */
import assert from 'node:assert/strict';
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import { cpSync, readdirSync, realpathSync, rmSync, statfsSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { Prng } from '../../../src/base/stdx/index.ts';
import { freePort, REPOSITORY_ROOT, tempDir } from '../../support/harness/index.ts';
import { type Command, commandsOf, type Outcome } from './commands.ts';
import { makeSource } from './source.ts';

/** Too little for a lock file, for the first records, for half of the data, and for a second copy of it. */
const FREE_KIB = [0, 84, 300, 800];
const RUN_TIMEOUT_MS = 120_000;

const { values } = parseArgs({
  options: {
    seed: { type: 'string', default: String(randomInt(2 ** 31)) },
    points: { type: 'string', default: '20' },
    only: { type: 'string' },
  },
});
assert.match(`${values.seed} ${values.points}`, /^\d+ \d+$/, '--seed and --points take whole numbers');
console.log(`seed ${values.seed}`);

const root = realpathSync(tempDir('interrupted'));
const canMount = spawnSync('mount', ['-t', 'tmpfs', '-o', 'size=1g', 'tmpfs', root]).status === 0;
if (canMount) process.prependListener('exit', () => spawnSync('umount', ['--lazy', root]));
else console.log('skipped: the full disks, because this user cannot mount a tmpfs');
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(1));
const source = await makeSource();

/** A server has done its work when it is ready, and is killed then. */
async function run({ line: [program, ...args] }: Command, killAt = 0) {
  const hook = new URL('./kill-hook.ts', import.meta.url).href;
  const child = spawn(
    process.execPath,
    ['--import', hook, `${REPOSITORY_ROOT}/bin/${program === 'quoin' ? 'quoin.cjs' : program}`, ...args],
    {
      env: {
        ...process.env,
        NODE_COMPILE_CACHE: `${source.folder}/code`,
        QUOIN_KILL_BELOW: root,
        QUOIN_KILL_AT: String(killAt),
      },
      stdio: ['ignore', 'ignore', 'pipe', 'pipe'],
      timeout: RUN_TIMEOUT_MS,
    },
  );
  let [stderr, calls] = ['', ''];
  const isReady = (): boolean => stderr.includes('ready to serve client requests');
  child.stdio[3]!.on('data', (text) => (calls += text));
  child.stderr!.on('data', (text) => {
    stderr += text;
    if (isReady()) child.kill('SIGKILL');
  });
  const [code, signal] = await once(child, 'close');
  return { hasSucceeded: code === 0 || isReady(), signal, stderr, calls: calls.split('\n').slice(0, -1) };
}

function prepare({ given }: Command): void {
  for (const name of readdirSync(root)) rmSync(`${root}/${name}`, { recursive: true });
  if (given !== undefined) cpSync(`${source.folder}/${given}`, `${root}/data`, { recursive: true });
}

async function complete(command: Command): Promise<string[]> {
  const { hasSucceeded, stderr, calls } = await run(command);
  assert.ok(hasSucceeded, stderr);
  const names = readdirSync(root, { recursive: true, encoding: 'utf8' });
  assert.deepEqual(
    names.filter((name) => /(\.part|restore\.tmp|new-\w+\.tmp)$/.test(name)),
    [],
  );
  assert.equal(await command.judge(), 'whole');
  return calls;
}

async function judgeAndRemedy(command: Command): Promise<Outcome> {
  const outcome = await command.judge();
  if (outcome !== 'whole') await complete(command);
  return outcome;
}

/** Every rename is a point. The kinds of the other calls then take turns, or nearly all points would be reads and writes. */
function pointsOf(calls: readonly string[]): number[] {
  const prng = new Prng(Number(values.seed));
  const turns = new Map<string, number>();
  return calls
    .map((call, at) => ({ kind: call.split(' ')[0]!, point: at + 1, lot: prng.float() }))
    .sort((a, b) => a.lot - b.lot)
    .map(({ kind, point }) => {
      turns.set(kind, kind === 'rename' ? 0 : (turns.get(kind) ?? 0) + 1);
      return { point, turn: turns.get(kind)! };
    })
    .sort((a, b) => a.turn - b.turn)
    .slice(0, Number(values.points))
    .map(({ point }) => point);
}

async function killAt(command: Command, point: number): Promise<string> {
  const { signal, stderr } = await run(command, point);
  assert.equal(signal, 'SIGKILL', `the command ended before the kill\n${stderr}`);
  return judgeAndRemedy(command);
}

async function starve(command: Command, freeKib: number): Promise<string> {
  const resize = (size: string): unknown => execFileSync('mount', ['-o', `remount,size=${size}`, root]);
  const { blocks, bfree, bsize } = statfsSync(root);
  // A size of zero would mean no limit.
  resize(String(Math.max(bsize, (blocks - bfree) * bsize + freeKib * 1024)));
  const { hasSucceeded, stderr } = await run(command).finally(() => resize('1g'));
  if (!hasSucceeded) assert.match(stderr, /no space left|no room/i);
  assert.doesNotMatch(stderr, /^\s+at /m);
  const outcome = await judgeAndRemedy(command);
  if (hasSucceeded) assert.equal(outcome, 'whole');
  return hasSucceeded ? 'had enough space' : 'reported a full disk';
}

async function explore(name: string, command: Command): Promise<void> {
  prepare(command);
  const calls = await complete(command);
  const points = pointsOf(calls);
  const counts = new Map<string, number>();
  const trial = async (label: string, work: () => Promise<string>): Promise<void> => {
    prepare(command);
    const result = await work().catch((error: Error) => {
      console.log(`FAILED: ${name}, ${label}: ${error.message}`);
      console.log(
        `replay: npm run test:long -- interrupted --seed ${values.seed} --points ${values.points} --only '${name}'`,
      );
      process.exitCode = 1;
      return 'FAILED';
    });
    counts.set(result, (counts.get(result) ?? 0) + 1);
  };
  for (const point of points)
    await trial(`killed after call ${point} (${calls[point - 1]})`, () => killAt(command, point));
  for (const freeKib of canMount ? FREE_KIB : [])
    await trial(`${freeKib} KiB free`, () => starve(command, freeKib));
  const results = [...counts].map(([result, count]) => `${count} ${result}`).join(', ');
  console.log(`${name}: killed at ${points.length} of ${calls.length} calls; ${results}`);
}

try {
  const commands = commandsOf(source, root, [await freePort(), await freePort()]);
  for (const name of values.only?.split(',') ?? Object.keys(commands)) {
    assert.ok(name in commands, `--only takes some of: ${Object.keys(commands).join()}`);
    await explore(name, commands[name]!);
  }
} finally {
  await source.member.kill9();
}
