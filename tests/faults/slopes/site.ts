/** Members with the probe, and what a kind of event needs beside them. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Client, connect } from '../../../src/programs/exports/client.ts';
import { FakeBucket, TEST_CREDENTIALS } from '../../features/backup/fake-bucket.ts';
import { Collector } from '../../features/diagnostics/collector.ts';
import {
  ClusterProcess,
  eventually,
  httpGet,
  type MemberProcess,
  metricSum,
  parseMetrics,
  removeDir,
  tempDir,
} from '../../support/harness/index.ts';
import { type Chain, chainFlags, makeChain } from './chains.ts';
import { repeat } from './kind.ts';
import { probeEnv } from './reading.ts';

export const ROOT = { name: 'root', password: 'slopes' };

/** The caches and the log are small, so that they are full soon. */
const SMALL = [
  '--memory-limit=256MiB',
  '--snapshot-count=50',
  '--snapshot-catchup-entries=50',
  '--bcrypt-cost=4',
  // By default, a quiet member's compaction waits three seconds for its commit.
  '--backend-batch-interval=20ms',
];
const LIVE_KEYS = 100;
/** Together more than the record cache and the event log hold. */
const [FILLERS, FILLER_BYTES] = [200, 50_000];

export interface Setup {
  readonly size: number;
  /** These ports demand a chain. */
  readonly tls?: readonly ('clients' | 'peers')[];
  readonly hasAuth?: boolean;
  /** The caches keep their default sizes, and start empty. */
  readonly hasDefaultCaches?: boolean;
  readonly preloads?: readonly string[];
  readonly flags?: (site: Site, member: MemberProcess) => string[];
}

type Parts = Pick<Site, 'setup' | 'checkout' | 'cluster' | 'chain' | 'bucket' | 'collector'>;

export class Site {
  readonly setup: Setup;
  /** The folder whose programs are measured. */
  readonly checkout: string;
  readonly cluster: ClusterProcess;
  readonly chain: Chain;
  readonly bucket: FakeBucket;
  readonly collector: Collector;
  /** The first member, and its client. If there are several members, it starts as a follower. */
  readonly member: MemberProcess;
  readonly client: Client;
  readonly #folder = tempDir('slopes');
  readonly #deferred: (() => unknown)[] = [];

  private constructor(parts: Parts) {
    this.setup = parts.setup;
    this.checkout = parts.checkout;
    this.cluster = parts.cluster;
    this.chain = parts.chain;
    this.bucket = parts.bucket;
    this.collector = parts.collector;
    this.member = parts.cluster.members[0];
    this.client = this.connect(this.member.endpoint);
  }

  /** Starts no member yet. */
  static async prepare(setup: Setup, checkout: string): Promise<Site> {
    const { size, tls = [], preloads = [] } = setup;
    const chain = await makeChain('trusted');
    const cluster = await ClusterProcess.prepare('quoin', {
      size,
      path: join(checkout, 'bin/quoin'),
      env: { ...probeEnv(...preloads), ...TEST_CREDENTIALS, AWS_EC2_METADATA_DISABLED: 'true' },
      tls: { peers: tls.includes('peers'), ...(tls.includes('clients') && { clients: chain }) },
      flags: [
        ...tls.flatMap((port) => chainFlags(chain, port === 'peers' ? 'peer-' : '')),
        ...(setup.hasDefaultCaches ? [] : SMALL),
      ],
    });
    const [bucket, collector] = await Promise.all([FakeBucket.open(), Collector.start()]);
    return new Site({ setup, checkout, cluster, chain, bucket, collector });
  }

  async start(): Promise<void> {
    const { cluster, client, setup } = this;
    const auth = setup.hasAuth ? [`--root-password-file=${this.file('password', ROOT.password)}`] : [];
    for (const member of cluster.members) member.addFlags(...auth, ...(setup.flags?.(this, member) ?? []));
    await cluster.start();
    await repeat((n) => client.put(`live/${n}`, 'v'.repeat(100)), LIVE_KEYS, 20);
    if (setup.hasDefaultCaches) return;
    if (setup.size > 1) await cluster.lead(cluster.members[1]);
    await repeat(() => client.put('filler', 'v'.repeat(FILLER_BYTES)), FILLERS, 8);
    await eventually(() => client.put('filler', ''));
    // Free pages would hide the growth of the database.
    for (const { endpoint } of cluster.members) {
      await using own = this.connect(endpoint);
      await eventually(() => this.compact(own).then(() => own.rpc.maintenance.defragment()));
    }
  }

  connect(endpoint: string): Client {
    const { ca: caFile, cert: certFile, key: keyFile } = this.chain;
    return connect(endpoint, {
      ...(this.member.tls && { tls: { caFile, certFile, keyFile } }),
      ...(this.setup.hasAuth && { user: ROOT }),
    });
  }

  /** Writes a temporary file, and returns its path. */
  file(name: string, content: string): string {
    writeFileSync(join(this.#folder, name), content);
    return join(this.#folder, name);
  }

  async metric(name: string): Promise<number> {
    const { body } = await httpGet(`${this.member.clientUrl}/metrics`, undefined, this.member.tls);
    return metricSum(parseMetrics(body), name);
  }

  /** Discards the whole history. The write releases the keys that the last revision has deleted. */
  async compact(client = this.client): Promise<void> {
    const { revision } = await client.put('compacted', '');
    await client.rpc.kv.compact({ revision, physical: true });
  }

  /** Runs `undo` when the current kind ends. */
  defer(undo: () => unknown): void {
    this.#deferred.unshift(undo);
  }

  async endKind(): Promise<void> {
    for (const undo of this.#deferred.splice(0)) await undo();
  }

  async close(): Promise<void> {
    await this.client.close();
    await this.cluster.stop();
    this.bucket.close();
    this.collector.close();
    for (const { dataDir } of this.cluster.members) removeDir(dataDir);
  }
}
