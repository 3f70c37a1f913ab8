import type { IRequestOp } from '../messages/kv.ts';

/** An operation in a transaction. */
export interface IOperation {
  op(): Promise<IRequestOp>;
}
