/** The operations of a single member. */
import assert from 'node:assert/strict';
import { linkSync, renameSync, rmSync } from 'node:fs';
import { eventually, sleep } from '../../../support/harness/wait.ts';
import { clientUrl, type Site } from '../site.ts';
import type { Operations } from './operation.ts';
import {
  compact,
  damageDatabase,
  load,
  replacingDatabase,
  rollLog,
  running,
  seed,
  seedAndDamage,
  seedWithGaps,
  starting,
  write,
} from './steps.ts';

/** More keys than one slice deletes. */
async function seedMany(site: Site): Promise<void> {
  await seed(site);
  for (let i = 0; i < 3; i++) await load(site, `many/${i}`, 4000, 8);
}

/** Leaves the database where release 0.5 has it, or with `isLinked` release 0.8. */
const seedOldLayout =
  (isLinked: boolean) =>
  async (site: Site): Promise<void> => {
    await seed(site);
    await site.stop();
    const [old, snap] = [`${site.dataDir}/member/db`, `${site.dataDir}/member/snap`];
    renameSync(`${snap}/db`, old);
    renameSync(`${snap}/db-lock`, `${old}-lock`);
    if (isLinked) linkSync(old, `${snap}/db`);
    else rmSync(snap, { recursive: true });
  };

export const MEMBER_OPERATIONS: Operations = {
  'first-start': starting(),
  'auto-tls': starting(() => ({
    flags: ['--auto-tls', `--listen-client-urls=${clientUrl(0)},https://127.0.0.1:21200`],
  })),
  writes: running((site) => write(site, 24)),
  leases: {
    hasShortLog: true,
    ...running(async ({ client }) => {
      for (let lease = 2; lease < 8; lease++) {
        await client.grant(lease);
        await client.put([`leased${lease}`, 'moving'], 600, { lease });
        await client.revoke(lease - 1);
      }
    }),
  },
  users: {
    hasShortLog: true,
    ...running(async (site) => {
      await site.client.addUser('root');
      await site.client.enableAuth();
      await site.client.addUser('bob');
      await site.client.deleteUser('alice');
      await write(site, 4);
    }),
  },
  'log-roll': {
    hasShortLog: true,
    ...running(rollLog),
  },
  'large-delete': {
    ...running((site) => site.client.delete('many').then(() => write(site, 3))),
    prepare: seedMany,
  },
  compact: {
    ...running((site) =>
      Promise.all([compact(site).then(() => site.client.history.finish()), write(site, 4)]),
    ),
    prepare: (site) => seedMany(site).then(() => site.client.delete('many')),
    async recover(site) {
      await site.restart();
      if (!site.client.history.isFinished) return;
      await assert.rejects(
        site.client.call('kv/range', { key: 'AA==', revision: 2 }),
        /compacted/,
        'the compaction is lost',
      );
    },
  },
  defrag: {
    hasShortLog: true,
    ...running(async (site) => {
      await replacingDatabase(site, () =>
        Promise.all([site.client.call('maintenance/defragment'), write(site, 6)]),
      );
      await write(site, 2);
    }),
    prepare: seedWithGaps,
  },
  'auto-defrag': {
    hasShortLog: true,
    async prepare(site) {
      for (let i = 0; i < 10; i++) await (i === 0 ? seedWithGaps(site) : load(site, `gap/${i}`, 100, 12_000));
    },
    async act(site) {
      await site.start({ flags: ['--autopilot'] });
      await site.client.delete('gap');
      await compact(site);
      const isCopying = (): boolean =>
        site.log.some((line) => line.includes('defragmenting in the background'));
      await replacingDatabase(site, async () => {
        await eventually(() => isCopying() || void site.beginCuts(), { pollMs: 2 });
        await write(site, 6);
        await eventually(() => site.log.some((line) => line.includes('shrank the database')));
      });
      await write(site, 2);
      await site.stop();
    },
  },
  kill: {
    hasShortLog: true,
    prepare: seed,
    async act(site) {
      await site.start({ program: 'quoin' });
      await write(site, 1);
      const writing = write(site, 20, [100_000, 3000]).catch(() => {});
      await sleep(site.random.between(10, 150));
      site.beginCuts();
      await site.stop();
      await writing;
      await site.restart();
      await write(site, 4);
    },
  },
  // Linux keeps the pages of a failed write in its cache, marked clean, so the restart reads a frame that is not on the disk.
  'failed-write': {
    prepare: seed,
    async act(site) {
      await site.start({ program: 'quoin' });
      site.beginCuts();
      site.machine.ask('failOnce', 'unlucky');
      await assert.rejects(site.client.put(['failing'], 10_000, { text: 'unlucky' }));
      await eventually(() => site.members.get(0)!.status instanceof Error);
      await site.stop();
      await site.restart();
      await write(site, 4);
    },
  },
  'move-database': { hasShortLog: true, prepare: seedOldLayout(false), ...starting() },
  'move-linked-database': { hasShortLog: true, prepare: seedOldLayout(true), ...starting() },
  rebuild: { isDamaged: true, prepare: seedAndDamage(damageDatabase), ...starting() },
  'force-new-cluster': { prepare: seed, ...starting(() => ({ flags: ['--force-new-cluster'] })) },
  takeover: {
    needsEtcd: true,
    hasShortLog: true,
    prepare: (site) => seed(site, { program: 'etcd' }),
    ...starting(),
  },
};
