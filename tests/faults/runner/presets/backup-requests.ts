/** What an archive must hold besides the load's keys: leases, their keys and users. Also samples the cluster's hashes. */
import assert from 'node:assert/strict';
import type { Prng } from '../../../../src/base/stdx/index.ts';
import { EtcdError, type Rpcs, rangeOfPrefix } from '../../../../src/clients/client/index.ts';
import type { HashKVResponse } from '../../../../src/rpc/wire/index.ts';
import { bytes } from '../../../features/backup/support.ts';
import { eventually, sleep } from '../../../support/harness/index.ts';
import type { Load } from '../load.ts';

/** Sorts before the load's keys, so that no range of the load deletes them. */
export const OWN_PREFIX = 'backup/';
const CALL = { timeoutMs: 1500 };

export class BackupRequests {
  readonly hashes: HashKVResponse[] = [];
  readonly #rpc: Rpcs;
  readonly #random: Prng;
  readonly #load: Load;
  readonly #running: Promise<void>;
  #isRunning = true;

  constructor(rpc: Rpcs, random: Prng, load: Load) {
    this.#rpc = rpc;
    this.#random = random;
    this.#load = load;
    this.#running = this.#run();
  }

  stop(): Promise<void> {
    this.#isRunning = false;
    return this.#running;
  }

  /** Revokes the leases that would expire, and samples the hash of the last revision. */
  async finish(): Promise<void> {
    await this.stop();
    const { lease, kv, maintenance } = this.#rpc;
    await eventually(async () => {
      for (const { id } of (await lease.leases({}, CALL)).leases)
        if (id < 10n) await lease.revoke({ id }, CALL);
      const { revision } = (await kv.put({ key: bytes(`${OWN_PREFIX}last`) }, CALL)).header!;
      const hash = await maintenance.hashKv({}, CALL);
      assert.equal(hash.header!.revision, revision, 'the member is not at the last revision');
      this.hashes.push(hash);
    });
  }

  async #run(): Promise<void> {
    for (; this.#isRunning; await sleep(this.#random.below(20))) {
      await this.#request().catch((error: unknown) => {
        if (!(error instanceof EtcdError)) throw error;
      });
    }
  }

  async #request(): Promise<unknown> {
    const { kv, lease, auth, maintenance } = this.#rpc;
    const random = this.#random;
    const folder = `${OWN_PREFIX}${random.below(4)}/`;
    const key = bytes(`${folder}${random.below(6)}`);
    // The leases below 10 are short and expire during the run.
    const id = BigInt(random.chance(0.5) ? random.between(1, 3) : random.between(10, 13));
    const name = `user${random.below(3)}`;
    const roll = random.below(100);
    if (roll < 10) return kv.put({ key }, CALL);
    if (roll < 32) return kv.put({ key, value: bytes('leased'), lease: id }, CALL);
    if (roll < 36) return kv.deleteRange(rangeOfPrefix(bytes(folder)), CALL);
    if (roll < 52) return lease.grant({ id, ttl: id < 10n ? 1 : 600 }, CALL);
    if (roll < 58) return lease.revoke({ id }, CALL);
    if (roll < 66) return auth.userAdd({ name, password: name }, CALL);
    if (roll < 70) return auth.userDelete({ name }, CALL);
    if (roll < 74) return auth.userGrantRole({ user: name, role: 'root' }, CALL);
    // etcd 3.5 does not say which revision it has hashed, so the revision is given.
    const revision = this.#load.puts.at(-1)?.revision;
    if (revision === undefined) return;
    const hash = await maintenance.hashKv({ revision }, CALL);
    if (hash.compactRevision < revision) this.hashes.push({ ...hash, header: { ...hash.header!, revision } });
    return hash;
  }
}
