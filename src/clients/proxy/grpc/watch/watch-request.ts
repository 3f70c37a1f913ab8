/** Requests of Watch, with their watch ids in full: callers may choose any 64-bit id, and must get back that very one. */
import { ByteReader } from '../../../../base/stdx/index.ts';
import { WatchRequest } from '../../../../rpc/wire/index.ts';

/** WatchCreateRequest.watch_id and WatchCancelRequest.watch_id. */
const ID_IN_CREATE = 7;
const ID_IN_CANCEL = 1;

export interface ReadWatchRequest {
  readonly request: WatchRequest;
  readonly watchId: bigint;
}

/** @throws MalformedError */
export function readWatchRequest(message: Uint8Array, start: number, end: number): ReadWatchRequest {
  const request = WatchRequest.decode(message, start, end);
  const id = (request.createRequest ?? request.cancelRequest)?.watchId ?? 0;
  if (Number.isSafeInteger(id)) return { request, watchId: BigInt(id) };
  const idField = request.createRequest === undefined ? ID_IN_CANCEL : ID_IN_CREATE;
  let watchId = 0n;
  const reader = new ByteReader(message, start, end);
  while (!reader.done) {
    const tag = reader.tag();
    if ((tag & 7) !== 2) {
      reader.skip(tag);
      continue;
    }
    const inner = new ByteReader(reader.bytes());
    while (!inner.done) {
      const field = inner.tag();
      if (field >>> 3 === idField && (field & 7) === 0) watchId = inner.varint64();
      else inner.skip(field);
    }
  }
  return { request, watchId };
}
