/** Why a server refuses a request or a connection under overload. The log, the metrics and `doctor` share these. */

export interface RefusalAdvice {
  readonly cause: string;
  readonly remedy: string;
}

const MORE_MEMORY = 'Give the member more memory';
const WRITE_LESS =
  'Check the latency of the disk and the CPU limit, and find the heaviest clients with quoinctl top.';

export const REFUSAL_REASONS = {
  descriptors: {
    cause: 'the connections have used up the limit of open files',
    remedy: 'Raise the limit (LimitNOFILE in systemd), or look for clients that leak connections.',
  },
  'connection-memory': {
    cause: 'the connections do not fit into the memory',
    remedy: `${MORE_MEMORY}, or look for clients that leak connections.`,
  },
  handshakes: {
    cause: 'too many TLS handshakes are in progress',
    remedy: `${MORE_MEMORY}, or let the clients wait for a random time before they reconnect.`,
  },
  flood: {
    cause: 'a client has sent too many pings, resets or unfinished calls on one connection',
    remedy:
      'Let clients ping no more often than --grpc-keepalive-min-time, cancel fewer calls, and read their responses.',
  },
  'request-memory': {
    cause: 'clients have sent more bytes at once than fit into the memory for requests',
    remedy: `${MORE_MEMORY}, or let the clients spread their large requests over time.`,
  },
  'rate-limit': {
    cause: 'a client has exceeded a rate limit',
    remedy: 'Slow the client down, or raise --user-rate-limits or --prefix-rate-limits.',
  },
  watchers: {
    cause: 'the watchers do not fit into the memory',
    remedy: `${MORE_MEMORY}, or look for clients that leak watches.`,
  },
  'open-calls': {
    cause: 'the open watch, keep-alive, lock and election calls do not fit into the memory',
    remedy: `${MORE_MEMORY}, or look for clients that leak such calls.`,
  },
  'read-queue': {
    cause: 'reads arrive faster than the member can serve them',
    remedy: 'Check the CPU limit, and find the heaviest clients with quoinctl top.',
  },
  'response-memory': {
    cause: 'the responses do not fit into the memory',
    remedy: `${MORE_MEMORY}, or let the clients read in pages.`,
  },
  'response-files': {
    cause: 'the large responses do not fit into the temporary files',
    remedy: 'Free space on the data volume, or let the clients read in pages.',
  },
  'compacted-read': {
    cause: 'compactions have overtaken a very large read again and again',
    remedy: 'Compact less often, or let the clients read in pages.',
  },
  'write-queue': { cause: 'writes arrive faster than the cluster can commit them', remedy: WRITE_LESS },
  'proposal-queue': { cause: 'too many bytes wait for the leader to accept them', remedy: WRITE_LESS },
  'no-leader': {
    cause: 'requests have waited for their turn while the member had no leader',
    remedy: 'Start the missing members, and check the network between the members.',
  },
  logins: {
    cause: 'too many logins wait for their passwords to be checked',
    remedy: 'Let the clients reuse their tokens, or lower --bcrypt-cost and set the passwords again.',
  },
  'membership-changes': {
    cause: 'too many changes of the membership are pending',
    remedy: 'Make one change at a time.',
  },
  inspection: {
    cause: 'too many searches and listings are in progress',
    remedy: 'Close some pages of the console, or run fewer commands such as quoinctl du at once.',
  },
} as const satisfies Record<string, RefusalAdvice>;

export type RefusalReason = keyof typeof REFUSAL_REASONS;
