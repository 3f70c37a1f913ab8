/** `npm run test:long -- chaos`: every fault of members, and with `--partitions` of their links. */
import assert from 'node:assert/strict';
import type { Program } from '../../../support/harness/index.ts';
import { FaultCluster, shortLog } from '../cluster.ts';
import { memberFaults, partitionFaults, type Scene } from '../faults.ts';
import { Load } from '../load.ts';
import { preset } from '../preset.ts';
import { checkMembers, runFaults } from '../runner.ts';

const ELECTION_TIMEOUT_MS = 1000;
/** A median of fewer failovers means nothing. */
const FAILOVERS_MIN = 3;

/** In the median, a write must succeed within two election time-outs after the leader was killed. */
export function checkFailovers(failoverMs: readonly number[]): string {
  const median = [...failoverMs].sort((a, b) => a - b)[failoverMs.length >> 1];
  if (median === undefined) return 'no leader was killed';
  const line = `${failoverMs.length} failovers: median ${median} ms, worst ${Math.max(...failoverMs)} ms`;
  assert.ok(failoverMs.length < FAILOVERS_MIN || median <= 2 * ELECTION_TIMEOUT_MS, `too slow: ${line}`);
  return line;
}

export const chaos = preset({
  defaults: {
    rounds: 30,
    size: 3,
    program: 'quoin',
    'quoin-members': 0,
    guests: 0,
    'peer-tls': false,
    partitions: false,
    'round-trips-ms': '',
    clients: 16,
    'think-ms': 40,
    only: '',
    flag: [] as string[],
    quiet: false,
  },
  async run(flags, seed, log) {
    const program = flags.program as Program;
    const cluster = await FaultCluster.launch(
      program,
      flags.size,
      flags.flag.length > 0 ? flags.flag : shortLog(program),
      {
        quoinMembers: flags['quoin-members'] || flags.guests,
        peerTls: flags['peer-tls'],
        partitions: flags.partitions,
        roundTripsMs: flags['round-trips-ms'].split(',').filter(Boolean).map(Number),
      },
    );
    const load = new Load({
      seed,
      program,
      members: () => cluster.members,
      clients: flags.clients,
      thinkMsMax: flags['think-ms'],
      watchers: 6,
      compaction: { everyMs: 2500, keeps: 2000 },
    });
    const scene: Scene = { cluster, load, prng: load.prng, failoverMs: [] };
    const all = Object.entries({
      ...memberFaults(scene),
      ...(flags.partitions ? partitionFaults(scene) : {}),
    });
    // The leader is killed twice as often, for the median.
    const faults = [...all, ...all.filter(([name]) => name === 'kill the leader')];
    return runFaults({
      load,
      log,
      rounds: flags.rounds,
      faults: faults.filter(([name]) => flags.only.split(',').some((word) => name.includes(word))),
      calmMs: [200, 1200],
      afterRound: () => checkMembers(load).then(() => cluster.checkLogs()),
      afterVerdict: async () => checkFailovers(scene.failoverMs),
    }).finally(() => cluster.close());
  },
});
