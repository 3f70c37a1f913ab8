/**
 * Maps etcd's error texts to stable identifiers. Clients of etcd must distinguish errors by their text, and this client
 * does so only here.
 */
import { Status } from '../../base/stdx/index.ts';
import { Reason } from '../../rpc/wire/index.ts';

/** Texts of etcd that Quoin has no use for. */
const FURTHER_TEXTS = {
  LEADER_CHANGED: 'etcdserver: leader changed',
  NOT_CAPABLE: 'etcdserver: not capable',
  TIMEOUT_APPLIED_INDEX: 'etcdserver: request timed out, waiting for the applied index took too long',
  NO_DOWNGRADE: 'etcdserver: no inflight downgrade job',
  NOBODY_ELECTED: 'election: no leader',
} as const;

/** Words for what is not a text of etcd's. */
type OwnReason =
  /** The caller's signal was aborted. */
  | 'CANCELLED'
  /** No endpoint could be reached in the time the request had. */
  | 'UNREACHABLE'
  /** The connection broke before the response came. */
  | 'CONNECTION_LOST'
  /** The client was closed. */
  | 'CLOSED'
  /** The cluster was set back, to a backup say: revisions that were seen are gone. */
  | 'HISTORY_CHANGED'
  | 'CONFLICT'
  | 'LEASE_LOST'
  | 'INVALID_VALUE'
  | 'INVALID_ARGUMENT'
  /** The server does not know the RPC: it is older than the client. */
  | 'UNIMPLEMENTED'
  | 'OTHER';

/** The kinds of errors: one name for each of etcd's messages, and some for failures in the client. */
export type ErrorReason = keyof typeof Reason | keyof typeof FURTHER_TEXTS | OwnReason;

const byText = new Map<string, ErrorReason>();
for (const [reason, { message }] of Object.entries(Reason)) byText.set(message, reason as ErrorReason);
for (const [reason, text] of Object.entries(FURTHER_TEXTS)) byText.set(text, reason as ErrorReason);

export function reasonOf(code: number, message: string): ErrorReason {
  const known = byText.get(message);
  if (known !== undefined) return known;
  switch (code) {
    case Status.DEADLINE_EXCEEDED:
      return 'DEADLINE_EXCEEDED';
    case Status.CANCELLED:
      return 'CANCELLED';
    case Status.UNIMPLEMENTED:
      return 'UNIMPLEMENTED';
    case Status.PERMISSION_DENIED:
      return 'PERMISSION_DENIED';
    case Status.UNAVAILABLE:
      return 'CONNECTION_LOST';
    default:
      return 'OTHER';
  }
}

/** The reason for which a server cancels a watch may have the status in front of the message. */
export const cancelTextOf = (cancelReason: string): string =>
  cancelReason.replace(/^rpc error: code = \w+ desc = /, '');

export const cancelReasonOf = (cancelReason: string): ErrorReason =>
  reasonOf(Status.UNKNOWN, cancelTextOf(cancelReason));
