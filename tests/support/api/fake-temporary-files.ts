/** Temporary files in memory, on a volume whose space, speed and health a test controls. */
import assert from 'node:assert/strict';
import { Traffic } from '../../../src/api/fairness/traffic.js';
import type { TemporaryFile, TemporaryFiles } from '../../../src/platform/index.js';
import { ByteWriter, type PieceFile } from '../../../src/stdx/index.js';
import { ManualClock } from '../manual-clock.js';

export class FakeTemporaryFiles implements TemporaryFiles {
  volumeBytes = 1e12;
  writesFail = false;
  openCount = 0;
  openedCount = 0;
  usedBytes = 0;
  readonly #flushes: ((isOk: boolean) => void)[] = [];

  open(): TemporaryFile {
    const content = new ByteWriter();
    let isOpen = true;
    this.openCount++;
    this.openedCount++;
    return {
      write: (bytes, position) => {
        assert.ok(isOpen && position === content.len);
        if (this.writesFail) return false;
        content.raw(bytes);
        this.usedBytes += bytes.length;
        return true;
      },
      read: (target, position) => {
        assert.ok(isOpen && position + target.length <= content.len);
        target.set(content.buf.subarray(position, position + target.length));
        return true;
      },
      flush: (done) => void this.#flushes.push(done),
      close: () => {
        assert.ok(isOpen);
        isOpen = false;
        this.openCount--;
        this.usedBytes -= content.len;
      },
    };
  }

  freeBytes(): number {
    return this.volumeBytes - this.usedBytes;
  }

  endFlushes(isOk = true): void {
    while (this.#flushes.length > 0) this.#flushes.shift()!(isOk);
  }
}

/** The file of a response, on a volume of its own. */
export function fakePieceFile(): { file: PieceFile; disk: FakeTemporaryFiles } {
  const disk = new FakeTemporaryFiles();
  const limits = { responseBytesMax: 1e6, files: { disk, bytesMax: 1e9 } };
  return { disk, file: new Traffic({ clock: new ManualClock(), hasLeader: true }, limits).fileForWrite()! };
}
