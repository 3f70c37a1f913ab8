/** Operators' mistakes and ordinary accidents. Each one resolves when the settings and the network are right again. */
import type { Sha1 } from '../../../store/membership/index.ts';
import { damageDatabase, damageLog, storedRecords } from '../damage/inflict.ts';
import type { FaultCounts } from '../fault-counts.ts';
import type { HeldWrites } from './held-writes.ts';
import type { Incarnations } from './incarnations.ts';
import { restoredImage } from './restore.ts';
import { type Flags, type Image, type Machine, type Site, urlOf } from './site.ts';

export interface Scene {
  readonly site: Site;
  readonly incarnations: Incarnations;
  readonly held: HeldWrites;
  readonly counts: FaultCounts;
  readonly sha1: Sha1;
}

export interface Mistake {
  readonly name: string;
  /** How often it is drawn, relative to the others. */
  readonly weight: number;
  /** True if a member may run with less than it has promised. */
  readonly forgets?: boolean;
  make(scene: Scene): Promise<unknown>;
}

/** Longer than anything for which the autopilot waits. */
const LONG_MS = 14_000;

const anyEnd = ({ prng }: Site) => prng.pick(['stop', 'stop', 'kill', 'power-failure'] as const);

/** Runs `act` for the machines all at once, or with pauses between them. */
function rollOut(site: Site, machines: readonly Machine[], act: (machine: Machine) => Promise<unknown>) {
  const gapMs = site.prng.pick([0, 300, 1500]);
  return Promise.all(machines.map((machine, i) => site.sleep(i * gapMs).then(() => act(machine))));
}

/** Restarts a machine with wrong settings, and with the right ones after `meanwhile`. */
async function misconfigure(
  site: Site,
  machine: Machine,
  wrong: Partial<Flags>,
  meanwhile: () => Promise<unknown>,
) {
  machine.wrongFlags.add(wrong);
  await site.restart(machine, 'stop');
  await meanwhile();
  machine.wrongFlags.delete(wrong);
  await site.restart(machine, 'stop');
}

function markForgetful({ incarnations }: Scene, { data }: Image): void {
  if (data === undefined) return;
  const incarnation = incarnations.all.get(data.history ?? '');
  for (const each of incarnation === undefined ? incarnations.all.values() : [incarnation])
    each.forgetful.add(data.memberId);
}

function stopSeveral({ site, counts }: Scene): Promise<unknown> {
  const { members, prng } = site;
  const lastOnes = members.slice(prng.below(members.length - 1)).reverse();
  return rollOut(site, prng.chance(0.5) ? lastOnes : site.someMembers(2), (machine) => {
    counts.gracefulStops++;
    return site.restart(machine, 'stop', () => site.sleep(100, prng.pick([2000, LONG_MS])));
  });
}

function crashSome({ site, counts }: Scene): Promise<unknown> {
  return rollOut(site, site.someMembers(1), (machine) => {
    counts.powerFailures++;
    return site.restart(machine, 'power-failure', () => site.sleep(100, site.prng.pick([2000, LONG_MS])));
  });
}

function loseDisk({ site, held, incarnations, counts }: Scene): Promise<unknown> {
  const machine = site.prng.pick(site.members);
  counts.disksLost++;
  incarnations.replaceable.add(machine.host.name);
  return site.restart(machine, 'power-failure', () => held.destroy(() => site.mount(machine, undefined)));
}

function damage(
  { site, held, incarnations, counts }: Scene,
  machine: Machine,
  isLog: boolean,
): Promise<void> {
  const { host } = machine;
  const inflict = (): void => {
    if (!(isLog ? damageLog(host.disk, site.prng) : damageDatabase(host.backend, [], site.prng))) return;
    counts.damages++;
    incarnations.replaceable.add(host.name);
    machine.data &&= { ...machine.data, isDamaged: true };
  };
  if (isLog) return site.restart(machine, 'kill', () => held.destroy(inflict));
  held.destroy(inflict);
  return site.sleep(0);
}

function damageSome(scene: Scene): Promise<unknown> {
  const { site } = scene;
  return rollOut(site, site.someMembers(1, 2), (machine) => damage(scene, machine, site.prng.chance(0.5)));
}

async function failingDisk(scene: Scene): Promise<void> {
  const { site } = scene;
  const machine = site.prng.pick(site.members);
  for (const end = site.queue.now + LONG_MS; site.queue.now < end; await site.sleep(300)) {
    if (machine.host.state === 'up') await damage(scene, machine, false);
  }
}

/** What the member writes meanwhile stays hidden below the mount point. */
function unmountVolumes({ site, incarnations }: Scene): Promise<unknown> {
  const machines = site.prng.chance(0.5) ? site.members : site.someMembers(1);
  const gapMs = site.prng.pick([0, 0, 1000]);
  const unmount = async (machine: Machine, i: number): Promise<void> => {
    let real: Image | undefined;
    incarnations.replaceable.add(machine.host.name);
    await site.sleep(i * gapMs);
    await site.restart(machine, anyEnd(site), () => {
      real = site.exchange(machine, undefined);
    });
    await site.sleep(1000, 10_000);
    await site.restart(machine, 'stop', () => site.exchange(machine, real));
  };
  return Promise.all(machines.map(unmount));
}

/** Sometimes the member then needs a repair, for which it has no free disk space. */
async function fillVolume(scene: Scene): Promise<void> {
  const { site, counts } = scene;
  const machine = site.prng.pick(site.members);
  const { copies } = machine.host;
  const { roomBytes } = copies;
  counts.diskFullPeriods++;
  copies.roomBytes = 0;
  machine.fullSince = site.queue.now;
  machine.host.disk.capacityBytes = machine.host.disk.usedBytes;
  await site.sleep(1000, 5000);
  if (site.prng.chance(0.4)) await damage(scene, machine, site.prng.chance(0.7));
  await site.sleep(1000, 9000);
  copies.roomBytes = roomBytes;
  machine.fullSince = Number.POSITIVE_INFINITY;
  machine.host.disk.capacityBytes = Number.POSITIVE_INFINITY;
}

/** A third member that is down meanwhile lacks the same writes, so that the two can elect a leader without them. */
async function rollBack(scene: Scene): Promise<void> {
  const { site, held, incarnations } = scene;
  const [machine, lagging, witness] = site.someMembers(3, 3) as [Machine, Machine, Machine];
  const image = site.imageOf(machine);
  const goBack = async (): Promise<void> => {
    await site.sleep(2000, 4000);
    incarnations.replaceable.add(machine.host.name);
    await site.restart(machine, 'power-failure', () => {
      incarnations.look();
      markForgetful(scene, image);
      held.destroy(() => site.mount(machine, image));
    });
  };
  if (site.prng.chance(0.4)) return goBack();
  let absence: Promise<void> | undefined;
  await site.restart(lagging, 'kill', async () => {
    await goBack();
    absence = site.restart(witness, 'kill', () => site.sleep(3000, 8000));
  });
  await absence;
}

/** Runs a second machine with a member's name for a while, at that member's URL or at its own. */
async function runTwin(
  { site, incarnations }: Scene,
  original: Machine,
  image: Image | undefined,
): Promise<void> {
  const { twin, prng } = site;
  const { name, initialCluster } = original.rightFlags;
  const peerUrls = [urlOf(prng.chance(0.7) ? twin.host.name : name)];
  if (!twin.host.isAbsent) return;
  incarnations.doubled.add(name);
  twin.rightFlags = {
    ...twin.rightFlags,
    name,
    peerUrls,
    initialCluster: new Map(initialCluster).set(name, peerUrls),
  };
  site.exchange(twin, image);
  site.switchOn(twin);
  // The leader's view must decide, not that of a newcomer that cannot reach its namesake.
  const isApart = prng.chance(0.6);
  if (isApart) site.network.cut(twin.host.address, original.host.address);
  await site.sleep(4000, LONG_MS + 2000);
  if (isApart) site.network.mend(twin.host.address, original.host.address);
  site.switchOff(twin);
}

function cloneMachine(scene: Scene): Promise<void> {
  const original = scene.site.prng.pick(scene.site.members);
  const image = scene.site.imageOf(original);
  markForgetful(scene, image);
  // A copy of a log that is just being created has an ID too, but the checks cannot know that it is forgetful.
  return runTwin(scene, original, image.data === undefined ? undefined : image);
}

async function returnOldHost(scene: Scene): Promise<void> {
  const { site, incarnations } = scene;
  const successor = site.prng.pick(site.members);
  if (site.prng.chance(0.5)) return runTwin(scene, successor, undefined);
  let old: Image | undefined;
  incarnations.replaceable.add(successor.host.name);
  await site.restart(successor, 'power-failure', () => {
    old = site.exchange(successor, undefined);
  });
  await site.sleep(2000, 6000);
  await runTwin(scene, successor, old);
}

function leaveForceFlag({ site, incarnations }: Scene): Promise<void> {
  const machine = site.prng.pick(site.members);
  incarnations.beginnings++;
  return misconfigure(site, machine, { forceNewCluster: true }, async () => {
    await site.sleep(1000, 6000);
    if (site.prng.chance(0.5)) await site.restart(machine, anyEnd(site));
    await site.sleep(1000, 4000);
  });
}

/** The others are down meanwhile, and return with their old data. */
async function restoreMajority({ site, held, incarnations, sha1 }: Scene): Promise<void> {
  const { members, prng } = site;
  const donor = members.find(({ host, data }) => host.state === 'up' && data?.isDamaged !== true);
  if (donor === undefined) return;
  const snapshot = donor.host.backend.crashClone(prng);
  // Without keys, restored members are the same as the initial members of a new cluster.
  if (!storedRecords(snapshot).some(([table]) => table === 'key')) return;
  const restored = site.someMembers((members.length + 1) / 2, members.length - 1);
  await site.sleep(500, 3000);
  incarnations.beginnings++;
  const act = async (machine: Machine): Promise<void> => {
    incarnations.replaceable.add(machine.host.name);
    if (!restored.includes(machine)) return site.sleep(500, 8000);
    const image = await restoredImage(snapshot, machine.host, machine.rightFlags, prng, sha1);
    held.destroy(() => site.mount(machine, image));
    await site.sleep(500);
  };
  await Promise.all(members.map((machine) => site.restart(machine, 'kill', () => act(machine))));
}

async function flickerSize({ site, counts }: Scene): Promise<void> {
  const { members, prng } = site;
  const machines = prng.chance(0.7) ? members : site.someMembers(1);
  for (let left = prng.between(1, 3); left > 0; left--) {
    counts.resizes++;
    const size = prng.between(1, members.length - 1);
    for (const machine of machines) machine.size = size;
    await site.sleep(300, 4000);
    for (const machine of machines) machine.size = members.length;
    await site.sleep(1000, 2000);
  }
}

/** Gives some or all members the settings that `wrongFor` returns. */
function rollOutWrong(site: Site, wrongFor: (right: Flags) => Partial<Flags>): Promise<unknown> {
  const machines = site.prng.chance(0.5) ? site.members : site.someMembers(1);
  const ms = site.prng.between(2000, LONG_MS);
  return rollOut(site, machines, (machine) =>
    misconfigure(site, machine, wrongFor(machine.rightFlags), () => site.sleep(ms)),
  );
}

function mistypeUrl({ site }: Scene): Promise<unknown> {
  const { name } = site.prng.pick(site.members).host;
  const peerUrls = [urlOf(`${name}-typo`)];
  return rollOutWrong(site, (right) => ({
    initialCluster: new Map(right.initialCluster).set(name, peerUrls),
    ...(right.name === name && { peerUrls }),
  }));
}

function rollBackList({ site }: Scene): Promise<unknown> {
  const length = site.members.length - site.prng.between(1, 2);
  return rollOutWrong(site, ({ initialCluster }) => ({
    initialCluster: new Map([...initialCluster].slice(0, length)),
  }));
}

/** An empty environment variable leaves the default, which lists only the member itself. */
function emptyList({ site }: Scene): Promise<unknown> {
  return rollOutWrong(site, ({ name, peerUrls }) => ({ initialCluster: new Map([[name, peerUrls]]) }));
}

/** The other cluster has other names, another token, or both. */
async function listOurAddress({ site }: Scene): Promise<void> {
  const { stranger, prng } = site;
  const ours = site.someMembers(1).map(({ rightFlags }) => rightFlags);
  const differs = prng.pick(['names', 'token', 'both']);
  const { name, peerUrls, token } = stranger.rightFlags;
  const listed = ours.map(
    (each) => [differs === 'token' ? each.name : `staging-${each.name}`, each.peerUrls] as const,
  );
  stranger.size = listed.length + 1;
  stranger.rightFlags = {
    ...stranger.rightFlags,
    token: differs === 'names' ? token : 'staging',
    initialCluster: new Map([[name, peerUrls], ...listed]),
  };
  site.switchOn(stranger);
  await site.sleep(3000, 8000);
  site.switchOff(stranger);
}

/** Only new connections go astray, so the member restarts. */
async function staleAddress({ site, incarnations }: Scene): Promise<void> {
  const [machine, other] = site.someMembers(2, 2) as [Machine, Machine];
  const { name, address } = machine.host;
  incarnations.silenced.add(name);
  site.network.addName(urlOf(name), other.host.address);
  await site.restart(machine, anyEnd(site));
  await site.sleep(2000, LONG_MS);
  site.network.addName(urlOf(name), address);
}

async function cutOneWay({ site, incarnations, counts }: Scene): Promise<void> {
  const [{ host }, ...others] = site.someMembers(2) as [Machine, ...Machine[]];
  const isInbound = site.prng.chance(0.5);
  const links = others.map(({ host: { address } }): [number, number] =>
    isInbound ? [address, host.address] : [host.address, address],
  );
  counts.partitions++;
  for (const { name } of [host, ...others.map((each) => each.host)]) incarnations.silenced.add(name);
  for (const link of links) site.network.cut(...link);
  await site.sleep(2000, LONG_MS);
  for (const link of links) site.network.mend(...link);
}

async function stepClock({ site, counts }: Scene): Promise<void> {
  const { clock } = site.prng.pick(site.members).host;
  const ms = site.prng.pick([1, -1]) * site.prng.pick([60_000, 365 * 86_400_000]);
  counts.clockChanges++;
  clock.jumpWallTime(ms);
  await site.sleep(1000, 6000);
  clock.jumpWallTime(-ms);
}

export const MISTAKES: readonly Mistake[] = [
  { name: 'several members are stopped', weight: 3, make: stopSeveral },
  { name: 'machines lose power', weight: 2, make: crashSome },
  { name: 'a disk is lost', weight: 4, make: loseDisk },
  { name: 'files are damaged', weight: 4, make: damageSome },
  { name: 'a disk keeps failing', weight: 1, make: failingDisk },
  { name: 'volumes are not mounted for one boot', weight: 4, make: unmountVolumes },
  { name: 'a volume is full', weight: 2, make: fillVolume },
  { name: 'a machine is rolled back', weight: 2, forgets: true, make: rollBack },
  { name: 'a machine is cloned', weight: 2, forgets: true, make: cloneMachine },
  { name: 'an old host returns', weight: 2, make: returnOldHost },
  { name: '--force-new-cluster stays in a unit', weight: 3, make: leaveForceFlag },
  { name: 'a snapshot is restored on a majority', weight: 3, make: restoreMajority },
  { name: 'the size flickers', weight: 2, make: flickerSize },
  { name: 'a list has a typo', weight: 2, make: mistypeUrl },
  { name: 'a list is rolled back', weight: 1, make: rollBackList },
  { name: 'a list is empty', weight: 1, make: emptyList },
  { name: 'another cluster lists our addresses', weight: 2, make: listOurAddress },
  { name: 'an address is stale', weight: 1, make: staleAddress },
  { name: 'links work in one direction', weight: 2, make: cutOneWay },
  { name: 'a clock steps', weight: 1, make: stepClock },
];
