/** The broken links that members bypass through a third one, and what they leave of the majority. */
import { isDiskStalled } from './checks/disks.ts';
import { type Facts, isAlive, type MemberFacts, quorumOf, votersOf } from './facts.ts';

export interface Detour {
  readonly ends: readonly [MemberFacts, MemberFacts];
  /** Usually one, but each end chooses its own. */
  readonly relays: readonly MemberFacts[];
}

/** One for each link, whether one end reports it or both. A member that is down has no link to repair. */
export function detoursOf(facts: Facts): Detour[] {
  const alive = facts.members.filter((member) => isAlive(facts, member));
  const reports = (from: MemberFacts, to: MemberFacts, via: MemberFacts): boolean =>
    from.metrics?.sum('quoin_network_peer_detour', { To: to.id.toString(16), Via: via.id.toString(16) }) ===
    1;
  return alive.flatMap((one, at) =>
    alive.slice(at + 1).flatMap((other): Detour[] => {
      const relays = alive.filter((via) => reports(one, other, via) || reports(other, one, via));
      return relays.length === 0 ? [] : [{ ends: [one, other], relays }];
    }),
  );
}

/** The voters that respond, and whose disk is not stalled. */
export function storingVotersOf(facts: Facts): MemberFacts[] {
  return votersOf(facts).filter((member) => isAlive(facts, member) && !isDiskStalled(member));
}

/**
 * The most voters that would still work together if `stopped` stopped. Only those that reach one leader directly count, because
 * it is unknown whether they would find another relay.
 */
export function votersWithout(facts: Facts, detours: readonly Detour[], stopped: MemberFacts): number {
  const rest = storingVotersOf(facts).filter((member) => member !== stopped);
  const isBroken = (one: MemberFacts, other: MemberFacts): boolean =>
    one !== other && detours.some(({ ends }) => ends.includes(one) && ends.includes(other));
  return Math.max(0, ...rest.map((leader) => rest.filter((member) => !isBroken(leader, member)).length));
}

/** True if the member relays, and the majority would be lost without it. */
export function isIndispensableRelay(facts: Facts, detours: readonly Detour[], member: MemberFacts): boolean {
  const isRelay = detours.some(({ relays }) => relays.includes(member));
  return isRelay && votersWithout(facts, detours, member) < quorumOf(facts);
}
