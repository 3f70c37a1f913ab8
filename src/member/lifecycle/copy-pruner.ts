/**
 * Deletes preserved data directories when their disk space is needed, but only those whose writes the cluster is known
 * to hold.
 */
import { bytesText } from '../../base/platform/index.ts';
import { assert } from '../../base/stdx/index.ts';
import { type AutomaticActions, compareWithOutline, type LogOutline, type Member } from '../server/index.ts';
import type { Copy, CopyStore } from './copies.ts';
import {
  LOG_ROOM_BYTES,
  ROOM_CHECK_MS,
  ROOM_CHECKS_PER_LIST,
  SNAPSHOT_ROOM_FACTOR,
  SNAPSHOT_ROOM_FACTOR_MIN,
} from './limits.ts';
import type { CancellableWait } from './start/cancellable-wait.ts';
import type { OwnReport } from './start/member-report.ts';

/** What a running member says of the data that it holds. etcd says none of it. */
export interface Holdings {
  readonly history?: string | undefined;
  readonly outline?: LogOutline | undefined;
  readonly databaseBytes?: number | undefined;
}

export function isSuperseded({ isKept, history, index, term }: Copy, holder: Holdings): boolean {
  if (isKept === true || history === undefined || history !== holder.history) return false;
  if (index === undefined || term === undefined || holder.outline === undefined) return false;
  return compareWithOutline(holder.outline, { index, term }) === 'holds';
}

export interface CopyPrunerParts {
  readonly copies: CopyStore;
  readonly actions: AutomaticActions;
  readonly report: OwnReport;
  readonly folderFlags: string;
}

export class CopyPruner {
  readonly #parts: CopyPrunerParts;

  constructor(parts: CopyPrunerParts) {
    this.#parts = parts;
  }

  /** Lists the preserved directories, and updates the member's report. */
  async list(): Promise<readonly Copy[]> {
    const copies = await this.#parts.copies.list();
    this.#parts.report.copies = {
      count: copies.length,
      bytes: copies.reduce((sum, { bytes }) => sum + bytes, 0),
    };
    return copies;
  }

  /** Frees disk space for a snapshot from `holder`. Resolves with the reason if it does not fit. */
  async prepareFor(holder: Holdings): Promise<string | undefined> {
    const { databaseBytes = 0 } = holder;
    await this.#free(SNAPSHOT_ROOM_FACTOR * databaseBytes + LOG_ROOM_BYTES, holder);
    if ((await this.#parts.copies.freeBytes()) >= SNAPSHOT_ROOM_FACTOR_MIN * databaseBytes) return undefined;
    const { report, folderFlags } = this.#parts;
    const kept =
      report.copies.count === 0
        ? ''
        : `, or delete one of the preserved data directories that "quoinutl copies list ${folderFlags}" shows`;
    return `the volume has too little free space for the cluster's data, which needs about ${bytesText(SNAPSHOT_ROOM_FACTOR * databaseBytes)} while it is being received: enlarge the volume${kept}`;
  }

  /** Runs while the member serves, for as long as there are preserved directories. */
  async keepFree(member: Member, holdings: () => Holdings, waits: CancellableWait): Promise<void> {
    for (let round = 1; this.#parts.report.copies.count > 0; round++) {
      await waits.within(ROOM_CHECK_MS);
      // Listing the directories would block the member.
      if (member.stalls.isStalled) continue;
      const neededBytes = (holdings().databaseBytes ?? 0) + LOG_ROOM_BYTES;
      if (round % ROOM_CHECKS_PER_LIST === 0) await this.list();
      if ((await this.#parts.copies.freeBytes()) >= neededBytes) continue;
      const isCurrent = await waits.succeeds(member.options.electionMs, (done) => member.storedBarrier(done));
      if (isCurrent) await this.#free(neededBytes, holdings());
    }
  }

  async #free(neededBytes: number, holder: Holdings): Promise<void> {
    const { copies, actions } = this.#parts;
    for (const copy of (await this.list()).filter((each) => isSuperseded(each, holder))) {
      if ((await this.#parts.copies.freeBytes()) >= neededBytes) break;
      assert(copy.history === holder.history && copy.isKept !== true, 'only a superseded copy is deleted');
      await copies.remove(copy.name);
      const proof = `the cluster (incarnation ${copy.history}) has all of its entries up to index ${copy.index}`;
      actions.record(
        'delete-copy',
        `deleted the preserved data directory ${copy.name}, because its disk space is needed and ${proof}`,
      );
      await this.list();
    }
  }
}
