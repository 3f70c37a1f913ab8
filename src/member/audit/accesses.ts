/** The keys and ranges that a request names. They are turned into text at once, so that a waiting call keeps no request alive. */
import { compareBytes, EMPTY_BYTES, equalBytes } from '../../base/stdx/index.ts';
import {
  type DeleteRangeRequest,
  GuardedPutView,
  type PutRequest,
  type RequestOp,
  type TxnRequest,
} from '../../rpc/wire/index.ts';
import { bytesField, idField } from './fields.ts';
import type { ResponseReader } from './response-reader.ts';

export interface Access {
  /** A JSON object. */
  readonly text: string;
  /** `covered` is a read that can reveal a value below one of the audited prefixes. */
  readonly kind: 'write' | 'covered' | 'read';
}

/** A transaction, of which only the response says what it did. */
export interface Branches {
  readonly compares: readonly Access[];
  readonly success: readonly (Access | Branches)[];
  readonly failure: readonly (Access | Branches)[];
}

interface Range {
  readonly key: Uint8Array;
  readonly rangeEnd?: Uint8Array;
}

const FIELD_SUCCEEDED = 2;
const FIELD_RESPONSES = 3;
const FIELD_RESPONSE_TXN = 4;

const guarded = new GuardedPutView();

function startsWith(bytes: Uint8Array, prefix: Uint8Array): boolean {
  for (let at = 0; at < prefix.length; at++) if (bytes[at] !== prefix[at]) return false;
  return true;
}

const rangeFields = ({ key, rangeEnd = EMPTY_BYTES }: Range): string =>
  bytesField('key', key) + (rangeEnd.length === 0 ? '' : bytesField('end', rangeEnd));

const previousField = (prevKv: boolean): string => (prevKv ? ',"prev_kv":true' : '');

export function writeOf(op: string, fields: string): Access {
  return { text: `{"op":"${op}"${fields}}`, kind: 'write' };
}

export function putOf({ key, lease, prevKv }: PutRequest): Access {
  return writeOf('put', bytesField('key', key) + idField('lease', lease) + previousField(prevKv));
}

export function deleteOf(request: DeleteRangeRequest): Access {
  return writeOf('delete', rangeFields(request) + previousField(request.prevKv));
}

/** The prefixes whose reads are audited. */
export class Coverage {
  readonly #prefixes: readonly Uint8Array[];

  constructor(prefixes: readonly Uint8Array[]) {
    this.#prefixes = prefixes;
  }

  get isEmpty(): boolean {
    return this.#prefixes.length === 0;
  }

  readOf(op: string, range: Range): Access {
    const { key, rangeEnd = EMPTY_BYTES } = range;
    const isOpen = rangeEnd.length === 1 && rangeEnd[0] === 0;
    const spans = (prefix: Uint8Array): boolean =>
      compareBytes(key, prefix) < 0 && (isOpen || compareBytes(rangeEnd, prefix) > 0);
    const isCovered = this.#prefixes.some((prefix) => startsWith(key, prefix) || spans(prefix));
    return { text: `{"op":"${op}"${rangeFields(range)}}`, kind: isCovered ? 'covered' : 'read' };
  }

  prefixReadOf(op: string, prefix: Uint8Array): Access {
    const isCovered = this.#prefixes.some((each) => startsWith(prefix, each) || startsWith(each, prefix));
    return { text: `{"op":"${op}"${bytesField('prefix', prefix)}}`, kind: isCovered ? 'covered' : 'read' };
  }

  /** Describes Kubernetes' write of one key without decoding it, or returns undefined for any other transaction. */
  guardedPutOf(request: Uint8Array): Branches | undefined {
    if (!guarded.decode(request, 0, request.length)) return undefined;
    const { put, readStart } = guarded;
    const key = request.subarray(guarded.keyStart, guarded.keyEnd);
    const hasRead = readStart < request.length;
    if (!equalBytes(key, request.subarray(put.keyStart, put.keyEnd))) return undefined;
    if (hasRead && !equalBytes(key, request.subarray(readStart))) return undefined;
    const field = bytesField('key', key);
    const kind = this.#prefixes.some((prefix) => startsWith(key, prefix)) ? 'covered' : 'read';
    return {
      compares: [{ text: `{"op":"compare"${field}}`, kind }],
      success: [writeOf('put', field + idField('lease', put.lease))],
      failure: hasRead ? [{ text: `{"op":"range"${field}}`, kind }] : [],
    };
  }

  branchesOf({ compare, success, failure }: TxnRequest): Branches {
    const ofOp = ({
      requestRange,
      requestPut,
      requestDeleteRange,
      requestTxn,
    }: RequestOp): Access | Branches => {
      if (requestRange !== undefined) return this.readOf('range', requestRange);
      if (requestPut !== undefined) return putOf(requestPut);
      if (requestDeleteRange !== undefined) return deleteOf(requestDeleteRange);
      return this.branchesOf(requestTxn ?? { compare: [], success: [], failure: [] });
    };
    const compares = compare.map((each) => this.readOf('compare', each));
    return { compares, success: success.map(ofOp), failure: failure.map(ofOp) };
  }
}

export function hasWrite(each: Access | Branches): boolean {
  return 'text' in each ? each.kind === 'write' : each.success.some(hasWrite) || each.failure.some(hasWrite);
}

/** Adds the accesses of the branches that were taken. Without a response, it adds those of all branches. */
export function addTaken(
  taken: Access[],
  each: Access | Branches,
  response: ResponseReader | undefined,
): void {
  if ('text' in each) return void taken.push(each);
  const { compares, success, failure } = each;
  for (let i = 0; i < compares.length; i++) taken.push(compares[i]!);
  const ops =
    response === undefined ? [...success, ...failure] : response.integer(FIELD_SUCCEEDED) ? success : failure;
  const responses = ops.every((op) => 'text' in op) ? undefined : response?.messages(FIELD_RESPONSES);
  for (let i = 0; i < ops.length; i++) addTaken(taken, ops[i]!, responses?.[i]?.message(FIELD_RESPONSE_TXN));
}

/** If not all accesses fit, the reads that are not audited are left out first, and the line counts what is missing. */
export function keysField(accesses: readonly Access[], lengthMax: number): string {
  let text = '';
  for (let i = 0; i < accesses.length; i++) text += i === 0 ? accesses[i]!.text : `,${accesses[i]!.text}`;
  if (text.length <= lengthMax) return text === '' ? '' : `,"keys":[${text}]`;
  const kept: string[] = [];
  let length = 0;
  for (const each of accesses.toSorted((a, b) => Number(a.kind === 'read') - Number(b.kind === 'read'))) {
    length += each.text.length + 1;
    if (length <= lengthMax) kept.push(each.text);
  }
  return `,"keys":[${kept.join()}],"keys_cut":${accesses.length - kept.length}`;
}
