/**
 * The entries of a log that no later leader has replaced, up to any damage. Only the end of a log says which these are and
 * which format they have, so the log is read twice instead of being held in memory.
 */
import { DiskError, type Progress } from '../../../base/platform/index.ts';
import { NODE_CRC32 } from '../../../host/node/checksum.ts';
import { NodeDisk } from '../../../host/node/fs/disk.ts';
import type { EntryFormat } from '../../../member/server/index.ts';
import type { Entry } from '../../../raft/index.ts';
import { CorruptWalError } from '../../../store/storage/index.ts';
import { type FrameVisitor, scanWal } from '../../../store/storage/wal/recovery.ts';
import { ReadOnlyDisk } from '../data-dir/read-only-disk.ts';
import { LogFormat } from './entry-format.ts';

/** A frame that replaces the earlier entries from `index` on. */
interface Rewind {
  readonly frame: number;
  readonly index: number;
}

export class FinalLog {
  readonly #walDir: string;
  readonly #format = new LogFormat();
  /** Both fields ascend, so the first one after a frame replaces the most of that frame. */
  readonly #rewinds: Rewind[] = [];
  #frameCount = 0;
  #problem: string | undefined;

  private constructor(walDir: string) {
    this.#walDir = walDir;
  }

  /** The directory must stay locked until the last visit has ended. */
  static async read(walDir: string, progress: Progress | undefined): Promise<FinalLog> {
    const log = new FinalLog(walDir);
    let lastIndex = 0;
    log.#problem = await log.#scan((records) => {
      log.#format.note(records);
      const [first] = records.entries;
      if (first !== undefined && first.index <= lastIndex) log.#rewind(first.index);
      lastIndex = records.entries.at(-1)?.index ?? lastIndex;
      log.#frameCount++;
      progress?.show('reading the log', `entry ${lastIndex}`);
    });
    progress?.clear();
    return log;
  }

  get format(): EntryFormat {
    return this.#format.present;
  }

  /** Passes on the entries frame by frame, with the share of the log that is done. Returns the damage, if any. */
  async visit(
    take: (entries: readonly Entry[], share: number) => Promise<void>,
  ): Promise<string | undefined> {
    let [frame, next] = [0, 0];
    const problem = await this.#scan(async ({ entries }) => {
      // A read error may have ended the first pass earlier than this one.
      if (frame === this.#frameCount) return;
      if (this.#rewinds[next]?.frame === frame) next++;
      const end = this.#rewinds[next]?.index ?? Infinity;
      const kept = entries.filter(({ index }) => index < end);
      await take(kept, ++frame / this.#frameCount);
    });
    return frame < this.#frameCount ? problem : this.#problem;
  }

  #rewind(index: number): void {
    while ((this.#rewinds.at(-1)?.index ?? -1) >= index) this.#rewinds.pop();
    this.#rewinds.push({ frame: this.#frameCount, index });
  }

  async #scan(visit: FrameVisitor): Promise<string | undefined> {
    try {
      await scanWal(new ReadOnlyDisk(new NodeDisk()), this.#walDir, NODE_CRC32, visit);
      return undefined;
    } catch (error) {
      if (error instanceof CorruptWalError || error instanceof DiskError) return error.message;
      throw error;
    }
  }
}
