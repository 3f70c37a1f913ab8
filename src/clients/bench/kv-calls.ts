/** Single calls with whole messages, used to prepare a measured load and to check its results. */

import { ByteWriter } from '../../base/stdx/index.ts';
import { KV_METHODS, MAINTENANCE_METHODS, type Method } from '../client/index.ts';
import { callUnary, type LoadConnection, type Metadata } from './rpc.ts';

export const { range: RANGE, put: PUT, txn: TXN, compact: COMPACT } = KV_METHODS;
export const STATUS = MAINTENANCE_METHODS.status;

/**
 * A connection copies the request immediately. Allocating for each would cost more than a server's whole
 * response.
 */
const scratch = new ByteWriter();

/** Fields not given are at their defaults. Rejects with CallError. */
export async function call<Q, A>(
  connection: LoadConnection,
  method: Method<Q, A>,
  request: Partial<Q>,
  metadata?: Metadata,
): Promise<A> {
  scratch.reset();
  method.request.encode(scratch, method.request.create(request));
  return method.answer.decode(await callUnary(connection, method.path, scratch.view(), metadata));
}
