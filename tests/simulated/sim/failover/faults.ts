/** The faults of which incidents are made. */
import type { Message, RaftEvent } from '../../../../src/raft/index.ts';
import { PutRequest, RequestKind } from '../../../../src/rpc/wire/index.ts';
import type { SimHost } from '../../../../src/simulation/sim/index.ts';
import { starve } from '../../../../src/simulation/sim/nemesis/starve.ts';
import { demand } from '../../../../src/simulation/sim/violation.ts';
import { LINK_FAULTS } from '../../../../src/simulation/sim/web/link-faults.ts';
import type { FailoverCluster } from './cluster.ts';

export interface Scene {
  readonly cluster: FailoverCluster;
  readonly leader: SimHost;
  /** The first one has a client, and so has the last one unless the incident has a victim. */
  readonly followers: readonly SimHost[];
  stopFirstClient(): void;
}

/** Takes the place of a message that is lost. */
export const NO_EVENT: RaftEvent = { kind: 'report-unreachable', peer: 0n };

export function starveFor(
  { queue, prng }: FailoverCluster,
  host: SimHost,
  ms: number,
  periodMs = prng.pick([170, 400]),
): void {
  const end = queue.now + ms;
  queue.after(prng.float() * periodMs, 'starve', () => starve(queue, host, periodMs, () => queue.now < end));
}

/** Returns the function that mends the link. A fault of one direction gets either. */
export function breakLink(
  { web, prng }: FailoverCluster,
  a: SimHost,
  b: SimHost,
  fault = prng.pick(LINK_FAULTS),
): () => void {
  const [from, to] = prng.chance(0.5) ? [a, b] : [b, a];
  return web.breakLink(from.address, to.address, fault);
}

export function transfer(from: SimHost, to: SimHost): void {
  from.later(0, 'transfer', () => from.process!.member.transferLeadership(to.memberId!, () => {}));
}

/** Proposes a put whose client never leaves. */
export function putAt(host: SimHost, onApplied: () => void): void {
  const body = PutRequest.toBytes(PutRequest.create({ key: Uint8Array.of(1) }));
  const waiter = { reply: onApplied, finish() {} };
  host.later(0, 'load', () => host.process!.member.propose(RequestKind.PUT, body, 0, body.length, waiter));
}

/** Queues puts that must not be proposed: one is cancelled, one is past its deadline, and one was held for too long. */
export function abandonPutsAt(host: SimHost): void {
  const body = PutRequest.toBytes(PutRequest.create({ key: Uint8Array.of(1) }));
  host.later(0, 'load', () => {
    const { member } = host.process!;
    const now = member.clock.now();
    const cancelled = { finished: false };
    const late = [{ arrivedAt: now - 2, timeoutMs: 1 }, { arrivedAt: now - member.requestTimeoutMs - 1 }];
    for (const call of [cancelled, ...late])
      member.propose(RequestKind.PUT, body, 0, body.length, { call, reply() {}, finish() {} });
    cancelled.finished = true;
  });
}

export function killLeader(ms: number): (scene: Scene) => Promise<void> {
  return ({ cluster, leader }) => {
    leader.die('kill');
    return cluster.sleep(ms);
  };
}

export async function killAndAwaitTimeout({ cluster, leader, followers }: Scene, ms: number): Promise<void> {
  const { term } = leader.process!.member;
  leader.die('kill');
  await cluster.sleep(750);
  demand(
    followers.every(({ process }) => process!.member.term === term),
    () => 'an election began before the timeout',
  );
  await cluster.sleep(ms);
}

export function rollBackOne({ hosts }: FailoverCluster): void {
  hosts[0]!.overrides = { waitsForTimeouts: true };
}

/** A follower's bound proposals are lost. Its later ones are posted, and relayed to the next leader once that has begun. */
export async function delayPostsPastTerm({ cluster, leader, followers }: Scene): Promise<void> {
  const [first, successor] = [followers[0]!, followers.at(-1)!];
  const posted: Message[] = [];
  leader.process!.node.wrap({
    before(event) {
      if (event.kind !== 'receive' || event.message.kind !== 'propose') return event;
      if (event.message.from !== first.memberId) return event;
      if (event.message.boundTerm === undefined) posted.push({ ...event.message, to: successor.memberId! });
      return NO_EVENT;
    },
  });
  const { node } = successor.process!;
  node.wrap({
    before(event) {
      if (node.role === 'leader' && node.committedInTerm)
        for (const message of posted.splice(0)) node.step({ kind: 'receive', message });
      return event;
    },
  });
  await cluster.sleep(200);
  cluster.web.refusing.add(first.address);
  cluster.web.resetIncoming(first.address);
  // It posts only after an election timeout.
  await cluster.sleep(1400);
  cluster.web.refusing.clear();
  await cluster.sleep(600);
  transfer(leader, successor);
  await cluster.sleep(1000);
}

/** Makes the proxies of the hosts refuse connections for a moment, and resets those that they carry. */
export function refuseBriefly({ cluster, leader }: Scene, hosts: readonly SimHost[]): Promise<void> {
  const { web, prng, queue } = cluster;
  // A leader that waits for its own proxy sends nothing meanwhile.
  if (hosts.length > 1) leader.pause(300 * prng.float());
  for (const host of hosts) {
    const { address } = host;
    web.refusing.add(address);
    web.resetIncoming(address);
    queue.after((host === leader ? 300 : 50) * prng.float(), 'heal', () => web.refusing.delete(address));
  }
  return cluster.sleep(2000);
}

/** The host loses all messages of a kind until the result is called. */
export function deafen(host: SimHost, kind: Message['kind'] = 'append'): () => void {
  let isDeaf = true;
  host.process!.node.wrap({
    before: (event) => (isDeaf && event.kind === 'receive' && event.message.kind === kind ? NO_EVENT : event),
  });
  return () => {
    isDeaf = false;
  };
}

export async function withholdEntries({ cluster, leader, followers, stopFirstClient }: Scene): Promise<void> {
  const hear = deafen(followers[0]!);
  await cluster.sleep(100);
  if (cluster.prng.chance(0.5)) stopFirstClient();
  await cluster.sleep(600);
  if (cluster.prng.chance(0.5)) transfer(leader, followers.at(-1)!);
  await cluster.sleep(800);
  hear();
  await cluster.sleep(2000);
}

export async function stayStarved(cluster: FailoverCluster, host: SimHost): Promise<void> {
  starveFor(cluster, host, 5000);
  await cluster.sleep(6000);
}
