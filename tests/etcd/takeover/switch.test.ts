/** The takeover and the way back in place: on every layout, and interrupted at every file operation. */
import assert from 'node:assert/strict';
import * as fs from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { describe, test } from 'node:test';
import { contentsOf, mayNeedTakeover } from '../../../src/host/data-dir/takeover/contents.ts';
import { inspectTakeover } from '../../../src/host/data-dir/takeover/inspect.ts';
import { isQuoinLogFile, namesIn, SWITCH_NAME } from '../../../src/host/data-dir/takeover/layout.ts';
import { memberFolders } from '../../../src/programs/utl/data-dir/folders.ts';
import { StoppedMember } from '../../../src/programs/utl/data-dir/stopped-member.ts';
import { isEtcdLogFile } from '../../../src/store/formats/index.ts';
import { removeDir } from '../../support/harness/index.ts';
import { type FileOperation, observing } from './file-operations.ts';
import { ARRANGEMENTS, type Arrangement, killedCopies, Site } from './layouts.ts';
import { readRecorded, unpack } from './recorded.ts';

const skip = process.platform !== 'linux' && 'file operations are observed through /proc';
const recorded = readRecorded('3.5.30');
const APART = ARRANGEMENTS['a linked snap and --wal-dir'];
/** The layout with the most steps; QUOIN_ALL_LAYOUTS=1 takes a minute longer. */
const KILLED: readonly Arrangement[] =
  process.env['QUOIN_ALL_LAYOUTS'] === '1' ? Object.values(ARRANGEMENTS) : [APART];

function etcdSite(arrangement: Arrangement): Site {
  const site = new Site(arrangement);
  unpack(recorded, site.layout.dataDir);
  site.arrange();
  return site;
}

/** Does what a start of Quoin does first, and checks the state against what etcd itself served from these files. */
async function assertQuoinStarts(site: Site): Promise<void> {
  if (mayNeedTakeover(site.layout)) await site.takeOver();
  const member = await StoppedMember.read(
    await memberFolders(site.layout.dataDir, site.layout.walDir),
    'committed',
  );
  try {
    const { identity, store } = member.machine;
    const head = `cluster ${identity!.clusterId} member ${identity!.memberId} revision ${store.revision} `;
    assert.ok(recorded.state[0]!.startsWith(head), `${head}in ${site.names().join(' ')}`);
    assert.equal(`hash ${hashOf(member)}`, recorded.state[1]);
  } finally {
    await member.close();
  }
  assert.deepEqual(
    site.names().filter((name) => /(new-db|new-log|switch)\.tmp|quoin\.new/.test(name)),
    [],
  );
}

function hashOf({ machine: { store } }: StoppedMember): number {
  const run = store.hashKv(0);
  while (!run.step(10_000));
  return run.hash;
}

/** etcd begins an empty cluster where it finds no `.wal` file, and otherwise runs on its own log unless the switch bars it. */
function assertEtcdIsSafe({ layout }: Site): void {
  const names = namesIn(layout.walDir);
  assert.ok(names.some((name) => name.endsWith('.wal')));
  if (names.includes(SWITCH_NAME) || !names.some(isEtcdLogFile)) return;
  assert.ok(!names.some(isQuoinLogFile) && fs.statSync(join(layout.snapDir, 'db')).size > 0);
}

/** What a start of etcd leaves before it fails. */
function failEtcd({ layout: { snapDir } }: Site): void {
  fs.mkdirSync(snapDir, { recursive: true });
  const boltStart = Buffer.from('edda0ced'.padStart(40, '0'), 'hex');
  if (!fs.existsSync(join(snapDir, 'db'))) fs.writeFileSync(join(snapDir, 'db'), boltStart);
}

const DIRECTIONS = {
  'the takeover': async (arrangement: Arrangement) => {
    const site = etcdSite(arrangement);
    return { site, run: (on: Site) => on.takeOver() };
  },
  'the way back': async (arrangement: Arrangement) => {
    const site = etcdSite(arrangement);
    await site.takeOver();
    failEtcd(site);
    return { site, run: (on: Site) => on.handBack() };
  },
};

describe('there and back, twice', () => {
  for (const [name, arrangement] of Object.entries<Arrangement>(ARRANGEMENTS)) {
    test(name, async () => {
      const site = etcdSite(arrangement);
      const { walDir, snapDir } = site.layout;
      const logDisk = fs.realpathSync(walDir);
      fs.mkdirSync(join(walDir, 'lost+found'));
      const rounds: string[][] = [];
      for (let round = 0; round < 3; round++) {
        await assertQuoinStarts(site);
        assert.ok(namesIn(logDisk).some(isQuoinLogFile) && fs.realpathSync(walDir) === logDisk);
        assert.ok(fs.lstatSync(join(snapDir, 'db')).isFile());
        await site.handBack();
        assert.equal(contentsOf(site.layout), 'etcd');
        rounds.push(site.names());
      }
      assert.deepEqual(rounds[2], rounds[1], 'old files do not pile up');
      assert.ok(fs.existsSync(join(walDir, 'lost+found')));
      assert.deepEqual(
        site.names().filter((path) => basename(path) === 'lock'),
        [],
      );
    });
  }
});

for (const [direction, prepare] of Object.entries(DIRECTIONS)) {
  describe(direction, { skip }, () => {
    test('killed at each file operation, is completed by the next start or export', async () => {
      for (const arrangement of KILLED) {
        const { site, run } = await prepare(arrangement);
        const copies = await killedCopies(site, () => run(site));
        assert.ok(copies.some(({ layout }) => contentsOf(layout) === 'switching'));
        for (const [i, copy] of copies.entries()) {
          assertEtcdIsSafe(copy);
          if (contentsOf(copy.layout) === 'switching') {
            const other = copy.copy();
            failEtcd(other);
            await other.handBack();
            assertEtcdIsSafe(other);
            assert.equal(contentsOf(other.layout), 'etcd');
            await assertQuoinStarts(other);
            removeDir(other.root);
          }
          if (i % 2 === 0 || contentsOf(copy.layout) === 'switching') failEtcd(copy);
          await assertQuoinStarts(copy);
          removeDir(copy.root);
        }
      }
    });

    test('with the disk full from each file operation on, says so and loses nothing', async () => {
      const { site, run } = await prepare(APART);
      const firsts = new Set<string>();
      for (let isFull = true; isFull;) {
        isFull = false;
        const copy = site.copy();
        const fill = ({ kind, path }: FileOperation): void => {
          if (kind === 'remove' || kind === 'sync' || basename(path) === 'lock') return;
          const key = `${kind} ${path.slice(copy.root.length)}`;
          if (!isFull && firsts.has(key)) return;
          if (!isFull) firsts.add(key);
          isFull = true;
          throw Object.assign(new Error('no space left on device'), { code: 'ENOSPC', syscall: kind });
        };
        const error = await observing(fill, () => run(copy)).catch((thrown: Error) => thrown);
        if (isFull)
          assert.match(`${error?.name} ${error?.message}`, /^(DataDir|Command)Error .*no space left/i);
        assertEtcdIsSafe(copy);
        await assertQuoinStarts(copy);
        removeDir(copy.root);
      }
      assert.ok(firsts.size > 10);
    });

    test('syncs each stage before the next, so that a power loss is no worse than a kill', async () => {
      const { site, run } = await prepare(APART);
      const operations: FileOperation[] = [];
      const real = (path: string): string => path.replace('data/member/snap', 'disks/snap');
      await observing(
        (operation) => operations.push(operation),
        () => run(site),
      );
      const unsynced = new Set<string>();
      let barriers = 0;
      for (const [i, { kind, path, to }] of operations.entries()) {
        // lmdb's table of readers is in shared memory.
        if (!(to ?? path).startsWith(site.root)) continue;
        if ([path, to].includes(join(site.layout.walDir, SWITCH_NAME))) {
          assert.deepEqual([...unsynced], [], `before ${kind} ${path}`);
          assert.deepEqual(operations[i + 1], { kind: 'sync', path: site.layout.walDir });
          barriers++;
        } else if (kind === 'sync') unsynced.delete(real(path));
        else if (kind === 'write' && !path.endsWith('lock')) unsynced.add(real(path));
        else if (kind !== 'write' && kind !== 'remove') {
          for (const changed of [path, to ?? path]) unsynced.add(real(dirname(changed)));
        }
      }
      assert.equal(barriers, 2);
    });
  });
}

test("etcd's log without its database is refused", async () => {
  const site = etcdSite(APART);
  fs.rmSync(site.layout.snapDir, { recursive: true });
  assert.ok(mayNeedTakeover(site.layout));
  await assert.rejects(site.takeOver(), /holds only part of etcd's data/);
});

describe('an inspection', () => {
  test('changes nothing, and asks for no less space than the takeover uses', async () => {
    const site = etcdSite(APART);
    const before = site.names();
    const { contents, blockers, etcd } = await inspectTakeover(site.layout.dataDir, site.layout.walDir);
    assert.deepEqual([contents, blockers, etcd?.warnings, site.names()], ['etcd', [], [], before]);
    await site.takeOver();
    const made = [
      site.layout.backendPath,
      ...namesIn(site.layout.walDir).map((name) => join(site.layout.walDir, name)),
    ];
    assert.equal(etcd!.space.length, 1);
    assert.ok(made.reduce((sum, path) => sum + fs.statSync(path).size, 0) < etcd!.space[0]!.neededBytes);
  });

  test('counts the keys, revisions and leases that will need memory', async () => {
    const { dataDir, walDir } = etcdSite(APART).layout;
    assert.deepEqual((await inspectTakeover(dataDir, walDir)).etcd!.counts, {
      keys: 127,
      keyBytes: 492,
      revisions: 230,
      leases: 5,
    });
  });

  test('names a missing --wal-dir, and two logs in one directory', async () => {
    const site = etcdSite(APART);
    const { dataDir, walDir } = site.layout;
    assert.match((await inspectTakeover(dataDir)).blockers.join(), /pass the --wal-dir/);
    fs.writeFileSync(join(walDir, '0000000000000001.wal'), '');
    assert.match((await inspectTakeover(dataDir, walDir)).blockers.join(), /holds both/);
    await assert.rejects(site.takeOver(), /holds both/);
    await assert.rejects(site.handBack(), /holds both/);
  });
});

test('a switch in either direction takes the history file out of use', async () => {
  const site = etcdSite(APART);
  const history = join(site.layout.memberDir, 'history');
  for (const change of [() => site.takeOver(), () => site.handBack()]) {
    fs.writeFileSync(history, '');
    await change();
    assert.ok(!fs.existsSync(history));
  }
});

test('a directory named etcd that is not ours is never deleted or written to', async () => {
  const site = etcdSite(APART);
  const foreign = join(site.layout.walDir, 'etcd');
  fs.mkdirSync(foreign);
  fs.writeFileSync(join(foreign, '0000000000000000-0000000000000000.wal'), 'of another member');
  for (const step of ['takeOver', 'handBack', 'takeOver'] as const) await site[step]();
  assert.equal(fs.readFileSync(join(foreign, namesIn(foreign).join()), 'utf8'), 'of another member');
});

test("etcd's files, restored over Quoin's log, replace Quoin's database too", async () => {
  const site = etcdSite({});
  await site.takeOver();
  fs.rmSync(site.layout.walDir, { recursive: true });
  fs.writeFileSync(join(site.layout.memberDir, 'index'), 'of the former database');
  unpack(recorded, site.layout.dataDir);
  await assertQuoinStarts(site);
  assert.ok(!fs.existsSync(join(site.layout.memberDir, 'index')));
});

describe('a takeover by Quoin 0.2 is completed', () => {
  /** The state in which that version had written its new files, and the renames that it then made. */
  async function staged(arrangement: Arrangement): Promise<{ site: Site; renames: [string, string][] }> {
    const [site, done] = [etcdSite(arrangement), etcdSite({})];
    await done.takeOver();
    const { dataDir, memberDir, walDir } = site.layout;
    const [leaving, arriving] = [join(dataDir, 'member.etcd'), join(dataDir, 'member.quoin')];
    fs.mkdirSync(arriving);
    fs.renameSync(join(done.layout.snapDir, 'db'), join(arriving, 'db'));
    const stagedLog = arrangement.walDir === undefined ? join(arriving, 'wal') : join(walDir, 'quoin.new');
    fs.renameSync(done.layout.walDir, stagedLog);
    const renames: [string, string][] = [
      [memberDir, leaving],
      [arriving, memberDir],
      [leaving, join(memberDir, 'etcd')],
    ];
    return { site, renames };
  }

  for (const name of [
    'the default layout',
    '--wal-dir on its own',
    '--wal-dir at the default place',
  ] as const) {
    test(`from each of its steps, with ${name}`, async () => {
      const { site, renames } = await staged(ARRANGEMENTS[name]);
      for (const rename of [undefined, ...renames]) {
        if (rename !== undefined) fs.renameSync(...rename);
        await assertQuoinStarts(site.copy());
        const tried = site.copy();
        failEtcd(tried);
        await tried.handBack();
        await assertQuoinStarts(tried);
      }
    });
  }
});
