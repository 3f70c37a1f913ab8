/** The calls that read keys and their history. */
import { randomUUID } from 'node:crypto';
import { decodeLossless } from '../stdx/index.js';
import { planUndo, storedPast } from '../undo/index.js';
import type { Child, KeyChange, KeyValue } from '../wire/index.js';
import type { Context, Handlers } from './context.js';
import { ConsoleError } from './failure.js';
import {
  BRIEF_REVISIONS,
  CHANGES_PER_REVISION,
  HISTORY_REVISIONS,
  KEY_PREVIEW_BYTES,
  PREVIEW_BYTES,
  UNDO_BYTES_MAX,
  UNDO_CHANGES_SHOWN,
  UNDO_KEPT_MS,
} from './limits.js';
import type { ChangeRow, ChildRow, Entry, Shown } from './protocol.js';

const LEASE_TIMEOUT_MS = 1000;

export function childRow(child: Child): ChildRow {
  return { ...child, key: decodeLossless(child.key) };
}

function preview({ masks }: Context, kv: KeyValue | undefined): Shown | undefined {
  return kv && masks.show(kv.key, kv.value.subarray(0, PREVIEW_BYTES), kv.value.length);
}

/** The remaining time is unknown without a leader. */
async function leaseOf({ rpc, options, serializable }: Context, id: bigint): Promise<Entry['lease']> {
  if (id === 0n) return undefined;
  const asked = serializable
    ? undefined
    : rpc.lease.timeToLive({ id }, { ...options, timeoutMs: LEASE_TIMEOUT_MS });
  return { id: id.toString(16), ttl: (await asked?.catch(() => undefined))?.ttl };
}

function changeRow(
  { masks }: Context,
  { key, current, previous }: KeyChange,
  isRevealed: boolean,
): ChangeRow {
  return {
    key: decodeLossless(key),
    kind: current === undefined ? 'delete' : current.version === 1 ? 'create' : 'change',
    before: previous && masks.show(key, previous.value, previous.size, isRevealed),
    after: current && masks.show(key, current.value, current.size, isRevealed),
  };
}

export const KEY_CALLS: Handlers<'children' | 'search' | 'get' | 'history' | 'planUndo'> = {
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

  async history(context, request) {
    const { inspector, masks, serializable, options } = context;
    const isOneKey = !request.is('isPrefix');
    const reveal = isOneKey && request.is('reveal');
    const bounds = { before: request.count('before'), after: request.count('after'), serializable };
    const sizes = request.is('isBrief')
      ? { limit: BRIEF_REVISIONS, changesLimit: 1, valueBytes: 0 }
      : {
          limit: HISTORY_REVISIONS,
          changesLimit: CHANGES_PER_REVISION,
          valueBytes: isOneKey ? KEY_PREVIEW_BYTES : PREVIEW_BYTES,
        };
    const { header, next, compactRevision, restricted, ...page } = await inspector.history(
      { ...request.scope(), ...bounds, ...sizes },
      options,
    );
    if (reveal && page.revisions.length > 0 && masks.covers(request.bytes('key')))
      context.audit('reveal', { key: request.text('key') });
    const revisions = page.revisions.map(
      ({ revision, wallTimeMs, puts, deletes, commonPrefix, changes }) => ({
        ...{ revision, puts, deletes, atMs: wallTimeMs, commonPrefix: decodeLossless(commonPrefix) },
        changes: changes.map((change) => changeRow(context, change, reveal)),
      }),
    );
    return { revisions, next, compactRevision, restricted, revision: header?.revision ?? 0 };
  },

  async planUndo(context, request) {
    const { rpc, planned, workspace } = context;
    // Revision 0 would select the present.
    if (request.count('revision') === 0) throw new ConsoleError('invalid', 'revision must be at least 1');
    const limits = {
      goneLeases: request.is('detach') ? 'detach' : 'skip',
      bytesMax: UNDO_BYTES_MAX,
    } as const;
    const plan = await planUndo(rpc, request.scope(), storedPast(rpc, request.count('revision')), limits);
    // A plan that the page has abandoned must not replace the one that it shows.
    if (context.options.signal?.aborted) throw new ConsoleError('other', 'the preview was cancelled');
    const id = randomUUID();
    planned.current = { id, plan, owner: workspace };
    setTimeout(forget, UNDO_KEPT_MS, planned, id).unref();
    const counts = { create: 0, change: 0, delete: 0 };
    for (const { kind } of plan.changes) counts[kind]++;
    const changes = plan.changes.slice(0, UNDO_CHANGES_SHOWN).map(({ key, kind, current, past }) => ({
      ...{ key: decodeLossless(key), kind },
      ...{ before: preview(context, current), after: preview(context, past) },
    }));
    const leasesGone = plan.skipped.length + plan.changes.filter(({ isLeaseGone }) => isLeaseGone).length;
    return { id, counts, changes, transactions: plan.transactions.length, leasesGone };
  },
};

function forget(planned: Context['planned'], id: string): void {
  if (planned.current?.id === id) planned.current = undefined;
}
