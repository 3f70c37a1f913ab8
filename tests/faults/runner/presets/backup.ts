/** `npm run test:long -- backup:chaos`: a cluster backs itself up under faults, and then its archive is restored and compared. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Prng } from '../../../../src/base/stdx/index.ts';
import type { Rpcs } from '../../../../src/clients/client/index.ts';
import { FakeBucket, TEST_CREDENTIALS } from '../../../features/backup/fake-bucket.ts';
import { archiveAt, archived, clientOf, enableAuth, metricOf } from '../../../features/backup/support.ts';
import {
  ClusterProcess,
  eventually,
  MemberProcess,
  type Program,
  removeDir,
  sleep,
  tempDir,
} from '../../../support/harness/index.ts';
import { kill } from '../faults.ts';
import { Load } from '../load.ts';
import { preset } from '../preset.ts';
import { type Fault, type RunResult, runFaults } from '../runner.ts';
import { BackupRequests, OWN_PREFIX } from './backup-requests.ts';
import { checkArchive, leasesAndUsersOf } from './restores.ts';

const SKEW_MS_MAX = 700;
const ROUNDS = 3;
const CALM_MS = [200, 600] as const;

/** The member's time of day differs from ours by `skewMs`. */
function skewed(member: MemberProcess, skewMs: number): MemberProcess {
  const script = `data:text/javascript,{const%20now=Date.now;Date.now=()=>now()+(${skewMs})}`;
  const { program, name, dataDir, clientPort, peerPort, initialCluster } = member;
  const options = {
    name,
    dataDir,
    initialCluster,
    flags: member.flags(),
    env: { NODE_OPTIONS: `${process.env['NODE_OPTIONS'] ?? ''} --import=${script}` },
  };
  return new MemberProcess(program, options, clientPort, peerPort);
}

/** Three Quoin members, or three etcd members and a Quoin learner. */
async function launch(
  cluster: ClusterProcess,
  backupFlags: readonly string[],
  skewOf: () => number,
): Promise<void> {
  const { members } = cluster;
  if (cluster.program === 'etcd') {
    await cluster.start();
    await cluster.add(members[0]!, { program: 'quoin', isLearner: true });
  }
  for (const [i, member] of members.entries()) {
    if (member.program === 'etcd') continue;
    member.addFlags(...backupFlags);
    members[i] = skewed(member, skewOf());
  }
  // A learner stops if the member that it asks has not heard of it yet.
  await eventually(
    () => Promise.all(members.filter(({ isRunning }) => !isRunning).map((member) => member.start())),
    20_000,
  );
}

async function moveLeader(rpc: Rpcs, voters: readonly MemberProcess[]): Promise<void> {
  const statuses = await Promise.all(voters.map(({ endpoint }) => rpc.maintenance.status({}, { endpoint })));
  const at = statuses.findIndex(({ header, leader }) => header!.memberId === leader);
  const targetId = statuses[(at + 1) % voters.length]!.header!.memberId;
  await rpc.maintenance.moveLeader({ targetId }, { endpoint: voters[at]!.endpoint, timeoutMs: 2000 });
}

function faultsOf(
  cluster: ClusterProcess,
  rpc: Rpcs,
  bucket: FakeBucket,
  random: Prng,
): Record<string, Fault> {
  const killUploader = async (): Promise<string> => {
    const ours = cluster.members.filter(({ program }) => program === 'quoin');
    const uploads = await Promise.all(ours.map((member) => metricOf(member, 'quoin_backup_uploader')));
    return kill([ours[Math.max(uploads.indexOf(1), 0)]!], random.between(50, 700));
  };
  const outage = async (meanwhile?: Fault): Promise<void> => {
    bucket.mode = random.pick(['error', 'lost', 'stalled'] as const);
    await sleep(random.between(50, 700));
    await meanwhile?.();
    bucket.mode = 'up';
  };
  return {
    leader: () => eventually(() => moveLeader(rpc, cluster.members.slice(0, 3))),
    kill: killUploader,
    outage: () => outage(),
    'outage and kill': () => outage(killUploader),
  };
}

function settingsOf(random: Prng, url: string) {
  const keyFile = random.chance(0.5) ? join(tempDir('key'), 'key') : '';
  if (keyFile !== '') writeFileSync(keyFile, Buffer.from(random.bytes(32)).toString('hex'));
  const skewMs = random.chance(0.5) ? SKEW_MS_MAX : 0;
  const password = random.chance(0.5) ? 'secret' : undefined;
  const backupFlags = [
    `--backup-url=${url}`,
    ...(keyFile === '' ? [] : [`--backup-key-file=${keyFile}`]),
    '--backup-interval=200ms',
    `--backup-base-interval=${random.chance(0.5) ? '1500ms' : '1h'}`,
    `--snapshot-count=${random.chance(0.3) ? 40 : 10_000}`,
  ];
  return {
    keyFile,
    skewMs,
    password,
    backupFlags,
    archiveFlags: [`--from=${url}`, `--backup-key-file=${keyFile}`],
  };
}

function loadOf(seed: number, cluster: ClusterProcess, { auth }: Rpcs, password: string | undefined): Load {
  const login = async (): Promise<string> =>
    (await auth.authenticate({ name: 'root', password: password! }, { timeoutMs: 1500 })).token;
  const load = new Load({
    seed,
    program: cluster.program,
    members: () => cluster.members.slice(0, 3),
    clients: 2,
    thinkMsMax: 40,
    timeoutMs: 1500,
    compaction: { everyMs: 350, keeps: 1 },
    ...(password !== undefined && { login }),
  });
  load.session.rightsChange = password !== undefined;
  return load;
}

/** The members' log lines about backups, and the objects in the bucket. */
function evidenceOf({ members }: ClusterProcess, bucket: FakeBucket): string {
  const lines = members.flatMap(({ name, log }) =>
    log
      .split('\n')
      .flatMap((line) => (/"msg":"[^"]*(backup|base snap)|"fatal"/.test(line) ? `${name} ${line}` : [])),
  );
  return [...lines, ...[...bucket.objects.keys()].sort()].join('\n');
}

async function runOnce(seed: number, program: Program): Promise<RunResult> {
  const random = new Prng(seed);
  const bucket = await FakeBucket.open();
  const settings = settingsOf(random, bucket.url);
  const { keyFile, skewMs, password } = settings;
  const cluster = await ClusterProcess.prepare(program, {
    flags: ['--bcrypt-cost=4', '--strict-reconfig-check=false'],
  });
  const archive = await archiveAt(bucket.url, keyFile);
  const [anonymous, client] = [clientOf(cluster.members), clientOf(cluster.members, password)];
  try {
    await launch(cluster, settings.backupFlags, () => random.between(-skewMs, skewMs));
    if (password !== undefined) await enableAuth(anonymous.rpc, password);
    await archived(archive, 1);
    const load = loadOf(seed, cluster, anonymous.rpc, password);
    const requests = new BackupRequests(client.rpc, new Prng(seed + 2), load);
    const { problems, report } = await runFaults({
      load,
      rounds: ROUNDS,
      faults: Object.entries(faultsOf(cluster, client.rpc, bucket, random)),
      calmMs: CALM_MS,
      ownPrefix: OWN_PREFIX,
      afterLoad: () => requests.finish(),
      async afterVerdict(truth) {
        const leasesAndUsers = await eventually(() => leasesAndUsersOf(client.rpc));
        await archived(archive, truth.revision);
        await cluster.stop('SIGKILL');
        const finished = {
          ...settings,
          archive,
          program,
          load,
          truth,
          hashes: requests.hashes,
          leasesAndUsers,
        };
        return JSON.stringify(await checkArchive(finished, random));
      },
    }).finally(() => requests.stop());
    return { problems: problems.length === 0 ? [] : [...problems, evidenceOf(cluster, bucket)], report };
  } finally {
    for (const each of [anonymous, client, archive.store, bucket]) each.close();
    await cluster.stop('SIGKILL');
    for (const { dataDir } of cluster.members) removeDir(dataDir);
  }
}

export const backup = preset({
  defaults: { runs: 10, parallel: 2, etcd: false },
  series: { countFlag: 'runs' },
  run({ etcd }, seed) {
    Object.assign(process.env, TEST_CREDENTIALS, { AWS_SESSION_TOKEN: '' });
    return runOnce(seed, etcd ? 'etcd' : 'quoin');
  },
});
