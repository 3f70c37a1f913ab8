/**
 * Keeps a database that has outgrown its quota from filling its disk. The quota counts records, so the file can be larger, and an
 * operator who has chosen a quota below the disk's size expects NOSPACE and not a member that exits. A disk that something else has
 * filled stops only its own member, if the others can do without it.
 */
import { diskReserveFor } from '../../../base/platform/index.js';
import type { Backend, BackendSize } from '../../../store/mvcc/index.js';
import type { Member } from '../../server/index.js';
import type { DatabaseVolume } from '../ports.js';
import { quorumOf } from '../start/never-ran.js';
import { type PeerPoller, type PeerResponses, responseOf } from '../start/peer-poller.js';
import { DISK_ROOM_RESERVES, NEEDLESS_GROWTH_RESERVES, PAGES_PER_RECORD_MAX } from './limits.js';

const NO_RESPONSES: PeerResponses = new Map();

export interface DiskWatchParts {
  readonly member: Member;
  readonly backend: Pick<Backend, 'size' | 'snapshotCount'>;
  readonly volume: DatabaseVolume;
  readonly poller: PeerPoller;
  /** Lets work run until the member is closed. */
  follow(work: Promise<void>): void;
}

export class DiskWatch {
  readonly #parts: DiskWatchParts;
  readonly #quotaBytes: number;
  readonly #reserveBytes: number;
  /** These are read at most once for each commit, unless the disk is short. */
  #size: BackendSize | undefined;
  #freeBytes: number | undefined;
  #last: { size: BackendSize; hasViews: boolean } | undefined;
  /** How much the file has grown although it had free pages. These may be too scattered for large values, or a view may hold them. */
  #needlessBytes = 0;
  /** What other files took at the start. It is minus infinity if the disk was nearly full then, so that the database is not to blame. */
  readonly #otherBytes: number;
  #admittedBytes = 0;
  #responses = NO_RESPONSES;
  #mayAsk = true;
  #isAsking = false;

  constructor(parts: DiskWatchParts) {
    const { bytes } = parts.member.storageChecks.quota;
    this.#parts = parts;
    this.#quotaBytes = bytes < 0 ? Number.POSITIVE_INFINITY : bytes;
    this.#reserveBytes = diskReserveFor(this.#quotaBytes);
    const isTight = parts.volume.freeBytes() < this.#reserveBytes * DISK_ROOM_RESERVES;
    this.#otherBytes = isTight ? Number.NEGATIVE_INFINITY : parts.volume.otherBytes();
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
    return Math.max(0, this.#reserveBytes * DISK_ROOM_RESERVES - this.#roomBytes());
  }

  get isBeyondQuota(): boolean {
    return this.#measure().allocatedBytes > this.#quotaBytes;
  }

  /** True if the member must raise NOSPACE instead of taking a request of this cost. */
  isShortFor(costBytes: number): boolean {
    const { member, volume } = this.#parts;
    const unwrittenBytes = Math.max(this.#admittedBytes, member.maintenance.backlogBytes) + costBytes;
    const comingBytes = unwrittenBytes * PAGES_PER_RECORD_MAX;
    const { allocatedBytes, inUseBytes } = this.#measure();
    if (Math.max(allocatedBytes, inUseBytes + unwrittenBytes) <= this.#quotaBytes) return false;
    if (this.#roomBytes() - comingBytes >= this.#reserveBytes * DISK_ROOM_RESERVES) {
      this.#responses = NO_RESPONSES;
      return false;
    }
    // A defragmentation releases the disk space that it takes, at the latest when it fails because the disk is full.
    if (member.isLearner || member.counters.defragmentsUnderWay > 0) return false;
    this.#ask();
    this.#forget();
    if (this.#roomBytes() - comingBytes >= this.#reserveBytes) return false;
    return !this.#hasMajorityRoom() || volume.otherBytes() - this.#otherBytes < this.#reserveBytes / 2;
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
    const { member, poller, follow } = this.#parts;
    if (this.#isAsking || !this.#mayAsk) return;
    [this.#isAsking, this.#mayAsk] = [true, false];
    const note = (responses: PeerResponses): void => {
      this.#responses = responses;
      this.#isAsking = false;
    };
    const connected = member.machine.cluster
      .voters()
      .filter(({ id }) => member.connectedSince(id) !== undefined);
    follow(poller.ask(connected.flatMap(({ peerUrls }) => peerUrls)).then(note));
  }

  /**
   * A peer counts as having enough free disk space unless it says otherwise. It may be restarting, or be etcd or
   * release 0.7, which do not say.
   */
  #hasMajorityRoom(): boolean {
    const { machine, options } = this.#parts.member;
    const voters = machine.cluster.voters();
    const withRoom = voters.filter(
      (voter) =>
        voter.id !== options.memberId &&
        responseOf(this.#responses, options.clusterId, voter)?.report?.lacksDiskRoom !== true,
    );
    return withRoom.length >= quorumOf(voters.length);
  }
}
