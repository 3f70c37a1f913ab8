/**
 * The life cycle of a member within one process: it opens the member, closes it when it must not go on, lets {@link Recovery} deal
 * with the cause, and opens it again. The server and the simulator both run it.
 */

import { assert, DamageError, includesUrl } from '../../base/stdx/index.ts';
import { AutomaticActions, ContradictionError, ReplacedError, WithdrawalError } from '../server/index.ts';
import { Intention } from './autopilot/intention.ts';
import { type AutopilotSettings, type MemberList, urlsOf } from './autopilot/settings.ts';
import { Backoff } from './backoff.ts';
import { Closing } from './closing.ts';
import { CopyPruner } from './copy-pruner.ts';
import { Conflicts } from './incarnation/conflicts.ts';
import { Incarnation } from './incarnation/incarnation.ts';
import { RECOVERY_PAUSE_MS_MAX, REPAIRS_IN_A_ROW_MAX, RETRY_PAUSE_MS_MAX } from './limits.ts';
import { Opening, TwinError } from './opening.ts';
import type { Environment, IdlePorts, MemberFiles, Shared } from './ports.ts';
import { Recovery } from './recovery.ts';
import { clearDamageMark, readDamageMark, writeDamageMark } from './repair/damage-mark.ts';
import { Continuity } from './replacement/continuity.ts';
import { readSupersededMark, writeSupersededMark } from './replacement/records.ts';
import { AbandonedError } from './start/cancellable-wait.ts';
import { OwnReport, tokenHash } from './start/member-report.ts';
import { choiceText } from './ways-out.ts';
import {
  clearWithdrawalMark,
  readWithdrawalMark,
  writeWithdrawalMark,
} from './withdrawal/withdrawal-mark.ts';

export interface SupervisorSettings {
  readonly name: string;
  readonly token: string;
  readonly initialCluster: MemberList;
  readonly electionMs: number;
  /** Applies until the member has been opened once. */
  readonly forceNewCluster: boolean;
  /** True if every peer needs a certificate. */
  readonly authenticatesPeers: boolean;
  readonly autopilot: AutopilotSettings | undefined;
  readonly autoDefragment: boolean;
}

/** Everything that a method opens is added to `closing`. */
export interface SupervisorPorts<Files extends MemberFiles> extends Environment {
  openFiles(closing: Closing): Promise<Files>;
  /** Opens and starts the member. Resolves when it serves, or when the closing has begun. */
  serve(files: Files, opening: Opening): Promise<void>;
  /** Opens the ports without a member. */
  listen(files: Files, closing: Closing): Promise<IdlePorts>;
  /** Called synchronously when a member hits a fatal error, before any further response is sent. */
  onFailure?(error: Error): void;
}

/** Why a server has stopped. */
export type ServerEnd =
  | { readonly kind: 'closed' }
  /** The member was removed from its cluster. Its data can be deleted. */
  | { readonly kind: 'removed' }
  /** A disk failure, damage that cannot be repaired, or a bug. Some ports and files may stay open until the process exits. */
  | { readonly kind: 'failed'; readonly error: Error };

/** Why the member is closed and opened again. */
type Cause = DamageError | ContradictionError | ReplacedError | TwinError | WithdrawalError | 'removed';

export class Supervisor<Files extends MemberFiles> {
  /** Resolves when the member has stopped for good, whatever the cause. */
  readonly ended: Promise<ServerEnd>;
  /** What the process has done by itself. */
  readonly actions: AutomaticActions;
  readonly report: OwnReport;
  readonly #settings: SupervisorSettings;
  readonly #ports: SupervisorPorts<Files>;
  readonly #intention: Intention | undefined;
  readonly #recoveries: Backoff;
  readonly #waits: Backoff;
  readonly #end: (end: ServerEnd) => void;
  /** Each opening of the member, and each recovery, has its own. */
  #closing = new Closing();
  #cause: Cause | undefined;
  #isForced: boolean;
  #isReturning = false;
  #keepsFiles = true;
  #isServing = false;
  #isClosed = false;

  constructor(settings: SupervisorSettings, ports: SupervisorPorts<Files>) {
    const { clock, sink, random, sha1 } = ports;
    const intention = settings.autopilot && new Intention(settings.autopilot, clock);
    this.#settings = settings;
    this.#ports = ports;
    this.#intention = intention;
    this.#isForced = settings.forceNewCluster;
    this.#recoveries = new Backoff(clock, settings.electionMs, RECOVERY_PAUSE_MS_MAX);
    this.#waits = new Backoff(clock, settings.electionMs, RETRY_PAUSE_MS_MAX);
    this.actions = new AutomaticActions(clock, sink);
    this.report = new OwnReport({
      instance: random.bytes(12).toHex(),
      name: settings.name,
      token: tokenHash(sha1, settings.token),
      isForced: settings.forceNewCluster,
      conflicts: new Conflicts(clock, sink),
      wanted: () => (intention?.hasList === true ? intention.wanted : undefined),
      trusted: () =>
        settings.authenticatesPeers ? undefined : urlsOf(intention?.wanted ?? settings.initialCluster),
      recoveries: () => this.#recoveries.count,
      continuity: ports.openRecords && new Continuity(clock),
    });
    ({ promise: this.ended, resolve: this.#end } = Promise.withResolvers<ServerEnd>());
  }

  /** False while the member starts, waits or repairs its files, and if it was closed meanwhile. */
  get isServing(): boolean {
    return this.#isServing && !this.#closing.hasBegun;
  }

  /** Resolves once the member serves, or when it was closed before. Rejects if it cannot start, with all closed again. */
  async start(): Promise<void> {
    try {
      await this.#openUntilSettled();
    } catch (error) {
      await this.#closing.run();
      this.#end({ kind: 'failed', error: error as Error });
      throw error;
    }
  }

  /** It may be called at any time, even during the start. It never changes the membership. */
  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#closing.run();
    this.#end({ kind: 'closed' });
  }

  async #openUntilSettled(): Promise<void> {
    let repairs = 0;
    do {
      const cause = this.#cause;
      if (cause instanceof DamageError && ++repairs > REPAIRS_IN_A_ROW_MAX) throw cause;
      if (cause !== undefined && !(await this.#recover(cause))) return this.#closing.run();
      this.#cause = undefined;
      await this.#open().catch((error: unknown) => {
        if (this.#isRecoverable(error)) this.#cause ??= error;
        if (this.#cause === undefined && !(error instanceof AbandonedError)) throw error;
      });
    } while (this.#cause !== undefined);
    if (this.#closing.hasBegun) await this.#closing.run();
  }

  /** Closes what is open. Resolves with false if the process was closed meanwhile. */
  async #closeForNext(): Promise<boolean> {
    await this.#closing.run();
    this.#isServing = false;
    this.report.reset();
    if (!this.#isClosed) this.#closing = new Closing();
    return !this.#isClosed;
  }

  async #openFiles(): Promise<Shared & { readonly files: Files }> {
    const { report, actions } = this;
    const closing = this.#closing;
    const files = await this.#ports.openFiles(closing);
    const { disk, folders, folderFlags, copies } = files;
    this.#keepsFiles = copies !== undefined;
    report.choice = choiceText(folderFlags, this.#intention !== undefined);
    const onConflict = (kind: 'history' | 'twin', text: string): void =>
      report.settings.conflicts.note(
        kind,
        text,
        report.member?.hasLeader === false ? report.choice : undefined,
      );
    const incarnation = await Incarnation.load({
      ...this.#ports,
      disk,
      memberDir: folders.memberDir,
      instance: report.instance,
      onConflict,
    });
    closing.add(() => incarnation.close());
    report.incarnation = incarnation;
    const pruner = copies && new CopyPruner({ copies, actions, report, folderFlags });
    await pruner?.list();
    const { name, initialCluster, autopilot, autoDefragment } = this.#settings;
    return {
      ...this.#ports,
      files,
      closing,
      incarnation,
      report,
      actions,
      pruner,
      autoDefragment,
      intention: this.#intention,
      isForced: this.#isForced,
      isReturning: this.#isReturning,
      listedUrls:
        autopilot?.knownUrls?.filter((url) => !includesUrl(autopilot.peerUrls, url)) ??
        [...(this.#intention?.candidates ?? initialCluster)].flatMap(([each, urls]) =>
          each === name ? [] : urls,
        ),
    };
  }

  /**
   * Throws the cause that an earlier opening has left in the files, or resolves with the names in the member's
   * directory. A start with `--force-new-cluster` uses the data as it is.
   */
  async #checkMarks({ disk, folders: { memberDir } }: MemberFiles): Promise<readonly string[]> {
    if (this.#ports.openRecords !== undefined) {
      const replacement = await readSupersededMark(disk, memberDir, this.report.settings.token);
      if (replacement !== undefined) throw new ReplacedError(replacement);
    }
    if (this.#ports.readMemory !== undefined && !this.#isReturning) {
      if (this.#isForced) await clearWithdrawalMark(disk, memberDir);
      const withdrawal = this.#isForced ? undefined : await readWithdrawalMark(disk, memberDir);
      if (withdrawal !== undefined) throw new WithdrawalError(withdrawal);
    }
    if (this.#isForced) await clearDamageMark(disk, memberDir);
    const names = await disk.list(memberDir);
    const damage = await readDamageMark(disk, memberDir, names);
    if (damage !== undefined) throw damage;
    return names;
  }

  async #open(): Promise<void> {
    const shared = await this.#openFiles();
    const { files, closing } = shared;
    const { disk, folders } = files;
    if (closing.hasBegun) return;
    const foundNames = await this.#checkMarks(files);
    // This runs after the member has stopped, when the size of its data is final.
    closing.add(() => {
      const cause = this.#cause;
      if (cause instanceof ReplacedError)
        return writeSupersededMark(disk, folders.memberDir, this.report.settings.token, cause.replacement);
      return cause instanceof WithdrawalError
        ? writeWithdrawalMark(disk, folders.memberDir, cause.withdrawal)
        : undefined;
    });
    let failure: Error | undefined;
    const onFatal = (error: Error): void => {
      // A recoverable failure ends whatever was in progress, which may cause further errors.
      if (this.#isRecoverable(failure)) return;
      failure = error;
      if (error instanceof DamageError) this.report.member?.fail(error);
      this.#onFatal(error, shared);
    };
    const opening = new Opening(shared, foundNames, {
      onFatal,
      onRemoved: () => this.#onRemoved(folders.path),
      onWithdrawal: (error) => this.#onFatal(error, shared),
    });
    try {
      await this.#ports.serve(files, opening);
    } finally {
      this.#isForced &&= this.report.member === undefined;
    }
    const isOver = (): boolean => failure !== undefined || closing.hasBegun || this.#cause !== undefined;
    // The mark outlasts the catching up, so that a member that is killed by it does not simply try again.
    if (this.#isReturning && !isOver()) {
      await clearWithdrawalMark(disk, folders.memberDir);
      this.#isReturning = false;
    }
    if (failure !== undefined) throw failure;
    if (isOver()) return;
    this.#isServing = true;
    this.report.note('serving');
    opening.noteServing();
  }

  /** Resolves with true if the member is to be opened again. */
  async #recover(cause: Cause): Promise<boolean> {
    if (!(await this.#closeForNext())) return false;
    // Until its stack is text, an error refers to the closed member, and there may be no memory for two indexes.
    if (cause !== 'removed') cause.stack = String(cause.stack);
    const { electionMs } = this.#settings;
    this.report.note(
      cause instanceof DamageError ? 'repairing' : 'starting',
      cause instanceof DamageError ? cause.message : '',
    );
    // Data in memory is gone with the closing.
    if (!this.#keepsFiles) return true;
    const shared = await this.#openFiles();
    const idle = await this.#ports.listen(shared.files, shared.closing);
    const recovery = new Recovery({ ...shared, ...idle, electionMs, recoveries: this.#recoveries });
    try {
      if (cause instanceof DamageError) {
        this.#ports.sink.log('error', 'the member stops serving to repair its files', {
          error: cause.message,
        });
        await recovery.repair(cause);
        this.report.note('starting');
      } else if (cause instanceof WithdrawalError) {
        await recovery.awaitReturn(cause.withdrawal);
        this.#isReturning = true;
      } else if (cause instanceof ReplacedError) {
        await recovery.awaitReinstatement(cause.replacement);
      } else if (cause !== 'removed') {
        this.#waits.note();
        const reason = cause instanceof TwinError ? cause.message : `${cause.message}. ${this.report.choice}`;
        await recovery.wait(reason, this.#waits.pauseMs);
      } else if (await recovery.rejoin()) {
        this.report.note('starting');
      } else {
        await this.#endRemoved(shared.files.folders.path);
        return false;
      }
    } catch (error) {
      if (!(error instanceof AbandonedError)) throw error;
    }
    return this.#closeForNext();
  }

  #reopen(cause: Cause): void {
    const wasServing = this.isServing;
    const closing = this.#closing;
    this.#cause ??= cause;
    this.#isServing = false;
    // The work that has met the cause must unwind first. A start that is in progress opens the member again by itself.
    this.#ports.clock.defer(() => {
      (wasServing ? this.#openUntilSettled() : closing.run()).catch((error: Error) => {
        this.#closing.run().catch(() => {});
        this.#fail(error);
      });
    });
  }

  #isRecoverable(error: unknown): error is Exclude<Cause, 'removed'> {
    const kinds = [DamageError, ContradictionError, ReplacedError, TwinError, WithdrawalError];
    return kinds.some((kind) => error instanceof kind) && this.#keepsFiles;
  }

  #fail(error: Error): void {
    this.#ports.onFailure?.(error);
    this.#end({ kind: 'failed', error });
  }

  #onFatal(error: Error, { files: { disk, folders }, incarnation, closing }: Shared): void {
    if (!this.#isRecoverable(error)) return this.#fail(error);
    assert(!(error instanceof TwinError), 'a twin never starts');
    if (error instanceof ContradictionError) incarnation.noteContradiction(error.leaderIncarnation);
    // If the mark cannot be written, the damage is found again after a restart.
    else if (error instanceof DamageError)
      closing.add(() => writeDamageMark(disk, folders.memberDir, error).catch(() => {}));
    if (!closing.hasBegun) this.#reopen(error);
  }

  #onRemoved(dataDir: string): void {
    if (this.#cause !== undefined || this.#closing.hasBegun) return;
    this.#ports.sink.log('warn', 'server error', {
      error: 'the member has been permanently removed from the cluster',
    });
    if (this.#intention?.wantsRejoining === true) this.#reopen('removed');
    else void this.#endRemoved(dataDir);
  }

  async #endRemoved(dataDir: string): Promise<void> {
    this.#ports.sink.log('warn', 'data-dir used by this member must be removed', { 'data-dir': dataDir });
    await this.#closing.run();
    this.#end({ kind: 'removed' });
  }
}
