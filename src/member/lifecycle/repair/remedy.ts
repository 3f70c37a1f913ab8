import type { DamageError } from '../../../base/stdx/index.ts';
import { salvageText } from '../ways-out.ts';
import type { DamageReport } from './damage-report.ts';

/** An intact log beside an empty database is more often a missing mount than a loss, and a restore would lose writes. */
const CHECK_MOUNT =
  'first check the disk of member/snap, because the database there is empty. If that disk is not mounted, mount it. If it was not mounted at an earlier start, the database may be hidden below the mount point: unmount the disk, and copy member/snap/db to it';

/** The member cannot repair itself. */
export class RepairImpossibleError extends Error {
  override readonly name = 'RepairImpossibleError';
  /** False if the member is known to be alone, so that no new member can take its place. */
  readonly mayHavePeers: boolean;
  readonly #hasMetPeers: boolean;
  readonly hasLostLog: boolean;
  readonly #assessment: DamageReport;

  /** `reason` says why the peers cannot help. It is undefined if there are none. */
  constructor(damage: DamageError, assessment: DamageReport, reason?: string) {
    super(reason === undefined ? damage.message : `${damage.message}; ${reason}`);
    this.mayHavePeers = assessment.peerUrls?.length !== 0;
    this.#hasMetPeers = reason !== undefined;
    this.hasLostLog = assessment.log === undefined;
    this.#assessment = assessment;
  }

  /** Says what the operator can do. `folderFlags` are the flags that name the member's directories. */
  remedy(folderFlags: string): string {
    const { isDatabaseEmpty, log } = this.#assessment;
    const lastResort = this.#lastResort(folderFlags);
    return isDatabaseEmpty && log !== undefined
      ? `${CHECK_MOUNT}. Only if the database is lost, ${lastResort}`
      : lastResort;
  }

  #lastResort(folderFlags: string): string {
    const { identity, isDatabaseUsable } = this.#assessment;
    const member = identity === undefined ? 'this member' : `member ${identity.memberId.toString(16)}`;
    const replace = `remove ${member} from the cluster, and add it again with an empty data directory ("quoinutl copies set-aside ${folderFlags}" empties the directory and preserves its data)`;
    if (this.#hasMetPeers) return replace;
    const restore = 'restore the newest snapshot or backup';
    const alone =
      this.hasLostLog && isDatabaseUsable
        ? `${restore}, or discard the log from the damaged entry onwards, which may lose acknowledged writes (if there is no log at all, confirm that with --no-log): quoinutl truncate-log ${folderFlags}`
        : `${restore}, or ${salvageText(folderFlags)}`;
    return this.mayHavePeers ? `in a cluster, ${replace}; for a single member, ${alone}` : alone;
  }
}
