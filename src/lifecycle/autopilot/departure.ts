/**
 * An orchestrator that scales down stops the last members before the others learn the new size. From three to one, that
 * would lose the majority for good. So a stopping member looks at who stays. If those are exactly the first members of
 * the list, and too few for a majority, it removes stopping members until they are enough. If the stop was only a
 * restart, the removed members come back and join again.
 */
import type { Member as ClusterMember } from '../../membership/index.js';
import type { HttpClient, LogSink } from '../../platform/index.js';
import type { AutomaticActions, Member } from '../../server/index.js';
import type { OwnReport } from '../start/member-report.js';
import { quorumOf, votersOf } from '../start/never-ran.js';
import { Patience } from '../start/patience.js';
import { answerOf, type PeerAnswers, PeerSurvey } from '../start/peer-survey.js';
import { DEPARTURE_MS_MAX, STOP_NOTICE_MS } from './limits.js';
import { type AutopilotSettings, labelOf } from './settings.js';

interface DepartureParts {
  readonly member: Member;
  readonly http: HttpClient;
  readonly report: OwnReport;
  readonly actions: AutomaticActions;
  readonly sink: LogSink;
}

/** Resolves when the member may stop. */
export async function leaveMajorityBehind(settings: AutopilotSettings, parts: DepartureParts): Promise<void> {
  const { member, report, actions } = parts;
  const { clock, machine, options } = member;
  const order = [...settings.candidates.keys()];
  if (order[0] === settings.name || !member.isReady || member.isLearner) return;
  if (machine.cluster.get(options.memberId) === undefined) return;
  report.isStopping = true;
  const patience = new Patience(clock, parts.sink);
  const survey = new PeerSurvey(parts.http, patience);
  const deadline = clock.now() + DEPARTURE_MS_MAX;
  await patience.within(STOP_NOTICE_MS);
  const recorded = new Set<bigint>();
  // Without a leader for this long, the majority is lost already.
  let ledAt = clock.now();
  while (clock.now() < Math.min(deadline, ledAt + 4 * settings.electionMs)) {
    if (member.hasLeader) ledAt = clock.now();
    const answers = await survey.ask(machine.cluster.voters().flatMap(({ peerUrls }) => peerUrls));
    const next = nextToRemove(member, answers, order);
    if (next === undefined) return;
    // This member may have been removed. It stays, because the others may need to hear from it that this is committed.
    if (machine.cluster.get(options.memberId) !== undefined && machine.cluster.get(next.id) !== undefined) {
      const text = `removing member ${labelOf(next)}, because it stops, and the remaining members would have no majority`;
      if (!recorded.has(next.id)) actions.record('remove-member', text);
      recorded.add(next.id);
      const removal = new Promise((resolve) => member.reconfiguration.remove(next.id, resolve));
      await patience.within(2 * settings.electionMs, removal);
    }
    await patience.within(options.heartbeatMs);
  }
}

/** All stopping members choose the same one: first those that are silent already, then the last in the list. */
function nextToRemove(
  member: Member,
  answers: PeerAnswers,
  order: readonly string[],
): ClusterMember | undefined {
  const { clusterId, memberId } = member.options;
  const answerFrom = (voter: ClusterMember) => answerOf(answers, clusterId, voter);
  const stays = (voter: ClusterMember): boolean =>
    voter.id !== memberId &&
    answerFrom(voter) !== undefined &&
    answerFrom(voter)?.report?.isStopping !== true;
  const first = member.machine.cluster.voters().find(({ name }) => name === order[0]);
  if (first === undefined || !stays(first)) return undefined;
  const voters = votersOf(answerFrom(first)!);
  if (voters.some(({ name }) => !order.includes(name))) return undefined;
  voters.sort((a, b) => order.indexOf(a.name) - order.indexOf(b.name));
  const staying = voters.filter(stays).length;
  if (staying >= quorumOf(voters.length) || !voters.slice(0, staying).every(stays)) return undefined;
  const going = voters.slice(staying);
  return going.findLast((voter) => voter.id !== memberId && answerFrom(voter) === undefined) ?? going.at(-1);
}
