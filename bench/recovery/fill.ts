import { call, type LoadConnection, TXN } from '../../src/clients/bench/index.ts';
import { PutRequest, RequestOp } from '../../src/rpc/wire/index.ts';

const CLIENTS = 4;

/** Writes `count` puts in transactions of `perTransaction`. */
export async function fill(
  connection: LoadConnection,
  count: number,
  perTransaction: number,
  putOf: (i: number) => Pick<PutRequest, 'key' | 'value'>,
  clients = CLIENTS,
): Promise<void> {
  let next = 0;
  const client = async (): Promise<void> => {
    while (next < count) {
      const success = Array.from({ length: Math.min(perTransaction, count - next) }, () =>
        RequestOp.create({ requestPut: PutRequest.create(putOf(next++)) }),
      );
      await call(connection, TXN, { success });
    }
  };
  await Promise.all(Array.from({ length: clients }, client));
}
