/** Enforces `--max-request-bytes` the way etcd does. */
import { type Credentials, etcdRequestBytes, type RequestKind } from '../../rpc/wire/index.ts';
import { REQUEST_ENVELOPE_BYTES } from './limits.ts';

/** True if a request of `requestBytes` bytes is larger than `bytesMax` allows. */
export function isTooLarge(
  kind: RequestKind,
  requestBytes: number,
  credentials: Credentials | undefined,
  bytesMax: number,
): boolean {
  // The exact size is worth computing only near the limit.
  if (requestBytes + (credentials?.username.length ?? 0) + REQUEST_ENVELOPE_BYTES <= bytesMax) return false;
  return etcdRequestBytes(kind, requestBytes, credentials) > bytesMax;
}
