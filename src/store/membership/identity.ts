/**
 * Computes ids as the first eight bytes, big-endian, of a SHA-1. Equal bootstrap settings therefore yield equal ids on
 * every member, and members of different clusters can tell that they do not belong together.
 */
import { encodeUtf8 } from '../../base/stdx/index.ts';

export type Sha1 = (bytes: Uint8Array) => Uint8Array;

function firstEightBytes(digest: Uint8Array): bigint {
  let id = 0n;
  for (let i = 0; i < 8; i++) id = (id << 8n) | BigInt(digest[i]!);
  return id;
}

/**
 * An initial member's id is the hash of its sorted peer URLs and the cluster token. For a member added later, the time
 * in Unix seconds replaces the token.
 */
export function computeMemberId(
  sha1: Sha1,
  peerUrls: readonly string[],
  token: string,
  addedAtSeconds?: number,
): bigint {
  const time = addedAtSeconds === undefined ? '' : String(addedAtSeconds);
  return firstEightBytes(sha1(encodeUtf8([...peerUrls].sort().join('') + token + time)));
}

/** The id of a cluster: the ids of its first members, ascending. It never changes afterwards. */
export function computeClusterId(sha1: Sha1, memberIds: readonly bigint[]): bigint {
  const sorted = [...memberIds].sort((a, b) => (a < b ? -1 : a > b ? 1 : 0));
  const bytes = new Uint8Array(sorted.length * 8);
  sorted.forEach((id, i) => {
    for (let k = 0; k < 8; k++) bytes[i * 8 + k] = Number((id >> BigInt(56 - 8 * k)) & 255n);
  });
  return firstEightBytes(sha1(bytes));
}
