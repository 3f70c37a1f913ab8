/** Clients that make a member hold more and more. Each goes on until it has `countMax`, or is refused. */
import { CallError, call, callUnary, type LoadConnection, RANGE } from '../src/clients/bench/index.ts';
import { LEASE_METHODS, WATCH } from '../src/clients/client/index.ts';
import { WatchCreateRequest, WatchRequest } from '../src/rpc/wire/index.ts';

const LEASE_TTL_SECONDS = 1_000_000;
const LEASE_CALLS_IN_FLIGHT = 1000;
const STREAMS_IN_FLIGHT = 200;
const HANDSHAKES_IN_FLIGHT = 16;
const TIMEOUT_MS = 180_000;

/** For members with `--auto-tls`. */
export const ANY_CERTIFICATE = { caFile: '', certFile: '', keyFile: '', skipVerify: true };

export interface Leaked {
  readonly count: number;
  /** The message of the first error, if there was one. */
  readonly refusal: string | undefined;
}

/** Calls `add` with 0, 1, 2 and so on, with `inFlight` calls at a time, until one fails. */
export async function leak(
  countMax: number,
  inFlight: number,
  add: (n: number) => Promise<unknown>,
): Promise<Leaked> {
  let [next, count] = [0, 0];
  let refusal: string | undefined;
  const work = async (): Promise<void> => {
    try {
      for (; next < countMax && refusal === undefined; count++) await add(next++);
    } catch (error) {
      refusal ??= (error as Error).message;
    }
  };
  await Promise.all(Array.from({ length: inFlight }, work));
  return { count, refusal };
}

/** The leases are numbered from 1. */
export function leakLeases(connection: LoadConnection, countMax: number): Promise<Leaked> {
  const { path, request } = LEASE_METHODS.grant;
  return leak(countMax, LEASE_CALLS_IN_FLIGHT, (n) => {
    const body = request.toBytes(request.create({ id: BigInt(n + 1), ttl: LEASE_TTL_SECONDS }));
    return callUnary(connection, path, body, undefined, TIMEOUT_MS);
  });
}

/** Each watcher has a key of its own. `countMax` and the result count streams. */
export function leakWatchers(
  connection: LoadConnection,
  countMax: number,
  perStream: number,
): Promise<Leaked> {
  const open = (n: number, resolve: () => void, reject: (error: Error) => void): void => {
    const stream = connection.stream(WATCH.path);
    let left = perStream;
    stream.onStatus = (status, text) => reject(new CallError(status, text));
    stream.onMessage = (message, start, end) => {
      const { canceled, cancelReason } = WATCH.answer.decode(message, start, end);
      if (canceled) reject(new Error(cancelReason));
      else if (--left === 0) resolve();
    };
    for (let i = 0; i < perStream; i++) {
      const createRequest = WatchCreateRequest.create({ key: Buffer.from(`/watched/${n}/${i}`) });
      const request = WatchRequest.toBytes(WatchRequest.create({ createRequest }));
      stream.send(request, 0, request.length);
    }
  };
  const inFlight = Math.max(2, Math.floor(STREAMS_IN_FLIGHT / perStream));
  return leak(countMax, inFlight, (n) => new Promise<void>((resolve, reject) => open(n, resolve, reject)));
}

/** Each connection makes one request. */
export function leakConnections(connect: () => Promise<LoadConnection>, countMax: number): Promise<Leaked> {
  return leak(countMax, HANDSHAKES_IN_FLIGHT, async () =>
    call(await connect(), RANGE, { key: Uint8Array.of(0), serializable: true }),
  );
}
