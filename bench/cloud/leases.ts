/**
 * Clients that each grant many leases and renew them on one stream, as etcd's Go client does. With a stream for each lease, as in
 * `npm run bench -- leases`, etcd's followers can forward thousands of renewals at once, and the run would measure the relays.
 */
import { call, type LoadStream } from '../../src/clients/bench/index.ts';
import { KEEP_ALIVE, LEASE_METHODS } from '../../src/clients/client/index.ts';
import { LeaseKeepAliveRequest } from '../../src/rpc/wire/index.ts';
import { type MemberProcess, sleep } from '../../tests/support/harness/index.ts';
import type { Figures } from '../paired-loads.ts';
import type { Scene } from './events.ts';
import { TIMEOUT_MS } from './traffic.ts';

const [HOLDERS, LEASES_PER_HOLDER] = [100, 100];
const GRANTS_AT_ONCE = 4;
const TTL_MS = 10_000;
/** On a slow disk, etcd can need minutes to remove the leases. */
const LATENESS_MS_MAX = 5000;
const POLL_MS = 250;

class Holder {
  /** When a renewal was last answered. */
  renewedAtMs = 0;
  readonly #scene: Scene;
  readonly #member: MemberProcess;
  readonly #stream: LoadStream;
  readonly #ids: bigint[] = [];
  /** For each unanswered renewal, in the order of the responses, what takes the lease's TTL. */
  readonly #waiting: ((ttl: number) => void)[] = [];
  readonly #renewals: Promise<unknown>[] = [];
  /** Each lease has three turns in a TTL. */
  readonly #timer = setInterval(() => this.#takeTurn(), TTL_MS / 3 / LEASES_PER_HOLDER);
  #turns = 0;

  constructor(scene: Scene, member: MemberProcess) {
    this.#scene = scene;
    this.#member = member;
    this.#stream = scene.cluster.connectionOf(member).stream(KEEP_ALIVE.path);
    this.#stream.onMessage = (message, start, end) => {
      this.renewedAtMs = performance.now();
      this.#waiting.shift()!(KEEP_ALIVE.answer.decode(message.subarray(start, end)).ttl);
    };
  }

  /** Returns the number of leases, which is smaller if a grant has failed. */
  async grantAll(): Promise<number> {
    const { traffic } = this.#scene;
    const grant = async (): Promise<void> => {
      this.#ids.push((await traffic.call(this.#member, LEASE_METHODS.grant, { ttl: TTL_MS / 1000 })).id);
    };
    const grantShare = async (): Promise<void> => {
      for (let i = 0; i < LEASES_PER_HOLDER / GRANTS_AT_ONCE; i++)
        if (!(await traffic.time('grant', this.#member, grant))) return;
    };
    await Promise.all(Array.from({ length: GRANTS_AT_ONCE }, grantShare));
    return this.#ids.length;
  }

  async stop(): Promise<void> {
    clearInterval(this.#timer);
    await Promise.all(this.#renewals);
  }

  #takeTurn(): void {
    const id = this.#ids[this.#turns++ % LEASES_PER_HOLDER];
    if (id !== undefined)
      this.#renewals.push(this.#scene.traffic.time('renewal', this.#member, () => this.#renew(id)));
  }

  #renew(id: bigint): Promise<void> {
    return new Promise((resolve, reject) => {
      const timer = setTimeout(() => reject(new Error('a renewal got no response')), TIMEOUT_MS);
      this.#waiting.push((ttl) => {
        clearTimeout(timer);
        if (ttl > 0) resolve();
        else reject(new Error('a lease expired while it was renewed'));
      });
      const request = LeaseKeepAliveRequest.toBytes({ id });
      this.#stream.send(request, 0, request.length);
    });
  }
}

/** The leases are granted through all members, are renewed for the run's seconds after that, and then expire. */
export async function holdLeases(scene: Scene): Promise<Figures> {
  const { cluster, setting } = scene;
  const { members, leader } = cluster;
  const holders = Array.from({ length: HOLDERS }, (_, i) => new Holder(scene, members[i % members.length]!));
  const beganMs = performance.now();
  const granted = (await Promise.all(holders.map((holder) => holder.grantAll()))).reduce((a, b) => a + b);
  const grantSeconds = (performance.now() - beganMs) / 1000;
  await sleep(setting.seconds * 1000);
  await Promise.all(holders.map((holder) => holder.stop()));
  const lastExpiryMs = Math.max(...holders.map(({ renewedAtMs }) => renewedAtMs)) + TTL_MS;
  for (await sleep(lastExpiryMs - performance.now()); ; await sleep(POLL_MS)) {
    const { leases } = await call(cluster.connectionOf(leader), LEASE_METHODS.leases, {});
    const latenessMs = performance.now() - lastExpiryMs;
    if (leases.length > 0 && latenessMs < LATENESS_MS_MAX) continue;
    return {
      'grants per second': granted / grantSeconds,
      [`lateness of the last expiry, ms (up to ${LATENESS_MS_MAX})`]: Math.min(latenessMs, LATENESS_MS_MAX),
      'leases left by then': leases.length,
    };
  }
}
