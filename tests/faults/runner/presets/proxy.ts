/** `npm run test:long -- proxy:chaos`: requests and watches through two proxies, while members and proxies are killed. */
import { connect } from '../../../../src/programs/exports/client.ts';
import { ProxyProcess } from '../../../features/proxy/proxy-process.ts';
import { ClusterProcess, type Program, sleep } from '../../../support/harness/index.ts';
import { SHORT_ELECTIONS } from '../cluster.ts';
import { kill, pause } from '../faults.ts';
import { Load } from '../load.ts';
import { preset } from '../preset.ts';
import { type Fault, runFaults } from '../runner.ts';
import { everythingFrom } from '../watcher.ts';
import { WatchObserver } from './observers.ts';

interface Proxy {
  readonly process: ProxyProcess;
  /** A new object after each start, and undefined while the proxy is down. */
  life: object | undefined;
}

function faultsOf(cluster: ClusterProcess, proxies: readonly Proxy[], { prng }: Load): Record<string, Fault> {
  const leader = async (): Promise<string> => kill([await cluster.leader()], prng.below(300));
  const proxy = async (): Promise<void> => {
    const victim = prng.pick(proxies);
    victim.life = undefined;
    await Promise.all([victim.process.stop('SIGKILL'), sleep(prng.below(200))]);
    await victim.process.start();
    victim.life = {};
  };
  return {
    leader,
    member: () => kill([prng.pick(cluster.members)], prng.below(300)),
    pause: () => pause(prng.pick(cluster.members), prng.below(1500)),
    proxy,
    both: async () => (await Promise.all([proxy(), leader()]))[1],
  };
}

export const proxy = preset({
  defaults: { rounds: 100, program: 'quoin', streams: 5, faults: '', verbose: false },
  async run(flags, seed, log) {
    const program = flags.program as Program;
    const cluster = await ClusterProcess.launch(program, { flags: SHORT_ELECTIONS });
    const proxyFlags = [`--endpoints=${cluster.endpoints}`, '--advertise-client-url='];
    const launch = async (): Promise<Proxy> => ({
      process: await ProxyProcess.launch('grpc-proxy', proxyFlags),
      life: {},
    });
    const proxies = await Promise.all([launch(), launch()]);
    const endpoints = proxies.map(({ process }) => process.endpoint);
    const load = new Load({
      seed,
      program,
      members: () => cluster.members,
      proxies: endpoints,
      clients: 5,
      thinkMsMax: 30,
    });
    for (const each of proxies) {
      for (let i = 0; i < flags.streams; i++)
        load.watch(everythingFrom(2), { endpoint: () => each.process.endpoint, life: () => each.life });
    }
    const client = connect(endpoints);
    const watch = new WatchObserver(client);
    const chosen = ([name]: [string, Fault]): boolean =>
      flags.faults === '' || flags.faults.split(',').includes(name);
    const catchUp = async (): Promise<void> => {
      await load.write();
      await watch.reach(await load.catchUp());
    };
    return runFaults({
      load,
      log,
      rounds: flags.rounds,
      faults: Object.entries(faultsOf(cluster, proxies, load)).filter(chosen),
      afterRound: catchUp,
      afterLoad: catchUp,
      afterVerdict: async (truth) => watch.check(truth, 0),
    }).finally(() => {
      client.close();
      return Promise.all([cluster.stop(), ...proxies.map(({ process }) => process.stop('SIGKILL'))]);
    });
  },
});
