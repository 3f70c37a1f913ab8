/** Directories of etcd that Quoin does not start on: it says why, and changes nothing in them. */
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { cpSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { Prng } from '../../../../src/base/stdx/index.ts';
import { inspectTakeover } from '../../../../src/host/data-dir/takeover/inspect.ts';
import { layoutOf } from '../../../../src/host/data-dir/takeover/layout.ts';
import { takeOverEtcdData } from '../../../../src/host/data-dir/takeover/take-over.ts';
import { NodeDisk } from '../../../../src/host/node/fs/disk.ts';
import { connect } from '../../../../src/programs/exports/client.ts';
import { frameAt } from '../../../../src/store/formats/data-dir/wal-records.ts';
import { EtcdDataError, type EtcdLog, readEtcdLog } from '../../../../src/store/formats/index.ts';
import {
  ClusterProcess,
  eventually,
  MemberProcess,
  skipWithoutServer,
  tempDir,
} from '../../../support/harness/index.ts';
import { Load } from '../../takeover/load.ts';

const skip = skipWithoutServer('etcd') || skipWithoutServer('quoin');
const FLIPS = Number(process.env['QUOIN_FLIPS'] ?? 200);
const silent = { log: () => {} };

/** Names, sizes and contents. */
function fingerprint(folder: string): string {
  const hash = createHash('sha256');
  for (const name of readdirSync(folder, { recursive: true, encoding: 'utf8' }).sort()) {
    const path = join(folder, name);
    hash.update(`${name}\0`);
    if (statSync(path).isFile()) hash.update(readFileSync(path));
  }
  return hash.digest('hex');
}

function shown(log: EtcdLog): string {
  return JSON.stringify(log, (_key, value: unknown) => {
    if (typeof value === 'bigint') return String(value);
    return value instanceof Uint8Array ? Buffer.from(value).toString('base64') : value;
  });
}

describe('a data directory of etcd is refused', { skip }, () => {
  let etcd: MemberProcess;
  let copies = 0;

  before(async () => {
    etcd = await MemberProcess.launch('etcd');
    await using client = connect({ endpoints: [etcd.endpoint] });
    await new Load(new Prng(4)).run(client, 300);
  });
  after(async () => {
    if (etcd.isRunning) await etcd.kill9();
  });

  function copy(): { dir: string; database: string; log: string } {
    const dir = join(tempDir('refused'), String(copies++));
    cpSync(etcd.dataDir, dir, { recursive: true });
    const walDir = join(dir, 'member/wal');
    const log = readdirSync(walDir).filter((name) => name.endsWith('.wal'))[0]!;
    return { dir, database: join(dir, 'member/snap/db'), log: join(walDir, log) };
  }

  async function refused(dir: string, reason: RegExp): Promise<void> {
    const before = fingerprint(dir);
    assert.match((await inspectTakeover(dir)).blockers.join(), reason);
    await assert.rejects(takeOverEtcdData(layoutOf(dir), silent), reason);
    assert.equal(fingerprint(dir), before);
  }

  test('while etcd runs on it', async () => {
    const quoin = await MemberProcess.prepare('quoin', { dataDir: etcd.dataDir });
    quoin.spawn();
    assert.equal((await quoin.waitExit()).code, 1);
    assert.match(quoin.log, /etcd is running on .*: stop it first/);
    assert.ok((await inspectTakeover(etcd.dataDir)).isEtcdRunning);
    assert.ok(await etcd.isHealthy());
    await etcd.kill9();
  });

  test('with a flipped bit in its log, unless that bit is unused', async (t) => {
    const seed = Number(process.env['QUOIN_SEED'] ?? 9);
    t.diagnostic(`QUOIN_SEED=${seed}`);
    const prng = new Prng(seed);
    const { log } = copy();
    const content = readFileSync(log);
    const frames: number[] = [];
    for (let at = 0, frame = frameAt(content, 0); frame !== undefined; frame = frameAt(content, at)) {
      frames.push(at);
      at = frame.next;
    }
    // Behind the last ones there is nothing to tell damage from an unfinished write.
    const end = frames.at(-3)!;
    const short = content.subarray(0, frames.at(-1)! + 64 * 1024);
    const read = async (): Promise<string> =>
      shown(await readEtcdLog(new NodeDisk(), dirname(log), 0, dirname(log)));
    writeFileSync(log, short);
    const sound = await read();
    for (let i = 0; i < FLIPS; i++) {
      const at = prng.below(end);
      const damaged = Buffer.from(short);
      damaged[at]! ^= 1 << prng.below(8);
      writeFileSync(log, damaged);
      const found = await read().catch((error: Error) => error);
      if (found instanceof Error) assert.ok(found instanceof EtcdDataError, `byte ${at}: ${found.stack}`);
      else assert.ok(found === sound, `a changed bit of byte ${at} is not noticed`);
    }
  });

  test('with a damaged database, or one that is cut off', async () => {
    const { dir, database } = copy();
    const content = readFileSync(database);
    writeFileSync(database, content.subarray(0, 4 * 4096));
    await refused(dir, /member\/snap\/db: /);
    content.fill(0x5a, 2 * 4096 + 8);
    writeFileSync(database, content);
    await refused(dir, /member\/snap\/db: /);
  });

  test('by a version that is not known yet', async () => {
    const { dir, database } = copy();
    const content = readFileSync(database);
    let isFound = false;
    for (let at = 0; (at = content.indexOf('clusterVersion3.', at)) >= 0; at++) {
      content.write('9', at + 'clusterVersion3.'.length);
      isFound = true;
    }
    assert.ok(isFound);
    writeFileSync(database, content);
    await refused(dir, /written by etcd 3\.9\.0, and Quoin supports versions up to 3\.7/);
  });

  test('with the log of another member, or without one that goes so far', async () => {
    const other = await MemberProcess.launch('etcd');
    await other.kill9();
    const { dir, log } = copy();
    rmSync(log);
    cpSync(join(other.dataDir, 'member/wal'), join(dir, 'member/wal'), { recursive: true });
    await refused(dir, /the log ends at \d+|belongs to another cluster/);
  });

  test('of a removed member, unless the autopilot can bring it back', async (t) => {
    const cluster = await ClusterProcess.launch('etcd', { size: 2 });
    t.after(() => Promise.all(cluster.members.map((member) => member.kill9())));
    const [leaving, staying] = cluster.members as [MemberProcess, MemberProcess];
    await using client = connect({ endpoints: [leaving.endpoint] });
    const { header } = await client.rpc.maintenance.status({});
    await using other = connect({ endpoints: [staying.endpoint] });
    // Only a leader is sure to learn that its removal was committed.
    await other.rpc.maintenance.moveLeader({ targetId: header!.memberId }).catch(() => {});
    await eventually(() => other.rpc.cluster.memberRemove({ id: header!.memberId }));
    await leaving.waitExit();
    await refused(leaving.dataDir, /has been removed from its cluster; with --autopilot/);
    assert.deepEqual((await inspectTakeover(leaving.dataDir, '', true)).blockers, []);
    await takeOverEtcdData(layoutOf(leaving.dataDir), silent, { hasAutopilot: true });
    assert.equal((await inspectTakeover(leaving.dataDir)).contents, 'quoin');
  });

  test('with members that differ', async () => {
    await etcd.start();
    await using client = connect({ endpoints: [etcd.endpoint] });
    const { header } = await client.rpc.maintenance.status({});
    await client.rpc.maintenance.alarm({ action: 1, memberId: header!.memberId, alarm: 2 });
    await etcd.stop();
    await refused(copy().dir, /the CORRUPT alarm is raised/);
  });
});
