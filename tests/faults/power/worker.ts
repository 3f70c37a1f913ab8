/** Runs the trials that main.ts sends, as the first process of new namespaces. Any error outside a recovery ends it. */
import { execFileSync } from 'node:child_process';
import { Machine } from './machine/machine.ts';
import { type Plan, Trial } from './trial.ts';

// Each run of a tool leaves listeners, since it expects the process to end.
for (const emitter of [process, process.stderr]) emitter.setMaxListeners(0);
process.on('disconnect', () => process.exit());
execFileSync('ip', ['link', 'set', 'lo', 'up']);
const opening = Machine.open(process.argv[2]!);
process.on('message', async (plan: Plan) => {
  await new Trial(await opening, plan, (progress) => process.send!(progress)).run();
});
