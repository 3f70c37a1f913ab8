/**
 * A program that serves the disks over FUSE, on descriptor 3, as the files `0`, `1` and so on. A loop device passes a file system's cache
 * flushes on as fsync. Commands are written to the file `control`, and their results are read from it. `linux/fuse.h` has the layouts.
 */
import { readSync, writeSync, writevSync } from 'node:fs';
import { constants } from 'node:os';
import { BLOCK_BYTES, DISK_BYTES, type DiskCommand, Disks } from './disks.js';

const FUSE = 3;
const [ROOT, CONTROL, FIRST_DISK] = [1, 2, 3];
const OPCODE = { lookup: 1, getattr: 3, open: 14, read: 15, write: 16, statfs: 17, fsync: 20, init: 26 };
/** FORGET, INTERRUPT and BATCH_FORGET. */
const WITHOUT_REPLY = [2, 36, 42];
const [BIG_WRITES, MAX_PAGES, DIRECT_IO] = [1 << 5, 1 << 22, 1];
const WRITE_BYTES_MAX = 2 ** 20;
const VALID_SECONDS = 86_400;

const disks = new Disks();
let result = Buffer.alloc(0);

/** Zeros, with 32-bit words at the given offsets. */
function struct(bytes: number, ...words: [offset: number, word: number][]): Buffer {
  const buffer = Buffer.allocUnsafe(bytes).fill(0);
  for (const [offset, word] of words) buffer.writeInt32LE(word, offset);
  return buffer;
}

const attributesOf = (node: number): Buffer =>
  struct(
    88,
    [0, node],
    [8, DISK_BYTES],
    [60, node === ROOT ? 0o40700 : 0o100600],
    [64, 1],
    [80, BLOCK_BYTES],
  );

/** Returns the parts of the reply, or an error number. */
function serve(opcode: number, node: number, body: Buffer): Buffer[] | number {
  const disk = node - FIRST_DISK;
  switch (opcode) {
    case OPCODE.init:
      return [
        struct(
          64,
          [0, 7],
          [4, 31],
          [12, BIG_WRITES | MAX_PAGES],
          [20, WRITE_BYTES_MAX],
          [28, WRITE_BYTES_MAX / BLOCK_BYTES],
        ),
      ];
    case OPCODE.lookup: {
      const found = FIRST_DISK + Number.parseInt(body.toString(), 10) || CONTROL;
      return [struct(40, [0, found], [16, VALID_SECONDS], [24, VALID_SECONDS]), attributesOf(found)];
    }
    case OPCODE.getattr:
      return [struct(16, [0, VALID_SECONDS]), attributesOf(node)];
    case OPCODE.open:
      return [struct(16, [8, DIRECT_IO])];
    case OPCODE.read: {
      const [offset, length] = [body.readUInt32LE(8), body.readUInt32LE(16)];
      return node === CONTROL ? [result.subarray(offset, offset + length)] : disks.read(disk, offset, length);
    }
    case OPCODE.write: {
      const bytes = Buffer.from(body.subarray(40));
      if (node === CONTROL) {
        const [command, argument] = JSON.parse(bytes.toString()) as [DiskCommand, never];
        result = Buffer.from(JSON.stringify(disks[command](argument) ?? null));
      } else if (!disks.write(disk, body.readUInt32LE(8), bytes)) return constants.errno.EIO;
      return [struct(8, [0, bytes.length])];
    }
    case OPCODE.fsync:
      disks.flush(disk);
      return [];
    case OPCODE.statfs:
      return [struct(80, [40, BLOCK_BYTES], [44, 255])];
    default:
      return constants.errno.ENOSYS;
  }
}

const request = Buffer.alloc(WRITE_BYTES_MAX + BLOCK_BYTES);
// The descriptor cannot be read before it is mounted. The parent then closes the standard input.
writeSync(1, 'started');
readSync(0, request);
for (;;) {
  const length = readSync(FUSE, request);
  const opcode = request.readUInt32LE(4);
  if (WITHOUT_REPLY.includes(opcode)) continue;
  const reply = serve(opcode, request.readUInt32LE(16), request.subarray(40, length));
  const [parts, error] = typeof reply === 'number' ? [[], reply] : [reply, 0];
  const bytes = parts.reduce((sum, part) => sum + part.length, 16);
  const header = struct(16, [0, bytes], [4, -error]);
  request.copy(header, 8, 8, 16);
  writevSync(FUSE, [header, ...parts]);
}
