/**
 * Decides whether the other voters need a member as their relay. Any of them may lead after the removal, so every two need a route.
 * A member knows only its own links, and therefore asks the others for theirs.
 */
import type { Clock } from '../../../base/platform/index.ts';
import type { NodeId } from '../../../raft/index.ts';
import type { StateMachine } from '../../../store/state-machine/index.ts';
import { LINKS_WAIT_MS } from '../limits.ts';
import type { PeerLinks, PeerNetwork } from '../peer-network.ts';

export interface RelayCheckParts {
  readonly node: { readonly id: NodeId };
  readonly machine: Pick<StateMachine, 'cluster' | 'confState'>;
  readonly network: PeerNetwork;
  readonly clock: Clock;
}

/** Returns two voters that reach each other through `relay`, and have no other. `links` has only the members that can be relays. */
function votersThatNeed(
  relay: NodeId,
  voters: readonly NodeId[],
  links: ReadonlyMap<NodeId, PeerLinks>,
): readonly NodeId[] | undefined {
  const reaches = (from: NodeId, to: NodeId): boolean => {
    const known = links.get(from);
    return known === undefined || (known.has(to) && known.get(to) === undefined);
  };
  const isDirect = (a: NodeId, b: NodeId): boolean => reaches(a, b) && reaches(b, a);
  const others = [...links.keys()].filter((id) => id !== relay);
  for (const a of voters) {
    for (const b of voters) {
      if (a === relay || b === relay || links.get(a)?.get(b) !== relay) continue;
      if (!others.some((id) => id !== a && id !== b && isDirect(a, id) && isDirect(id, b))) return [a, b];
    }
  }
  return undefined;
}

/** Calls back with two voters that would have no route to each other without `relay`, if there are any. */
export function findVotersThatNeed(
  relay: NodeId,
  { node, machine, network, clock }: RelayCheckParts,
  done: (voters: readonly NodeId[] | undefined) => void,
): void {
  const connected = machine.cluster
    .list()
    .flatMap(({ id }) => (network.connectedSince(id) === undefined ? [] : [id]));
  // A member without a connection carries no detour.
  if (relay !== node.id && !connected.includes(relay)) return done(undefined);
  const links = new Map<NodeId, PeerLinks>([
    [node.id, new Map(connected.map((id) => [id, network.relayTo?.(id)]))],
  ]);
  const awaited = new Set(connected.filter((id) => id !== relay && network.programOf?.(id) === 'quoin'));
  const askedCount = awaited.size;
  const { queries } = network;
  let isDecided = false;
  const decide = (mayWait: boolean): void => {
    if (isDecided) return;
    const voters = votersThatNeed(relay, machine.confState.voters, links);
    // Both ends of a detour know of it, so one report may be missing. `links` also has this member's own.
    const isClear = voters === undefined && links.size >= askedCount;
    if (mayWait && awaited.size > 0 && !isClear) return;
    isDecided = true;
    done(voters);
  };
  decide(queries?.links !== undefined);
  if (isDecided) return;
  clock.setTimer(LINKS_WAIT_MS, () => decide(false));
  for (const id of [...awaited]) {
    queries?.links?.(id, (reported) => {
      awaited.delete(id);
      if (reported !== undefined) links.set(id, reported);
      decide(true);
    });
  }
}
