/** The calls about one lease, and about locks and elections. */
import { createHash } from 'node:crypto';
import { decodeLossless, encodeLossless, rangeOfSpan, spanOfPrefix } from '../../base/stdx/index.ts';
import type { KeyValue } from '../../rpc/wire/index.ts';
import { readLeases } from '../inspect/index.ts';
import { type LeaseDetails, lockNameOf } from './admin-protocol.ts';
import type { Context, Handlers } from './context.ts';
import { ConsoleError, failureOf } from './failure.ts';
import { leaseOf } from './key-calls.ts';
import { CONTENDER_VALUE_BYTES, CONTENDERS_MAX } from './limits.ts';

/** Undefined if the lease has ended. The cluster denies it to a user who may not read all of its keys. */
async function detailsOf(
  { rpc, options, serializable }: Context,
  id: bigint,
  limit: number,
): Promise<LeaseDetails | undefined> {
  if (serializable)
    throw new ConsoleError('unavailable', 'only the leader knows the remaining time of a lease');
  const { ttl, grantedTtl, keys } = await rpc.lease.timeToLive({ id, keys: true }, options);
  if (grantedTtl === 0) return undefined;
  const names = keys.map((key) => decodeLossless(key)).sort();
  const digest = createHash('sha256').update(JSON.stringify(names)).digest('base64');
  return { ttl, grantedTtl, keys: names.slice(0, limit), total: names.length, digest };
}

/** The oldest first. */
async function contendersOf({ rpc, options, serializable }: Context, prefix: string): Promise<KeyValue[]> {
  const range = { ...rangeOfSpan(spanOfPrefix(encodeLossless(prefix))), serializable };
  const { count } = await rpc.kv.range({ ...range, countOnly: true }, options);
  if (count > CONTENDERS_MAX) throw new ConsoleError('other', `${count} keys are too many for a lock`);
  const { kvs } = await rpc.kv.range({ ...range, limit: CONTENDERS_MAX }, options);
  return kvs.toSorted((a, b) => a.createRevision - b.createRevision);
}

export const LEASE_READS: Handlers<'lease' | 'locks' | 'lock'> = {
  async lease(context, request) {
    const lease = await detailsOf(context, request.leaseId('id'), request.count('limit'));
    return lease === undefined ? {} : { lease };
  },

  async locks({ rpc, inspector, options }, request) {
    const largest = await inspector.largestLeases(options);
    const first = new Set(largest?.leases.filter(({ keys }) => keys > 0).map(({ id }) => id));
    const names = new Set<string>();
    const total = await readLeases(rpc, { limit: request.count('limit'), first }, options, ({ id, keys }) => {
      for (const key of keys) {
        const name = lockNameOf(decodeLossless(key), id.toString(16));
        if (name !== undefined) names.add(name);
      }
    });
    return { names: [...names].sort(), total };
  },

  /** In etcd's recipe, each contender writes a key below the name, and the oldest key wins. */
  async lock(context, request) {
    const { rpc, options, serializable, masks } = context;
    const name = request.text('name');
    const all = await contendersOf(context, `${name}/`);
    // A name may end with a slash, but more often that is the lock's prefix as the tree shows it.
    if (all.length === 0 && name.endsWith('/')) all.push(...(await contendersOf(context, name)));
    if (all.length === 0 && name !== '') {
      // Other recipes use one key with a lease.
      const { kvs } = await rpc.kv
        .range({ key: encodeLossless(name), serializable }, options)
        .catch((error) => {
          if (failureOf(error)?.code !== 'denied') throw error;
          return { kvs: [] };
        });
      all.push(...kvs);
    }
    const queue = all.slice(0, request.count('limit')).map(async ({ key, value, createRevision, lease }) => ({
      key: decodeLossless(key),
      value: masks.show(key, value.subarray(0, CONTENDER_VALUE_BYTES), value.length).text,
      createRevision,
      lease: await leaseOf(context, lease),
    }));
    return { queue: await Promise.all(queue), total: all.length };
  },
};

export const LEASE_WRITES: Handlers<'revokeLease'> = {
  /** A revocation cannot be part of a transaction, so the keys are compared just before it. */
  async revokeLease(context, request) {
    const id = request.leaseId('id');
    const lease = await detailsOf(context, id, 1);
    const isAgreed = request.is('force') || lease?.digest === request.text('digest');
    if (lease === undefined || !isAgreed) return { succeeded: false, deleted: 0 };
    context.audit('revoke-lease', { lease: request.text('id'), keys: lease.total, first: lease.keys[0] });
    await context.rpc.lease.revoke({ id });
    return { succeeded: true, deleted: lease.total };
  },
};
