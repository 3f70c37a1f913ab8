/** What happens to the clusters and their bucket. Each incident resolves when it is over. */
import { stallDisks } from '../../../../src/simulation/sim/nemesis/stall-nemesis.ts';
import { demand } from '../../../../src/simulation/sim/violation.ts';
import type { Auditor } from './audit.ts';
import { BackupCluster, lacksLineage } from './cluster.ts';
import { History, type State } from './model.ts';
import type { Incident } from './plan.ts';
import { orRefusal, Reader, type Target } from './product.ts';
import { EPOCH_MS, type World } from './world.ts';

const STEPS_MS = [4000, 12_000, 40_000, 600_000, 86_400_000, 365 * 86_400_000];
const ENDS = ['stop', 'kill', 'power-failure'] as const;
const RESTORE_ATTEMPTS = 4;

export class Incidents {
  readonly #world: World;
  readonly #auditor: Auditor;
  readonly #clusters: BackupCluster[] = [];
  /** The flags with which each restored history began, and its first revision. */
  readonly #restores = new Map<History, { target: Target; id: string; revision: number }>();
  production: BackupCluster;

  constructor(world: World, auditor: Auditor) {
    this.#world = world;
    this.#auditor = auditor;
    const history = new History('production', 'founded');
    world.model.found(history, 1, undefined, 0);
    this.production = this.#newCluster(history, world.plan.size, 'production');
    if (world.plan.fillsUp) this.production.settings = { ...world.plan.settings, retentionMs: 0 };
    this.production.start();
  }

  get clusters(): readonly BackupCluster[] {
    return this.#clusters;
  }

  get living(): BackupCluster[] {
    return this.#clusters.filter(({ isAlive }) => isAlive);
  }

  async play(incident: Incident): Promise<void> {
    const world = this.#world;
    const cluster = world.prng.chance(0.7) ? this.production : world.prng.pick(this.#clusters);
    const plays: Record<Incident, () => Promise<void>> = {
      outage: () => this.#outage(),
      'full bucket': () => this.#fullBucket(),
      restart: () => this.#restart(cluster),
      'disk stall': () => this.#stallDisk(cluster),
      'leader change': () => this.#changeLeader(cluster),
      'clock step': () => this.#stepClock(cluster),
      'quiet period': () => this.#quietly(cluster, () => world.wait(10, 80)),
      clone: () => this.#clone(),
      'disk copy': () => this.#copyDisks(),
      rollback: () => this.#rollBack(),
      succession: () => this.#succeed(),
    };
    world.count(incident);
    world.tell('operator', `begins: ${incident}`);
    await plays[incident]();
    world.tell('operator', `ends: ${incident}`);
  }

  /** A bucket that is full of expired objects must be freed, although nothing can be written to it. */
  async fillUp(): Promise<void> {
    const world = this.#world;
    const { bucket, plan } = world;
    world.count('bucket full of expired objects');
    bucket.capacityBytes = bucket.bytes;
    await world.wait(30);
    this.production.settings = plan.settings;
    // A power failure can take a member's proof of its timeline, and without that it may delete nothing.
    await Promise.all(
      this.production.machines.map((each) => each.restart(world.prng.pick(['stop', 'kill']))),
    );
    for (let waited = 0; bucket.counts.deletions === 0; waited++) {
      demand(waited < 100, () => 'retention deletes nothing from a full bucket');
      await world.wait(1);
    }
    bucket.capacityBytes = Number.POSITIVE_INFINITY;
  }

  async #outage(): Promise<void> {
    this.#world.bucket.outages++;
    await this.#world.wait(2, 35);
    this.#world.bucket.outages--;
  }

  async #fullBucket(): Promise<void> {
    const { bucket, prng } = this.#world;
    bucket.capacityBytes = bucket.bytes + prng.pick([0, 2000]);
    await this.#world.wait(5, 35);
    bucket.capacityBytes = Number.POSITIVE_INFINITY;
  }

  async #restart({ machines, leader }: BackupCluster): Promise<void> {
    const world = this.#world;
    const { prng } = world;
    const chosen = prng.chance(0.3) ? machines : [(prng.chance(0.5) && leader) || prng.pick(machines)];
    const downIntervals = prng.pick([1, 5, 30]);
    await Promise.all(
      chosen.map((each) => each.restart(prng.pick(ENDS), () => world.wait(0, downIntervals))),
    );
  }

  /** The member may go down during the stall, after it has archived more than its own log has. */
  async #stallDisk({ machines, leader }: BackupCluster): Promise<void> {
    const world = this.#world;
    const { prng, faults } = world;
    const victim = (prng.chance(0.6) && leader) || prng.pick(machines);
    const end = stallDisks([victim.host], prng);
    faults.stalls++;
    await world.sleep(1000, 10_000);
    const restarted = prng.chance(0.6) ? victim.restart(prng.pick(ENDS)) : undefined;
    if (restarted !== undefined) faults.stallCrashes++;
    await world.sleep(0, 1000);
    end();
    await restarted;
  }

  /** The leader is cut off from its peers, but still reaches the bucket. */
  async #changeLeader(cluster: BackupCluster): Promise<void> {
    const { leader, machines, network } = cluster;
    if (leader === undefined || machines.length === 1) return this.#restart(cluster);
    for (const { host } of machines.filter((each) => each !== leader)) {
      network.cut(leader.host.address, host.address);
      network.cut(host.address, leader.host.address);
    }
    await this.#world.sleep(2000, 8000);
    network.heal();
  }

  async #stepClock(cluster: BackupCluster): Promise<void> {
    const world = this.#world;
    const { prng } = world;
    const { machines, leader } = cluster;
    const chosen = prng.chance(0.3) ? machines : [(prng.chance(0.7) && leader) || prng.pick(machines)];
    const set = async (offsetMs: number): Promise<void> => {
      const isRunning = prng.chance(0.65);
      for (const each of isRunning ? chosen : []) each.setClock(offsetMs);
      if (!isRunning)
        await Promise.all(chosen.map((each) => each.restart(prng.pick(ENDS), () => each.setClock(offsetMs))));
    };
    // These listings show what the step deletes before it would have expired anyway.
    await this.#auditor.list();
    await set(prng.pick(STEPS_MS) * prng.pick([1, 1, -1]));
    await world.wait(1, prng.pick([5, 40]));
    await this.#auditor.list();
    await set(0);
  }

  async #quietly(cluster: BackupCluster, meanwhile: () => Promise<void>): Promise<void> {
    cluster.pauses++;
    await meanwhile();
    cluster.pauses--;
  }

  /** Production is busy or quiet while a second cluster begins, which may be removed again. */
  async #besideProduction(begin: () => Promise<BackupCluster | undefined>): Promise<void> {
    const world = this.#world;
    const live = async (): Promise<void> => {
      await world.wait(3);
      const second = await begin();
      await world.wait(3, 25);
      if (world.prng.chance(0.3)) second?.destroy();
    };
    return world.prng.chance(0.5) ? this.#quietly(this.production, live) : live();
  }

  #clone(): Promise<void> {
    return this.#besideProduction(() => this.#restore('clone', 1));
  }

  #copyDisks(): Promise<void> {
    return this.#besideProduction(async () => {
      const start = this.#takeImages('copy');
      await this.#world.wait(0, this.#world.prng.pick([1, 15]));
      return start();
    });
  }

  async #rollBack(): Promise<void> {
    const start = this.#takeImages('rolled-back');
    await this.#world.wait(1, 30);
    this.production.destroy();
    await this.#world.wait(0, 5);
    this.production = start();
  }

  async #succeed(): Promise<void> {
    const { production } = this;
    const listed = await this.#auditor.list();
    if (!listed.some(({ tip }) => production.history.has(tip))) return;
    production.destroy();
    // The last requests of the lost cluster arrive, or the succession would be a fork.
    await this.#world.bucket.idle();
    await this.#world.wait(1, 10);
    // A copy's base may have come to end the timeline in the meantime.
    this.production = (await this.#restore('successor', production.machines.length)) ?? production;
  }

  /** Takes a snapshot of production's volumes, and returns a function that starts a cluster on them. */
  #takeImages(name: string): () => BackupCluster {
    const { model, prng } = this.#world;
    const original = this.production;
    const { machines, history: parent, token } = original;
    const isForced = machines.length > 1 && prng.chance(0.6);
    const images = (isForced ? machines.slice(0, 1) : machines).map((each) => each.image());
    return () => {
      const history = new History(`${name}-${model.histories.length}`, 'copied', parent);
      model.branch(history);
      const cluster = this.#newCluster(history, images.length, token);
      cluster.mount(images, isForced);
      original.hasNoLineage ||= machines.every(lacksLineage);
      cluster.start();
      return cluster;
    };
  }

  /** Restores production, at first through the faulty bucket while the archive changes. */
  async #restore(name: string, size: number): Promise<BackupCluster | undefined> {
    const world = this.#world;
    const { model, prng, bucket } = world;
    const parent = this.production.history;
    for (let attempt = 1; attempt <= RESTORE_ATTEMPTS; attempt++) {
      const listed = (await this.#auditor.list()).filter(({ tip }) => parent.has(tip));
      const own = listed.toSorted((a, b) => a.tip.revision - b.tip.revision).at(-1);
      if (own === undefined) return undefined;
      if (attempt === 1) await this.#checkLeftFlags(own.tip);
      // In the end the operator follows the guard's advice, and restores without it.
      const isLast = attempt === RESTORE_ATTEMPTS;
      const revision = own.tip.revision - prng.below(10);
      const target: Target = isLast || prng.chance(0.7) ? { kind: 'latest' } : { kind: 'revision', revision };
      const opened = Reader.open(
        isLast ? bucket.direct() : bucket.connect({ isAlive: () => true }),
        EPOCH_MS + world.now,
      );
      const seedling = await orRefusal(
        opened.then((reader) => reader.restoreForMember(target, own.id, !isLast)),
      );
      if (seedling instanceof Error) continue;
      const state = model.identify(seedling.store, `the restore of a ${name}`);
      const history = new History(
        `${name}-${model.histories.length}`,
        'restored',
        // The archive does not know a cluster that has never written to it.
        parent.has(state) && parent.beganAt <= world.now ? parent : state.owner,
      );
      model.found(history, seedling.newRevision, state, world.now);
      const cluster = this.#newCluster(history, size, seedling.token);
      this.#restores.set(history, { target, id: own.id, revision: seedling.newRevision });
      await cluster.install(seedling);
      cluster.start();
      return cluster;
    }
    return undefined;
  }

  /** Members that lose their disks may still have the flags of the last restore. Those must not discard what was archived since. */
  async #checkLeftFlags(tip: State): Promise<void> {
    const left = this.#restores.get(tip.owner);
    if (left === undefined || tip.revision === left.revision) return;
    const { bucket, now } = this.#world;
    const reader = await Reader.open(bucket.direct(), EPOCH_MS + now);
    const restored = await orRefusal(reader.restoreForMember(left.target, left.id, true));
    this.#world.count('restores with left flags');
    demand(restored instanceof Error, () => `flags of an earlier restore discard revision ${tip.revision}`);
  }

  #newCluster(history: History, size: number, token: string): BackupCluster {
    const cluster = new BackupCluster(this.#world, history, size, token);
    this.#world.tell(history.name, 'starts');
    this.#clusters.push(cluster);
    return cluster;
  }
}
