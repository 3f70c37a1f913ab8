import type { IRequestOp } from '../messages/kv.js';

/** A part of a transaction. */
export interface IOperation {
  op(): Promise<IRequestOp>;
}
