/** Why a server refuses a request or a connection under overload. The log, the metrics and `doctor` share these. */

export interface RefusalAdvice {
  readonly cause: string;
  readonly remedy: string;
}

const MORE_MEMORY = 'Give the member more memory';
const PAGINATE = 'make the clients read large ranges in pages';
const WRITE_LESS =
  'Check the latency of the disk and the CPU limit, and find the heaviest clients with quoinctl top.';

export const REFUSAL_REASONS = {
  descriptors: {
    cause: 'the connections have reached the limit on open files',
    remedy: 'Raise the limit (LimitNOFILE in systemd), or look for clients that leak connections.',
  },
  'connection-memory': {
    cause: 'there is not enough memory for more connections',
    remedy: `${MORE_MEMORY}, or look for clients that leak connections.`,
  },
  handshakes: {
    cause: 'too many TLS handshakes are in progress',
    remedy: `${MORE_MEMORY}, or make the clients wait for a random time before they reconnect.`,
  },
  flood: {
    cause: 'a client has sent too many pings, resets or unfinished calls on one connection',
    remedy:
      'Make the clients ping no more often than --grpc-keepalive-min-time allows, cancel fewer calls, and read their responses.',
  },
  'request-memory': {
    cause: 'clients have sent more data at once than the memory budget for requests allows',
    remedy: `${MORE_MEMORY}, or make the clients spread their large requests over time.`,
  },
  'rate-limit': {
    cause: 'a client has exceeded a rate limit',
    remedy: 'Slow the client down, or raise --user-rate-limits or --prefix-rate-limits.',
  },
  watchers: {
    cause: 'there is not enough memory for more watchers',
    remedy: `${MORE_MEMORY}, or look for clients that leak watches.`,
  },
  'open-calls': {
    cause: 'there is not enough memory for more open watch, keep-alive, lock and election calls',
    remedy: `${MORE_MEMORY}, or look for clients that leak such calls.`,
  },
  'read-queue': {
    cause: 'reads arrive faster than the member can serve them',
    remedy: 'Check the CPU limit, and find the heaviest clients with quoinctl top.',
  },
  'response-memory': {
    cause: 'there is not enough memory for the responses',
    remedy: `${MORE_MEMORY}, or ${PAGINATE}.`,
  },
  'response-files': {
    cause: 'there is not enough space for the temporary files that hold large responses',
    remedy: `Free some disk space on the data volume, or ${PAGINATE}.`,
  },
  'compacted-read': {
    cause: 'compactions have repeatedly discarded the revision of a very large read before it could finish',
    remedy: `Compact less often, or ${PAGINATE}.`,
  },
  'write-queue': { cause: 'writes arrive faster than the cluster can commit them', remedy: WRITE_LESS },
  'proposal-queue': { cause: 'too much data is waiting for the leader to accept it', remedy: WRITE_LESS },
  'stalled-writes': {
    cause:
      'writes make little progress, and a connection has so many waiting that they would block its other calls',
    remedy:
      'Check the latency of the disks, and that the cluster has a leader. Make the client send fewer writes at once.',
  },
  'stalled-disk': {
    cause: 'the disk of the member is stalled, so it sends its clients to other members',
    remedy: 'Check whether the disk is slow, failing or full. Give the clients the endpoints of all members.',
  },
  'cut-off': {
    cause: 'the member reaches no leader, so it sends its clients to other members',
    remedy: 'Start the missing members, and check the network between the members.',
  },
  'no-leader': {
    cause: 'requests have waited too long in a queue while the member had no leader',
    remedy: 'Start the missing members, and check the network between the members.',
  },
  logins: {
    cause: 'too many authentication requests are waiting for their passwords to be checked',
    remedy: 'Make the clients reuse their tokens, or lower --bcrypt-cost and set the passwords again.',
  },
  'membership-changes': {
    cause: 'too many membership changes are pending',
    remedy: 'Wait for each membership change to finish before you make the next.',
  },
  inspection: {
    cause: 'too many searches and listings are in progress',
    remedy:
      'Close some browser tabs that show the console, or run fewer commands such as quoinctl du at once.',
  },
} as const satisfies Record<string, RefusalAdvice>;

export type RefusalReason = keyof typeof REFUSAL_REASONS;
