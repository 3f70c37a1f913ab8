/** The damage that one machine has suffered, so that any other finding shows as a false alarm. */

import type { DamageError, Prng } from '../../../base/stdx/index.ts';
import type { RaftStatus } from '../../../raft/index.ts';
import { WalBrokenError } from '../../../store/storage/index.ts';
import type { RaftTraffic } from '../check/raft-traffic.ts';
import type { FaultCounts } from '../fault-counts.ts';
import type { DamageCheck } from '../program/program-host.ts';
import type { SimHost } from '../sim-host.ts';
import { Violation } from '../violation.ts';
import { damageDatabase, damageLog, type StoredRecord, storedRecords } from './inflict.ts';

export interface DamageParts {
  readonly prng: Prng;
  readonly counts: FaultCounts;
  readonly traffic: RaftTraffic;
  readonly hosts: readonly SimHost[];
  fail(error: Error): void;
}

export class HostDamage implements DamageCheck {
  readonly #host: SimHost;
  readonly #parts: DamageParts;
  /** The parts that may be damaged. Any other finding is a false alarm. */
  readonly #injected = new Set<DamageError['part']>();
  #earlier: readonly StoredRecord[] = [];
  #mayHaveLostVotes = false;
  isUnrepaired = false;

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

  noteServing(): void {
    this.#earlier = storedRecords(this.#host.backend);
  }

  noteFinding({ part, message }: DamageError): void {
    this.isUnrepaired = true;
    this.#mayHaveLostVotes ||= this.#injected.has('log');
    if (part === 'log' ? this.#injected.has('log') : this.mayBeDamaged) return;
    this.#parts.fail(new Violation(`${this.#host.name} has found damage that nobody did: ${message}`));
  }

  noteRepair(hasReplacedLog: boolean): void {
    this.isUnrepaired = false;
    this.#injected.delete('database');
    // The log may have been damaged while the member waited for the repair of its database.
    if (hasReplacedLog && this.#injected.delete('log')) this.#mayHaveLostVotes = true;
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

  noteExit(): void {
    // A failed write may leave anything in its place.
    if (this.#host.fatal instanceof WalBrokenError) this.#injected.add('log');
  }
}
