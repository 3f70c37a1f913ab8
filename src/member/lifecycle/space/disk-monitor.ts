/**
 * Keeps a database that has outgrown its quota from filling its disk. The quota counts records, so the file can be larger, and an
 * operator who has chosen a quota below the disk's size expects NOSPACE and not a member that exits. But a full disk stops only
 * its own member if the others are a majority without it.
 */
import { diskReserveFor } from '../../../base/platform/index.ts';
import type { Member as ClusterMember } from '../../../store/membership/index.ts';
import type { Backend, BackendSize } from '../../../store/mvcc/index.ts';
import type { Member, MemberIncarnation } from '../../server/index.ts';
import { type AbleVoter, canDoWithoutMember } from '../majority.ts';
import type { DatabaseVolume } from '../ports.ts';
import { hearsWithout, isServing, type MemberReport } from '../start/member-report.ts';
import { type PeerPoller, type PeerResponses, responseOf, withoutForeign } from '../start/peer-poller.ts';
import { DISK_ROOM_RESERVES, NEEDLESS_GROWTH_RESERVES, PAGES_PER_RECORD_MAX } from './limits.ts';

export interface DiskMonitorParts {
  readonly member: Member;
  readonly backend: Pick<Backend, 'size' | 'snapshotCount'>;
  readonly volume: DatabaseVolume;
  readonly incarnation: MemberIncarnation;
  readonly poller: PeerPoller;
  /** Lets work run until the member is closed. */
  follow(work: Promise<void>): void;
}

export class DiskMonitor {
  readonly #parts: DiskMonitorParts;
  readonly #quotaBytes: number;
  readonly #reserveBytes: number;
  /** These are read at most once for each commit, unless the disk is short. */
  #size: BackendSize | undefined;
  #freeBytes: number | undefined;
  #last: { size: BackendSize; hasViews: boolean } | undefined;
  /** How much the file has grown although it had free pages. These may be too scattered for large values, or a view may hold them. */
  #needlessBytes = 0;
  #admittedBytes = 0;
  /** Undefined until the peers have been asked. */
  #responses: PeerResponses | undefined;
  #mayAsk = true;
  #isAsking = false;
  /** True if the disk was already short when the peers were first asked, as after a start or when another program has filled it. */
  #wasAskedLate = false;

  constructor(parts: DiskMonitorParts) {
    const { bytes } = parts.member.storageChecks.quota;
    this.#parts = parts;
    this.#quotaBytes = bytes < 0 ? Number.POSITIVE_INFINITY : bytes;
    this.#reserveBytes = diskReserveFor(this.#quotaBytes);
  }

  noteAdmitted(costBytes: number): void {
    this.#admittedBytes += costBytes;
  }

  noteCommitted(): void {
    this.#forget();
    this.#admittedBytes = 0;
    this.#mayAsk = true;
  }

  /** How many more bytes must be free for the disk to count as having enough space. */
  get missingBytes(): number {
    this.#forget();
    return Math.max(0, -this.#spareBytes(0));
  }

  get isBeyondQuota(): boolean {
    return this.#measure().allocatedBytes > this.#quotaBytes;
  }

  /** What the peers need to know to count on this member. */
  report(): Pick<MemberReport, 'lacksDiskRoom' | 'spareDiskBytes'> {
    this.#forget();
    const spareBytes = this.#spareBytes(this.#unwrittenBytes() * PAGES_PER_RECORD_MAX);
    return {
      lacksDiskRoom: this.#spareBytes(0) < 0,
      spareDiskBytes: Number.isFinite(spareBytes) ? Math.floor(spareBytes) : undefined,
    };
  }

  /** True if the peers' last responses show a majority with free space. They are asked again, because nothing commits during an alarm. */
  isDispensable(): boolean {
    this.#mayAsk = true;
    this.#ask();
    return this.#responses !== undefined && this.#hasMajorityRoom(0);
  }

  /** True if the member must raise NOSPACE instead of taking a request of this cost. */
  isShortFor(costBytes: number): boolean {
    const { member } = this.#parts;
    const unwrittenBytes = this.#unwrittenBytes() + costBytes;
    const comingBytes = unwrittenBytes * PAGES_PER_RECORD_MAX;
    const { allocatedBytes, inUseBytes } = this.#measure();
    const belowQuotaBytes = this.#quotaBytes - Math.max(allocatedBytes, inUseBytes + unwrittenBytes);
    // The peers are asked before either limit is reached, so that their responses are there in time.
    if (belowQuotaBytes > this.#reserveBytes * DISK_ROOM_RESERVES || this.#spareBytes(comingBytes) >= 0) {
      this.#responses = undefined;
      return false;
    }
    if (member.isLearner) return false;
    // A defragmentation releases the disk space that it takes, at the latest when it fails because the disk is full.
    const isShort =
      belowQuotaBytes < 0 && member.counters.defragmentsUnderWay === 0 && this.#lacksReserve(comingBytes);
    if (this.#responses === undefined && !this.#isAsking) this.#wasAskedLate = isShort;
    this.#ask();
    return isShort && !this.#hasMajorityRoom(comingBytes);
  }

  #lacksReserve(comingBytes: number): boolean {
    this.#forget();
    return this.#roomBytes() - comingBytes < this.#reserveBytes;
  }

  #unwrittenBytes(): number {
    return Math.max(this.#admittedBytes, this.#parts.member.maintenance.backlogBytes);
  }

  #spareBytes(comingBytes: number): number {
    return this.#roomBytes() - comingBytes - this.#reserveBytes * DISK_ROOM_RESERVES;
  }

  #forget(): void {
    this.#size = undefined;
    this.#freeBytes = undefined;
  }

  #measure(): BackendSize {
    if (this.#size !== undefined) return this.#size;
    const { backend } = this.#parts;
    const [last, size] = [this.#last, backend.size()];
    const hasViews = (backend.snapshotCount ?? 0) > 0;
    this.#last = { size, hasViews };
    this.#size = size;
    if (last === undefined) return size;
    const { allocatedBytes, inUseBytes } = last.size;
    const grownBytes = size.allocatedBytes - allocatedBytes;
    const hadFreePages = hasViews || allocatedBytes - inUseBytes > this.#reserveBytes;
    const freedBytes = hasViews ? 0 : Math.max(0, inUseBytes - size.inUseBytes);
    const needlessBytes = this.#needlessBytes + (hadFreePages ? grownBytes : 0) - freedBytes;
    this.#needlessBytes = grownBytes < 0 || (last.hasViews && !hasViews) ? 0 : Math.max(0, needlessBytes);
    return size;
  }

  #roomBytes(): number {
    const { allocatedBytes, inUseBytes } = this.#measure();
    this.#freeBytes ??= this.#parts.volume.freeBytes();
    const arePagesUsable = this.#needlessBytes <= this.#reserveBytes * NEEDLESS_GROWTH_RESERVES;
    return this.#freeBytes + (arePagesUsable ? allocatedBytes - inUseBytes : 0);
  }

  /** Asks once for each commit at most, so an idle member asks nobody. */
  #ask(): void {
    const { incarnation, poller, follow } = this.#parts;
    if (this.#isAsking || !this.#mayAsk) return;
    [this.#isAsking, this.#mayAsk] = [true, false];
    const note = (responses: PeerResponses): void => {
      this.#responses = withoutForeign(responses, incarnation);
      this.#isAsking = false;
    };
    follow(poller.ask(this.#otherVoters().flatMap(({ peerUrls }) => peerUrls)).then(note));
  }

  #otherVoters(): ClusterMember[] {
    const { machine, options } = this.#parts.member;
    return machine.cluster.voters().filter(({ id }) => id !== options.memberId);
  }

  /**
   * A peer that responds counts unless it says that it lacks the space, which etcd never does. Until the first round
   * ends, none counts, because a frozen peer looks connected. If they have had no time to respond, the connected ones count.
   */
  #hasMajorityRoom(comingBytes: number): boolean {
    const { member } = this.#parts;
    const responses = this.#responses;
    const withRoom = this.#otherVoters().flatMap((voter): AbleVoter[] => {
      const id = voter.id.toString(16);
      if (responses === undefined)
        return this.#wasAskedLate && member.connectedSince(voter.id) !== undefined ? [{ id }] : [];
      const response = responseOf(responses, member.options.clusterId, voter);
      if (response === undefined) return [];
      const { report } = response;
      const hasRoom = !report?.lacksDiskRoom && (report?.spareDiskBytes ?? comingBytes) >= comingBytes;
      return isServing(report) && hasRoom
        ? [{ id, hears: hearsWithout(report, member.options.memberId) }]
        : [];
    });
    return canDoWithoutMember(withRoom, member.machine.cluster.voters().length);
  }
}
