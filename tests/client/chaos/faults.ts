/** The fault of a round. Each ends with everything as it was, though not yet recovered. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Client } from '../../../src/exports/client.js';
import type { Prng } from '../../../src/stdx/index.js';
import type { NetnsMember } from '../../netns/member.js';
import type { Network } from '../../netns/network.js';
import type { FaultyPorts } from './faulty-ports.js';
import type { History } from './history.js';

export interface Scene {
  readonly members: readonly NetnsMember[];
  readonly network: Network;
  /** The connections of the clients under test. */
  readonly away: readonly FaultyPorts[];
  readonly history: History;
  /** A client that is never cut off. */
  readonly client: Client;
  readonly prng: Prng;
}

export type Fault = (scene: Scene) => Promise<void>;

function pause(prng: Prng, msMax: number): Promise<void> {
  return sleep(prng.below(msMax));
}

export const FAULTS: Readonly<Record<string, Fault>> = {
  async kill({ members, prng }) {
    const member = prng.pick(members);
    await member.kill9();
    await pause(prng, 300);
    member.restart();
  },
  async stop({ members, prng }) {
    const member = prng.pick(members);
    member.pause();
    await pause(prng, 1200);
    member.resume();
  },
  async isolate({ members, network, prng }) {
    const { index } = prng.pick(members);
    for (const other of members) if (other.index !== index) network.cutBoth(index, other.index);
    await pause(prng, 1200);
    network.heal();
  },
  async 'one-way'({ members, network, prng }) {
    const [from, to] = [prng.below(members.length), prng.below(members.length)];
    if (from !== to) network.cut(from, to);
    await pause(prng, 800);
    network.heal();
  },
  async break({ away, prng }) {
    for (let i = 0; i < 3; i++) {
      prng.pick(away).breakAll();
      await pause(prng, 60);
    }
  },
  async silence({ away, prng }) {
    const ports = prng.pick(away);
    ports.setMode('silent');
    await pause(prng, 3500);
    ports.setMode('open');
  },
  async refuse({ away, prng }) {
    const ports = prng.pick(away);
    ports.setMode('refused');
    await pause(prng, 500);
    ports.setMode('open');
  },
  /** The client is away while what it has not seen is compacted. */
  async compact({ away, client, history, prng }) {
    const ports = away[0]!;
    ports.setMode('refused');
    await pause(prng, 200);
    const revision = await history.readOn();
    await client.maintenance.compact(revision - prng.below(20)).catch(() => {});
    ports.setMode('open');
  },
};
