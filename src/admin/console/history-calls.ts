/** The calls that say what changed, when and by whom. */

import { decodeLossless } from '../../base/stdx/index.ts';
import { type CallOptions, hasReason } from '../../clients/client/index.ts';
import type { HistoryRequest, HistoryResponse, KeyChange } from '../../rpc/wire/index.ts';
import { isQuoin, uptimeOf } from '../doctor/index.ts';
import type { Context, Handlers } from './context.ts';
import { ConsoleError, failureOf } from './failure.ts';
import {
  BRIEF_REVISIONS,
  CHANGES_PER_REVISION,
  HISTORY_REVISIONS,
  KEY_PREVIEW_BYTES,
  PREVIEW_BYTES,
  REPLAYED_BYTES,
  REPLAYED_REVISIONS_MIN,
} from './limits.ts';
import type { ChangeRow } from './protocol.ts';

function changeRow({ masks }: Context, change: KeyChange, revision: number, isRevealed: boolean): ChangeRow {
  const { key, current, previous } = change;
  return {
    key: decodeLossless(key),
    kind: current === undefined ? 'delete' : current.version === 1 ? 'create' : 'change',
    before: previous && {
      ...masks.show(key, previous.value, previous.size, isRevealed),
      revision: revision - 1,
    },
    after: current && { ...masks.show(key, current.value, current.size, isRevealed), revision },
  };
}

/** The member that has run longest knows the most times and users. Always asking it also keeps them the same. */
function eldestOptions({
  picture: { facts },
  source,
  serializable,
  options,
}: Context): CallOptions | undefined {
  if (serializable) return undefined;
  const [eldest] = facts.members
    .filter(
      (member) => isQuoin(member) && member.status?.leader && !member.isLearner && source.optionsFor(member),
    )
    .sort((a, b) => Math.round((uptimeOf(facts, b) ?? 0) - (uptimeOf(facts, a) ?? 0)));
  return eldest && { ...options, ...source.optionsFor(eldest) };
}

/** How many revisions etcd may replay for a first page, judging by their average size. */
function depthOf({ picture: { facts, revision } }: Context): number {
  const bytes = Math.max(1, ...facts.members.map(({ status }) => status?.dbSizeInUse ?? 0));
  const compacted = facts.members.map(
    ({ metrics }) => metrics?.sum('etcd_debugging_mvcc_compact_revision') ?? 0,
  );
  if (bytes <= REPLAYED_BYTES) return Number.POSITIVE_INFINITY;
  return Math.max(
    REPLAYED_REVISIONS_MIN,
    Math.floor((REPLAYED_BYTES / bytes) * (revision - Math.max(0, ...compacted))),
  );
}

async function readHistory(context: Context, request: Partial<HistoryRequest>): Promise<HistoryResponse> {
  const read = (options: CallOptions) => context.inspector.history(request, options, depthOf(context));
  const eldest = context.picture.self === undefined ? eldestOptions(context) : undefined;
  try {
    if (eldest !== undefined) return await read(eldest);
  } catch (error) {
    if (failureOf(error)?.code !== 'unavailable') throw error;
  }
  return read(context.options);
}

export const HISTORY_CALLS: Handlers<'history' | 'valueAt'> = {
  async history(context, request) {
    const { masks, serializable, clock } = context;
    const isOneKey = !request.is('isPrefix');
    const reveal = isOneKey && request.is('reveal');
    const bounds = { before: request.count('before'), after: request.count('after'), serializable };
    const sizes = request.is('isBrief')
      ? { limit: BRIEF_REVISIONS, changesLimit: 1, valueBytes: 0 }
      : {
          limit: HISTORY_REVISIONS,
          changesLimit: request.count('limit', CHANGES_PER_REVISION),
          // A longer list of keys leaves no room in a page for values, so the page asks for those in view.
          valueBytes: request.has('limit') ? 0 : isOneKey ? KEY_PREVIEW_BYTES : PREVIEW_BYTES,
        };
    const page = await readHistory(context, { ...request.scope(), ...bounds, ...sizes });
    if (reveal && page.revisions.length > 0 && masks.covers(request.bytes('key')))
      context.audit('reveal', { key: request.text('key') });
    const nowMs = Date.now();
    const revisions = page.revisions.map(
      ({ revision, wallTimeMs, user, puts, deletes, commonPrefix, changes }) => ({
        ...{ revision, puts, deletes, user, commonPrefix: decodeLossless(commonPrefix) },
        atMs: wallTimeMs || clock.timeOf(revision, nowMs),
        changes: changes.map((change) => changeRow(context, change, revision, reveal)),
      }),
    );
    const { header, next, compactRevision, restricted } = page;
    const timesSinceMs = Math.min(page.timesSinceMs || nowMs, clock.knownSinceMs || nowMs);
    return { revisions, next, compactRevision, restricted, timesSinceMs, revision: header?.revision ?? 0 };
  },

  async valueAt({ rpc, masks, serializable, options, audit }, request) {
    const [key, revision, reveal] = [request.bytes('key'), request.count('revision'), request.is('reveal')];
    const read = async (at: number) =>
      (await rpc.kv.range({ key, revision: at, serializable }, options)).kvs[0];
    const kv = await read(revision).catch(async (error) => {
      // A compaction keeps the value that a key still has.
      const current = hasReason(error, 'COMPACTED') ? await read(0) : undefined;
      if (current === undefined || current.modRevision > revision) throw error;
      return current;
    });
    if (kv === undefined) throw new ConsoleError('other', 'the key did not exist at that revision');
    if (reveal && masks.covers(key)) audit('reveal', { key: request.text('key') });
    return masks.show(key, kv.value, kv.value.length, reveal);
  },
};
