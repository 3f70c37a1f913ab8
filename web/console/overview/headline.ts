/** The state of the cluster in one sentence, and what follows from it. */
import { cluster } from '../shell/live.ts';
import { safe } from '../texts/format.ts';
import { t } from '../texts/index.ts';

export function toneOf(): 'good' | 'warn' | 'bad' {
  const { state } = cluster();
  return state === 'healthy' ? 'good' : state === 'attention' || state === 'at-risk' ? 'warn' : 'bad';
}

export function headline(): string {
  const { state, aliveVoters, voters, quorum, alarms, findings, servedBy, rejection } = cluster();
  const name = safe(servedBy ?? '');
  if (state === 'refused') return t(`refused.${servedBy ? 'peers' : rejection!.kind}`, { name });
  if (state === 'cut-off') return t(servedBy ? 'cut-off.member' : 'cut-off.tool', { name });
  // With users and no leader, the tool may know only that the quorum is lost.
  if (voters === 0 && findings.some(({ code }) => code === 'quorum-lost' || code === 'no-leader'))
    return t('state.electing');
  return t(`state.${state}`, { alive: aliveVoters, voters, quorum, alarm: alarms.join(', ') });
}

export function subline(): string {
  const { state, aliveVoters, storingVoters, voters, quorum, members, servedBy, staleFrom, session } =
    cluster();
  const leader = members.find((member) => member.state === 'leader');
  if (state === 'refused') return t('refused.subline');
  if (state === 'cut-off') return t('cut-off.subline', { alive: aliveVoters, voters });
  if (state === 'unreachable') return t('state.unreachable-subline');
  if (leader === undefined) {
    const view = servedBy === undefined ? '' : t('state.view-of', { name: safe(servedBy) });
    const reads =
      staleFrom && !session.isOverviewOnly ? t('state.stale-reads', { name: safe(staleFrom.name) }) : '';
    return `${t('state.no-service')} ${reads} ${view}`;
  }
  if (voters === 1) return t('state.single', { name: safe(leader.name) });
  // With a broken link it matters which members fail, and only the effect of one failure is known.
  const spare = members.some(({ isRelay }) => isRelay)
    ? Number(members.every(({ votersWithout }) => votersWithout >= quorum))
    : storingVoters - quorum;
  const margin = spare <= 0 ? '' : t(spare === 1 ? 'state.spare-one' : 'state.spare', { n: spare });
  return `${t('state.counts', { alive: aliveVoters, voters, name: safe(leader.name) })} ${margin}`;
}
