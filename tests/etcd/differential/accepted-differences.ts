/**
 * The differences that are no fault, each with its reason. Nothing else is let through.
 *
 * The oracle is etcd 3.5.30 (the last line that Debian packages); the reference is etcd 3.7. Where Quoin follows 3.7
 * and not 3.5, a rule here says so. A rule never looks away from more than it names.
 */
import { decode, type Message, render } from '../../support/harness/index.ts';
import type { ComparableResponse } from './comparable-response.ts';
import { HASH_KV_PATH } from './generate.ts';
import type { UnaryOperation } from './operation.ts';

export interface AcceptedDifference {
  readonly id: string;
  readonly reason: string;
  /** `a` is the oracle's response. */
  readonly accepts: (operation: UnaryOperation, a: ComparableResponse, b: ComparableResponse) => boolean;
}

export const ACCEPTED_DIFFERENCES: readonly AcceptedDifference[] = [
  {
    id: 'unmarshal-detail',
    reason:
      'the text after "grpc: error unmarshalling request: " comes from the protobuf runtime, which changed between 3.5 and 3.7',
    accepts: (_operation, a, b) =>
      a.code === 13 && b.code === 13 && a.message.startsWith(UNMARSHAL) && b.message.startsWith(UNMARSHAL),
  },
  {
    id: 'hash-revision',
    reason: '3.6 and newer tell the revision that was hashed (field 4); 3.5 does not',
    accepts: (operation, a, b) =>
      operation.path === HASH_KV_PATH &&
      a.response?.['hash_revision'] === undefined &&
      typeof b.response?.['hash_revision'] === 'number' &&
      render(a.response, true) === render({ ...b.response, hash_revision: 0 }, true),
  },
  {
    id: 'hash-of-nothing',
    reason:
      'for a negative revision etcd hashes no record at all, and for revision 0 too while it remembers a compaction to 0; Quoin hashes the current revision',
    accepts: (operation, a, b) =>
      operation.path === HASH_KV_PATH &&
      b.code === 0 &&
      a.response?.['hash'] === HASH_OF_NOTHING &&
      Number(operation.request?.['revision'] ?? 0) <= 0,
  },
  {
    id: 'order-of-equals',
    reason:
      'keys that are equal in the sort target come in no promised order (3.5 sorts unstably); which of them a limit cuts off is open too',
    accepts: (operation, a, b) =>
      operation.responseType === 'RangeResponse' && sameButForTies(requestOf(operation), a, b),
  },
  {
    id: 'order-of-equals-in-txn',
    reason: 'the same for a range inside a transaction',
    accepts: (operation, a, b) =>
      operation.responseType === 'TxnResponse' &&
      a.code === 0 &&
      b.code === 0 &&
      txnSameButForTies(requestOf(operation), a, b),
  },
];

/** The one difference of event streams that is accepted; watch-model.ts takes it out. */
export const SUPERSEDED_AT_COMPACTION = {
  id: 'superseded-at-compaction',
  reason:
    'a watch from exactly the compacted revision may or may not still see a change that a later change of the same transaction superseded: etcd drops it in the background, after the compaction was answered',
};

/** CRC-32C of the bucket's name alone. */
const HASH_OF_NOTHING = 1084519789;

const UNMARSHAL = 'grpc: error unmarshalling request: ';
const SORT_FIELDS = ['key', 'version', 'create_revision', 'mod_revision', 'value'];

/** The request, read back from bent bytes if need be. */
function requestOf(operation: UnaryOperation): Message {
  if (operation.request !== undefined) return operation.request;
  try {
    return decode(operation.responseType!.replace('Response', 'Request'), operation.body);
  } catch {
    return {};
  }
}

function sameButForTies(request: Message, a: ComparableResponse, b: ComparableResponse): boolean {
  if (a.code !== 0 || b.code !== 0 || a.response === undefined || b.response === undefined) return false;
  return rangesSameButForTies(request, a.response, b.response);
}

/** Equal in all but kvs, and the kvs equal group by group of equal sort values, except the last group of a cut answer. */
function rangesSameButForTies(request: Message, a: Message, b: Message): boolean {
  if (render({ ...a, kvs: [] }, true) !== render({ ...b, kvs: [] }, true)) return false;
  const target = SORT_FIELDS[Number(request['sort_target'] ?? 0)];
  if (target === undefined || target === 'key') return false;
  // The value is dropped from a keys_only answer, so its groups cannot be recognized: the set of keys must do.
  const hidden = target === 'value' && request['keys_only'] === true;
  const groupsA = groupsOf(a, hidden ? undefined : target);
  const groupsB = groupsOf(b, hidden ? undefined : target);
  if (groupsA.length !== groupsB.length) return false;
  for (let i = 0; i < groupsA.length; i++) {
    const [x, y] = [groupsA[i]!, groupsB[i]!];
    if (x.value !== y.value || x.kvs.length !== y.kvs.length) return false;
    const isCut = i === groupsA.length - 1 && a['more'] === true;
    if (!isCut && [...x.kvs].sort().join() !== [...y.kvs].sort().join()) return false;
  }
  return true;
}

function groupsOf(response: Message, field: string | undefined): { value: string; kvs: string[] }[] {
  const groups: { value: string; kvs: string[] }[] = [];
  for (const kv of (response['kvs'] ?? []) as Message[]) {
    const value = field === undefined ? '' : render(kv[field]);
    const last = groups.at(-1);
    if (last?.value === value) last.kvs.push(render(kv, true));
    else groups.push({ value, kvs: [render(kv, true)] });
  }
  return groups;
}

function txnSameButForTies(request: Message, a: ComparableResponse, b: ComparableResponse): boolean {
  if (a.response === undefined || b.response === undefined) return false;
  return txnResponsesSame(request, a.response, b.response);
}

function txnResponsesSame(request: Message, a: Message, b: Message): boolean {
  if (render({ ...a, responses: [] }, true) !== render({ ...b, responses: [] }, true)) return false;
  const branch = (a['succeeded'] === true ? request['success'] : request['failure']) as Message[] | undefined;
  const [opsA, opsB] = [(a['responses'] ?? []) as Message[], (b['responses'] ?? []) as Message[]];
  if (opsA.length !== opsB.length || opsA.length !== (branch ?? []).length) return false;
  return opsA.every((op, i) => {
    const other = opsB[i]!;
    if (render(op, true) === render(other, true)) return true;
    const asked = branch![i]!;
    if (op['response_range'] !== undefined && other['response_range'] !== undefined) {
      return rangesSameButForTies(
        asked['request_range'] as Message,
        op['response_range'] as Message,
        other['response_range'] as Message,
      );
    }
    if (op['response_txn'] !== undefined && other['response_txn'] !== undefined) {
      return txnResponsesSame(
        asked['request_txn'] as Message,
        op['response_txn'] as Message,
        other['response_txn'] as Message,
      );
    }
    return false;
  });
}
