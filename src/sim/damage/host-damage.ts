/** The damage that one machine has suffered, and its scrub and repair, wired as in the server program. */

import { Repair, RepairImpossibleError, readDamageMark, writeDamageMark } from '../../lifecycle/index.js';
import { RepairPeerNetwork } from '../../peer/index.js';
import type { LogSink, Random } from '../../platform/index.js';
import type { RaftStatus } from '../../raft/index.js';
import { MemorySpool, Scrubber } from '../../server/index.js';
import type { DamageError, Prng } from '../../stdx/index.js';
import { CRC32C, VerifiedBackend, WalBrokenError } from '../../storage/index.js';
import type { RaftTraffic } from '../check/raft-traffic.js';
import type { FaultCounts } from '../fault-counts.js';
import { DATA_DIR, type MemberProcess } from '../member-process.js';
import type { MemberTuning } from '../options.js';
import type { SimHost } from '../sim-host.js';
import { Violation } from '../violation.js';
import type { WebProcess } from '../web/connection-end.js';
import { SimHttpCaller } from '../web/sim-http-caller.js';
import type { SimWeb } from '../web/sim-web.js';
import type { DamageHandler } from './handler.js';
import { damageDatabase, damageLog, type StoredRecord, storedRecords } from './inflict.js';

export const SCRUB_MS = 1000;
const PATIENCE_MS = 15_000;
const FOLDERS = { memberDir: `${DATA_DIR}/member`, walDir: `${DATA_DIR}/member/wal` };

export interface DamageParts {
  readonly web: SimWeb;
  readonly prng: Prng;
  readonly counts: FaultCounts;
  readonly traffic: RaftTraffic;
  readonly tuning: MemberTuning;
  readonly hosts: readonly SimHost[];
  fail(error: Error): void;
}

export class HostDamage implements DamageHandler {
  readonly #host: SimHost;
  readonly #parts: DamageParts;
  /** The parts that may be damaged. Any other finding is a false alarm. */
  readonly #injected = new Set<DamageError['part']>();
  #earlier: readonly StoredRecord[] = [];
  #mayHaveLostVotes = false;
  #listener: WebProcess | undefined;
  #scrubber: Scrubber | undefined;
  /** True from the finding of damage until its repair. */
  isUnrepaired = false;
  /** Called when the member cannot repair itself, and the autopilot would replace it. */
  onImpossible: () => void = () => {};

  constructor(host: SimHost, parts: DamageParts) {
    this.#host = host;
    this.#parts = parts;
  }

  get mayBeDamaged(): boolean {
    return this.#injected.size > 0;
  }

  /** The machine has got empty disks. */
  forget(): void {
    this.#injected.clear();
    this.#earlier = [];
    this.isUnrepaired = false;
  }

  inflict(): void {
    const host = this.#host;
    const { prng, counts } = this.#parts;
    const part = prng.pick(['log', 'database'] as const);
    if (part === 'log' || prng.chance(0.3)) host.die(prng.pick(['kill', 'power-failure']));
    if (!(part === 'log' ? damageLog(host.disk, prng) : damageDatabase(host.backend, this.#earlier, prng)))
      return;
    counts.damages++;
    this.#injected.add(part);
  }

  async refuseMarked(): Promise<void> {
    const { disk } = this.#host;
    const isMarked = disk.paths().some((path) => path.startsWith(FOLDERS.memberDir));
    const damage = isMarked ? await readDamageMark(disk, FOLDERS.memberDir) : undefined;
    if (damage !== undefined) throw damage;
  }

  scrub({ member, store, backend, wal }: MemberProcess, sink: LogSink): void {
    this.#earlier = storedRecords(this.#host.backend);
    this.#scrubber = new Scrubber({
      store,
      backend,
      wal,
      clock: this.#host.clock,
      sink,
      intervalMs: SCRUB_MS,
      releaseLog: (marker) => member.maintenance.releaseLog(marker),
      onRepaired: () => {},
      fail: (error) => member.fail(error),
    });
    this.#scrubber.start();
  }

  async stopScrub(): Promise<void> {
    await this.#scrubber?.stop();
  }

  async mark(damage: DamageError): Promise<void> {
    this.#noteFinding(damage);
    await writeDamageMark(this.#host.disk, FOLDERS.memberDir, damage).catch(() => {});
  }

  #noteFinding({ part, message }: DamageError): void {
    this.isUnrepaired = true;
    this.#mayHaveLostVotes ||= this.#injected.has('log');
    if (part === 'log' ? this.#injected.has('log') : this.mayBeDamaged) return;
    this.#parts.fail(new Violation(`${this.#host.name} has found damage that nobody did: ${message}`));
  }

  async repair(damage: DamageError, random: Random, sink: LogSink): Promise<void> {
    this.#noteFinding(damage);
    const { counts, hosts, tuning } = this.#parts;
    const host = this.#host;
    const { electionMs, segments } = tuning;
    const listedUrls = hosts.filter((each) => each !== host).map(({ name }) => `http://${name}:2380`);
    sink.log('error', 'the member stops serving to repair its files', { error: damage.message });
    const options = { folders: FOLDERS, listedUrls, electionMs, segments, patienceMs: PATIENCE_MS };
    try {
      const outcome = await new Repair(damage, options, this.#ports(random, sink)).run();
      sink.log('warn', 'repaired', { outcome });
      counts.repairs++;
      this.isUnrepaired = false;
      this.#injected.delete('database');
      if (outcome!.startsWith('the log')) this.#injected.delete('log');
    } catch (error) {
      if (!(error instanceof RepairImpossibleError)) throw error;
      sink.log('fatal', 'cannot repair', { error: error.message });
      if (error.mayHavePeers) this.onImpossible();
    }
  }

  #ports(random: Random, sink: LogSink): ConstructorParameters<typeof Repair>[2] {
    const host = this.#host;
    const { web, prng, tuning } = this.#parts;
    const { disk, clock } = host;
    return {
      disk,
      clock,
      random,
      sink,
      checksum: CRC32C,
      openSpool: async () => new MemorySpool(),
      openBackend: async () => {
        host.backend = host.backend.crashClone(prng);
        return new VerifiedBackend(host.backend, { checksum: CRC32C, path: 'db' });
      },
      setBackendAside: async () => host.wipeBackend(),
      openNetwork: (self) => {
        const listener: WebProcess = {
          machine: host,
          ends: new Set(),
          serve: (request, respond) => network.serve(request, respond),
        };
        const http = new SimHttpCaller(web, listener);
        const network = new RepairPeerNetwork({
          self,
          http,
          clock,
          log: sink,
          electionMs: tuning.electionMs,
        });
        this.#listener = listener;
        web.listen(listener);
        return network;
      },
    };
  }

  /** A vote may be forgotten with the log, provided that no running candidate or leader can still count it. */
  beforeJoining({ id, term, vote }: RaftStatus): void {
    const { hosts, traffic } = this.#parts;
    if (!this.#mayHaveLostVotes) return;
    this.#mayHaveLostVotes = false;
    traffic.excuseVotes({ id, term, vote }, (candidate, at) =>
      hosts.some(({ process }) => {
        const status = process?.member.raftStatus();
        return status?.id === candidate && status.term === at && status.role !== 'follower';
      }),
    );
  }

  die(hasPower: boolean): void {
    // A failed write may leave anything in its place.
    if (this.#host.fatal instanceof WalBrokenError) this.#injected.add('log');
    if (this.#listener !== undefined) this.#parts.web.end(this.#listener, hasPower);
    this.#listener = undefined;
    this.#scrubber = undefined;
  }
}
