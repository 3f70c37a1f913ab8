/** Restores an archive to random revisions and times, and compares the results with what the cluster had. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import type { Prng } from '../../../../src/base/stdx/index.ts';
import type { Rpcs } from '../../../../src/clients/client/index.ts';
import { NodeWorkspace } from '../../../../src/host/node/backup/workspace.ts';
import {
  type Archive,
  keysOf,
  type Replica,
  replayTo,
  type Span,
  type Summary,
  spansOf,
  summarizeAll,
  type Target,
  verifyTimeline,
} from '../../../../src/member/backup/index.ts';
import type { HashKVResponse } from '../../../../src/rpc/wire/index.ts';
import type { Truth } from '../../../../src/simulation/sim/check/truth.ts';
import {
  ALL_KEYS,
  clientOf,
  FAST_ELECTIONS,
  lineOf,
  restoreFlagsOf,
  succeeds,
} from '../../../features/backup/support.ts';
import {
  eventually,
  findEtcdProgram,
  MemberProcess,
  type Program,
  removeDir,
  runCommand,
  tempDir,
} from '../../../support/harness/index.ts';
import type { Load } from '../load.ts';

const PRECISION_MS = 1000;

export interface Counts {
  restores: number;
  hashes: number;
  gaps: number;
  /** Restores to a time that warned that the times there are not exact. */
  inexact: number;
}

export interface Finished {
  readonly archive: Archive;
  /** The flags by which the tools read the archive. */
  readonly archiveFlags: readonly string[];
  readonly program: Program;
  readonly load: Load;
  readonly truth: Truth;
  readonly hashes: readonly HashKVResponse[];
  readonly leasesAndUsers: string;
  readonly password: string | undefined;
  readonly skewMs: number;
}

export async function leasesAndUsersOf(rpc: Rpcs): Promise<string> {
  const leases = (await rpc.lease.leases()).leases.map(({ id }) => String(id)).sort();
  const { users } = await rpc.auth.userList();
  const roles = await Promise.all(
    users.map(async (name) => `${name}:${(await rpc.auth.userGet({ name })).roles}`),
  );
  return `${leases} ${roles}`;
}

export async function checkArchive(run: Finished, random: Prng): Promise<Counts> {
  const { archive } = run;
  const workspace = new NodeWorkspace(tempDir('replay'));
  const [summary, ...others] = (await summarizeAll(archive)) as [Summary, ...Summary[]];
  assert.equal(others.length, 0, 'one cluster has one timeline');
  const verified = await verifyTimeline({ archive, workspace }, summary);
  assert.deepEqual(verified.damage, []);
  const spans = await spansOf(archive, summary);
  const counts = { restores: 0, hashes: verified.hashes, gaps: spans.length - 1, inexact: 0 };
  const restored = async (
    target: Target,
    check: (replica: Replica, isWarned: boolean) => void,
  ): Promise<void> => {
    let isWarned = false;
    const replica = await replayTo({ archive, workspace, warn: () => (isWarned = true) }, summary, target);
    assert.deepEqual(
      [...keysOf(replica.machine.store, ALL_KEYS)].map(lineOf),
      keysAt(run, replica.point.revision),
    );
    check(replica, isWarned);
    await replica.remove();
    counts.restores++;
  };
  const isKept = (revision: number): boolean =>
    spans.some(({ first, last }) => first.revision <= revision && revision <= last.revision);
  const samples = run.hashes.filter(({ header }) => isKept(header!.revision));
  for (let i = 0; i < 3; i++) {
    const { header, hash, compactRevision } = samples[random.below(samples.length)]!;
    await restored({ kind: 'revision', revision: header!.revision }, ({ machine: { store } }) => {
      assert.equal(store.revision, header!.revision);
      const own = store.hashKv(0);
      while (!own.step(10_000));
      // A compaction may have come between the revision and its sample.
      if (own.compactRevision !== compactRevision) return;
      assert.equal(own.hash, hash, `the hash at revision ${store.revision}`);
      counts.hashes++;
    });
    const { first, last } = spans[random.below(spans.length)] as Span;
    const time = first.time + random.below(Math.max(last.time - first.time, 1));
    await restored({ kind: 'time', time }, ({ point }, isWarned) => {
      counts.inexact += Number(isWarned);
      checkTime(run, time, point.revision, isWarned);
    });
  }
  removeDir(workspace.path);
  await checkWithServer(
    run,
    random.chance(0.5) ? run.truth.revision : samples[random.below(samples.length)]!.header!.revision,
  );
  counts.restores++;
  return counts;
}

function keysAt({ truth }: Finished, revision: number): string[] {
  const state = truth.states[revision];
  assert.ok(state !== undefined, `revision ${revision} never existed`);
  return [...state.keys()].sort().map((key) => lineOf(state.get(key)!));
}

function checkTime(
  { load, skewMs }: Finished,
  time: number,
  restoredRevision: number,
  isWarned: boolean,
): void {
  for (const { sentAt, acknowledgedAt, revision } of load.puts) {
    if (sentAt > time + skewMs)
      assert.ok(revision > restoredRevision, `revision ${revision} came after ${time}`);
    if (acknowledgedAt >= time - skewMs - PRECISION_MS || isWarned) continue;
    assert.ok(
      revision <= restoredRevision,
      `revision ${revision} came ${time - acknowledgedAt} ms before ${time}`,
    );
  }
}

/** Restores with the tools, and asks a server that runs on the result. */
async function checkWithServer(run: Finished, revision: number): Promise<void> {
  const member = await MemberProcess.prepare(run.program, { flags: FAST_ELECTIONS });
  const restore = ['restore', ...run.archiveFlags, `--to-revision=${revision}`, '--mark-compacted=false'];
  if (run.program === 'quoin') {
    await succeeds('quoinutl', [...restore, ...restoreFlagsOf(member)]);
  } else {
    const file = join(tempDir('snapshot'), 'snapshot.db');
    await succeeds('quoinutl', [...restore, `--output=${file}`]);
    const { code, stderr } = await runCommand(findEtcdProgram('etcdutl')!, [
      'snapshot',
      'restore',
      file,
      ...restoreFlagsOf(member),
    ]);
    assert.equal(code, 0, stderr);
  }
  const client = clientOf([member], run.password);
  try {
    await member.start();
    const { rpc } = client;
    // Short leases may expire at once, so the revision is named.
    const { kvs } = await eventually(() => rpc.kv.range({ ...ALL_KEYS, revision }));
    assert.deepEqual(kvs.map(lineOf), keysAt(run, revision));
    const sample = run.hashes.findLast(({ header }) => header!.revision === revision)!;
    const own = await rpc.maintenance.hashKv();
    if (own.header!.revision === revision && own.compactRevision === sample.compactRevision) {
      assert.equal(own.hash, sample.hash, `the hash of the restored server at revision ${revision}`);
    }
    if (revision === run.truth.revision) assert.equal(await leasesAndUsersOf(rpc), run.leasesAndUsers);
  } finally {
    client.close();
    if (member.isRunning) await member.kill9();
    removeDir(member.dataDir);
  }
}
