/** One run of a member within the process: the ports for its start, and the background loops that run until it is closed. */

import { type Clock, DiskError } from '../../base/platform/index.ts';
import { must } from '../../base/stdx/index.ts';
import type { Member as ClusterMember } from '../../store/membership/index.ts';
import {
  ASK_BEFORE_NEW_MS,
  ContradictionError,
  type Member,
  type MemberEvents,
  REPORT_HEADER,
} from '../server/index.ts';
import { Autopilot } from './autopilot/autopilot.ts';
import { Enrolment } from './autopilot/enrolment.ts';
import type { FoundingParts } from './autopilot/founding.ts';
import { JoinMark } from './autopilot/join-mark.ts';
import { type ArchiveEvidence, obstacleToFounding } from './autopilot/obstacles.ts';
import { hasUrlIn, labelOf } from './autopilot/settings.ts';
import type { Closing } from './closing.ts';
import { seekIncarnation } from './incarnation/incarnation-seeker.ts';
import { admitOwnMembers, keepOutUnpublished } from './incarnation/old-members.ts';
import { needsRestoreGuard, RestoreGuard } from './incarnation/restore-guard.ts';
import { SnapshotGuard } from './incarnation/snapshot-guard.ts';
import { READ_ARCHIVE_AGAIN_MS } from './limits.ts';
import type { PeerClient, Shared } from './ports.ts';
import { ReplacementMonitor } from './replacement/replacement-monitor.ts';
import { SpaceKeeper, type SpaceKeeperParts } from './space/space-keeper.ts';
import type { BootstrapPorts } from './start/bootstrap.ts';
import { AbandonedError, CancellableWait } from './start/cancellable-wait.ts';
import type { Waiting } from './start/first-start.ts';
import { type OwnReport, parseReport } from './start/member-report.ts';
import { PeerPoller, REACH_PATH, responseAt, withoutForeign } from './start/peer-poller.ts';
import { setAsideText } from './ways-out.ts';
import { ShortageMonitor, type ShortageMonitorParts } from './withdrawal/shortage-monitor.ts';

/** The member's files are another member's. It takes no part, and the message says what a person can do. */
export class TwinError extends Error {
  override readonly name = 'TwinError';
}

export type StartPorts = Pick<BootstrapPorts, 'events' | 'incarnation' | 'waiting' | 'enrol' | 'listedUrls'>;

interface StartChecks extends Pick<FoundingParts, 'findToken'>, Pick<Waiting, 'checkPeers'> {
  readonly readArchive?: (() => Promise<ArchiveEvidence>) | undefined;
}

type SupervisorEvents = Pick<MemberEvents, 'onFatal' | 'onRemoved'> &
  Pick<ShortageMonitorParts, 'onWithdrawal'>;

function isAloneIn({ machine, options }: Member): boolean {
  const { voters } = machine.confState;
  return voters.length === 1 && voters[0] === options.memberId;
}

function backupFinder(readArchive: () => Promise<ArchiveEvidence>, clock: Clock): Waiting['findBackup'] {
  let read: { readonly evidence: ArchiveEvidence; readonly at: number } | undefined;
  return async () => {
    if (read === undefined || clock.now() - read.at >= READ_ARCHIVE_AGAIN_MS)
      read = { evidence: await readArchive(), at: clock.now() };
    return obstacleToFounding(read.evidence, 'member');
  };
}

export class Opening {
  readonly closing: Closing;
  readonly report: OwnReport;
  /** True if the member is to be started with `--force-new-cluster`. */
  readonly isForced: boolean;
  readonly events: MemberEvents;
  readonly #shared: Shared;
  /** The files that the member's directory had at the start. */
  readonly #foundNames: readonly string[];
  readonly #waits: CancellableWait;
  readonly #onWithdrawal: SupervisorEvents['onWithdrawal'];
  #shortage: ShortageMonitor | undefined;
  #replacement: ReplacementMonitor | undefined;
  #snapshots: SnapshotGuard | undefined;
  #client: PeerClient | undefined;
  #autopilot: Autopilot | undefined;
  #hasWaited = false;

  constructor(shared: Shared, foundNames: readonly string[], { onWithdrawal, ...events }: SupervisorEvents) {
    const { clock, sink, closing, report } = shared;
    this.#shared = shared;
    this.#foundNames = foundNames;
    this.closing = closing;
    this.report = report;
    this.isForced = shared.isForced;
    this.#onWithdrawal = onWithdrawal;
    this.events = {
      ...events,
      doubtsRemoval: () => this.#doubtsRemoval(),
      admitsSnapshot: (leader, theirs) => this.#snapshots?.admits(leader, theirs) ?? true,
      shortageJudge: () => this.#shortage,
    };
    this.#waits = new CancellableWait(clock, sink, (reason) => this.noteWaiting(reason));
    this.#stopAtClosing();
  }

  /** Says why the member has no data yet. */
  noteWaiting(reason: string): void {
    this.#hasWaited = true;
    this.report.note('waiting', reason);
  }

  /** Returns the ports for a start that may have no data. The caller closes `client`. */
  startPorts(client: PeerClient, { findToken, readArchive, checkPeers }: StartChecks = {}): StartPorts {
    const { incarnation, intention, files } = this.#shared;
    this.#client = client;
    this.#stopAtClosing();
    const findBackup = readArchive && backupFinder(readArchive, this.#shared.clock);
    const waiting = {
      waits: this.#waits,
      poller: this.#newCursor(),
      report: this.report,
      findBackup,
      checkPeers,
    };
    const ports = { events: this.events, incarnation, waiting };
    if (intention === undefined) return ports;
    const enrolment = new Enrolment(intention, {
      ...this.#shared,
      findToken,
      waiting,
      http: client,
      sendProposal: client.sendProposal,
      folderFlags: files.folderFlags,
      mark: intention.hasList
        ? undefined
        : new JoinMark(files.disk, files.folders.path, intention.settings.token),
    });
    return {
      ...ports,
      enrol: (emptyLog) => enrolment.run(emptyLog),
      listedUrls: intention.hasList ? intention.candidates : undefined,
    };
  }

  /** Called when the member is open, before it starts. Rejects if it must not start. */
  async attach(member: Member, backend: SpaceKeeperParts['backend']): Promise<void> {
    const { report } = this;
    const { intention, incarnation, files, readMemory } = this.#shared;
    this.#stopAtClosing();
    // A sole voter would elect itself, and serve again before the other leader could contradict it.
    if (incarnation.wasContradicted && !this.isForced && isAloneIn(member)) {
      throw new ContradictionError(
        'this member is the only voter of its cluster, but a leader with different data has contacted it',
        undefined,
      );
    }
    await this.#refuseTwin(member.machine.cluster.get(member.options.memberId));
    this.#snapshots = new SnapshotGuard(member, this.#shared);
    const follow = (work: Promise<void>): void => this.#follow(work);
    const parts = { ...this.#shared, member, waits: this.#waits, follow };
    const guard = needsRestoreGuard(member, incarnation)
      ? new RestoreGuard({ ...parts, poller: this.#newCursor() })
      : undefined;
    await guard?.begin();
    if (incarnation.restore !== undefined) {
      keepOutUnpublished(parts);
      const guarded = guard?.run() ?? Promise.resolve();
      this.#follow(guarded.then(() => admitOwnMembers({ ...parts, poller: this.#newCursor() })));
    }
    report.member = member;
    if (this.#hasWaited) report.note('starting');
    // A member in memory would lose its data if it stopped serving for lack of memory.
    if (readMemory !== undefined && files.copies !== undefined) {
      this.#shortage = new ShortageMonitor({
        ...parts,
        poller: this.#newCursor(),
        onWithdrawal: this.#onWithdrawal,
      });
    }
    const hasAutopilot = intention !== undefined;
    if (hasAutopilot) {
      const { onRemoved } = this.events;
      this.#autopilot = new Autopilot(intention, { ...parts, poller: this.#newCursor(), onRemoved });
      this.#follow(this.#autopilot.run());
    }
    await new SpaceKeeper({ ...parts, backend, hasAutopilot, newPoller: () => this.#newCursor() }).start(
      this.#foundNames,
    );
    this.#lookForReplacement(member);
  }

  #lookForReplacement(member: Member): void {
    const { openRecords, files } = this.#shared;
    const { continuity } = this.report.settings;
    if (openRecords === undefined || continuity === undefined) return;
    const records = openRecords(files.folders.memberDir);
    this.closing.add(() => records.close());
    const parts = { records, continuity, member, waits: this.#waits, poller: this.#newCursor() };
    this.#replacement = new ReplacementMonitor({ ...this.#shared, ...parts });
    this.#follow(this.#replacement.run());
  }

  /** Calls `start` once the member may write to its archive, unless it is closed first. */
  whenFreeToUpload(start: () => void): void {
    if (this.#replacement === undefined) return start();
    this.#follow(this.#replacement.freeToUpload.then(() => (this.closing.hasBegun ? undefined : start())));
  }

  /** Called by the supervisor once the member serves. */
  noteServing(): void {
    const { incarnation, pruner, sink } = this.#shared;
    const { report } = this;
    const member = must(report.member, 'a member is attached before it serves');
    const waits = this.#waits;
    this.#shortage?.noteServing();
    this.#replacement?.noteServing();
    incarnation.peers.endVetting();
    incarnation.noteCaughtUp();
    this.#follow(seekIncarnation({ member, incarnation, report, waits, poller: this.#newCursor() }));
    const holdings = () => ({ ...report.current(), history: incarnation.id });
    const keeping = pruner?.keepFree(member, holdings, waits).catch((error: unknown) => {
      if (error instanceof AbandonedError) return;
      const isOfDisk = error instanceof DiskError || (error instanceof Error && 'code' in error);
      if (!isOfDisk) throw error;
      sink.log('warn', 'failed to look after the copies', {
        error: error.message,
        detail:
          'the member has stopped the background task that deletes preserved data directories (copies/) when disk space runs low',
      });
    });
    if (keeping !== undefined) this.#follow(keeping);
  }

  /**
   * Serves a request on the peer port for which this member connects to another process. Resolves with the body of the response,
   * which is empty if that fails. Returns undefined for any other path.
   */
  reach(path: string): Promise<string> | undefined {
    if (!path.startsWith(REACH_PATH) || this.#client === undefined) return undefined;
    return this.#reach(this.#client, path.slice(REACH_PATH.length)).catch(() => '');
  }

  async #reach(client: PeerClient, encodedUrl: string): Promise<string> {
    const url = decodeURIComponent(encodedUrl);
    if (/[?#]/.test(url)) return '';
    const header = (await client.get(`${url}/members`, ASK_BEFORE_NEW_MS)).header(REPORT_HEADER) ?? '';
    const { condition, memberId } = parseReport(header) ?? {};
    if (condition === undefined) return '';
    const members = this.report.member?.machine.cluster.list() ?? [];
    const namesake = members.find((each) => each.name === condition.name && !hasUrlIn(each, [url]));
    if (
      memberId === undefined &&
      namesake !== undefined &&
      condition.conflicts.some(({ kind }) => kind === 'twin')
    ) {
      this.report.settings.conflicts.note(
        'twin',
        `a second process, at ${url}, has the name of member ${labelOf(namesake)}`,
      );
    }
    return header;
  }

  /** Without the autopilot the member believes its peer and stops, as etcd does. Its files stay where they are. */
  #doubtsRemoval(): boolean {
    if (this.#shared.intention?.wantsRejoining !== true || this.#autopilot === undefined) return false;
    if (this.report.member?.machine.protocol.usesEtcdFormat !== true) return false;
    this.#autopilot.noteSaidRemoved();
    return true;
  }

  /** A clone of a directory would vote under the ID of its original, and then take over its entry. */
  async #refuseTwin(stored: ClusterMember | undefined): Promise<void> {
    const { intention, incarnation, files } = this.#shared;
    if (intention === undefined || stored === undefined || hasUrlIn(stored, intention.settings.peerUrls))
      return;
    const responses = withoutForeign(await this.#newCursor().ask(stored.peerUrls), incarnation);
    const theirs = responseAt(responses, stored.peerUrls)?.report;
    const id = stored.id.toString(16);
    const isRunning =
      theirs?.instance !== this.report.instance && (theirs?.memberId ?? theirs?.condition?.memberId) === id;
    const isListed = stored.name !== intention.settings.name && intention.wanted.has(stored.name);
    if (this.isForced || !(isRunning || isListed)) return;
    const text = `this data directory belongs to member ${labelOf(stored)}, which ${isRunning ? 'runs' : 'is configured to run'} at ${stored.peerUrls.join()}`;
    this.report.settings.conflicts.note('twin', text);
    throw new TwinError(
      `${text}. Give this member its own volume. To let it join as a new one, ${setAsideText(files.folderFlags)}`,
    );
  }

  #newCursor(): PeerPoller {
    return new PeerPoller(must(this.#client, 'the start ports come first'), this.#waits);
  }

  /** The loops end before whatever has been opened so far is closed. */
  #stopAtClosing(): void {
    this.closing.add(() => this.#waits.stop());
    if (this.closing.hasBegun) this.#waits.stop();
  }

  #follow(loop: Promise<void>): void {
    loop.catch((error: unknown) => {
      if (!(error instanceof AbandonedError)) this.events.onFatal(error as Error);
    });
  }
}
