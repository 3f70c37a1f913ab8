/**
 * Decides whether the other voters need a member as their relay. Any of them may lead after the removal, so every two need a route.
 * A member knows only its own links, and therefore asks the others for theirs.
 */
import type { NodeId } from '../../../raft/index.ts';
import type { Cluster } from '../../../store/membership/index.ts';
import type { PeerLinks, PeerNetwork } from '../peer-network.ts';

/** Returns two voters that reach each other through `relay`, and have no other. `links` has only the members that can be relays. */
export function votersThatNeed(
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

/** Calls back with the links of this member, and of every connected Quoin member other than `except` that responds. */
export function askForLinks(
  network: PeerNetwork,
  cluster: Cluster,
  self: NodeId,
  except: NodeId,
  done: (links: ReadonlyMap<NodeId, PeerLinks>) => void,
): void {
  const connected = cluster
    .list()
    .flatMap(({ id }) => (network.connectedSince(id) === undefined ? [] : [id]));
  const links = new Map<NodeId, PeerLinks>([
    [self, new Map(connected.map((id) => [id, network.relayTo?.(id)]))],
  ]);
  const asked = connected.filter((id) => id !== except && network.programOf?.(id) === 'quoin');
  const { queries } = network;
  if (queries?.links === undefined || asked.length === 0) return done(links);
  let left = asked.length;
  for (const id of asked) {
    queries.links(id, (reported) => {
      if (reported !== undefined) links.set(id, reported);
      if (--left === 0) done(links);
    });
  }
}
