/** The faults of a round. Each ends with all processes up again, though not yet at work. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Prng } from '../../../src/stdx/index.js';
import type { ClusterProcess, MemberProcess } from '../../harness/index.js';
import type { KilledProxy } from './killed-proxy.js';

export interface Scene {
  readonly cluster: ClusterProcess;
  readonly proxies: readonly KilledProxy[];
  readonly prng: Prng;
}

export type Fault = (scene: Scene) => Promise<void>;

async function killMember(member: MemberProcess, prng: Prng): Promise<void> {
  await member.kill9();
  await sleep(prng.below(300));
  await member.start();
}

export const FAULTS: Readonly<Record<string, Fault>> = {
  leader: async ({ cluster, prng }) => killMember(await cluster.leader(), prng),
  member: ({ cluster, prng }) => killMember(prng.pick(cluster.members), prng),
  async pause({ cluster, prng }) {
    const member = prng.pick(cluster.members);
    member.pause();
    await sleep(prng.below(1500));
    member.resume();
  },
  proxy: ({ proxies, prng }) => prng.pick(proxies).kill(prng.below(200)),
  async both({ cluster, proxies, prng }) {
    const dying = prng.pick(proxies).kill(prng.below(200));
    await killMember(await cluster.leader(), prng);
    await dying;
  },
};
