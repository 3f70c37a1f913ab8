/** Snapshot files, archives, restores and standbys. */
import assert from 'node:assert/strict';
import { existsSync, readdirSync } from 'node:fs';
import { eventually } from '../../../support/harness/wait.ts';
import { quoinctl, quoinutl } from '../programs.ts';
import { clientUrl, type Site, type Start } from '../site.ts';
import type { Operation, Operations } from './operation.ts';
import { compareRestored, finishing, load, seed, servesOrRefuses, starting, write } from './steps.ts';

const backupFlags = (archive: string): string[] => [`--backup-url=${archive}`, '--backup-interval=100ms'];

// The source is a cluster of its own. No cut affects it, its snapshot or its archive.
const sourceDir = (site: Site): string => `${site.machine.scratch}/source`;
const sourceFile = (site: Site): string => `${site.machine.scratch}/saved.db`;
const sourceArchive = (site: Site): string => `${site.machine.scratch}/archive`;
const source = (site: Site, flags: string[] = []): Start => ({
  members: [1],
  dataDir: sourceDir(site),
  flags,
});

const save = (path: string): Promise<string> =>
  quoinctl('snapshot', 'save', path, `--endpoints=${clientUrl(1)}`, '--dial-timeout=60s');

async function awaitBackup(site: Site, archive: string): Promise<void> {
  const end = new RegExp(`to revision ${site.client.history.latest.revision}\\b`);
  await eventually(async () => assert.match(await quoinutl('backup', 'list', `--from=${archive}`), end));
}

async function prepareFile(site: Site): Promise<void> {
  await seed(site, source(site));
  // More records than a restore commits at once.
  await load(site, 'many', 2500, 8);
  await site.client.delete('many');
  await save(sourceFile(site));
}

async function prepareArchive(site: Site): Promise<void> {
  await seed(site, source(site, backupFlags(sourceArchive(site))));
  await awaitBackup(site, sourceArchive(site));
}

/** A snapshot file that has its name is whole. If it has none yet, the command can be run again. */
function writingFile(command: (site: Site, path: string) => Promise<unknown>): Operation {
  const pathOf = (site: Site): string => `${site.machine.disks[0]}/saved.db`;
  const act = finishing((site) => command(site, pathOf(site)));
  return {
    prepare: (site) => seed(site, source(site)),
    act,
    async recover(site) {
      if (!site.client.history.isFinished && !existsSync(pathOf(site))) await act(site);
      await site.stop();
      await compareRestored(site, 'snapshot', 'restore', pathOf(site), '--bump-revision=0');
    },
  };
}

/** Before a restore has left more than empty folders and locks, a member rightly starts as a new one. */
const hasBegun = ({ dataDir }: Site): boolean =>
  existsSync(dataDir) &&
  readdirSync(dataDir, { recursive: true }).some((name) => !/(^|\/)(member|wal|lock)$/.test(`${name}`));

/** An interrupted restore is whole, or is refused and can be run again. */
function restoring(command: (site: Site) => string[]): Operation {
  const act = finishing((site) => quoinutl(...command(site), ...site.identityFlags(), ...site.folderFlags));
  return {
    act,
    async recover(site) {
      if (!site.client.history.isFinished) {
        if (hasBegun(site) && (await servesOrRefuses(site))) return;
        await act(site);
      }
      await site.restart();
    },
  };
}

const ownArchive = (site: Site): string => `${site.machine.disks[1]}/archive`;
const prune = (site: Site, mode = '--yes'): Promise<string> =>
  quoinutl('backup', 'prune', `--from=${ownArchive(site)}`, '--ended-before=0s ago', mode);
const standby = (site: Site): Start => ({ flags: ['--standby', `--restore-from=${sourceArchive(site)}`] });

async function awaitStandby({ client }: Site): Promise<void> {
  const get = ['get', 'none', '--consistency=s', '--write-out=json', `--endpoints=${clientUrl(0)}`];
  await eventually(
    async () => JSON.parse(await quoinctl(...get)).header.revision >= client.history.latest.revision,
  );
}

/** The command fails while the standby is loading, and if a request from before the cut has already promoted it. */
async function promote(site: Site): Promise<void> {
  const member = site.members.get(0)!;
  const command = finishing(() => quoinutl('standby', 'promote', '--yes', `--data-dir=${site.dataDir}`));
  await eventually(async () => member.status !== 'standby' || command(site));
  await eventually(() => member.status !== 'standby');
  if (member.status instanceof Error) throw member.status;
}

/** Only a member shows its leases and users, so each recovery ends with a promotion. */
async function recoverStandby(site: Site): Promise<void> {
  await site.start(standby(site));
  if (site.client.history.isFinished)
    assert.equal(site.members.get(0)!.status, 'serving', 'the promotion is lost');
  await promote(site);
  await site.compare();
}

export const BACKUP_OPERATIONS: Operations = {
  'snapshot-save': writingFile((site, path) => site.start(source(site)).then(() => save(path))),
  export: writingFile((site, path) => quoinutl('export', path, `--data-dir=${sourceDir(site)}`)),
  salvage: writingFile((site, path) => quoinutl('salvage', path, `--data-dir=${sourceDir(site)}`)),
  'archive-to-file': {
    ...writingFile((site, path) => quoinutl('restore', `--from=${sourceArchive(site)}`, `--output=${path}`)),
    prepare: prepareArchive,
  },
  'snapshot-restore': {
    raisesRevision: true,
    prepare: prepareFile,
    ...restoring((site) => ['snapshot', 'restore', sourceFile(site)]),
  },
  'archive-restore': {
    raisesRevision: true,
    prepare: prepareArchive,
    ...restoring((site) => ['restore', `--from=${sourceArchive(site)}`]),
  },
  'start-from-snapshot': {
    raisesRevision: true,
    prepare: prepareFile,
    ...starting((site) => ({ flags: [`--restore-from=${sourceFile(site)}`] })),
  },
  'start-from-archive': {
    raisesRevision: true,
    prepare: prepareArchive,
    ...starting((site) => ({ flags: [`--restore-from=${sourceArchive(site)}`] })),
  },
  backup: {
    disks: 2,
    prepare: seed,
    async act(site) {
      await site.start({ flags: backupFlags(ownArchive(site)) });
      for (let i = 0; i < 3; i++) await write(site, 2).then(() => awaitBackup(site, ownArchive(site)));
    },
    // The backup must continue by itself, and hold everything.
    async recover(site) {
      await site.restart({ flags: backupFlags(ownArchive(site)) });
      await write(site, 1);
      await awaitBackup(site, ownArchive(site));
      await site.stop();
      await compareRestored(site, 'restore', `--from=${ownArchive(site)}`);
    },
  },
  'backup-prune': {
    disks: 2,
    raisesRevision: true,
    async prepare(site) {
      const flags = backupFlags(ownArchive(site));
      await seed(site, source(site, flags));
      await awaitBackup(site, ownArchive(site));
      await site.stop();
      await site.restart({ flags: [...flags, `--restore-from=${ownArchive(site)}`] });
      // The old timeline ends once the new one has outlived it for some time.
      await eventually(
        async () => {
          await write(site, 1);
          assert.match(await prune(site, '--dry-run'), /would be deleted/);
        },
        { timeoutMs: 240_000, pollMs: 3000 },
      );
      await awaitBackup(site, ownArchive(site));
    },
    act: async (site) => assert.match(await prune(site), /Deleted/),
    async recover(site) {
      await prune(site);
      await compareRestored(site, 'restore', `--from=${ownArchive(site)}`);
    },
  },
  standby: {
    raisesRevision: true,
    followsSource: true,
    prepare: prepareArchive,
    async act(site) {
      await site.start(source(site, backupFlags(sourceArchive(site))), standby(site));
      for (let lease = 2; lease < 5; lease++) {
        await site.client.grant(lease);
        await write(site, 4);
        await awaitStandby(site);
      }
      await site.stop();
    },
    recover: recoverStandby,
  },
  'standby-promote': {
    raisesRevision: true,
    prepare: prepareArchive,
    async act(site) {
      await site.start(standby(site));
      await awaitStandby(site);
      site.beginCuts();
      await promote(site);
      await site.compare();
      await write(site, 2);
    },
    recover: recoverStandby,
  },
};
