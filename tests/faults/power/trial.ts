/** Records one operation on one file system, and recovers from a sample of its cuts. */
import { cpSync, mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { crc32 } from 'node:zlib';
import { Prng } from '../../../src/base/stdx/index.ts';
import type { Control } from './controls.ts';
import type { History } from './history.ts';
import { type Cut, now } from './machine/disks.ts';
import { FILE_SYSTEMS, type FileSystem } from './machine/file-systems.ts';
import type { Machine } from './machine/machine.ts';
import { OPERATIONS } from './operations/index.ts';
import type { Operation } from './operations/operation.ts';
import { removeSyncs } from './remove-syncs.ts';
import { Site } from './site.ts';

const LOG_DISK_SHARE = 0.25;
const SECOND_CUT_SHARE = 0.15;
/** More failures of one trial say little more, and each may take minutes. */
const FAILURES_MAX = 3;

export interface Plan {
  readonly operation: string;
  readonly fileSystem: string;
  readonly seed: number;
  readonly cutsMax: number;
  readonly without?: Control | undefined;
  /** The trial ends at its first failure, and must have one. */
  readonly isControl?: boolean;
}

export type Progress =
  | { readonly kind: 'recorded'; readonly cuts: number; readonly hasLogDisk: boolean }
  /** A repeated cut has the files and the requirements of an earlier one, which was recovered. */
  | { readonly kind: 'recovered' | 'repeated'; readonly isSecond: boolean }
  | { readonly kind: 'failed'; readonly problem: string }
  | { readonly kind: 'ended' };

export class Trial {
  readonly #machine: Machine;
  readonly #plan: Plan;
  readonly #report: (progress: Progress) => void;
  readonly #operation: Operation;
  readonly #system: FileSystem;
  readonly #hasLogDisk: boolean;
  readonly #site: Site;
  readonly #recovered = new Set<string>();
  #failures = 0;

  constructor(machine: Machine, plan: Plan, report: (progress: Progress) => void) {
    this.#machine = machine;
    this.#plan = plan;
    this.#report = report;
    this.#operation = OPERATIONS[plan.operation]!;
    this.#system = FILE_SYSTEMS[plan.fileSystem]!;
    const random = new Prng(crc32(`${plan.seed} ${plan.operation} ${plan.fileSystem}`));
    this.#hasLogDisk = this.#operation.hasLogDisk ?? random.chance(LOG_DISK_SHARE);
    const { cluster, disks = cluster ? 3 : 1 } = this.#operation;
    const mountOptions = this.#system.mountOptions + (plan.without === 'barriers' ? ',nobarrier' : '');
    machine.format({ ...this.#system, mountOptions }, disks + Number(this.#hasLogDisk));
    this.#site = new Site(machine, this.#operation, random, this.#hasLogDisk);
  }

  async run(): Promise<void> {
    const { client, random, log } = this.#site;
    const cuts = await this.#record().catch((error: unknown) => {
      console.error(log.slice(-10).join('\n'));
      throw error;
    });
    this.#report({ kind: 'recorded', cuts: cuts.length, hasLogDisk: this.#hasLogDisk });
    const history = this.#operation.followsSource ? client.history.cutAt(now()) : client.history;
    for (const cut of cuts.slice(0, this.#plan.cutsMax)) {
      const next = await this.#recover(cut, history);
      if (next.length > 0 && random.chance(SECOND_CUT_SHARE))
        await this.#recover(random.pick(next), client.history, cut);
      if (this.#failures >= (this.#plan.isControl ? 1 : FAILURES_MAX)) break;
    }
    await this.#machine.unmount();
    this.#report({ kind: 'ended' });
  }

  async #record(): Promise<Cut[]> {
    const site = this.#site;
    await this.#operation.prepare?.(site);
    await site.stop('SIGTERM');
    await this.#machine.unmount();
    this.#machine.boot(this.#machine.ask('keepImage', 'prepared'));
    site.log.length = 0;
    site.beginCuts();
    removeSyncs(this.#plan.without);
    await this.#operation.act(site);
    removeSyncs(undefined);
    const cuts = this.#cutsOf('operation');
    this.#machine.ask('stall', []);
    await site.stop();
    return cuts;
  }

  /** The end, and then in random order two cuts before each flush: one loses the whole cache, and one a random part of it. */
  #cutsOf(recording: string): Cut[] {
    const { random, cutsFrom } = this.#site;
    const { flushes, end } = this.#machine.ask('keep', recording);
    const ignoredDisks = this.#operation.cluster === 'first' ? [1, 2] : [];
    const cuts = flushes
      .filter(({ time, disk }) => time > cutsFrom && !ignoredDisks.includes(disk))
      .flatMap(({ events, time }) => {
        const cut = { recording, events, time };
        const sectorBytes = random.pick(this.#system.sectorBytes);
        return [
          cut,
          { ...cut, torn: { share: random.pick([0.2, 0.5, 0.9]), sectorBytes, seed: random.uint32() } },
        ];
      });
    return [end, ...random.shuffle(cuts)];
  }

  /** `first` is the cut whose recovery this one interrupts. Returns the cuts of a first recovery that has succeeded. */
  async #recover(cut: Cut, history: History, first?: Cut): Promise<Cut[]> {
    const site = this.#site;
    const isSecond = first !== undefined;
    await this.#machine.unmount();
    this.#machine.boot(cut);
    const state = [history.phaseAt(cut.time), ...this.#machine.files()].join('\n');
    if (!isSecond && this.#recovered.has(state)) {
      this.#report({ kind: 'repeated', isSecond });
      return [];
    }
    site.client.history = history.cutAt(cut.time);
    site.log.length = 0;
    site.beginCuts();
    try {
      await (this.#operation.recover?.(site) ?? site.restart());
      if (site.members.size > 0) await site.client.put(['after'], 5000);
      const line = site.log.find((text) => /damaged|"action":"(repair|set-data-aside)/.test(text));
      if (line !== undefined && !this.#operation.isDamaged) throw new Error(`reported damage: ${line}`);
    } catch (error) {
      await site.stop();
      await this.#fail(
        cut,
        `${isSecond ? `${textOf(first)}, and in its recovery ` : ''}${textOf(cut)}`,
        error as Error,
      );
      return [];
    }
    const next = isSecond ? [] : this.#cutsOf('recovery');
    await site.stop();
    if (!isSecond) this.#recovered.add(state);
    this.#report({ kind: 'recovered', isSecond });
    return next;
  }

  /** Keeps the files of a trial's first failure, because the seed does not determine the kernel's timing. */
  async #fail(cut: Cut, place: string, error: Error): Promise<void> {
    let problem = `${place}: ${error.message.slice(0, 600)}`;
    if (this.#failures++ === 0 && this.#plan.without === undefined) {
      const folder = mkdtempSync(join(tmpdir(), 'quoin-power-failure-'));
      writeFileSync(join(folder, 'log'), [...this.#site.log, error.stack].join('\n'));
      await this.#machine.unmount();
      this.#machine.boot(cut);
      for (const disk of this.#machine.disks) cpSync(disk, join(folder, basename(disk)), { recursive: true });
      problem += `\n  The files after the cut, and the log, are in ${folder}`;
    }
    this.#report({ kind: 'failed', problem });
  }
}

function textOf({ events, torn }: Cut): string {
  return `a cut after ${events} disk events that keeps ${100 * (torn?.share ?? 0)}% of the cache`;
}
