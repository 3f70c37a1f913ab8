/** The machines of one history and its client. Each cluster has its own network, so copies can keep their addresses. */
import type { BackupSettings } from '../../../../src/member/backup/index.ts';
import { firstStart, raisedTerm, restoredLogStart } from '../../../../src/member/lifecycle/index.ts';
import { CompactionRequest } from '../../../../src/rpc/wire/index.ts';
import { checkBackend } from '../../../../src/simulation/sim/check/check-backend.ts';
import {
  type FirstStart,
  type HostParts,
  SimHost,
  SimNetwork,
} from '../../../../src/simulation/sim/index.ts';
import { DATA_DIR } from '../../../../src/simulation/sim/member-process.ts';
import { urlOf } from '../../../../src/simulation/sim/mistakes/site.ts';
import { type MemberTuning, TINY_SEGMENTS } from '../../../../src/simulation/sim/options.ts';
import { KV_METHODS } from '../../../../src/simulation/sim/workload/kv-call.ts';
import { raiseRevision, writeAgreement, writeMembership } from '../../../../src/store/formats/index.ts';
import {
  CRC32C,
  MemoryDisk,
  openDataDir,
  VerifiedBackend,
  Wal,
} from '../../../../src/store/storage/index.ts';
import { environment } from '../environment.ts';
import { type Image, Machine } from './machine.ts';
import type { History } from './model.ts';
import { reportsForeignArchive, type Seedling } from './product.ts';
import type { World } from './world.ts';

const { sha1 } = environment;

const TUNING: Omit<MemberTuning, 'snapshotCount'> = {
  heartbeatMs: 333,
  electionMs: 1000,
  snapshotCatchupEntries: 2,
  backendBatchMs: 2000,
  backendBatchLimit: 1000,
  compactionBatchLimit: 1000,
  compactionSleepMs: 10,
  ringBytes: 0,
  watchLogBytes: 1 << 12,
  progressNotifyMs: 600_000,
  segments: TINY_SEGMENTS,
};

const NETWORK = {
  delayMsMean: 1,
  tailChance: 0,
  tailMsMax: 0,
  lossChance: 0,
  duplicationChance: 0,
  lateCopyMsMax: 0,
  reorders: false,
  bytesPerMs: 50_000,
  snapshotBreakChance: 0,
  snapshotStallChance: 0,
  snapshotStallMsMax: 0,
  reportChance: 0.5,
};

const IGNORED = { message: () => true, end: () => {}, lost: () => {} };

export const lacksLineage = ({ notes: { lineage } }: Pick<Image, 'notes'>): boolean =>
  (lineage.timeline ?? lineage.parent) === undefined;

export class BackupCluster {
  readonly history: History;
  readonly machines: readonly Machine[];
  readonly network: SimNetwork;
  readonly token: string;
  readonly #world: World;
  readonly #flags: FirstStart;
  /** Members read them at their start. */
  settings: BackupSettings;
  /** The number of reasons for which the client does not write. */
  pauses = 0;
  /** True if no member had found its timeline when its copy, or itself as a copy, started. Such a cluster may be refused. */
  hasNoLineage = false;

  constructor(world: World, history: History, size: number, token: string) {
    const { queue, prng, faults: counts, fail, plan } = world;
    this.#world = world;
    this.history = history;
    this.token = token;
    this.settings = plan.settings;
    const network = new SimNetwork({ queue, prng, counts, options: NETWORK, fail });
    this.network = network;
    const parts: HostParts = {
      ...{ queue, network, prng, counts, sha1, fail },
      hostAt: (address) => this.machines[address]!.host,
      options: { member: { ...TUNING, snapshotCount: plan.snapshotCount }, writeMsMax: 2 },
      checkBackend,
      wrappers: {},
      observer: { opened: (host, { member }) => this.machines[host.address]!.open(member) },
    };
    const names = Array.from({ length: size }, (_, i) => `m${i + 1}`);
    const initialCluster = new Map(names.map((name) => [name, [urlOf(name)]]));
    this.#flags = { initialCluster, initialClusterState: 'new', token };
    this.machines = names.map((name) => {
      const host = new SimHost(parts, { name, address: network.addAddress() });
      network.addName(urlOf(name), host.address);
      host.firstStart = () => this.#flags;
      return new Machine(world, this, host);
    });
  }

  get isAlive(): boolean {
    return this.history.endedAt === Number.POSITIVE_INFINITY;
  }

  /** True if it says that it writes nothing to the archive, and has a reason to. */
  get isRefused(): boolean {
    return (
      this.hasNoLineage && this.machines.some(({ uploader }) => uploader && reportsForeignArchive(uploader))
    );
  }

  get leader(): Machine | undefined {
    return this.machines.find(({ host }) => host.process?.member.isLeader === true);
  }

  start(): void {
    for (const machine of this.machines) {
      machine.host.isAbsent = false;
      machine.start();
    }
    this.#keepWriting().catch(this.#world.fail);
  }

  destroy(): void {
    this.#world.tell(this.history.name, 'is lost');
    this.history.endedAt = this.#world.now;
    for (const machine of this.machines) {
      machine.host.isAbsent = true;
      machine.host.die('power-failure');
      machine.setClock(0);
    }
  }

  /** With `isForced`, the first start has `--force-new-cluster`. */
  mount(images: readonly Image[], isForced = false): void {
    this.hasNoLineage = images.every(lacksLineage);
    for (const [i, machine] of this.machines.entries()) {
      const { host } = machine;
      host.mount(images[i]!.volume);
      machine.notes = { ...images[i]!.notes };
      if (isForced) host.firstStart = () => ({ ...this.#flags, forceNewCluster: host.lives === 0 });
    }
  }

  /** Does to the volumes what `installState` does to a directory. */
  async install(seedling: Seedling): Promise<void> {
    this.mount(await Promise.all(this.machines.map(({ host }) => this.#restoredImage(host, seedling))));
  }

  async #restoredImage({ name, clock }: SimHost, seedling: Seedling): Promise<Image> {
    const { prng } = this.#world;
    const flags = { ...this.#flags, name, initialClusterToken: this.token };
    const { metadata, founders } = await firstStart(flags, { sha1, clock, sink: { log: () => {} } });
    const backend = seedling.backend.crashClone(prng, {});
    const verified = new VerifiedBackend(backend, { checksum: CRC32C, path: 'db' });
    await verified.commit((tx) => {
      raiseRevision(tx, seedling.newRevision);
      writeAgreement(tx, { clusterVersion: '', downgrade: { enabled: false, version: '' } });
    });
    await writeMembership(verified, { identity: metadata, members: founders });
    const disk = new MemoryDisk();
    const { walDir } = await openDataDir(disk, DATA_DIR);
    const start = restoredLogStart(founders, raisedTerm(seedling.newRevision));
    const options = { ...TINY_SEGMENTS, ...start, checksum: CRC32C, random: prng };
    await (await Wal.create(disk, walDir, { ...metadata, protocol: 'etcd' }, options)).close();
    return {
      volume: { disk, backend, copies: [] },
      notes: { lineage: seedling.lineage, progress: undefined },
    };
  }

  /** The model learns of a write when it is applied, so responses do not matter. */
  async #keepWriting(): Promise<void> {
    const world = this.#world;
    const { prng, model, plan } = world;
    while (this.isAlive) {
      const { host } = prng.pick(this.machines);
      if (host.state === 'up' && this.pauses === 0) {
        const { revision } = host.process!.store;
        if (prng.chance(0.95)) host.call(KV_METHODS.txn, model.newWrite(prng), IGNORED);
        else
          host.call(
            KV_METHODS.compact,
            CompactionRequest.toBytes(CompactionRequest.create({ revision })),
            IGNORED,
          );
      }
      await world.sleep(0, plan.writePauseMsMax);
    }
  }
}
