/** What several operations share. */
import assert from 'node:assert/strict';
import { closeSync, openSync, readdirSync, readFileSync, rmSync, statSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '../../../support/harness/wait.ts';
import { quoinutl } from '../programs.ts';
import type { Site, Start } from '../site.ts';
import type { Operation } from './operation.ts';

const LAST_SEEDED = 'last of the seed';

/** By default the values range from a part of a sector to several pages. */
export async function write(
  { client, random }: Site,
  count: number,
  sizes = [30, 700, 5000, 20_000],
): Promise<void> {
  for (let i = 0; i < count; i++)
    await client.put([`key${random.below(4)}`], sizes[i % sizes.length]! + random.below(512));
}

export function load({ client }: Site, prefix: string, count: number, bytes: number): Promise<void> {
  return client.put(
    Array.from({ length: count }, (_, n) => `${prefix}/${n}`),
    bytes,
  );
}

/** Starts members, and gives them keys, a lease and a user. */
export async function seed(site: Site, ...starts: Start[]): Promise<void> {
  await site.start(...starts);
  await site.client.grant(1);
  await site.client.put(['leased'], 10, { lease: 1 });
  await site.client.addUser('alice');
  await load(site, 'small', 100, 50);
  await write(site, 8);
  await site.client.put(['last'], 200, { text: LAST_SEEDED });
  await write(site, 2);
}

export const compact = ({ client }: Site): Promise<unknown> =>
  client.call('kv/compaction', { revision: client.history.latest.revision, physical: true });

/** Writes until a member with a short log has dropped its first segment. */
export async function rollLog(site: Site): Promise<void> {
  const [first] = readdirSync(site.walDir).sort();
  for (let i = 0; i < 5; i++) await site.client.put(['large'], 900_000);
  await site.client.delete('large');
  await compact(site);
  await eventually(() => write(site, 4).then(() => !readdirSync(site.walDir).includes(first!)));
}

/** Leaves free space in the database. */
export async function seedWithGaps(site: Site): Promise<void> {
  await seed(site);
  for (let i = 0; i < 2; i++) await load(site, 'gap', 100, 9000);
  await site.stop();
  await site.start();
  await site.client.delete('gap');
  await compact(site);
}

/** A defragmentation does nothing if there is too little to gain. */
export async function replacingDatabase(site: Site, work: () => Promise<unknown>): Promise<void> {
  const inode = (): number => statSync(`${site.dataDir}/member/snap/db`).ino;
  const before = inode();
  await work();
  assert.notEqual(inode(), before, 'the database was not replaced');
}

/** The cuts hit a start, and the first writes. */
export const starting = (startOf: (site: Site) => Start = () => ({})): Operation => ({
  async act(site) {
    await site.restart(startOf(site));
    await write(site, 2);
  },
  recover: (site) => site.restart(startOf(site)),
});

/** The cuts hit a member that has data, while it works and while it stops. */
export const running = (work: (site: Site) => Promise<unknown>): Operation => ({
  prepare: seed,
  async act(site) {
    await site.start();
    site.beginCuts();
    await work(site);
    await site.stop();
  },
});

/** The cuts hit a command. The last one falls just after it has reported success. */
export const finishing =
  (command: (site: Site) => Promise<unknown>) =>
  async (site: Site): Promise<void> => {
    await command(site);
    site.client.history.finish();
  };

/** Returns false if the member refuses to start. If it starts, it must have the data. */
export async function servesOrRefuses(site: Site): Promise<boolean> {
  try {
    await site.start();
  } catch (error) {
    if (site.members.get(0)?.status !== error) throw error;
    await site.stop();
    site.log.length = 0;
    return false;
  }
  await site.compare();
  return true;
}

/** Runs a restore where no cut affects it, and compares the result. */
export async function compareRestored(site: Site, ...command: string[]): Promise<void> {
  const dataDir = `${site.machine.scratch}/restored`;
  rmSync(dataDir, { recursive: true, force: true });
  await quoinutl(...command, ...site.identityFlags(), `--data-dir=${dataDir}`);
  await site.start({ dataDir });
  // A restore may raise the revision, which is no part of the original's history.
  site.client.history.cutAt(Number.MAX_VALUE).observe(await site.client.read(), true);
  await site.stop();
}

function damage(path: string, offset: number): void {
  const file = openSync(path, 'r+');
  writeSync(file, 'damage'.repeat(10), offset);
  closeSync(file);
}

export const damageDatabase = (site: Site): void => damage(`${site.dataDir}/member/snap/db`, 0);

export function damageLog({ walDir }: Site): void {
  const path = join(walDir, readdirSync(walDir).sort()[0]!);
  damage(path, readFileSync(path).indexOf(LAST_SEEDED));
}

export const seedAndDamage =
  (spoil: (site: Site) => void, start: Start = {}) =>
  async (site: Site): Promise<void> => {
    await seed(site, start);
    await site.compare();
    await site.stop();
    spoil(site);
  };
