/** Ordinary events and mistakes. Each draws all its choices beforehand, so that both programs meet the same. */
import { closeSync, existsSync, openSync, renameSync, rmSync, writeFileSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { Prng } from '../../../src/base/stdx/index.ts';
import { findEtcdProgram, runCommand, sleep } from '../../support/harness/index.ts';
import type { Host } from './host.ts';
import { ELECTION_MS, holdsWithin, linger } from './pace.ts';
import {
  copyVolume,
  FOREIGN_KEY,
  filesBelow,
  listOf,
  NAMES,
  OVERWRITTEN_VALUE,
  type Site,
  startOf,
  valueFor,
} from './site.ts';

export interface Event {
  readonly text: string;
  /** `write` puts a batch of keys. The result is the members that stay stopped during the next event. */
  play(site: Site, write: () => Promise<void>): Promise<readonly Host[] | undefined>;
}

export interface Schedule {
  readonly events: readonly Event[];
  /** A small one cuts the logs, so that they cannot replace a database. */
  readonly snapshotCount: number | undefined;
}

/** The members in a random order, by name. */
type Order = readonly [string, string, string];
type Draw = (prng: Prng, order: Order) => Event;

const named = ({ members }: Site, ...names: string[]): Host[] =>
  names.map((name) => members.find((member) => member.name === name)!);
const wipe = (path: string): void => rmSync(path, { recursive: true, force: true });

function move(from: string, to: string): void {
  wipe(to);
  if (existsSync(from)) renameSync(from, to);
}

/** Stops the members, changes something, and starts them again. */
async function reboot(site: Site, hosts: readonly Host[], change: (host: Host) => unknown): Promise<void> {
  await site.stop(hosts, 'SIGTERM');
  for (const host of hosts) await change(host);
  await site.start(hosts);
}

const stop: Draw = (prng, order) => {
  // A shutdown host by host often goes from the last to the first.
  const names = (prng.chance(0.5) ? [...NAMES].reverse() : order).slice(0, prng.between(2, 3));
  const [isTogether, staysDown] = [prng.chance(0.5), prng.chance(0.4)];
  return {
    text: `${names} stop ${isTogether ? 'together' : 'one by one'}${staysDown ? ' until after the next event' : ''}`,
    async play(site, write) {
      const hosts = named(site, ...names);
      for (const group of isTogether ? [hosts] : hosts.map((host) => [host])) {
        await site.stop(group, 'SIGTERM');
        await write();
      }
      return staysDown ? hosts : undefined;
    },
  };
};

const kill: Draw = (prng, order) => {
  const [names, staysDown] = [order.slice(0, prng.pick([1, 1, 2, 3])), prng.chance(0.4)];
  return {
    text: `${names} killed${staysDown ? ', and down until after the next event' : ''}`,
    async play(site, write) {
      await site.stop(named(site, ...names));
      await write();
      return staysDown ? named(site, ...names) : undefined;
    },
  };
};

const loseDisk: Draw = (_, [name]) => ({
  text: `${name} loses its disk`,
  async play(site) {
    const hosts = named(site, name);
    await site.stop(hosts);
    wipe(hosts[0]!.dataDir);
    await site.start(hosts);
    await linger(10);
    return undefined;
  },
});

const unmount: Draw = (prng, order) => {
  const names = prng.chance(0.5) ? order : order.slice(0, 1);
  const isTogether = names.length === 1 || prng.chance(0.3);
  return {
    text: `${names} boot once without the volume, which comes back${isTogether ? '' : ' one by one'}`,
    async play(site, write) {
      const hosts = named(site, ...names);
      const volumeOf = ({ dataDir }: Host): string => `${dataDir}.volume`;
      await reboot(site, hosts, (host) => move(host.dataDir, volumeOf(host)));
      // Nobody expects the writes to an empty cluster to last, but they make its log the longer one.
      if (hosts.length > 1) await site.scribble(hosts, 80);
      else await linger(10).then(write);
      for (const group of isTogether ? [hosts] : hosts.map((host) => [host])) {
        await reboot(site, group, (host) => move(volumeOf(host), host.dataDir));
        await linger();
      }
      return undefined;
    },
  };
};

const rollBack: Draw = (_, [name]) => ({
  text: `${name} goes back to a snapshot of its disk`,
  async play(site, write) {
    const hosts = named(site, name);
    await reboot(site, hosts, ({ dataDir }) => copyVolume(dataDir, `${dataDir}.old`));
    await write();
    await reboot(site, hosts, ({ dataDir }) => move(`${dataDir}.old`, dataDir));
    await linger();
    return undefined;
  },
});

const clone: Draw = (prng, [name]) => {
  const cloneName = prng.pick([name, 'd']);
  return {
    text: `a clone of ${name} starts as ${cloneName} at another address`,
    async play(site) {
      const twin = await site.newHost(cloneName);
      const others = site.members.filter((member) => member.name !== cloneName);
      twin.settings = { autopilot: true, 'initial-cluster': listOf([...others, twin]) };
      site.strangers.push(twin);
      await reboot(site, named(site, name), ({ dataDir }) => copyVolume(dataDir, twin.dataDir));
      await twin.start();
      await linger(12);
      return undefined;
    },
  };
};

const force: Draw = (_, [name]) => ({
  text: `${name} reboots with --force-new-cluster left set`,
  async play(site, write) {
    const [host] = named(site, name) as [Host];
    await host.stop('SIGTERM');
    await write();
    host.isOutcast = true;
    host.mistakes = { ...host.mistakes, 'force-new-cluster': true };
    await site.start([host]);
    await linger(12);
    return undefined;
  },
});

const restore: Draw = (_, [name, ...others]) => ({
  text: `a snapshot is restored on ${others}, and then ${name} returns with its old data`,
  async play(site, write) {
    const [old, ...hosts] = named(site, name, ...others) as [Host, Host, Host];
    const snapshot = join(site.folder, 'snapshot.db');
    if (!(await saveSnapshot(site, snapshot))) return undefined;
    await site.stop(site.members);
    for (const host of hosts) {
      await site.restore(host, snapshot);
      [host.isOutcast, host.mistakes] = [false, {}];
    }
    old.isOutcast = true;
    await site.start(hosts);
    await write();
    await site.start([old]);
    await linger(12);
    return undefined;
  },
});

/** From a member that serves and is up to date. */
async function saveSnapshot(site: Site, path: string): Promise<boolean> {
  for (const member of site.rightful) {
    if ((await member.read()) === undefined) continue;
    const words = ['snapshot', 'save', path, `--endpoints=${member.clientUrl}`];
    const result = await runCommand(findEtcdProgram('etcdctl')!, words).catch(() => undefined);
    if (result?.code === 0) return true;
  }
  return false;
}

/** Changes the settings member by member, and perhaps changes them back in the same way. */
function rollOut(
  prng: Prng,
  order: Order,
  text: string,
  mistake: (site: Site, host: Host) => Promise<Host['mistakes']>,
): Event {
  const names = prng.chance(0.5) ? order : order.slice(0, 1);
  const isRolledBack = prng.chance(0.4);
  return {
    text: `${names} get ${text}${isRolledBack ? ', which is rolled back' : ''}`,
    async play(site, write) {
      const hosts = named(site, ...names);
      for (const host of hosts) {
        const wrong = await mistake(site, host);
        await reboot(site, [host], () => (host.mistakes = { ...host.mistakes, ...wrong }));
        await write();
      }
      await linger(12);
      for (const host of isRolledBack ? hosts : []) await reboot(site, [host], () => (host.mistakes = {}));
      return undefined;
    },
  };
}

const wrongUrl: Draw = (prng, order) =>
  rollOut(prng, order, 'a peer URL at which nobody listens', async (site, host) => {
    const peerUrl = `http://127.0.0.1:${await site.newPort()}`;
    const list = site.members.map((member) => (member === host ? { name: host.name, peerUrl } : member));
    return { 'initial-advertise-peer-urls': peerUrl, 'initial-cluster': listOf(list) };
  });

const wrongList: Draw = (prng, order) => {
  const isAlone = prng.chance(0.4);
  const text = isAlone ? 'a list with only the member itself' : `a list without ${order[2]}`;
  return rollOut(prng, order, text, async (site, host) => ({
    'initial-advertise-peer-urls': host.peerUrl,
    'initial-cluster': listOf(
      site.members.filter((member) => member === host || (!isAlone && member.name !== order[2])),
    ),
    'autopilot-size-file': undefined,
  }));
};

const flicker: Draw = (prng) => {
  const content = prng.pick(['1', '1', '2', '']);
  return {
    text: `the size file says "${content}" for a moment`,
    async play(site, write) {
      writeFileSync(site.sizeFile, content);
      await sleep(3 * ELECTION_MS);
      writeFileSync(site.sizeFile, '3');
      await write();
      return undefined;
    },
  };
};

const foreignCluster: Draw = (_, [name]) => ({
  text: `another cluster lists the address of ${name}`,
  async play(site) {
    const hosts = [await site.newHost('x'), await site.newHost('y')];
    const list = listOf([...hosts, { name: 'z', peerUrl: named(site, name)[0]!.peerUrl }]);
    for (const host of hosts)
      host.settings = { autopilot: true, 'initial-cluster': list, 'initial-cluster-token': 'other' };
    site.strangers.push(...hosts);
    await site.start(hosts);
    await holdsWithin(6000, () => hosts[0]!.put(FOREIGN_KEY, 'yes'));
    return undefined;
  },
});

const flipBit: Draw = (prng, order) => {
  const names = order.slice(0, prng.pick([1, 1, 1, 3]));
  const [isInLog, isCurrent] = [prng.chance(0.4), prng.chance(0.3)];
  return {
    text: `a bit flips in ${isCurrent ? 'a current' : 'an overwritten'} value in the ${isInLog ? 'log' : 'database'} of ${names}`,
    async play(site) {
      await reboot(site, named(site, ...names), ({ dataDir }) => {
        const files = filesBelow(dataDir).filter((file) =>
          isInLog ? file.endsWith('.wal') : file.endsWith('/snap/db'),
        );
        for (const file of files.filter((each) => !/\/(copies|set-aside)\//.test(each)))
          flipIn(file, isCurrent ? valueFor('first/0') : OVERWRITTEN_VALUE);
      });
      await linger();
      return undefined;
    },
  };
};

/** The database may have the record in free pages too. Each has the same neighbours, so every page gets one flip. */
function flipIn(file: string, text: string): void {
  const content = startOf(file);
  const fd = openSync(file, 'r+');
  for (
    let at = content.indexOf(text);
    at >= 0;
    at = content.indexOf(text, (Math.floor(at / 4096) + 1) * 4096)
  )
    writeSync(fd, Buffer.of(content[at]! ^ 1), 0, 1, at);
  closeSync(fd);
}

const DRAWS = [
  stop,
  stop,
  kill,
  loseDisk,
  loseDisk,
  unmount,
  rollBack,
  clone,
  force,
  restore,
  wrongUrl,
  wrongList,
  flicker,
  foreignCluster,
  flipBit,
];

export function scheduleOf(seed: number): Schedule {
  const prng = new Prng(seed);
  const draw = (): Event => prng.pick(DRAWS)(prng, prng.shuffle([...NAMES]) as unknown as Order);
  return {
    events: Array.from({ length: prng.between(2, 4) }, draw),
    snapshotCount: prng.pick([20, undefined]),
  };
}
