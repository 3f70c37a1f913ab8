/** The operations of three members, which all lose power at the same instant. */
import assert from 'node:assert/strict';
import type { Program } from '../../../support/harness/programs.ts';
import type { Site } from '../site.ts';
import type { Operation, Operations } from './operation.ts';
import { damageDatabase, damageLog, rollLog, seed, seedAndDamage, starting, write } from './steps.ts';

const ALL = { members: [0, 1, 2] };

async function catchUp(site: Site, program?: Program): Promise<void> {
  await site.start({ members: [1, 2], program });
  site.beginCuts();
  await site.start();
  await write(site, 2);
  assert(
    site.log.some((line) =>
      /^m0 (info applied snapshot|warn automatic action.*(snapshot|leader|peer))/.test(line),
    ),
    'the member has received no snapshot',
  );
}

const snapshotFrom = (program?: Program): Operation => ({
  cluster: 'first',
  hasShortLog: true,
  needsEtcd: program === 'etcd',
  async prepare(site) {
    await seed(site, { members: [1, 2], program }, {});
    await site.stop('SIGTERM', [0]);
    await site.client.addUser('bob');
    await write(site, 30);
    await site.stop();
  },
  act: (site) => catchUp(site, program),
  // Without the third member, there is no majority unless member 0 recovers.
  recover: (site) => site.restart({}, { members: [1], program }),
});

const REPAIR: Operation = {
  cluster: 'first',
  hasShortLog: true,
  isDamaged: true,
  act: catchUp,
  recover: (site) => site.restart(ALL),
};

export const CLUSTER_OPERATIONS: Operations = {
  'cluster-start': { cluster: 'all', ...starting(() => ALL) },
  'cluster-writes': {
    cluster: 'all',
    hasShortLog: true,
    async act(site) {
      await site.start(ALL);
      site.beginCuts();
      await seed(site, { members: [] });
    },
    // Any two members must have every write.
    recover: (site) => site.restart({ members: ALL.members.toSpliced(site.random.below(3), 1) }),
  },
  snapshot: snapshotFrom(),
  'snapshot-of-etcd': snapshotFrom('etcd'),
  'repair-database': {
    ...REPAIR,
    async prepare(site) {
      await seed(site, ALL);
      // With its whole log, the member would not need its peers.
      await rollLog(site);
      await site.stop();
      damageDatabase(site);
    },
  },
  'repair-log': { ...REPAIR, prepare: seedAndDamage(damageLog, ALL) },
};
