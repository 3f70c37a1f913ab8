/** A new cluster for one run, with its clients and its bucket. */
import { randomBytes } from 'node:crypto';
import { rmdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Client, connect } from '../../src/programs/exports/client.ts';
import { TEST_CREDENTIALS } from '../../tests/features/backup/fake-bucket.ts';
import { TestAuthority, tempDir } from '../../tests/support/harness/index.ts';
import { type MemoryGroup, makeMemoryGroup } from '../../tests/support/harness/memory-group.ts';
import { Contender } from '../contender.ts';
import { enableAuth, PASSWORD } from '../recovery/users.ts';
import { Bucket } from './bucket.ts';
import { type Load, PREFIX, TIMEOUT_MS } from './loads.ts';
import type { Program } from './programs.ts';

const CERTIFICATE_LIFETIME_MS = 365 * 86_400_000;

/** The tutorial's settings that etcd lacks. */
function quoinFlags(bucket: Bucket): string[] {
  const keyFile = join(tempDir('backup-key'), 'backup.key');
  writeFileSync(keyFile, randomBytes(32).toString('hex'), { mode: 0o600 });
  return [
    '--autopilot',
    `--backup-url=${bucket.url}`,
    `--backup-key-file=${keyFile}`,
    '--backup-verify-interval=24h',
  ];
}

export class Testbed {
  readonly #load: Load;
  readonly #clients: Client[] = [];
  readonly #groups: MemoryGroup[] = [];
  #contender: Contender | undefined;
  #bucket: Bucket | undefined;

  constructor(load: Load) {
    this.#load = load;
  }

  get contender(): Contender {
    return this.#contender!;
  }

  /** Undefined without a backup. */
  async countUploads(): Promise<number | undefined> {
    return this.#bucket?.countUploads();
  }

  async start({ name, path }: Program): Promise<void> {
    const { members, isProduction, memoryMiB, quotaBytes } = this.#load;
    const flags = ['--log-level=error'];
    if (quotaBytes !== undefined) flags.push(`--quota-backend-bytes=${quotaBytes}`);
    if (memoryMiB !== undefined) {
      for (let i = 0; i < members; i++)
        this.#groups.push(makeMemoryGroup(`quoin-steady-${process.pid}-${name}-${i}`, memoryMiB));
    }
    const launchers = this.#groups.map(({ launcher }) => launcher);
    if (!isProduction) {
      this.#contender = await Contender.launch(name, path, members, flags, { launchers });
      return;
    }
    flags.push('--auto-compaction-retention=24h');
    if (name !== 'etcd') {
      this.#bucket = await Bucket.open();
      flags.push(...quoinFlags(this.#bucket));
    }
    const authority = await TestAuthority.make('steady', { lifetimeMs: CERTIFICATE_LIFETIME_MS });
    this.#contender = await Contender.launch(name, path, members, flags, {
      authority,
      env: TEST_CREDENTIALS,
      launchers,
    });
    await this.#addUsers();
  }

  async #addUsers(): Promise<void> {
    const connection = await this.contender.connect();
    await enableAuth(connection).finally(() => connection.close());
    const { roles, users } = this.connect('root');
    await roles.add('app');
    await roles.grant('app', 'readwrite', { prefix: PREFIX });
    await users.add('app', PASSWORD);
    await users.grant('app', 'app');
  }

  /** A client of all members. It logs in only if the cluster requires that. */
  connect(name: 'root' | 'app'): Client {
    const { clientUrls: endpoints, caFile } = this.contender;
    const access = caFile === undefined ? {} : { tls: { caFile }, user: { name, password: PASSWORD } };
    const client = connect({ endpoints, timeoutMs: TIMEOUT_MS, ...access });
    this.#clients.push(client);
    return client;
  }

  async close(): Promise<void> {
    for (const client of this.#clients) client.close();
    await this.#contender?.discard();
    for (const { path } of this.#groups.splice(0)) rmdirSync(path);
    await this.#bucket?.close();
  }
}
