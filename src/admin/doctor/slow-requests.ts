/**
 * The slow requests that members report. They are shown separately from the findings, because a slow request need not
 * be a fault.
 */
import { decodeLossless, statusName } from '../../base/stdx/index.ts';
import type { SlowRequest } from '../../rpc/wire/index.ts';

const SHOWN_MAX = 10;

export interface RecentSlowRequest {
  readonly member: string;
  readonly atMs: number;
  /** Without its service, such as `Put`. */
  readonly method: string;
  readonly address: string;
  readonly user: string;
  /** The name of its gRPC status. */
  readonly status: string;
  readonly ms: number;
  /** Longest first. */
  readonly steps: readonly { readonly step: string; readonly ms: number }[];
  /** Empty unless it is a large range. */
  readonly key: string;
  readonly traceId: string;
}

interface Reporter {
  readonly name: string;
  readonly slowRequests?: readonly SlowRequest[] | undefined;
}

function describe(member: string, request: SlowRequest): RecentSlowRequest {
  const { wallTimeMs, method, address, user, code, microseconds, steps, key, traceId } = request;
  return {
    member,
    atMs: wallTimeMs,
    method: method.slice(method.lastIndexOf('/') + 1),
    address,
    user,
    status: statusName(code),
    ms: microseconds / 1000,
    steps: steps.map((each) => ({ step: each.step, ms: each.microseconds / 1000 })),
    key: decodeLossless(key),
    traceId,
  };
}

/**
 * Returns the latest requests of `onlyUser`, or else of all users, newest first. One that is like a newer one is listed
 * only if the list can also hold all other kinds.
 */
export function recentSlowRequests(members: readonly Reporter[], onlyUser?: string): RecentSlowRequest[] {
  const all = members
    .flatMap(({ name, slowRequests = [] }) => slowRequests.map((request) => describe(name, request)))
    .filter(({ user }) => onlyUser === undefined || user === onlyUser)
    .sort((a, b) => b.atMs - a.atMs);
  const kinds = all.map(({ member, method, address, user, steps }) =>
    JSON.stringify([member, method, address.replace(/:\d+$/, ''), user, steps[0]?.step]),
  );
  const first = all.filter((_, at) => kinds.indexOf(kinds[at]!) === at);
  const repeated = all.filter((request) => !first.includes(request));
  return [...first, ...repeated].slice(0, SHOWN_MAX).sort((a, b) => b.atMs - a.atMs);
}
