/** One seeded run: a cluster that backs itself up under load and faults, followed by the checks of its archive. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Rpcs } from '../../../src/client/index.js';
import { Prng } from '../../../src/stdx/index.js';
import { ClusterProcess, eventually, MemberProcess, removeDir, sleep, tempDir } from '../../harness/index.js';
import { FakeBucket } from '../fake-bucket.js';
import { archiveAt, archived, clientOf, enableAuth, metricOf } from '../support.js';
import { type Counts, checkArchive, leasesAndUsersOf } from './checks.js';
import { Load } from './load.js';

const SKEW_MS_MAX = 700;
const FAULTS = 3;

/** The member's time of day differs from ours by `skewMs`. */
function skewed(member: MemberProcess, skewMs: number): MemberProcess {
  const script = `data:text/javascript,{const%20now=Date.now;Date.now=()=>now()+(${skewMs})}`;
  const { program, name, dataDir, clientPort, peerPort, initialCluster } = member;
  const options = {
    name,
    dataDir,
    initialCluster,
    flags: member.flags(),
    env: { NODE_OPTIONS: `--import=${script}` },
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

async function inject(cluster: ClusterProcess, rpc: Rpcs, bucket: FakeBucket, random: Prng): Promise<string> {
  const voters = cluster.members.slice(0, 3);
  const fault = (['leader', 'kill', 'outage', 'outage and kill'] as const)[random.below(4)]!;
  const mode = (['error', 'lost', 'stalled'] as const)[random.below(3)]!;
  const pauseMs = random.between(50, 700);
  if (fault === 'leader') await eventually(() => moveLeader(rpc, voters), 20_000);
  if (fault.startsWith('outage')) {
    bucket.mode = mode;
    await sleep(pauseMs);
  }
  if (fault.endsWith('kill')) {
    const ours = cluster.members.filter(({ program }) => program === 'quoin');
    const uploads = await Promise.all(ours.map((member) => metricOf(member, 'quoin_backup_uploader')));
    const uploader = ours[Math.max(uploads.indexOf(1), 0)]!;
    await uploader.kill9();
    await sleep(pauseMs);
    await uploader.start();
  }
  bucket.mode = 'up';
  return fault;
}

export async function runOnce(
  seed: number,
  isEtcd: boolean,
): Promise<Counts & { readonly faults: string[] }> {
  const random = new Prng(seed);
  const bucket = await FakeBucket.open();
  const keyFile = random.chance(0.5) ? join(tempDir('key'), 'key') : '';
  if (keyFile !== '') writeFileSync(keyFile, Buffer.from(random.bytes(32)).toString('hex'));
  const skewMs = random.chance(0.5) ? SKEW_MS_MAX : 0;
  const password = random.chance(0.5) ? 'secret' : undefined;
  const backupFlags = [
    `--backup-url=${bucket.url}`,
    `--backup-key-file=${keyFile}`,
    '--backup-interval=200ms',
    `--backup-base-interval=${random.chance(0.5) ? '1500ms' : '1h'}`,
    `--snapshot-count=${random.chance(0.3) ? 40 : 10_000}`,
  ];
  const program = isEtcd ? 'etcd' : 'quoin';
  const cluster = await ClusterProcess.prepare(program, {
    flags: ['--bcrypt-cost=4', '--strict-reconfig-check=false'],
  });
  const archive = await archiveAt(bucket.url, keyFile);
  const [anonymous, client] = [clientOf(cluster.members), clientOf(cluster.members, password)];
  let load: Load | undefined;
  try {
    await launch(cluster, backupFlags, () => random.between(-skewMs, skewMs));
    if (password !== undefined) await enableAuth(anonymous.rpc, password);
    await archived(archive, 1);
    load = new Load(client.rpc, new Prng(seed + 1));
    const faults: string[] = [];
    for (let i = 0; i <= FAULTS; i++) {
      await sleep(random.between(200, 600));
      if (i < FAULTS) faults.push(await inject(cluster, client.rpc, bucket, random));
    }
    const revision = await load.stop();
    const leasesAndUsers = await eventually(() => leasesAndUsersOf(client.rpc));
    await archived(archive, revision);
    await cluster.stop('SIGKILL');
    const archiveFlags = [`--from=${bucket.url}`, `--backup-key-file=${keyFile}`];
    const finished = {
      archive,
      archiveFlags,
      program,
      load,
      revision,
      leasesAndUsers,
      password,
      skewMs,
    } as const;
    return { ...(await checkArchive(finished, random)), faults };
  } catch (error) {
    const lines = cluster.members.flatMap(({ name, log }) =>
      log
        .split('\n')
        .flatMap((line) => (/"msg":"[^"]*(backup|base snap)|"fatal"/.test(line) ? `${name} ${line}` : [])),
    );
    throw new Error(
      `${(error as Error).stack}\n${lines.join('\n')}\n${[...bucket.objects.keys()].sort().join('\n')}`,
    );
  } finally {
    load?.abandon();
    for (const each of [anonymous, client, archive.store, bucket]) each.close();
    await cluster.stop('SIGKILL');
    for (const { dataDir } of cluster.members) removeDir(dataDir);
  }
}
