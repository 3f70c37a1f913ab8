/** Members in etcd's JSON, where ids are numbers that JavaScript would round. */

import { decodeUtf8, MalformedError } from '../../../base/stdx/index.ts';
import type { Member } from '../../membership/index.ts';

export interface MemberJson {
  readonly id: bigint | undefined;
  readonly name: string;
  readonly peerUrls: readonly string[];
  readonly clientUrls: readonly string[];
  readonly isLearner: boolean;
  readonly isPromotion: boolean;
  /** The proposer's limit, so that Quoin members agree regardless of their flags. etcd ignores it. */
  readonly learnersMax?: number;
}

const ID = /"id"\s*:\s*(\d+)/;

/** Throws MalformedError. */
export function parseMemberJson(bytes: Uint8Array): MemberJson {
  const text = decodeUtf8(bytes, 0, bytes.length);
  let fields: Record<string, unknown>;
  try {
    fields = JSON.parse(text) as Record<string, unknown>;
  } catch {
    throw new MalformedError('a member record is not valid JSON');
  }
  if (fields === null || typeof fields !== 'object')
    throw new MalformedError('a member record is not a JSON object');
  const id = typeof fields['id'] === 'number' ? ID.exec(text)?.[1] : undefined;
  return {
    id: id === undefined ? undefined : BigInt(id),
    name: typeof fields['name'] === 'string' ? fields['name'] : '',
    peerUrls: urlsOf(fields['peerURLs']),
    clientUrls: urlsOf(fields['clientURLs']),
    isLearner: fields['isLearner'] === true,
    isPromotion: fields['isPromote'] === true,
    ...(typeof fields['maxLearners'] === 'number' && { learnersMax: fields['maxLearners'] }),
  };
}

/** Encodes a member for etcd's buckets, responses and conf changes. `JSON.stringify` cannot write its 64-bit id. */
export function encodeMemberJson(
  member: Member & Partial<Pick<MemberJson, 'isPromotion' | 'learnersMax'>>,
): string {
  const fields = [
    `"id":${member.id}`,
    `"peerURLs":${member.peerUrls.length === 0 ? 'null' : JSON.stringify(member.peerUrls)}`,
  ];
  if (member.isLearner) fields.push('"isLearner":true');
  if (member.name !== '') fields.push(`"name":${JSON.stringify(member.name)}`);
  if (member.clientUrls.length > 0) fields.push(`"clientURLs":${JSON.stringify(member.clientUrls)}`);
  if (member.isPromotion === true) fields.push('"isPromote":true');
  if (member.isLearner && member.learnersMax) fields.push(`"maxLearners":${member.learnersMax}`);
  return `{${fields.join(',')}}`;
}

function urlsOf(value: unknown): string[] {
  if (value === undefined || value === null) return [];
  if (Array.isArray(value) && value.every((each) => typeof each === 'string')) return value;
  throw new MalformedError('the URLs of a member are not a list of strings');
}

export function memberOf(id: bigint, { name, peerUrls, clientUrls, isLearner }: MemberJson): Member {
  return { id, name, peerUrls, clientUrls, isLearner };
}
