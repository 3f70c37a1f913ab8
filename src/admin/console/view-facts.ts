/** Turns the inspection service's view of a cluster into the facts that the checks of `doctor` take. */

import type { FailureKind } from '../../base/platform/index.ts';
import type { MemberView } from '../../rpc/wire/index.ts';
import { type EndpointFacts, type Facts, type MemberFacts, Metrics, reportedFacts } from '../doctor/index.ts';

/** A member's own view of a peer also has the kind of a failure. */
export type OwnView = MemberView & { readonly failure?: FailureKind | undefined };

const STATES: Partial<Record<FailureKind, EndpointFacts['state']>> = {
  silent: 'silent',
  untrusted: 'refused',
  tls: 'refused',
};

export function factsOfViews(views: readonly OwnView[], isAuthEnabled: boolean): Facts {
  const nowMs = Date.now();
  const progress = views.flatMap(({ report }) => report?.followers ?? []);
  const members = views.map(
    ({ member, reachable, problem, failure, ageMs, report, condition }): MemberFacts => {
      const { id, name, isLearner, peerUrls, clientUrls } = member!;
      const status = report?.serving ? report.status : undefined;
      const state = reachable ? 'answers' : (STATES[failure ?? 'other'] ?? 'closed');
      const endpoint = {
        endpoint: clientUrls[0] ?? '',
        state,
        problem,
        failure,
        certificate: undefined,
        status,
      };
      return {
        ...{ id, name, isLearner, peerUrls, clientUrls, status },
        endpoints: reachable && status === undefined ? [] : [endpoint],
        lag: reachable ? progress.find((each) => each.id === id)?.behind : undefined,
        clockAheadMs: report && report.wallTimeMs - (nowMs - ageMs),
        metrics: report && new Metrics(report.metrics),
        flags: undefined,
        hash: undefined,
        ...(reachable && { seenByPeer: 'running' }),
        ...reportedFacts(report, condition),
      };
    },
  );
  members.sort((a, b) => (a.name < b.name ? -1 : 1));
  const endpoints = members.flatMap((member) => member.endpoints);
  return { nowMs, endpoints, members, isAuthEnabled, ownCertificates: [] };
}
