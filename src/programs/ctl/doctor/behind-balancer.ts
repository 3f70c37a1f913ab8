/** A load balancer leads to any member, so one that has no other address is judged by its report to its peers. */
import { factsOfViews } from '../../../admin/console/view-facts.ts';
import { isBalancer, type MemberFacts } from '../../../admin/doctor/index.ts';
import type { MemberView } from '../../../rpc/wire/index.ts';

export function withRelayedFacts(
  members: readonly MemberFacts[],
  views: readonly MemberView[],
): MemberFacts[] {
  const relayed = factsOfViews(views, false).members;
  return members.map((member) => {
    const found = relayed.find(({ id }) => id === member.id);
    const [first] = member.endpoints;
    if (!found || !first || !member.endpoints.every(({ endpoint }) => isBalancer(members, endpoint)))
      return member;
    const remote = { Remote: member.id.toString(16) };
    // A member that hangs keeps its connections.
    const isConnected = relayed.some(({ metrics }) => metrics?.sum('etcd_network_active_peers', remote));
    const state = found.seenByPeer !== undefined ? 'answers' : isConnected ? 'silent' : 'closed';
    const problem = found.endpoints[0]?.problem ?? '';
    const endpoint = {
      endpoint: first.endpoint,
      state,
      problem,
      certificate: undefined,
      status: undefined,
    } as const;
    return { ...found, endpoints: [endpoint], isRelayed: true };
  });
}
