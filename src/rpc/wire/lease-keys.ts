/**
 * The keys in a LeaseTimeToLiveResponse. There may be a million, so they are passed on encoded, as
 * consecutive fields.
 */
import { ByteReader, ByteWriter, copyOf, MalformedError } from '../../base/stdx/index.ts';
import { LeaseTimeToLiveResponse } from './rpc-lease.ts';

export const LEASE_KEY_FIELD = 5;

export function encodeLeaseKeys(keys: readonly Uint8Array[]): Uint8Array {
  const out = new ByteWriter(64);
  for (const key of keys) out.bytesFieldAlways(LEASE_KEY_FIELD, key);
  return out.finish();
}

/**
 * A response whose keys are its last fields, as all members write it; its keys are a copy.
 * @throws MalformedError
 */
export function decodeTimeToLive(
  buf: Uint8Array,
  start: number,
  end: number,
): { readonly ttl: number; readonly grantedTtl: number; readonly keys: Uint8Array } {
  const reader = new ByteReader(buf, start, end);
  let keysStart = end;
  while (!reader.done) {
    const at = reader.pos;
    const tag = reader.tag();
    reader.skip(tag);
    if (tag >>> 3 === LEASE_KEY_FIELD) keysStart = Math.min(keysStart, at);
    else if (keysStart < end) throw new MalformedError('unexpected field after the keys of a lease');
  }
  const { ttl, grantedTtl } = LeaseTimeToLiveResponse.decode(buf, start, keysStart);
  return { ttl, grantedTtl, keys: copyOf(buf, keysStart, end) };
}
