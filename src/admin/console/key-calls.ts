/** The calls that read keys and their history. */
import { decodeLossless, EMPTY_BYTES } from '../../base/stdx/index.ts';
import { rangeOfPrefix } from '../../clients/client/index.ts';
import type { Child, KeyValue } from '../../rpc/wire/index.ts';
import { dropsLease, planUndo, storedPast } from '../undo/index.ts';
import type { Context, Handlers } from './context.ts';
import { ConsoleError } from './failure.ts';
import { CHANGES_WITH_VALUES, PREVIEW_BYTES, UNDO_BYTES_MAX } from './limits.ts';
import type { ChildRow, Entry, Shown } from './protocol.ts';
import { planOneRevision, previewLeftOut } from './revert-plan.ts';

const CHANGED_SINCE_SHOWN = 5;
const LEASE_TIMEOUT_MS = 1000;

export function childRow(child: Child): ChildRow {
  return { ...child, key: decodeLossless(child.key) };
}

function preview(
  { masks }: Context,
  kv: KeyValue | undefined,
  revision: number,
  at: number,
): Shown | undefined {
  const bytes = at < CHANGES_WITH_VALUES ? PREVIEW_BYTES : 0;
  return kv && { ...masks.show(kv.key, kv.value.subarray(0, bytes), kv.value.length), revision };
}

/** The remaining time is unknown without a leader. */
export async function leaseOf({ rpc, options, serializable }: Context, id: bigint): Promise<Entry['lease']> {
  if (id === 0n) return undefined;
  const asked = serializable
    ? undefined
    : rpc.lease.timeToLive({ id }, { ...options, timeoutMs: LEASE_TIMEOUT_MS });
  return { id: id.toString(16), ttl: (await asked?.catch(() => undefined))?.ttl };
}

export const KEY_CALLS: Handlers<'children' | 'search' | 'get' | 'planUndo' | 'followUndo'> = {
  async children({ inspector, serializable, options }, request) {
    const place = {
      prefix: request.bytes('prefix'),
      separator: request.bytes('separator'),
      start: request.bytes('start'),
    };
    const page = await inspector.children({ ...place, limit: request.count('limit'), serializable }, options);
    const { children, next, total, restricted, header } = page;
    return {
      children: children.map(childRow),
      next: decodeLossless(next),
      total,
      restricted,
      revision: header?.revision ?? 0,
    };
  },

  async search({ inspector, masks, serializable, options }, request) {
    const place = { start: request.bytes('start'), revision: request.count('revision'), serializable };
    const sought = { pattern: request.bytes('pattern'), inValues: request.is('inValues') };
    const { hits, next, revision, scanned, total, restricted } = await inspector.search(
      { ...place, ...sought, limit: 200 },
      options,
    );
    const shown = hits
      .filter(({ key, inKey }) => inKey || !masks.covers(key))
      .map(({ key, excerpt }) => ({ key: decodeLossless(key), excerpt: decodeLossless(excerpt) }));
    return { hits: shown, next: decodeLossless(next), revision, scanned, total, restricted };
  },

  async get(context, request) {
    const { rpc, masks, serializable, options } = context;
    const [key, reveal] = [request.bytes('key'), request.is('reveal')];
    const [kv] = (await rpc.kv.range({ key, serializable }, options)).kvs;
    if (kv === undefined) return {};
    if (reveal && masks.covers(key)) context.audit('reveal', { key: request.text('key') });
    const { value, createRevision, modRevision, version } = kv;
    const lease = await leaseOf(context, kv.lease);
    return {
      entry: {
        value: masks.show(key, value, value.length, reveal),
        createRevision,
        modRevision,
        version,
        lease,
      },
    };
  },

  async planUndo(context, request) {
    const { planned, workspace } = context;
    // The reading ends when the dialog is closed.
    const { kv } = context.rpc;
    const range: typeof kv.range = (read) => kv.range(read, { signal: context.options.signal });
    const rpc = { lease: context.rpc.lease, kv: { txn: kv.txn, put: kv.put, range } };
    // Revision 0 would select the present.
    if (request.count('revision') === 0) throw new ConsoleError('invalid', 'revision must be at least 1');
    const limits = {
      goneLeases: request.is('detach') ? 'detach' : 'skip',
      bytesMax: UNDO_BYTES_MAX,
    } as const;
    const first = request.count('revision') + 1;
    const reverted = request.is('isNarrowed') ? request.scope() : rangeOfPrefix(EMPTY_BYTES);
    const revert = request.is('isOneRevision')
      ? await planOneRevision(context, rpc, reverted, first, limits)
      : undefined;
    const plan =
      revert ?? (await planUndo(rpc, request.scope(), storedPast(rpc, request.count('revision')), limits));
    const undone = { first, last: revert === undefined ? plan.currentRevision : first };
    const leftOut =
      revert !== undefined || plan.changes.length > 0
        ? await previewLeftOut(context, request.scope(), undone)
        : undefined;
    // A plan that the page has abandoned must not take the room of one that a page shows.
    if (context.options.signal?.aborted) throw new ConsoleError('other', 'the preview was cancelled');
    const id = planned.add(plan, workspace);
    const counts = { create: 0, change: 0, delete: 0 };
    for (const { kind } of plan.changes) counts[kind]++;
    const changes = plan.changes.slice(0, request.count('limit')).map(({ key, kind, current, past }, at) => ({
      ...{ key: decodeLossless(key), kind },
      ...{
        before: preview(context, current, plan.currentRevision, at),
        after: preview(context, past, plan.pastRevision, at),
      },
    }));
    const leasesGone = plan.skipped.length + plan.changes.filter(({ isLeaseGone }) => isLeaseGone).length;
    return {
      id,
      counts,
      changes,
      transactions: plan.transactions.length,
      leasesGone,
      leasesDropped: plan.changes.filter(dropsLease).length,
      changedSince: {
        count: plan.changedSince.length,
        keys: plan.changedSince.slice(0, CHANGED_SINCE_SHOWN).map(({ key }) => decodeLossless(key)),
      },
      mayMissDeletions: revert?.mayMissDeletions === true,
      leftOut,
    };
  },

  async followUndo({ planned, workspace }, request) {
    // This request may overtake the one that applies the plan.
    const undo = planned.find(request.text('id'), workspace);
    if (undo === undefined) return {};
    undo.isStopped ||= request.is('stop');
    return { applied: undo.applied };
  },
};
