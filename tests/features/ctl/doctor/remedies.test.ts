/** Stages a trouble, runs the commands that `doctor` prints in a shell, and expects a healthy cluster with all its data. */
import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { connect } from '../../../../src/programs/exports/client.ts';
import { AlarmAction, AlarmType } from '../../../../src/rpc/wire/index.ts';
import {
  ClusterProcess,
  eventually,
  findInPath,
  type MemberProcess,
  type Program,
  REPOSITORY_ROOT,
  runCommand,
  skipWithoutServer,
  tempDir,
} from '../../../support/harness/index.ts';
import { codesOf, doctor, falsifyValue, run, untilFound } from './diagnosis.ts';

const FAST = ['--heartbeat-interval=50', '--election-timeout=500', '--bcrypt-cost=4'];
const QUOTA = '--quota-backend-bytes=4000000';

interface Printed {
  readonly code: string;
  readonly variant?: string;
  readonly problem: string;
  readonly remedy: string;
  readonly commands: readonly string[];
}

class Patient {
  readonly cluster: ClusterProcess;
  readonly #folder = tempDir('remedies');

  constructor(t: TestContext, cluster: ClusterProcess) {
    this.cluster = cluster;
    t.after(() => cluster.stop());
  }

  static async start(t: TestContext, program: Program, size: number, ...flags: string[]): Promise<Patient> {
    const patient = new Patient(
      t,
      await ClusterProcess.launch(program, { size, flags: [...FAST, ...flags] }),
    );
    await eventually(() => patient.shell('quoinctl put key same'));
    return patient;
  }

  /** The endpoints are in the environment, where they conflict with a flag that a printed command may have. */
  async shell(line: string, isChecked = true): Promise<string> {
    const PATH = `${join(REPOSITORY_ROOT, 'bin')}${delimiter}${process.env['PATH']}`;
    const env = { ...process.env, PATH, ETCDCTL_ENDPOINTS: this.cluster.endpoints };
    const script = `cd '${this.#folder}' && ${line}`;
    const { code, stdout, stderr } = await runCommand('bash', ['-c', script], { env, timeoutMs: 60_000 });
    if (isChecked) assert.equal(code, 0, `${line}: ${stderr}`);
    return stdout;
  }

  /** Waits until `doctor` has the finding, and returns all findings. */
  diagnose(code: string, variant?: string, flags = ''): Promise<Printed[]> {
    return eventually(async () => {
      const { findings } = JSON.parse(await this.shell(`quoinctl doctor --json ${flags}`, false));
      const isFound = (findings as Printed[]).some(
        (each) => each.code === code && (variant === undefined || each.variant === variant),
      );
      assert.ok(isFound, JSON.stringify(findings));
      return findings;
    });
  }

  /** Runs every printed command. A cluster refuses changes of its members for some seconds after a connection changed. */
  async follow(findings: readonly Printed[]): Promise<void> {
    for (const line of findings.flatMap(({ commands }) => commands)) {
      await eventually(() => this.shell(line), / member /.test(line) ? 20_000 : 0);
    }
  }

  async startEmpty(member: MemberProcess): Promise<void> {
    await member.kill9();
    rmSync(member.dataDir, { recursive: true });
    member.addFlags('--initial-cluster-state=existing');
    await member.start();
  }

  async expectHealthy(...flags: string[]): Promise<void> {
    const endpoints = this.cluster.members.map(({ endpoint }) => endpoint);
    await eventually(async () => assert.deepEqual(codesOf(await doctor(endpoints, ...flags)), []));
    for (const endpoint of endpoints) {
      const { output } = await run('get', 'key', '--print-value-only', `--endpoints=${endpoint}`, ...flags);
      assert.equal(output, 'same\n');
    }
    assert.equal((await run('put', 'later', '1', `--endpoints=${endpoints}`, ...flags)).code, 0);
  }

  /** Returns the new revision. */
  async putKey(): Promise<number> {
    return JSON.parse(await this.shell('quoinctl put key same -w json')).header.revision;
  }

  /** Overwrites one key until the quota refuses it, and returns the last revision. */
  async fill(): Promise<number> {
    await using client = connect(this.cluster.endpoints.split(','));
    await eventually(async () => {
      const put = await client.put('large', 'x'.repeat(300_000)).catch((error) => error);
      assert.equal(put.reason, 'NO_SPACE');
    });
    return (await client.rpc.kv.range({ key: Uint8Array.of(1) })).header!.revision;
  }
}

for (const program of ['quoin', 'etcd'] as const) {
  const options = { skip: skipWithoutServer(program) || (findInPath('bash') === undefined && 'needs bash') };

  test(`${program}: history fills the quota, and later only the alarm is left`, options, async (t) => {
    const patient = await Patient.start(t, program, 1, QUOTA);
    await patient.fill();
    const [finding] = await patient.diagnose('alarm-nospace');
    await patient.follow([finding!]);
    // A defragmentation may be enough for etcd. The old revisions are then still there, and doctor says so.
    if (finding!.variant === 'fragmented') {
      await patient.diagnose('history-not-compacted');
      await patient.shell(`quoinctl compaction --physical ${await patient.putKey()} && quoinctl defrag`);
    }
    await patient.expectHealthy();
    await patient.shell(`quoinctl compaction --physical ${await patient.fill()}`);
    // Whether etcd already reports the compacted pages as free is a race inside it. Its file needs a defragmentation either way.
    await patient.follow(await patient.diagnose('alarm-nospace', program === 'etcd' ? undefined : 'stale'));
    await patient.expectHealthy();
  });

  test(`${program}: a member with an awkward name loses its disk`, options, async (t) => {
    const patient = new Patient(t, await ClusterProcess.prepare(program, { flags: FAST }));
    const lost = patient.cluster.members[2]!;
    const name = "rack 3's $node";
    for (const member of patient.cluster.members) {
      member.addFlags(`--initial-cluster=${member.initialCluster.replace('m3', () => name)}`);
    }
    lost.addFlags(`--name=${name}`);
    await patient.cluster.start();
    await eventually(() => patient.shell('quoinctl put key same'));
    await lost.kill9();
    await patient.cluster.leader();
    await patient.follow(await patient.diagnose('member-closed'));
    await patient.startEmpty(lost);
    await patient.expectHealthy();
  });

  test(`${program}: a cluster with users loses its majority`, options, async (t) => {
    const patient = await Patient.start(t, program, 3);
    await patient.shell('quoinctl user add root:secret && quoinctl auth enable');
    const [survivor, ...lost] = patient.cluster.members as [MemberProcess, ...MemberProcess[]];
    await Promise.all(lost.map((member) => member.kill9()));
    const flags = '--user=root:secret --command-timeout=1s';
    const findings = await patient.diagnose('quorum-lost', undefined, flags);
    assert.match(findings[0]!.problem, /^1 of 3 members respond; 2 are needed/);
    assert.deepEqual(
      findings.flatMap(({ commands }) => commands),
      [],
    );
    const top = await patient.shell(`quoinctl top --once --interval=100ms --prefixes=false ${flags}`);
    assert.match(top, new RegExp(`${survivor.endpoint} +no leader`));
    await patient.cluster.start();
    await patient.expectHealthy('--user=root:secret');
  });
}

const skip = skipWithoutServer('quoin') || (findInPath('bash') === undefined && 'needs bash');

test('partly empty pages fill the quota, and later the current values do', { skip }, async (t) => {
  const patient = await Patient.start(t, 'quoin', 1, QUOTA, '--auto-defrag=false');
  const [member] = patient.cluster.members as [MemberProcess];
  await using client = connect(member.endpoint);
  const value = Buffer.alloc(1200);
  /** Writes every `step`th key until the store is full, and compacts after each batch. */
  const write = async (step: number, count = Number.POSITIVE_INFINITY, from = 0): Promise<void> => {
    for (let at = from; at < count; at += 50 * step) {
      const keys = Array.from({ length: 50 }, (_, i) => Buffer.from(`k${at + i * step}`));
      const { header } = await client.rpc.kv.txn({
        success: keys.map((key) => ({ requestPut: { key, value } })),
      });
      await client.rpc.kv.compact({ revision: header!.revision, physical: true });
    }
  };
  await write(1, 2400);
  await write(3, 2400);
  await write(3, 2400, 1).catch(() => {});
  await assert.rejects(write(1, undefined, 2400), { reason: 'NO_SPACE' });
  await patient.follow(await patient.diagnose('alarm-nospace', 'compacted'));
  await client.put('room', 'again');
  await assert.rejects(write(1, undefined, 10_000), { reason: 'NO_SPACE' });
  const [finding] = await patient.diagnose('alarm-nospace', 'live-data');
  await member.stop();
  member.addFlags(/--quota-backend-bytes=\d+/.exec(finding!.remedy)![0]);
  member.spawn();
  await patient.expectHealthy();
});

test('a leader with other data has blamed its followers', { skip }, async (t) => {
  const patient = await Patient.start(t, 'quoin', 3);
  const { cluster } = patient;
  const [damaged, ...sound] = cluster.members as [MemberProcess, ...MemberProcess[]];
  await falsifyValue(damaged);
  await cluster.lead(damaged);
  await using client = connect(damaged.endpoint);
  for (const member of sound) {
    const { memberId } = (await cluster.status(member, 30_000))!;
    await client.rpc.maintenance.alarm({ action: AlarmAction.ACTIVATE, memberId, alarm: AlarmType.CORRUPT });
  }
  assert.deepEqual(await untilFound([damaged.endpoint], 'alarm-corrupt'), [damaged.name]);
  await patient.follow(await patient.diagnose('alarm-corrupt'));
  await patient.startEmpty(damaged);
  await patient.expectHealthy();
});

test('a member is never started, a learner is never promoted, and the majority is lost', {
  skip,
}, async (t) => {
  const patient = await Patient.start(t, 'quoin', 2);
  const { cluster } = patient;
  await cluster.add(cluster.members[0]!, { isLearner: true });
  cluster.members.pop();
  await patient.follow(await patient.diagnose('member-unstarted'));
  await (await cluster.add(cluster.members[0]!, { isLearner: true })).start();
  await patient.follow(await patient.diagnose('learner-not-promoted'));
  await patient.expectHealthy();
  const [survivor] = cluster.members as [MemberProcess];
  await Promise.all(cluster.members.splice(1).map((member) => member.kill9()));
  await eventually(async () => {
    const top = await patient.shell('quoinctl top --once --interval=100ms --command-timeout=1s');
    assert.match(top, /no majority: 2 of 3 are needed; missing: m2, m4/);
  });
  assert.match(await patient.shell('quoinctl doctor', false), /start m1 once with --force-new-cluster/);
  await survivor.stop();
  survivor.addFlags('--force-new-cluster');
  await survivor.start();
  await patient.diagnose('force-new-cluster-set');
  await survivor.stop();
  survivor.addFlags('--force-new-cluster=false');
  await survivor.start();
  await patient.expectHealthy();
});
