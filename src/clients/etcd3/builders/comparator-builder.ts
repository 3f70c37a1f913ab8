/** A transaction: comparisons, what is done if they all hold, and what if not. */
import type { CallOptions } from '../call-options.ts';
import type { KeyPrefix } from '../key-prefix.ts';
import { CompareResult, CompareTarget } from '../messages/enums.ts';
import type { ICompare, IRequestOp, ITxnResponse } from '../messages/kv.ts';
import { toBuffer } from '../range.ts';
import type { KVClient } from '../rpc/kv-client.ts';
import { assertWithin } from './names.ts';
import type { IOperation } from './operation.ts';

export const comparator = {
  '==': CompareResult.Equal,
  '===': CompareResult.Equal,
  '>': CompareResult.Greater,
  '<': CompareResult.Less,
  '!=': CompareResult.NotEqual,
  '!==': CompareResult.NotEqual,
} as const;

/** For each target of a comparison, the field that holds its value. */
export const compareTarget: { readonly [key in keyof typeof CompareTarget]: keyof ICompare } = {
  Value: 'value',
  Version: 'version',
  Create: 'create_revision',
  Mod: 'mod_revision',
  Lease: 'lease',
};

export class ComparatorBuilder {
  readonly #kv: KVClient;
  readonly #namespace: KeyPrefix;
  readonly #compare: ICompare[] = [];
  #success: Promise<IRequestOp>[] = [];
  #failure: Promise<IRequestOp>[] = [];
  #callOptions: CallOptions | undefined;

  constructor(kv: KVClient, namespace: KeyPrefix) {
    this.#kv = kv;
    this.#namespace = namespace;
  }

  options(options: CallOptions | undefined): this {
    this.#callOptions = options;
    return this;
  }

  and(
    key: string | Buffer,
    column: keyof typeof CompareTarget,
    cmp: keyof typeof comparator,
    value: string | Buffer | number,
  ): this {
    assertWithin(compareTarget, column, 'comparison target in client.and(...)');
    assertWithin(comparator, cmp, 'comparator in client.and(...)');
    this.#compare.push({
      key: this.#namespace.apply({ key: toBuffer(key) }).key!,
      result: comparator[cmp],
      target: CompareTarget[column],
      [compareTarget[column]]:
        column === 'Value' ? toBuffer(value) : Buffer.isBuffer(value) ? value.toString() : value,
    });
    return this;
  }

  /** Adds operations that are applied if all comparisons hold. */
  // biome-ignore lint/suspicious/noThenProperty: this is the API; it takes no functions, so nothing is awaited by mistake
  then(...clauses: (IRequestOp | IOperation)[]): this {
    this.#success = this.mapOperations(clauses);
    return this;
  }

  /** Adds operations that are applied if a comparison fails. */
  else(...clauses: (IRequestOp | IOperation)[]): this {
    this.#failure = this.mapOperations(clauses);
    return this;
  }

  async commit(): Promise<ITxnResponse> {
    const [success, failure] = await Promise.all([Promise.all(this.#success), Promise.all(this.#failure)]);
    return this.#kv.txn({ compare: this.#compare, success, failure }, this.#callOptions);
  }

  mapOperations(ops: (IRequestOp | IOperation)[]): Promise<IRequestOp>[] {
    return ops.map((op) => {
      const made = 'op' in op ? op.op() : Promise.resolve(op);
      // The commit gets the error.
      made.catch(() => {});
      return made;
    });
  }
}
