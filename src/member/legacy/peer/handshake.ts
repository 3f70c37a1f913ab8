/**
 * The handshake of a peer stream. Its metadata names the sender and the receiver. The receiver checks them and responds
 * with one message (its version), or ends the stream with a status that describes the mismatch. etcd's streams carry
 * the same information in HTTP headers (X-Etcd-Cluster-ID, X-Server-From, X-Raft-To, X-PeerURLs).
 */

import { NOBODY } from '../../../raft/index.js';
import type { Metadata, ServerCall } from '../../../rpc/transport/index.js';
import { Status } from '../../../rpc/transport/index.js';
import { ANNOUNCED_URLS_MAX } from '../../peer/index.js';

export const STREAM_PATH = '/quoin.Peer/Stream';
export const SNAPSHOT_PATH = '/quoin.Peer/Snapshot';

/** Raised when an older member could not understand a newer one any more. */
const PROTOCOL = '1';

/**
 * `control` carries urgent messages, `bulk` entries, `snapshot` one snapshot and `call` requests. Each has its own
 * connection.
 */
export type Lane = 'control' | 'bulk' | 'snapshot' | 'call';

const LANES: readonly string[] = ['control', 'bulk', 'snapshot', 'call'] satisfies Lane[];

/** The sender's identity. */
export interface Self {
  readonly clusterId: bigint;
  readonly memberId: bigint;
  readonly version: string;
  /** This member's URLs, as advertised. */
  readonly peerUrls: readonly string[];
}

/**
 * Orders a sender's streams. Within one run of the sender a later stream has a higher number. Across runs, the order of
 * arrival decides.
 */
export interface StreamNumber {
  readonly life: string;
  readonly ordinal: number;
}

export interface Greeting {
  readonly from: bigint;
  readonly stream: StreamNumber;
  readonly lane: Lane;
  readonly version: string;
  readonly peerUrls: readonly string[];
}

/** Refusals of a stream. The texts are etcd's where it has one. */
export interface Refusal {
  readonly code: number;
  readonly text: string;
}

export const REMOVED: Refusal = {
  code: Status.PERMISSION_DENIED,
  text: 'the member has been permanently removed from the cluster',
};
const CLUSTER_MISMATCH: Refusal = { code: Status.FAILED_PRECONDITION, text: 'cluster ID mismatch' };
const ADDRESSEE_MISMATCH: Refusal = { code: Status.FAILED_PRECONDITION, text: 'to field mismatch' };
export const OUTDATED: Refusal = { code: Status.ABORTED, text: 'a newer stream has come before' };
const PROTOCOL_MISMATCH: Refusal = { code: Status.FAILED_PRECONDITION, text: 'incompatible version' };
const MALFORMED: Refusal = { code: Status.INVALID_ARGUMENT, text: 'malformed greeting' };
const SELF: Refusal = { code: Status.FAILED_PRECONDITION, text: 'a member does not talk to itself' };

export function greetingMetadata(self: Self, to: bigint, lane: Lane, stream: StreamNumber): Metadata {
  return [
    ['quoin-peer-protocol', PROTOCOL],
    ['quoin-cluster-id', self.clusterId.toString(16)],
    ['quoin-from', self.memberId.toString(16)],
    ['quoin-to', to.toString(16)],
    ['quoin-lane', lane],
    ['quoin-stream', `${stream.life}-${stream.ordinal}`],
    ['quoin-version', self.version],
    ['quoin-peer-urls', self.peerUrls.join(',')],
  ];
}

function idOf(text: string | undefined): bigint | undefined {
  return text !== undefined && /^[0-9a-f]{1,16}$/.test(text) ? BigInt(`0x${text}`) : undefined;
}

function streamNumberOf(text: string | undefined): StreamNumber | undefined {
  const match = /^([0-9a-f]{1,32})-([0-9]{1,15})$/.exec(text ?? '');
  return match === null ? undefined : { life: match[1]!, ordinal: Number(match[2]) };
}

/** The greeting in a stream's metadata, or why it cannot be for us. Does not know removed members. */
export function readGreeting(call: ServerCall, self: Self): Greeting | Refusal {
  const clusterId = idOf(call.metadata('quoin-cluster-id'));
  const from = idOf(call.metadata('quoin-from'));
  const to = idOf(call.metadata('quoin-to'));
  const lane = call.metadata('quoin-lane');
  const stream = streamNumberOf(call.metadata('quoin-stream'));
  if (clusterId === undefined || from === undefined || to === undefined || from === NOBODY) return MALFORMED;
  if (lane === undefined || !LANES.includes(lane) || stream === undefined) return MALFORMED;
  if (clusterId !== self.clusterId) return CLUSTER_MISMATCH;
  if (to !== self.memberId) return ADDRESSEE_MISMATCH;
  if (from === self.memberId) return SELF;
  if (call.metadata('quoin-peer-protocol') !== PROTOCOL) return PROTOCOL_MISMATCH;
  const urls = (call.metadata('quoin-peer-urls') ?? '').split(',').filter((url) => url !== '');
  return {
    from,
    stream,
    lane: lane as Lane,
    version: call.metadata('quoin-version') ?? '',
    peerUrls: urls.slice(0, ANNOUNCED_URLS_MAX),
  };
}

export function isRefusal(greeting: Greeting | Refusal): greeting is Refusal {
  return 'code' in greeting;
}

/**
 * True if a status says that this member was removed. The code alone is not enough, because proxies use it and HTTP
 * status 403 maps to it. The text can only come from the trailers of a gRPC response.
 */
export function isRemoved(code: number, text: string): boolean {
  return code === REMOVED.code && text === REMOVED.text;
}

/** True if a status is a deliberate rejection rather than a broken connection. */
export function isRefusedFor(code: number): boolean {
  return (
    code === Status.FAILED_PRECONDITION ||
    code === Status.PERMISSION_DENIED ||
    code === Status.INVALID_ARGUMENT ||
    code === Status.UNIMPLEMENTED
  );
}
