/** The paths and JSON bodies with which Quoin members repair one another. etcd responds to these paths with 404. */

import { decodeUtf8, encodeUtf8, MalformedError } from '../../../base/stdx/index.ts';
import { isLogOutline, type PeerStatus, type RepairRequest } from '../../server/index.ts';
import { idOf } from './admission.ts';

export const STATUS_PATH = '/quoin/status';
export const REPAIR_PATH = '/quoin/repair';
/** The ticket follows. */
export const REPAIR_SNAPSHOT_PATH = '/quoin/repair/snapshot/';

const TICKET = /^[0-9a-f]{1,64}$/;

export function encodeRepairJson(value: PeerStatus | RepairRequest): Uint8Array {
  return encodeUtf8(
    JSON.stringify(value, (_, each) => (typeof each === 'bigint' ? each.toString(16) : each)),
  );
}

/** Throws MalformedError. */
export function decodeStatus(body: Uint8Array): PeerStatus {
  const json = objectOf(parse(body));
  if (json['kind'] === 'repairing') return { kind: 'repairing', id: id(json['id']) };
  const { history, outline, databaseBytes } = json;
  return {
    kind: 'serving',
    id: id(json['id']),
    term: count(json['term']),
    leader: id(json['leader']),
    voters: listOf(json['voters']).map(id),
    members: listOf(json['members']).map((each) => {
      const member = objectOf(each);
      return { id: id(member['id']), peerUrls: listOf(member['peerUrls']).map(String) };
    }),
    removed: listOf(json['removed']).map(id),
    ...(typeof history === 'string' && { history }),
    ...(isLogOutline(outline) && { outline }),
    ...(databaseBytes !== undefined && { databaseBytes: count(databaseBytes) }),
  };
}

/** Throws MalformedError. */
export function decodeRepairRequest(body: Uint8Array): RepairRequest {
  const { member, ticket, indexMin, leaderTerm } = objectOf(parse(body));
  if (typeof ticket !== 'string' || !TICKET.test(ticket)) throw new MalformedError('expected a ticket');
  return {
    member: id(member),
    ticket,
    indexMin: count(indexMin),
    leaderTerm: leaderTerm === undefined ? undefined : count(leaderTerm),
  };
}

function parse(body: Uint8Array): unknown {
  try {
    return JSON.parse(decodeUtf8(body, 0, body.length));
  } catch {
    throw new MalformedError('expected JSON');
  }
}

function objectOf(value: unknown): Readonly<Record<string, unknown>> {
  if (typeof value !== 'object' || value === null) throw new MalformedError('expected an object');
  return value as Record<string, unknown>;
}

function listOf(value: unknown): readonly unknown[] {
  if (!Array.isArray(value)) throw new MalformedError('expected an array');
  return value;
}

function id(value: unknown): bigint {
  const parsed = typeof value === 'string' ? idOf(value) : undefined;
  if (parsed === undefined) throw new MalformedError('expected a member ID');
  return parsed;
}

function count(value: unknown): number {
  if (!Number.isSafeInteger(value) || (value as number) < 0) throw new MalformedError('expected a count');
  return value as number;
}
