/**
 * Repairs the files of a member that is not running, under its old id. A database is rebuilt from the member's own log
 * if that goes back to the beginning, and otherwise from a snapshot of any peer. A log can only be replaced by the
 * leader. Until the repair is complete the member takes no part in Raft, so it never votes with less than it had.
 */
import type { ReplaceableBackend } from '../../mvcc/index.js';
import type { Clock, LogSink, Random } from '../../platform/index.js';
import type { OpenSpool, RepairNetwork, RepairSnapshotMessage } from '../../server/index.js';
import { DivergedError, Pauses } from '../../server/index.js';
import type { Identity } from '../../state-machine/index.js';
import { DamageError, toHex } from '../../stdx/index.js';
import type { DataDir, WalOptions } from '../../storage/index.js';
import {
  REPAIR_CALLERS_ROUNDS,
  REPAIR_DONOR_ROUNDS,
  REPAIR_NOTE_MS,
  REPAIR_SILENCE_ELECTIONS,
} from '../limits.js';
import { type Choice, chooseDonors, type Donor, type Statuses } from './choose-donor.js';
import { clearDamageMark } from './damage-mark.js';
import { installBesideLog, installWithNewLog, keepIdentity } from './install.js';
import { RepairImpossibleError } from './remedy.js';
import { type ReceivedState, RepairIntake } from './repair-intake.js';
import { type Survey, type SurveyPorts, surveyDamage } from './survey.js';

export interface RepairOptions {
  readonly folders: Pick<DataDir, 'memberDir' | 'walDir'>;
  /** The peer URLs of the other members according to the settings, for when the database cannot tell. */
  readonly listedUrls: readonly string[];
  readonly electionMs: number;
  /** True if the member must not turn to its peers. */
  readonly isAlone?: boolean;
  /** After so long, a repair that a working cluster cannot complete counts as impossible. By default it waits. */
  readonly patienceMs?: number | undefined;
  readonly segments?: Omit<WalOptions, 'checksum' | 'log'> | undefined;
}

export interface RepairPorts extends SurveyPorts {
  readonly clock: Clock;
  readonly random: Random;
  readonly sink: LogSink;
  readonly openSpool: OpenSpool;
  /** Moves the closed database away, so that the next one that is opened is empty. */
  setBackendAside(): Promise<void>;
  openNetwork(self: Identity): RepairNetwork;
}

export class Repair {
  readonly #damage: DamageError;
  readonly #options: RepairOptions;
  readonly #ports: RepairPorts;
  readonly #pauses: Pauses;
  readonly #ticket: string;
  readonly #urls = new Set<string>();
  /** The leaders that were found fit to replace the log, by term. */
  readonly #leaders = new Map<number, bigint>();
  #backend: ReplaceableBackend | undefined;
  #intake: RepairIntake | undefined;
  #notedAt = Number.NEGATIVE_INFINITY;

  constructor(damage: DamageError, options: RepairOptions, ports: RepairPorts) {
    this.#damage = damage;
    this.#options = options;
    this.#ports = ports;
    this.#pauses = new Pauses(ports.clock);
    this.#ticket = toHex(ports.random.bytes(8));
  }

  /**
   * Resolves with a sentence that says what was done, or with undefined if it was stopped. Rejects with
   * {@link RepairImpossibleError}, or with an error of the disk.
   */
  async run(): Promise<string | undefined> {
    const { memberDir, walDir } = this.#options.folders;
    const survey = await surveyDamage(this.#damage, walDir, this.#ports);
    // Replaying the log would only repeat a divergence.
    const isLogEnough = survey.log?.marker.index === 0 && !(this.#damage instanceof DivergedError);
    const outcome = isLogEnough ? await this.#fromLog() : await this.#fromPeers(survey);
    if (outcome !== undefined) await clearDamageMark(this.#ports.disk, memberDir);
    return outcome;
  }

  /** Makes {@link run} settle soon. */
  stop(): void {
    this.#pauses.stop();
  }

  async #fromLog(): Promise<string> {
    await this.#ports.setBackendAside();
    return "the database is rebuilt from this member's log";
  }

  async #fromPeers(survey: Survey): Promise<string | undefined> {
    const { identity, peerUrls } = survey;
    if (identity === undefined || peerUrls?.length === 0 || this.#options.isAlone === true) {
      throw new RepairImpossibleError(this.#damage, survey);
    }
    for (const url of peerUrls ?? this.#options.listedUrls) this.#urls.add(url);
    const network = this.#ports.openNetwork(identity);
    network.receive((message) =>
      this.#isWanted(message, survey) ? this.#intake?.begin(message) : undefined,
    );
    try {
      const received = await this.#fetch(network, identity, survey);
      return received && (await this.#install(received, identity, survey));
    } finally {
      network.stop();
      await this.#intake?.stop();
      await this.#backend?.close();
    }
  }

  #indexMin({ log }: Survey): number {
    if (log === undefined) return 0;
    return Math.max(log.marker.index, this.#damage instanceof DivergedError ? log.hardState.commit : 0);
  }

  #isWanted({ ticket, from, term, snapshot }: RepairSnapshotMessage, survey: Survey): boolean {
    if (ticket !== this.#ticket || snapshot.index < this.#indexMin(survey)) return false;
    return survey.log !== undefined || this.#leaders.get(term) === from;
  }

  async #fetch(
    network: RepairNetwork,
    identity: Identity,
    survey: Survey,
  ): Promise<ReceivedState | undefined> {
    const { electionMs, patienceMs = Number.POSITIVE_INFINITY } = this.#options;
    const { clock } = this.#ports;
    const began = clock.now();
    for (let round = 0; !this.#pauses.isStopped && this.#intake?.received === undefined; round++) {
      this.#intake?.abortIfSilentFor(REPAIR_SILENCE_ELECTIONS * electionMs);
      if (this.#intake?.isBusy !== true) {
        const statuses = await this.#askAll(network, identity.memberId);
        if (statuses.size === 0 && round >= REPAIR_CALLERS_ROUNDS)
          throw new RepairImpossibleError(this.#damage, survey);
        const choice: Choice = chooseDonors(identity.memberId, survey.log === undefined, statuses);
        const isOverdue = choice.kind === 'wait' && choice.hasLeader && clock.now() - began > patienceMs;
        if (choice.kind === 'ask') await this.#ask(network, choice.donors, round, identity, survey);
        else if (choice.kind === 'wait' && !isOverdue) this.#noteWaiting(choice.reason);
        else throw new RepairImpossibleError(this.#damage, survey, choice.reason);
      }
      if (this.#intake?.received === undefined) await this.#pauses.wait(electionMs / 2);
    }
    return this.#intake?.received;
  }

  async #askAll(network: RepairNetwork, self: bigint): Promise<Statuses> {
    const urls = [...new Set([...this.#urls, ...network.callers])];
    const statuses = await Promise.all(urls.map(async (url) => [url, await network.status(url)] as const));
    for (const [, status] of statuses) {
      if (status.kind !== 'serving') continue;
      for (const { id, peerUrls } of status.members)
        for (const url of id === self ? [] : peerUrls) this.#urls.add(url);
    }
    return new Map(statuses.filter(([, status]) => !('id' in status && status.id === self)));
  }

  /** A donor may take a while to begin, so the same one is asked for several rounds unless it refuses. */
  async #ask(
    network: RepairNetwork,
    donors: readonly Donor[],
    round: number,
    identity: Identity,
    survey: Survey,
  ): Promise<void> {
    await this.#openIntake(identity, survey);
    const first = Math.floor(round / REPAIR_DONOR_ROUNDS);
    const refusals: string[] = [];
    for (let i = 0; i < donors.length && !this.#pauses.isStopped; i++) {
      const { url, status } = donors[(first + i) % donors.length]!;
      const leaderTerm = survey.log === undefined ? status.term : undefined;
      if (leaderTerm !== undefined) this.#leaders.set(leaderTerm, status.id);
      const request = {
        member: identity.memberId,
        ticket: this.#ticket,
        indexMin: this.#indexMin(survey),
        leaderTerm,
      };
      const refusal = await network.request(url, request);
      if (refusal === undefined) return;
      refusals.push(`${url} cannot help: ${refusal}`);
    }
    this.#noteWaiting(refusals.join('; '));
  }

  /** The database is set aside only now that a peer can replace it. */
  async #openIntake(identity: Identity, { isDatabaseUsable, log }: Survey): Promise<void> {
    if (this.#intake !== undefined) return;
    if (!isDatabaseUsable) await this.#ports.setBackendAside();
    this.#backend = await this.#ports.openBackend().catch(async (error: unknown) => {
      // The database may have been damaged since the survey.
      if (!(error instanceof DamageError)) throw error;
      await this.#ports.setBackendAside();
      return this.#ports.openBackend();
    });
    if (log === undefined) await keepIdentity(this.#backend, identity);
    const onEnd = (): void => {
      if (this.#intake?.received !== undefined) this.#pauses.wake();
    };
    this.#intake = new RepairIntake({ ...this.#ports, identity, backend: this.#backend, onEnd });
  }

  #noteWaiting(reason: string): void {
    const { clock, sink } = this.#ports;
    if (clock.now() < this.#notedAt + REPAIR_NOTE_MS) return;
    this.#notedAt = clock.now();
    sink.log('warn', 'the repair is waiting for other members', {
      error: this.#damage.message,
      reason,
      remedy:
        'start the other members; if a majority is lost for good, see "Damaged files" in docs/OPERATING.md',
    });
  }

  async #install(received: ReceivedState, identity: Identity, { log }: Survey): Promise<string> {
    const { disk, checksum, random, sink } = this.#ports;
    const options = { checksum, random, log: sink, ...this.#options.segments };
    const place = { disk, walDir: this.#options.folders.walDir, options };
    if (log === undefined) await installWithNewLog(received, identity, place);
    else await installBesideLog(received, place);
    const replaced = log === undefined ? 'the log and the database were' : 'the database was';
    return `${replaced} replaced by a snapshot from member ${received.from.toString(16)} at index ${received.snapshot.index}`;
  }
}
