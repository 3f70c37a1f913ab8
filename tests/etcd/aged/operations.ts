/** Random requests through any voter. Their responses do not matter: all members must apply them alike. */
import type { Prng } from '../../../src/base/stdx/index.ts';
import type { AgedCluster, Request } from './aged-cluster.ts';
import type { AgedMember } from './aged-member.ts';

const LEASES = 4;

const keyOf = (prng: Prng): string => `${prng.pick(['app', 'app', 'other'])}/${prng.below(12)}`;
const leaseOf = (prng: Prng): bigint => BigInt(1 + prng.below(LEASES));

function putOf(prng: Prng) {
  return {
    key: keyOf(prng),
    value: prng.bytes(prng.pick([0, 20, 5000])),
    lease: prng.chance(0.3) ? leaseOf(prng) : 0n,
  };
}

/** `isContested`: with the parts of transactions whose permission checks differ between etcd's releases. */
function requestOf(prng: Prng, isContested: boolean): Request<unknown> {
  const put = putOf(prng);
  const key = keyOf(prng);
  const id = leaseOf(prng);
  const compare = [
    { key: `app/${prng.below(12)}`, target: 0, result: prng.below(3), version: prng.below(3) },
  ];
  const inTxn = { requestPut: isContested ? { ...put, prevKv: prng.chance(0.3) } : { key, value: 'plain' } };
  const success = [isContested && prng.chance(0.4) ? { requestTxn: { success: [inTxn] } } : inTxn];
  const requests: Request<unknown>[] = [
    ({ kv }, options) => kv.put(put, options),
    ({ kv }, options) => kv.put(put, options),
    ({ kv }, options) => kv.deleteRange({ key }, options),
    ({ kv }, options) => kv.deleteRange({ key, rangeEnd: `${key}~` }, options),
    ({ kv }, options) => kv.txn({ success }, options),
    ({ kv }, options) => kv.txn({ compare, success, failure: [{ requestDeleteRange: { key } }] }, options),
    ({ lease }, options) => lease.grant({ id, ttl: 100_000 }, options),
    ({ lease }, options) =>
      id === 1n ? lease.revoke({ id }, options) : lease.grant({ id, ttl: 100_000 }, options),
  ];
  return prng.pick(requests);
}

/** Many grants share a key, so that their order within the role matters. */
export function grantOf(prng: Prng): Request<unknown> {
  const key = `app/${prng.below(8)}`;
  const perm = { permType: prng.below(3), key, rangeEnd: prng.pick(['', `${key}~`, `${key}z`]) };
  return ({ auth }, options) => auth.roleGrantPermission({ name: 'app', perm }, options);
}

/**
 * With `isContested`, users also send requests that only some releases of etcd carry out. etcd's own members then differ as
 * soon as one of another release replays the log, so a history has them only after its last upgrade.
 */
export async function operate(cluster: AgedCluster, count: number, isContested = false): Promise<void> {
  const { prng, isAuthEnabled, isUnderAlarm } = cluster;
  // Under an alarm, etcd 3.5 checks permissions only on members that have been restarted since.
  const hasUsers = isAuthEnabled && (!isUnderAlarm || (isContested && !cluster.restartedUnderAlarm));
  for (let i = 0; i < count; i++) {
    const member = prng.pick(cluster.serving);
    const user = hasUsers && prng.chance(0.6) ? 'app' : 'root';
    const isGrant = isAuthEnabled && prng.chance(0.15);
    const request = isGrant
      ? grantOf(prng)
      : requestOf(prng, isContested || (user === 'root' && !isUnderAlarm));
    await cluster.attempt(member, isGrant ? 'root' : user, request).catch(() => {});
    if (i % 5 === 0 && !isUnderAlarm) await record(cluster, member);
  }
}

async function record(cluster: AgedCluster, member: AgedMember): Promise<void> {
  const key = `ledger/${cluster.ledger.size}`;
  const value = `through ${member.name}`;
  await cluster.asRoot(({ kv }, options) => kv.put({ key, value }, options), member);
  cluster.ledger.set(key, value);
}

/** Compacts at or shortly before the current revision, often right at a delete. */
export async function compact(cluster: AgedCluster): Promise<void> {
  const { prng } = cluster;
  const key = keyOf(prng);
  const back = prng.pick([0, 0, 3]);
  const { header } = await cluster.asRoot(({ kv }, options) => kv.deleteRange({ key }, options));
  const revision = Math.max(1, header!.revision - back);
  await cluster.asRoot(
    ({ kv }, options) => kv.compact({ revision, physical: true }, options),
    undefined,
    /compacted/,
  );
}
