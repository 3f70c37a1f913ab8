/** Transactions as etcd has them: conditions, and what is done if all hold, or if one does not. */
import {
  type Compare,
  CompareResult,
  CompareTarget,
  type RequestOp,
  type ResponseOp,
  type TxnResponse,
} from '../../wire/index.js';
import type { CallOptions } from '../engine/call-options.js';
import { invalidArgument } from '../errors.js';
import type { Draft } from '../rpc/draft.js';
import type { ClientContext } from './context.js';
import { type LeaseLike, leaseId } from './options.js';

export type Operator = '=' | '!=' | '<' | '>';

const RESULTS: Readonly<Record<Operator, CompareResult>> = {
  '=': CompareResult.EQUAL,
  '!=': CompareResult.NOT_EQUAL,
  '<': CompareResult.LESS,
  '>': CompareResult.GREATER,
};

/** Conditions under which `do` is done. */
export type Condition = Draft<Compare>;

/** Conditions on one key. */
export class KeyConditions<In> {
  readonly #key: Uint8Array;
  readonly #encode: (value: In) => Uint8Array;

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

  /** Bytes are compared: `<` and `>` mean something for text, hardly for JSON. */
  value(operator: Operator, value: In): Condition {
    return { ...this.#compare(operator, CompareTarget.VALUE), value: this.#encode(value) };
  }

  /** Puts in the key's present life. */
  version(operator: Operator, version: number): Condition {
    return { ...this.#compare(operator, CompareTarget.VERSION), version };
  }

  createRevision(operator: Operator, createRevision: number): Condition {
    return { ...this.#compare(operator, CompareTarget.CREATE), createRevision };
  }

  modRevision(operator: Operator, modRevision: number): Condition {
    return { ...this.#compare(operator, CompareTarget.MOD), modRevision };
  }

  lease(operator: Operator, lease: LeaseLike): Condition {
    return { ...this.#compare(operator, CompareTarget.LEASE), lease: leaseId(lease) };
  }

  #compare(operator: Operator, target: CompareTarget): Condition {
    const result = RESULTS[operator] as CompareResult | undefined;
    if (result === undefined)
      throw invalidArgument(`operator ${JSON.stringify(operator)}: want =, !=, < or >`);
    return { key: this.#key, result, target };
  }
}

/** One thing that a transaction does, and how its answer is read. */
export interface Operation<R> {
  readonly request: Draft<RequestOp>;
  /** `revision` is that of the transaction. */
  read(response: ResponseOp, revision: number): R | Promise<R>;
}

type Results<T extends readonly Operation<unknown>[]> = {
  -readonly [K in keyof T]: T[K] extends Operation<infer R> ? R : never;
};

export interface TxnPlan<T extends readonly Operation<unknown>[], E extends readonly Operation<unknown>[]> {
  /** All must hold; with none, `do` is done. */
  readonly if?: readonly Condition[];
  readonly do?: T;
  readonly else?: E;
}

export type TxnResult<T extends readonly Operation<unknown>[], E extends readonly Operation<unknown>[]> =
  | { readonly succeeded: true; readonly revision: number; readonly results: Results<T> }
  | { readonly succeeded: false; readonly revision: number; readonly results: Results<E> };

/** Done at once and as a whole, or not at all. */
export async function txn<
  const T extends readonly Operation<unknown>[] = [],
  const E extends readonly Operation<unknown>[] = [],
>(context: ClientContext, plan: TxnPlan<T, E>, options?: CallOptions): Promise<TxnResult<T, E>> {
  const success = plan.do ?? [];
  const failure = plan.else ?? [];
  const answer = await context.rpc.kv.txn(
    {
      compare: plan.if ?? [],
      success: success.map((operation) => operation.request),
      failure: failure.map((operation) => operation.request),
    },
    options,
  );
  const { succeeded } = answer;
  const revision = answer.header?.revision ?? 0;
  const results = await readResults(answer, succeeded ? success : failure, revision);
  return { succeeded, revision, results } as TxnResult<T, E>;
}

function readResults(
  { responses }: TxnResponse,
  operations: readonly Operation<unknown>[],
  revision: number,
): Promise<unknown[]> {
  return Promise.all(operations.map((operation, i) => operation.read(responses[i]!, revision)));
}
