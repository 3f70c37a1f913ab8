/** The calls of the screens Usage and Access. */

import { decodeLossless, equalBytes, rangeOfSpan, spanOfPrefix } from '../../base/stdx/index.ts';
import { isQuoin, nameOf } from '../doctor/index.ts';
import { decidingGrant, type Grant, grantsOfRole, UsageSum, writersSince } from '../inspect/index.ts';
import type { Context, Handlers } from './context.ts';
import { ConsoleError, failureOf } from './failure.ts';
import { childRow } from './key-calls.ts';
import type { GrantRow, KeyRangeRow } from './protocol.ts';

function rangeRow({
  key,
  rangeEnd,
}: {
  readonly key: Uint8Array;
  readonly rangeEnd: Uint8Array;
}): KeyRangeRow {
  const row = { key: decodeLossless(key), end: decodeLossless(rangeEnd) };
  if (row.end === '') return { ...row, kind: 'key' };
  if (row.end === '\0') return { ...row, kind: row.key === '\0' || row.key === '' ? 'all' : 'from' };
  return { ...row, kind: equalBytes(rangeEnd, rangeOfSpan(spanOfPrefix(key)).rangeEnd) ? 'prefix' : 'range' };
}

function grantRow(grant: Grant): GrantRow {
  return { ...rangeRow(grant), role: grant.role, reads: grant.reads, writes: grant.writes };
}

/** Returns undefined if the user may not list them. */
async function allNames({ rpc, options, user }: Context) {
  try {
    const [{ users }, { roles }] = await Promise.all([
      rpc.auth.userList({}, options),
      rpc.auth.roleList({}, options),
    ]);
    return { users, roles };
  } catch (error) {
    if (user === undefined || failureOf(error)?.code !== 'denied') throw error;
    return undefined;
  }
}

export const USAGE_CALLS: Handlers<
  'usage' | 'writers' | 'clients' | 'watches' | 'leases' | 'access' | 'explain'
> = {
  /** Measures one more page, and returns the sums so far. */
  async usage({ inspector, workspace, serializable, options }, request) {
    const prefix = request.text('prefix');
    const earlier = request.is('isFirst') ? undefined : workspace.usage;
    if (!request.is('isFirst') && (earlier?.prefix !== prefix || earlier.next.length === 0)) {
      throw new ConsoleError('other', 'another measurement has replaced this one');
    }
    const place = { prefix: request.bytes('prefix'), separator: request.bytes('separator'), serializable };
    const page = await inspector.usage(
      { ...place, ...(earlier && { start: earlier.next, revision: earlier.revision }) },
      options,
    );
    const { sum, total } = earlier ?? { sum: new UsageSum(request.count('limit')), total: page.total };
    sum.add(page);
    workspace.usage = { prefix, sum, total, revision: page.revision, next: page.next };
    return {
      prefixes: sum.prefixes.map(childRow),
      otherCount: sum.prefixCount - sum.prefixes.length,
      ...{ others: childRow(sum.others), direct: childRow(sum.direct), whole: childRow(sum.whole) },
      ...{
        largest: sum.largestKeys.map(childRow),
        total,
        isDone: page.next.length === 0,
        restricted: page.restricted,
      },
    };
  },

  async writers({ inspector, serializable, options }, request) {
    const { revision, changes, users } = await writersSince(
      inspector,
      request.count('after'),
      request.count('depth'),
      { ...options, serializable },
    );
    return {
      revision,
      changes: [...changes].map(([prefix, n]) => [prefix, n, [...(users.get(prefix) ?? [])]]),
    };
  },

  /** Each member knows only its own clients. */
  async clients({ rpc, source, options, picture }) {
    const members = picture.facts.members.filter(
      (member) => isQuoin(member) && member.status && source.optionsFor(member),
    );
    const lists = members.map(async (member) => {
      const { clients } = await rpc.inspection.clients({}, { ...options, ...source.optionsFor(member) });
      return clients.map(({ address, user, requests }) => ({
        member: nameOf(member),
        address,
        user,
        requests,
      }));
    });
    return { members: members.map(nameOf), clients: (await Promise.all(lists)).flat() };
  },

  async watches({ rpc, options, picture }, request) {
    const limit = request.count('limit');
    const { header, ranges, watchers, rangeCount } = await rpc.inspection.watches({ limit }, options);
    const member = picture.facts.members.find(({ id }) => id === header?.memberId);
    const rows = ranges.map((range) => ({
      ...rangeRow(range),
      watchers: range.watchers,
      behind: range.behind,
      address: range.address,
    }));
    return { member: member === undefined ? '' : nameOf(member), ranges: rows, watchers, rangeCount };
  },

  async leases({ inspector, options }, request) {
    const { leases, total } = await inspector.leases(request.count('limit'), options);
    return {
      leases: leases.map((lease) => ({
        ...lease,
        id: lease.id.toString(16),
        key: decodeLossless(lease.key),
      })),
      total,
    };
  },

  async access(context, request) {
    const limit = request.count('limit');
    const { rpc, options } = context;
    const all = await allNames(context);
    const userNames = all?.users ?? [context.user!];
    const users = await Promise.all(
      userNames
        .slice(0, limit)
        .map(async (name) => ({ name, roles: (await rpc.auth.userGet({ name }, options)).roles })),
    );
    const roleNames = all?.roles ?? users[0]!.roles;
    const roles = await Promise.all(
      roleNames
        .slice(0, limit)
        .map(async (name) => ({ name, grants: (await grantsOfRole(rpc, name, options)).map(grantRow) })),
    );
    return { users, roles, userCount: userNames.length, roleCount: roleNames.length };
  },

  async explain({ rpc, options }, request) {
    const { roles } = await rpc.auth.userGet({ name: request.text('user') }, options);
    const grants = (await Promise.all(roles.map((role) => grantsOfRole(rpc, role, options)))).flat();
    const grant = decidingGrant(
      grants,
      request.text('access') === 'write' ? 'write' : 'read',
      request.bytes('key'),
    );
    return { roles: [...roles], ...(grant && { grant: grantRow(grant) }) };
  },
};
