/** What the three members of a detour agree on: the requests that may take it, and their headers. */

import { INCARNATION_HEADER, INSTANCE_HEADER, PRIORITY_HEADER, PROBE_HEADER } from '../admission.ts';
import { FEATURES_HEADER } from '../features.ts';

/** The ID of the target follows, and then the path of the request. */
export const RELAY_PATH = '/quoin/via/';
/** A relay sends each member its key when it asks for a stream, and the member sends it back with each request to pass on. */
export const KEY_HEADER = 'x-quoin-relay-key';
/** The relay's ID. It marks each request and each response that has been passed on. */
export const VIA_HEADER = 'x-quoin-via';
/** The ID of the member for which a request has been passed on. */
export const FOR_HEADER = 'x-quoin-for';

/**
 * A `renewal` or a `lease-query` is one of many, and shares a pool of connections. An `upload` has a body of any size. All others are
 * a `query`, whose response may be endless.
 */
export type RelayedKind = 'renewal' | 'lease-query' | 'upload' | 'query';

const KINDS: readonly (readonly [RelayedKind, RegExp])[] = [
  ['renewal', /^\/(leases|quoin\/renewals)$/],
  ['lease-query', /^\/leases\/internal$/],
  ['upload', /^\/raft(\/snapshot)?$/],
  ['query', /^\/raft\/(probing|stream\/(msgapp|message)\/[0-9a-f]{1,16})$/],
  ['query', /^\/(version|downgrade\/enabled|members|members\/hashkv|members\/promote\/\d{1,20})$/],
  ['query', /^\/quoin\/(report|entry\/\d{1,20})$/],
];

/** Returns undefined for a request that no relay passes on. */
export function relayedKindOf(path: string): RelayedKind | undefined {
  return KINDS.find(([, paths]) => paths.test(path))?.[0];
}

export function isPooled(kind: RelayedKind | undefined): boolean {
  return kind === 'renewal' || kind === 'lease-query';
}

const PASSED_HEADERS = [
  'authorization',
  'content-type',
  'x-etcd-cluster-id',
  'x-etcd-release',
  'x-min-cluster-version',
  'x-peerurls',
  'x-quoin-member',
  'x-raft-to',
  'x-server-from',
  'x-server-program',
  'x-server-version',
  FEATURES_HEADER,
  INCARNATION_HEADER,
  INSTANCE_HEADER,
  PRIORITY_HEADER,
  PROBE_HEADER,
];

/** Returns the headers that a relay passes on, in either direction. Control characters could not be written again. */
export function passedHeaders(header: (name: string) => string | undefined): Record<string, string> {
  const headers: Record<string, string> = {};
  for (const name of PASSED_HEADERS) {
    const value = header(name);
    if (value !== undefined && /^[\x20-\x7e\x80-\xff]*$/.test(value)) headers[name] = value;
  }
  return headers;
}
