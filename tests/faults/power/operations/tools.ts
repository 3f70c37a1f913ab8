/** The commands of `quoinutl` that change a stopped member. */
import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { quoinutl } from '../programs.ts';
import type { Site } from '../site.ts';
import type { Operations } from './operation.ts';
import {
  damageLog,
  finishing,
  replacingDatabase,
  seed,
  seedAndDamage,
  seedWithGaps,
  servesOrRefuses,
} from './steps.ts';

const onMember = (site: Site, ...args: string[]): Promise<string> => quoinutl(...args, ...site.folderFlags);
const truncateLog = finishing((site) => onMember(site, 'truncate-log'));
const handBack = finishing((site) => onMember(site, 'export-data-dir', '--in-place'));
const exported = (site: Site): string => `${site.machine.disks[1]}/etcd`;
const exportDataDir = finishing((site) => onMember(site, 'export-data-dir', exported(site)));
const setAside = (site: Site): Promise<string> => onMember(site, 'copies', 'set-aside');

async function findCopy(site: Site): Promise<string | undefined> {
  return /\b\d+-[0-9a-f]{8}\b/.exec(await onMember(site, 'copies', 'list'))?.[0];
}

async function changeCopy(site: Site, command: 'restore' | 'delete'): Promise<void> {
  const name = await findCopy(site);
  assert(name !== undefined, 'there is no copy');
  await onMember(site, 'copies', command, name);
}

export const TOOL_OPERATIONS: Operations = {
  'offline-defrag': {
    hasShortLog: true,
    prepare: seedWithGaps,
    act: (site) => replacingDatabase(site, () => onMember(site, 'defrag')),
  },
  // After a clean stop the database has every write, so this loses none.
  'truncate-log': {
    isDamaged: true,
    prepare: seedAndDamage(damageLog),
    act: truncateLog,
    async recover(site) {
      if (!site.client.history.isFinished) {
        if (await servesOrRefuses(site)) return;
        await truncateLog(site);
      }
      await site.restart();
    },
  },
  'copies-set-aside': {
    prepare: seed,
    act: setAside,
    async recover(site) {
      await setAside(site);
      await changeCopy(site, 'restore');
      await site.restart();
    },
  },
  'copies-restore': {
    async prepare(site) {
      await seed(site);
      await site.stop();
      await setAside(site);
    },
    act: finishing((site) => changeCopy(site, 'restore')),
    async recover(site) {
      // Until the command has made its mark, the member is still without data.
      const hasBegun = ['restoring.tmp', 'restoring', 'snap/db']
        .map((name) => `${site.dataDir}/member/${name}`)
        .some((path) => existsSync(path) && readFileSync(path).some((byte) => byte !== 0));
      if (!site.client.history.isFinished && !hasBegun) await changeCopy(site, 'restore');
      await site.restart();
    },
  },
  'copies-delete': {
    async prepare(site) {
      await seedAndDamage(damageLog)(site);
      await onMember(site, 'truncate-log');
    },
    act: finishing((site) => changeCopy(site, 'delete')),
    async recover(site) {
      if (site.client.history.isFinished) assert.equal(await findCopy(site), undefined, 'the copy is back');
      await site.restart();
    },
  },
  'hand-back': {
    needsEtcd: true,
    prepare: seed,
    act: handBack,
    async recover(site) {
      if (!site.client.history.isFinished) await handBack(site);
      await site.restart({ program: 'etcd' });
    },
  },
  'export-data-dir': {
    needsEtcd: true,
    disks: 2,
    prepare: seed,
    act: exportDataDir,
    async recover(site) {
      // The command refuses to overwrite a result that it has published.
      if (!site.client.history.isFinished)
        await exportDataDir(site).catch((error: Error) => assert.match(error.message, /not empty/));
      await site.restart({ program: 'etcd', dataDir: exported(site) });
    },
  },
};
