/** Transactions as etcd has them: conditions, and what is done if all hold, or if one does not. */

import { EMPTY_BYTES } from '../../../base/stdx/index.ts';
import {
  type Compare,
  CompareResult,
  CompareTarget,
  type RequestOp,
  type ResponseOp,
  type TxnResponse,
} from '../../../rpc/wire/index.ts';
import { COUNT, checkValue, FUNCTION, isBytes, isObject, rule } from '../checks/values.ts';
import type { CallOptions } from '../engine/call-options.ts';
import { invalidArgument } from '../errors.ts';
import type { Draft } from '../rpc/draft.ts';
import type { ClientContext } from './context.ts';
import { contains, type KeyRange, quoted } from './key.ts';
import { type LeaseLike, leaseId } from './options.ts';

export type Operator = '=' | '!=' | '<' | '>';

const RESULTS: Readonly<Record<Operator, CompareResult>> = {
  '=': CompareResult.EQUAL,
  '!=': CompareResult.NOT_EQUAL,
  '<': CompareResult.LESS,
  '>': CompareResult.GREATER,
};

/** A condition of `txn`, from `key(name)` or from a lock's `condition`. */
export type Condition = Draft<Compare>;

/** Builds conditions on one key, for `txn`. */
export class KeyConditions<In> {
  readonly #key: Uint8Array;
  readonly #encode: (value: In) => Uint8Array;

  /** @internal */
  constructor(key: Uint8Array, encode: (value: In) => Uint8Array) {
    this.#key = key;
    this.#encode = encode;
  }

  exists(): Condition {
    return this.createRevision('>', 0);
  }

  isAbsent(): Condition {
    return this.createRevision('=', 0);
  }

  /** Compares the stored bytes. Never holds for a key that does not exist. */
  value(operator: Operator, value: In): Condition {
    return { ...this.#compare(operator, CompareTarget.VALUE), value: this.#encode(value) };
  }

  /** Compares the number of puts since the key was created. */
  version(operator: Operator, version: number): Condition {
    return { ...this.#compare(operator, CompareTarget.VERSION), version: counted(version) };
  }

  createRevision(operator: Operator, createRevision: number): Condition {
    return { ...this.#compare(operator, CompareTarget.CREATE), createRevision: counted(createRevision) };
  }

  modRevision(operator: Operator, modRevision: number): Condition {
    return { ...this.#compare(operator, CompareTarget.MOD), modRevision: counted(modRevision) };
  }

  lease(operator: Operator, lease: LeaseLike): Condition {
    return { ...this.#compare(operator, CompareTarget.LEASE), lease: leaseId(lease) };
  }

  #compare(operator: Operator, target: CompareTarget): Condition {
    const result = RESULTS[operator] as CompareResult | undefined;
    if (result === undefined)
      throw invalidArgument(`the operator must be '=', '!=', '<' or '>', not ${JSON.stringify(operator)}`);
    return { key: this.#key, result, target };
  }
}

function counted(number: number): number {
  checkValue('a revision or version', number, COUNT);
  return number;
}

/** An operation of `txn`, from `ops`. `R` is the type of its result. */
export interface Operation<R> {
  readonly request: Draft<RequestOp>;
  /** Decodes the response. `revision` is the transaction's. */
  read(response: ResponseOp, revision: number): R | Promise<R>;
}

type Results<T extends readonly Operation<unknown>[]> = {
  -readonly [K in keyof T]: T[K] extends Operation<infer R> ? R : never;
};

export interface TxnPlan<T extends readonly Operation<unknown>[], E extends readonly Operation<unknown>[]> {
  /** The conditions. Without any, `do` is applied. */
  readonly if?: readonly Condition[] | undefined;
  /** Applied if all conditions hold. */
  readonly do?: T | undefined;
  /** Applied otherwise. */
  readonly else?: E | undefined;
}

/** `results` has one element for each operation of the branch that was applied. */
export type TxnResult<T extends readonly Operation<unknown>[], E extends readonly Operation<unknown>[]> =
  | { readonly succeeded: true; readonly revision: number; readonly results: Results<T> }
  | { readonly succeeded: false; readonly revision: number; readonly results: Results<E> };

const CONDITION = rule(
  "a condition, such as key('a').exists() or lock.condition",
  (value) => isObject(value) && isBytes(value['key']),
);
const OPERATION = rule(
  "an operation, such as ops.put('a', '1')",
  (value) => isObject(value) && isObject(value['request']) && FUNCTION.accepts(value['read']),
);
const PARTS = new Map([
  ['if', CONDITION],
  ['do', OPERATION],
  ['else', OPERATION],
]);
const PLAN = rule('an object with if, do and else', (value) => isObject(value) && !Array.isArray(value));
const ARRAY = rule('an array', Array.isArray);

/** Every part of a plan decides what is written, so no unknown name is ignored. */
export function checkPlan(plan: object): void {
  checkValue('txn: the plan', plan, PLAN);
  for (const [name, elements] of Object.entries(plan)) {
    if (elements === undefined) continue;
    const element = PARTS.get(name);
    if (element === undefined)
      throw invalidArgument(`txn does not support "${name}". A plan has if, do and else.`);
    checkValue(`txn: ${name}`, elements, ARRAY);
    for (const each of elements) checkValue(`txn: each element of ${name}`, each, element);
  }
}

/** Throws unless the operations, also those of nested transactions, stay within the range. */
export function checkWithin(range: KeyRange, requests: readonly Draft<RequestOp>[]): void {
  for (const { requestRange, requestPut, requestDeleteRange, requestTxn } of requests) {
    if (requestTxn !== undefined) {
      checkWithin(range, [...(requestTxn.success ?? []), ...(requestTxn.failure ?? [])]);
      continue;
    }
    const { key = EMPTY_BYTES, rangeEnd = EMPTY_BYTES } = {
      ...requestRange,
      ...requestDeleteRange,
      ...requestPut,
    };
    if (contains(range, { key, rangeEnd })) continue;
    throw invalidArgument(
      `txn: ${quoted(key)} is outside the namespace. Build operations with the namespace's own ops.`,
    );
  }
}

/** Applied atomically. */
export async function txn<
  const T extends readonly Operation<unknown>[] = [],
  const E extends readonly Operation<unknown>[] = [],
>(context: ClientContext, plan: TxnPlan<T, E>, options?: CallOptions): Promise<TxnResult<T, E>> {
  const success = plan.do ?? [];
  const failure = plan.else ?? [];
  const response = await context.rpc.kv.txn(
    {
      compare: plan.if ?? [],
      success: success.map((operation) => operation.request),
      failure: failure.map((operation) => operation.request),
    },
    options,
  );
  const { succeeded } = response;
  const revision = response.header?.revision ?? 0;
  const results = await readResults(response, succeeded ? success : failure, revision);
  return { succeeded, revision, results } as TxnResult<T, E>;
}

function readResults(
  { responses }: TxnResponse,
  operations: readonly Operation<unknown>[],
  revision: number,
): Promise<unknown[]> {
  return Promise.all(operations.map((operation, i) => operation.read(responses[i]!, revision)));
}
