import type { IRequestOp } from '../messages/kv.js';

/** An operation in a transaction. */
export interface IOperation {
  op(): Promise<IRequestOp>;
}
