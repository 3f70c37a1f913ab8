/**
 * A program that serves the disks over FUSE, as the files `0`, `1` and so on. Commands are written to the file `control`, and their
 * results are read from it.
 */
import { DISK_BYTES, type DiskCommand, Disks } from './disks.ts';
import { CONTROL, serveFiles } from './fuse.ts';

const disks = new Disks();
let result = Buffer.alloc(0);

serveFiles({
  sizeBytes: DISK_BYTES,
  read: (file, offset, length) =>
    file === CONTROL ? [result.subarray(offset, offset + length)] : disks.read(file, offset, length),
  write(file, offset, bytes) {
    if (file !== CONTROL) return disks.write(file, offset, Buffer.from(bytes));
    const [command, argument] = JSON.parse(bytes.toString()) as [DiskCommand, never];
    result = Buffer.from(JSON.stringify(disks[command](argument) ?? null));
    return true;
  },
  flush: (file) => disks.flush(file),
  isStalled: (file) => disks.isStalled(file),
});
