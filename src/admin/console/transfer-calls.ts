/** The calls that export keys, and that prepare and make writes to them. A write is logged before it is sent. */

import {
  decodeLossless,
  EMPTY_BYTES,
  type KeySpan,
  spanOfPrefix,
  spanOfRange,
} from '../../base/stdx/index.ts';
import { CompareResult, CompareTarget, type KeyValue } from '../../rpc/wire/index.ts';
import { grantsOfUser, readableSpans, writableSpans } from '../inspect/index.ts';
import {
  applyMoves,
  compareEntries,
  FIRST_PAGE_KEYS,
  fileEntryOf,
  type KeyEntry,
  planMoves,
  putEntries,
  readKeys,
  readPage,
  type Scan,
  type ScanPage,
  TOOL_PAGE,
} from '../transfer/index.ts';
import { plannedBytesOf } from '../undo/index.ts';
import type { Context, Handlers } from './context.ts';
import type { Fields } from './fields.ts';
import { MEMBER_PAGE, UNDO_BYTES_MAX } from './limits.ts';
import type { Scanned } from './transfer-protocol.ts';

/** A busy prefix grows between its measurement and its deletion. */
const UNDO_SHARE_PROMISED = 0.9;

function scanOf({ picture, serializable }: Context, span: KeySpan, request?: Fields): Scan {
  return {
    ...{ span, serializable, size: picture.self === undefined ? TOOL_PAGE : MEMBER_PAGE },
    start: request?.bytes('start') ?? EMPTY_BYTES,
    revision: request?.count('revision') ?? 0,
    limit: request?.count('limit') || FIRST_PAGE_KEYS,
  };
}

function spanOf(request: Fields): KeySpan {
  const { key, rangeEnd } = request.scope();
  return spanOfRange(key, rangeEnd);
}

function scanned({ next = EMPTY_BYTES, revision, limit, remaining }: ScanPage): Scanned {
  return { next: decodeLossless(next), revision, limit, remaining };
}

function entryIn(entry: Fields): KeyEntry {
  const lease = entry.has('lease') ? entry.leaseId('lease') : 0n;
  return { key: entry.bytes('key'), value: entry.bytes('value'), lease };
}

export const TRANSFER_READS: Handlers<'export' | 'missing' | 'compare' | 'planMove' | 'rights' | 'undoable'> =
  {
    async export(context, request) {
      const { rpc, masks, user, options, audit } = context;
      const scan = scanOf(context, spanOfPrefix(request.bytes('prefix')), request);
      const page = await readPage(rpc, { ...scan, user }, options);
      const open = page.kvs.filter(({ key }) => !masks.covers(key));
      const kvs = request.is('reveal') ? page.kvs : open;
      if (kvs.length > open.length)
        audit('reveal', { prefix: request.text('prefix'), keys: kvs.length - open.length });
      const withheld = page.kvs.length - kvs.length;
      return { ...scanned(page), entries: kvs.map(fileEntryOf), withheld, restricted: page.restricted };
    },

    async missing({ rpc, options }, request) {
      const keys = request.list('entries').map((entry) => entry.bytes('key'));
      const found = await readKeys(rpc, keys, options, { keysOnly: true });
      return { keys: keys.filter((_, at) => found[at] === undefined).map((key) => decodeLossless(key)) };
    },

    async compare({ rpc, masks, options }, request) {
      let shown = request.count('shown', 0);
      const compared = await compareEntries(rpc, request.list('entries').map(entryIn), options);
      const before = ({ key, value, modRevision }: KeyValue) => ({
        ...masks.show(key, shown-- > 0 ? value : EMPTY_BYTES, value.length),
        revision: modRevision,
      });
      return {
        comparisons: compared.map(({ kind, current, isLeaseGone }) => ({
          ...{ kind, isLeaseGone, modRevision: current?.modRevision ?? 0 },
          before: kind === 'change' ? before(current!) : undefined,
        })),
      };
    },

    async planMove(context, request) {
      const { rpc, masks, options } = context;
      const [from, to] = [request.bytes('key'), request.bytes('to')];
      const page = await readPage(rpc, scanOf(context, spanOf(request), request), options);
      const planned = await planMoves(rpc, page.kvs, [from, to], options);
      const moves = planned.map(({ source: { key, value, modRevision, lease }, name, ...rest }) => ({
        ...{
          key: decodeLossless(key),
          to: decodeLossless(name),
          modRevision,
          ...rest,
          hasLease: lease !== 0n,
        },
        bytes: value.length + 4 * key.length + 2 * to.length,
        losesMask: masks.covers(key) && !masks.covers(name),
      }));
      return { ...scanned(page), moves };
    },

    async rights({ rpc, user, source, picture, options }) {
      const name = user ?? source.certificateUser;
      if (name === undefined || picture.facts.isAuthEnabled === false) return {};
      const grants = await grantsOfUser(rpc, name, options);
      const readable = readableSpans(grants, spanOfPrefix(EMPTY_BYTES));
      const row = ({ start, end }: KeySpan) => ({
        start: decodeLossless(start),
        end: end && decodeLossless(end),
      });
      return {
        readable: readable.map(row),
        changeable: readable.flatMap((span) => writableSpans(grants, span)).map(row),
      };
    },

    async undoable(context, request) {
      const leastBytes = plannedBytesOf(EMPTY_BYTES, 0);
      let scan = scanOf(context, spanOfPrefix(request.bytes('prefix')));
      for (let bytes = 0; ;) {
        const { kvs, next, revision, limit, remaining } = await readPage(context.rpc, scan, context.options);
        for (const { key, value } of kvs) bytes += plannedBytesOf(key, value.length);
        if (bytes + remaining * leastBytes > UNDO_SHARE_PROMISED * UNDO_BYTES_MAX) return { fits: false };
        if (next === undefined) return { fits: true };
        scan = { ...scan, start: next, revision, limit };
      }
    },
  };

export const TRANSFER_WRITES: Handlers<'put' | 'delete' | 'move'> = {
  async put({ rpc, audit }, request) {
    const given = request
      .list('entries')
      .map((entry) => ({ ...entryIn(entry), modRevision: entry.count('modRevision') }));
    const ttl = request.count('ttl', 0);
    audit('put', { keys: given.map(({ key }) => decodeLossless(key)), ...(ttl > 0 && { ttl }) });
    const lease = ttl > 0 ? (await rpc.lease.grant({ ttl })).id : undefined;
    const entries = lease === undefined ? given : given.map((entry) => ({ ...entry, lease }));
    const { outcome } = await putEntries(rpc, entries, request.is('detach'));
    // The unused lease would expire by itself, so a failure to revoke it does no harm.
    if (lease !== undefined && outcome === 'conflict') await rpc.lease.revoke({ id: lease }).catch(() => {});
    return { succeeded: outcome === 'done', isLeaseGone: outcome === 'lease-ended' };
  },

  async delete({ rpc, audit }, request) {
    const [range, force] = [request.scope(), request.is('force')];
    // Even a forced deletion has the comparison, which requires that the user may read what it deletes.
    const modRevision = force ? Number.MAX_SAFE_INTEGER : request.count('revision') + 1;
    audit('delete', {
      [request.is('isPrefix') ? 'prefix' : 'key']: request.text('key'),
      ...(force && { force }),
    });
    const { succeeded, header, responses } = await rpc.kv.txn({
      compare: [{ ...range, modRevision, target: CompareTarget.MOD, result: CompareResult.LESS }],
      success: [{ requestDeleteRange: range }],
    });
    return {
      succeeded,
      revision: header!.revision,
      deleted: responses[0]?.responseDeleteRange?.deleted ?? 0,
    };
  },

  async move({ rpc, audit }, request) {
    const entries = request.list('entries');
    const moves = entries.map((entry) => ({
      from: { key: entry.bytes('key'), modRevision: entry.count('modRevision') },
      to: { key: entry.bytes('to'), modRevision: entry.count('toModRevision') },
    }));
    const [keys, to] = ['key', 'to'].map((name) => entries.map((entry) => entry.text(name)));
    audit(request.is('isCopy') ? 'copy' : 'rename', { keys, to });
    return { succeeded: await applyMoves(rpc, moves, request.is('isCopy')) };
  },
};
