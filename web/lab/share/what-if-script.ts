/** The script in which a cluster loses one member and is then written to. */
import { LabRun, type LabScript, type LabView, labScript } from '../../../src/simulation/lab/index.ts';

const SEED = 1;
/** Lets every member hear of a new leader. */
const SETTLE_MS = 200;

const leaderOf = (view: LabView): number | undefined =>
  view.members.find(({ state, role }) => state === 'up' && role === 'leader')?.id;

async function runUntilLed(run: LabRun): Promise<void> {
  await run.runUntil({ pauseWhen: (view) => leaderOf(view) !== undefined });
  await run.runUntil({ ms: run.timeMs + SETTLE_MS });
}

/** Who leads and when depends on the size, so the script is recorded from a rehearsal. */
export async function whatIfScript(
  size: number,
  role: 'leader' | 'follower',
): Promise<{ script: LabScript; startMs: number }> {
  const run = await LabRun.create(labScript(SEED, size));
  await runUntilLed(run);
  const startMs = run.timeMs;
  const leader = leaderOf(run.view()) ?? 1;
  const follower = (leader % size) + 1;
  await run.runUntil({ ms: startMs + SETTLE_MS });
  await run.act({ kind: 'crash', member: role === 'leader' ? leader : follower, losesUnsynced: false });
  await runUntilLed(run);
  await run.act({ kind: 'put', via: (follower % size) + 1, key: 'x', value: '1' });
  return { script: run.script(), startMs };
}
