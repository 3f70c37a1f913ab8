/**
 * The autopilot promotes and removes only the learners that it has added itself, and leaves alone those that an
 * operator wants, such as a backup learner. It recognizes its own by their ids, whose upper half is a hash of the random
 * lower half. The mark needs no stored state, and means nothing to etcd members.
 */

import type { Random } from '../../../base/platform/index.ts';
import { encodeUtf8 } from '../../../base/stdx/index.ts';
import type { Sha1 } from '../../../store/membership/index.ts';

const HALF = 32n;

function markOf(sha1: Sha1, lower: bigint): bigint {
  const digest = sha1(encodeUtf8(`autopilot ${lower}`));
  return digest.subarray(0, 4).reduce((mark, byte) => (mark << 8n) | BigInt(byte), 0n);
}

export function newMemberId(sha1: Sha1, random: Random, isMarked: boolean): bigint {
  const lower = BigInt(Math.floor(random.float() * 2 ** Number(HALF)));
  return ((markOf(sha1, lower) ^ (isMarked ? 0n : 1n)) << HALF) | lower;
}

export function isMarked(sha1: Sha1, id: bigint): boolean {
  return id >> HALF === markOf(sha1, BigInt.asUintN(Number(HALF), id));
}
