/** Prepares a recovered log for appending. */
import type { Disk } from '../../../base/platform/index.ts';
import { writeAll } from '../write-all.ts';
import type { Recovery } from './recovery.ts';
import { fillSlice } from './segment-file.ts';
import { PATTERN_BYTES, UnwrittenPattern } from './unwritten.ts';

/**
 * The last frame may be that of a failed write, and exist only in the page cache. No earlier one can, because a failed
 * write ends the log. The bytes are the same, so a crash meanwhile leaves each sector as it was or as it should be.
 */
export async function rewriteLastFrame(disk: Disk, { used, lastFrame }: Recovery): Promise<void> {
  if (disk.cachesFailedWrites !== true) return;
  const { path, endOffset } = used[used.length - 1]!;
  const file = await disk.open(path, 'durable');
  await writeAll(file, lastFrame, endOffset - lastFrame.length).finally(() => file.close());
}

/**
 * Restores the pattern wherever the next frames will go. Otherwise the remains of an interrupted write, or what an older
 * release left, would make the next interrupted write look like damage.
 */
export async function markUnwritten(disk: Disk, dir: string, recovery: Recovery): Promise<Recovery> {
  const { used, spares, unmarked, replay } = recovery;
  const active = used[used.length - 1]!;
  const isMarked = spares.every(({ number }) => !unmarked.has(number));
  for (const { path } of isMarked ? [] : spares.toReversed()) {
    await disk.remove(path);
    await disk.syncDir(dir);
  }
  const lastWord = active.bytes - (active.bytes % PATTERN_BYTES) - PATTERN_BYTES;
  if (unmarked.has(active.number) && active.endOffset <= lastWord) {
    const slice = new UnwrittenPattern(replay.salt, active.number).slice(active.bytes);
    const file = await disk.open(active.path, 'buffered');
    try {
      for (let at = active.endOffset; at < lastWord;) at = await fillSlice(file, at, lastWord, slice);
      // The last word vouches for the others.
      await file.sync();
      await fillSlice(file, lastWord, lastWord + PATTERN_BYTES, slice);
      await file.sync();
    } catch (error) {
      // The next start must not find the whole pattern in the cache, and take the work for done.
      if (disk.cachesFailedWrites === true)
        await writeAll(file, new Uint8Array(PATTERN_BYTES), lastWord).catch(() => {});
      throw error;
    } finally {
      await file.close();
    }
  }
  return { ...recovery, spares: isMarked ? spares : [] };
}
