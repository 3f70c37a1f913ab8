/**
 * The calls that change the cluster. Each is logged before it is sent, because its outcome may remain unknown. A write is
 * not cancelled when the page goes away.
 */

import { decodeLossless } from '../../base/stdx/index.ts';
import type { CallOptions } from '../../clients/client/index.ts';
import { AlarmAction, AlarmType } from '../../rpc/wire/index.ts';
import { type MemberFacts, nameOf } from '../doctor/index.ts';
import { applyUndo, type UndoResult } from '../undo/index.ts';
import type { Context, Handlers } from './context.ts';
import { ConsoleError, failureOf } from './failure.ts';
import type { Fields } from './fields.ts';
import { MAINTENANCE_TIMEOUT_MS } from './limits.ts';
import type { UndoOutcome } from './protocol.ts';

const CONFLICTS_SHOWN = 10;
const STOPPED = new Error('the user has stopped the undo');

function memberOf({ picture }: Context, request: Fields): MemberFacts {
  const member = picture.facts.members.find(({ id }) => id === request.id('id'));
  if (member === undefined) throw new ConsoleError('other', 'there is no such member');
  return member;
}

function reach({ source }: Context, member: MemberFacts | undefined): CallOptions {
  const options = member && source.optionsFor(member);
  if (options === undefined) throw new ConsoleError('unavailable', 'this console cannot reach that member');
  return options;
}

function outcomeOf(result: UndoResult): UndoOutcome {
  const all = result.outcome === 'conflict' ? result.keys : result.changed;
  const keys = all.slice(0, CONFLICTS_SHOWN).map((key) => decodeLossless(key));
  const progress = { applied: result.applied, deleted: result.deleted, changed: { count: all.length, keys } };
  if (result.outcome !== 'failed') return { outcome: result.outcome, ...progress };
  if (result.error === STOPPED) return { outcome: 'stopped', ...progress };
  const failure = failureOf(result.error);
  if (failure === undefined) throw result.error;
  return { outcome: 'failed', ...progress, failure };
}

export const WRITE_CALLS: Handlers<
  'applyUndo' | 'compact' | 'defragment' | 'disarm' | 'moveLeader' | 'addLearner' | 'promote' | 'removeMember'
> = {
  async applyUndo({ rpc, planned, workspace, audit }, request) {
    const current = planned.find(request.text('id'), workspace);
    if (current === undefined)
      return { outcome: 'expired', applied: 0, deleted: 0, changed: { count: 0, keys: [] } };
    if (current.isRunning) throw new ConsoleError('other', 'this restore is running already');
    current.isRunning = true;
    const { changes, pastRevision } = current.plan;
    audit('undo', {
      revision: pastRevision,
      keys: changes.length,
      first: changes[0] && decodeLossless(changes[0].key),
    });
    const onProgress = (applied: number): void => {
      current.applied = applied;
      if (current.isStopped && applied < changes.length) throw STOPPED;
    };
    const result = await applyUndo(rpc, current.plan, { onProgress, skipChanged: request.is('skipChanged') });
    planned.remove(request.text('id'));
    return outcomeOf(result);
  },

  async compact({ rpc, audit }, request) {
    const revision = request.count('revision');
    audit('compact', { revision });
    await rpc.kv.compact({ revision, physical: true }, { timeoutMs: MAINTENANCE_TIMEOUT_MS });
    return {};
  },

  async defragment(context, request) {
    const member = memberOf(context, request);
    context.audit('defragment', { member: nameOf(member) });
    await context.rpc.maintenance.defragment(
      {},
      { ...reach(context, member), timeoutMs: MAINTENANCE_TIMEOUT_MS },
    );
    return {};
  },

  /** Only NOSPACE. CORRUPT must not be disarmed without the comparison of hashes that `doctor` makes. */
  async disarm({ rpc, audit }) {
    audit('disarm', { alarm: 'NOSPACE' });
    for (const raised of (await rpc.maintenance.alarm({})).alarms) {
      if (raised.alarm === AlarmType.NOSPACE)
        await rpc.maintenance.alarm({ ...raised, action: AlarmAction.DEACTIVATE });
    }
    return {};
  },

  async moveLeader(context, request) {
    const member = memberOf(context, request);
    context.audit('move-leader', { member: nameOf(member) });
    await context.rpc.maintenance.moveLeader({ targetId: member.id }, reach(context, context.picture.leader));
    return {};
  },

  async addLearner({ rpc, audit }, request) {
    const [name, peerUrl] = [request.text('name'), request.text('peerUrl')];
    audit('add-learner', { name, 'peer-url': peerUrl });
    const { member, members } = await rpc.cluster.memberAdd({ peerUrls: [peerUrl], isLearner: true });
    const pairs = members.flatMap((each) =>
      each.peerUrls.map((url) => `${each.id === member?.id ? name : each.name}=${url}`),
    );
    return { initialCluster: pairs.join(',') };
  },

  async promote(context, request) {
    const member = memberOf(context, request);
    context.audit('promote', { member: nameOf(member) });
    await context.rpc.cluster.memberPromote({ id: member.id });
    return {};
  },

  async removeMember(context, request) {
    const member = memberOf(context, request);
    context.audit('remove-member', { member: nameOf(member) });
    await context.rpc.cluster.memberRemove({ id: member.id });
    return {};
  },
};
