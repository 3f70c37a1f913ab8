/** Writes with conditions: a revision that the key must have, or a lock that must be held. */
import {
  type Compare,
  CompareResult,
  CompareTarget,
  type RequestOp,
  type TxnResponse,
} from '../../../rpc/wire/index.ts';
import { checkValue } from '../checks/values.ts';
import { EtcdError, invalidArgument, LeaseLostError } from '../errors.ts';
import { revocationOf } from '../lease/cleanup.ts';
import type { Draft } from '../rpc/draft.ts';
import type { ClientContext } from './context.ts';
import { FENCE, type Fence, type FencedOptions, leaseId, type PutOptions } from './options.ts';

export interface GuardedWrite {
  readonly compare: readonly Draft<Compare>[];
  readonly success: readonly Draft<RequestOp>[];
  readonly failure?: readonly Draft<RequestOp>[];
}

export function isAtRevision(key: Uint8Array, modRevision: number): Draft<Compare> {
  return { key, target: CompareTarget.MOD, result: CompareResult.EQUAL, modRevision };
}

export function isCreatedAt(key: Uint8Array, createRevision: number): Draft<Compare> {
  return { key, target: CompareTarget.CREATE, result: CompareResult.EQUAL, createRevision };
}

/** A guard that is present but undefined would turn a conditional write into an unconditional one. */
export function checkGuards(call: string, options: PutOptions | undefined): void {
  if (options === undefined || options === null) return;
  if ('fence' in options) checkValue(`${call}: fence`, options.fence, FENCE);
  if (options.ifRevision === undefined && 'ifRevision' in options) {
    throw invalidArgument(
      `${call}: ifRevision is undefined. For a key that must not exist, pass 0. To write without a condition, leave the option out.`,
    );
  }
  const { ttl, lease, keepLease } = options;
  if (ttl !== undefined && (lease !== undefined || keepLease === true)) {
    throw invalidArgument(`${call}: ttl cannot be combined with lease or keepLease`);
  }
}

export function fenceLost({ lease, key }: Fence): LeaseLostError {
  return new LeaseLostError(
    lease.id,
    `nothing was written, because ${JSON.stringify(key)} is no longer held`,
  );
}

/** Sends the transaction with the caller's fence as one more condition. Throws if the fence is what failed. */
export async function writeFenced(
  { rpc }: ClientContext,
  { compare, success, failure = [] }: GuardedWrite,
  options: FencedOptions,
): Promise<TxnResponse> {
  const { fence } = options;
  if (fence === undefined) return rpc.kv.txn({ compare, success, failure }, options);
  if (!fence.isHeld) throw fenceLost(fence);
  const { condition } = fence;
  const response = await rpc.kv.txn(
    {
      compare: [...compare, condition],
      success,
      failure: [...failure, { requestRange: { key: condition.key } }],
    },
    options,
  );
  if (response.succeeded) return response;
  const holder = response.responses.at(-1)?.responseRange?.kvs[0];
  if (holder?.createRevision !== condition.createRevision) throw fenceLost(fence);
  return { ...response, responses: response.responses.slice(0, -1) };
}

/** Runs a write with the caller's lease, or with a new one for its `ttl`, which is revoked if the write is refused. */
export async function withLease<T>(
  context: ClientContext,
  options: PutOptions,
  write: (lease: bigint) => Promise<T>,
): Promise<T> {
  if (options.ttl === undefined) return write(leaseId(options.lease));
  const { id } = await context.leases.grantOnce(options.ttl, options);
  try {
    return await write(id);
  } catch (error) {
    const mayBeInUse = error instanceof EtcdError && error.mayHaveBeenDone;
    if (!mayBeInUse) void context.cleanup.start(revocationOf(id));
    throw error;
  }
}
