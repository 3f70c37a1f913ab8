/** `npm run test:long -- kill9`: one member is killed under full load, and after each restart its stored history is read again. */
import assert from 'node:assert/strict';
import { Status } from '../../../../src/rpc/transport/index.ts';
import { RangeRequest } from '../../../../src/rpc/wire/index.ts';
import { eventually, MemberProcess, type Program, removeDir, sleep } from '../../../support/harness/index.ts';
import { killWhileStarting } from '../faults.ts';
import { Load } from '../load.ts';
import { preset } from '../preset.ts';
import { checkMembers, runFaults } from '../runner.ts';
import { checkLogs } from '../verdict.ts';

const BAD_LOG = /"level":"(error|dpanic|panic|fatal)"|^panic:|AssertionError|unhandled|uncaught/i;

/** The load pauses while the member is down, so each client has at most one request with an unknown outcome per round. */
async function crash(member: MemberProcess, load: Load, loadMsMax: number, checked: number): Promise<string> {
  const { prng } = load;
  const puts = load.puts.length;
  load.resume();
  const loadMs = prng.between(5, loadMsMax);
  const compaction = prng.chance(0.25) && sleep(prng.below(loadMs)).then(() => load.compact(checked));
  await sleep(loadMs);
  // On a slow machine the round would otherwise have no acknowledged write to lose.
  await eventually(() => load.puts.length > puts || !member.isRunning);
  assert.ok(member.isRunning, `the member has ended by itself:\n${member.log.slice(-2000)}`);
  await Promise.all([member.kill9(), load.pause(), compaction]);
  if (prng.chance(0.25)) await killWhileStarting(member, prng.below(250));
  else await member.start();
  return `after ${loadMs} ms, start in ${member.readyMs.toFixed(0)} ms`;
}

async function checkRestart(member: MemberProcess, load: Load): Promise<void> {
  checkLogs([member], BAD_LOG);
  const unexpected = [...load.errors.keys()].filter((error) => !error.startsWith(`${Status.UNAVAILABLE} `));
  assert.deepEqual(unexpected, [], 'a crash explains only the status Unavailable');
  await checkMembers(load);
  const { compactedFloor } = load.session;
  if (compactedFloor <= 1) return;
  const range = RangeRequest.create({ key: load.generator.key(), revision: compactedFloor - 1 });
  const outcome = await load.send(member.endpoint, { kind: 'range', range });
  assert.ok(
    outcome.kind === 'refused' && outcome.code === Status.OUT_OF_RANGE,
    `the compaction to ${compactedFloor} is undone`,
  );
}

export const kill9 = preset({
  defaults: {
    rounds: 100,
    program: 'quoin',
    writers: 16,
    'load-ms': 400,
    'value-bytes': 4000,
    flag: [] as string[],
    quiet: false,
  },
  async run(flags, seed, log) {
    const program = flags.program as Program;
    const member = await MemberProcess.launch(program, { flags: flags.flag });
    const load = new Load({
      seed,
      program,
      members: () => [member],
      clients: flags.writers,
      connections: 2,
      thinkMsMax: 0,
      valueBytesMax: flags['value-bytes'],
      timeoutMs: 20_000,
    });
    let checked = 1;
    try {
      checkLogs([member], BAD_LOG);
      return await runFaults({
        load,
        log,
        rounds: flags.rounds,
        faults: [['kill', () => crash(member, load, flags['load-ms'], checked)]],
        async afterRound() {
          await checkRestart(member, load);
          [, checked] = await Promise.all([load.reread(checked + 1), load.catchUp()]);
        },
        afterLoad: () => load.reread(Math.max(2, load.session.compactedCeiling + 1)),
      });
    } finally {
      await member.kill9();
      removeDir(member.dataDir);
    }
  },
});
