/** Temporary files for responses, on a volume that is sometimes full. */
import type { Clock, TemporaryFile, TemporaryFiles } from '../../../base/platform/index.ts';
import { ByteWriter, type Prng } from '../../../base/stdx/index.ts';
import type { FaultCounts } from '../fault-counts.ts';

const VOLUME_BYTES = 2 ** 32;
const WRITE_FAILURE_CHANCE = 0.01;
const FLUSH_MS_MAX = 20;

export function memoryFiles(
  clock: Clock,
  prng: Prng,
  counts: FaultCounts,
  isFaulty: () => boolean,
): TemporaryFiles {
  const open = (): TemporaryFile => {
    const content = new ByteWriter();
    counts.responseFiles++;
    return {
      write(bytes) {
        if (isFaulty() && prng.chance(WRITE_FAILURE_CHANCE)) return false;
        content.raw(bytes);
        return true;
      },
      read(target, position) {
        target.set(content.buf.subarray(position, position + target.length));
        return true;
      },
      flush: (done) => void clock.setTimer(prng.float() * FLUSH_MS_MAX, () => done(true)),
      // A later read returns wrong bytes, which the checks notice.
      close: () => void content.buf.fill(0),
    };
  };
  return { open, freeBytes: () => VOLUME_BYTES };
}
