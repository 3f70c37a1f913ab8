/** `npm run test:long -- client:chaos`: the client's watches, maps, locks and queues while members, links and its own connections fail. */

import { decodeUtf8 } from '../../../../src/base/stdx/index.ts';
import { connect } from '../../../../src/programs/exports/client.ts';
import { type Program, removeDir, sleep, tempDir } from '../../../support/harness/index.ts';
import { NetnsMember } from '../../netns/member.ts';
import { Network, whyNoNetwork } from '../../netns/network.ts';
import { SHORT_ELECTIONS } from '../cluster.ts';
import { pause } from '../faults.ts';
import { Load } from '../load.ts';
import { preset } from '../preset.ts';
import { type Fault, runFaults } from '../runner.ts';
import { buildGoRecipes, Consumers } from './consumers.ts';
import { Contenders, checkFences } from './contenders.ts';
import { type FaultyPorts, faultyClient, type Mode } from './faulty-ports.ts';
import { FollowObserver, WatchObserver } from './observers.ts';

const ADDRESSES = '10.213.78';
/** Sorts before the load's keys, so that no range of the load deletes a lock. */
const OWN_PREFIX = 'client/';

function faultsOf(
  members: readonly NetnsMember[],
  network: Network,
  ports: readonly FaultyPorts[],
  load: Load,
): Record<string, Fault> {
  const { prng } = load;
  const wait = (msMax: number): Promise<void> => sleep(prng.below(msMax));
  const during = async (victim: FaultyPorts, mode: Mode, work: () => Promise<unknown>): Promise<void> => {
    victim.setMode(mode);
    await work();
    victim.setMode('open');
  };
  return {
    async kill() {
      const member = prng.pick(members);
      await member.kill9();
      await wait(300);
      member.restart();
    },
    stop: () => pause(prng.pick(members), prng.below(1200)),
    async isolate() {
      const { index } = prng.pick(members);
      for (const other of members) if (other.index !== index) network.cutBoth(index, other.index);
      await wait(1200);
      network.heal();
    },
    async 'one-way'() {
      const [from, to] = prng.shuffle([...members]);
      network.cut(from!.index, to!.index);
      await wait(800);
      network.heal();
    },
    async break() {
      for (let i = 0; i < 3; i++, await wait(60)) prng.pick(ports).breakAll();
    },
    silence: () => during(prng.pick(ports), 'silent', () => wait(3500)),
    refuse: () => during(prng.pick(ports), 'refused', () => wait(500)),
    // The client is disconnected while revisions that it has not seen are compacted.
    compact: () =>
      during(ports[0]!, 'refused', async () => {
        await wait(200);
        await load.compact(Math.max(1, (await load.catchUp()) - prng.below(20)));
      }),
  };
}

export const client = preset({
  defaults: { rounds: 100, program: 'quoin', faults: '', go: false, verbose: false },
  async run(flags, seed, log) {
    const reason = whyNoNetwork();
    if (reason !== undefined) throw new Error(reason);
    const program = flags.program as Program;
    const folder = tempDir('client-chaos');
    const go = flags.go ? buildGoRecipes(folder) : undefined;
    const network = new Network(3, ADDRESSES);
    const members = await NetnsMember.launchAll(network, program, SHORT_ELECTIONS);
    const load = new Load({
      seed,
      program,
      members: () => members,
      clients: 6,
      thinkMsMax: 6,
      timeoutMs: 2000,
    });
    const { endpoints } = load;
    const [first, second] = [faultyClient(endpoints), faultyClient(endpoints)];
    const clients = [
      first.client,
      second.client,
      connect({ endpoints, pingIntervalMs: 1000, pingTimeoutMs: 500 }),
    ];
    const consumers = new Consumers(clients, `${OWN_PREFIX}jobs`, go === undefined ? go : [go, ...endpoints]);
    try {
      const watch = new WatchObserver(first.client);
      const follow = new FollowObserver(await first.client.prefix('').follow());
      const contenders = new Contenders(clients, OWN_PREFIX);
      const catchUp = async (): Promise<void> => {
        await Promise.all([load.write(), Promise.race([contenders.ended, sleep(0)])]);
        const revision = await load.catchUp();
        await Promise.all([watch.reach(revision), follow.reach(revision)]);
      };
      const faults = Object.entries(faultsOf(members, network, [first.ports, second.ports], load));
      return await runFaults({
        load,
        log,
        rounds: flags.rounds,
        faults: faults.filter(([name]) => flags.faults === '' || flags.faults.includes(name)),
        ownPrefix: OWN_PREFIX,
        afterRound: catchUp,
        async afterLoad() {
          await Promise.all([contenders.close(), consumers.drain()]);
          // A lease that expired later would add a revision to the finished history.
          const { lease } = clients[2]!.rpc;
          for (const { id } of (await lease.leases()).leases) await lease.revoke({ id }).catch(() => {});
          await catchUp();
        },
        async afterVerdict(truth) {
          const guarded = truth.events
            .flat()
            .filter(({ kv }) => decodeUtf8(kv.key) === `${OWN_PREFIX}guarded`);
          checkFences(guarded.map(({ kv }) => decodeUtf8(kv.value)));
          const locks = `${contenders.taken} locks, ${contenders.writes} guarded writes, ${contenders.refusals} rejected`;
          return `${watch.check(truth, load.session.compactedCeiling)}; ${follow.check(truth)}; ${locks}; ${consumers.check(truth)}`;
        },
      });
    } finally {
      consumers.close();
      removeDir(folder);
      for (const each of clients) each.close();
      await Promise.all(members.map((member) => member.close()));
      network.close();
    }
  },
});
