/**
 * Files of a fixed size over FUSE, to be the disks of loop devices. A loop device passes a file system's cache flushes on as fsync.
 * `linux/fuse.h` has the layouts.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, mkdirSync, openSync, readSync, writeSync, writevSync } from 'node:fs';
import { constants } from 'node:os';
import { mount } from './kernel.ts';

/** The files have the names `0`, `1` and so on. Any other name is the file {@link CONTROL}. */
export interface Files {
  readonly sizeBytes: number;
  read(file: number, offset: number, length: number): Buffer[];
  /** `bytes` is valid only during the call. Returns false if the write fails. */
  write(file: number, offset: number, bytes: Buffer): boolean;
  flush(file: number): void;
  /** While this is true, the file's writes and flushes get no reply. It is asked again after each request. */
  isStalled?(file: number): boolean;
}

export const CONTROL = -1;

const FUSE = 3;
const [ROOT, FIRST_FILE] = [1, 3];
const OPCODE = { lookup: 1, getattr: 3, open: 14, read: 15, write: 16, statfs: 17, fsync: 20, init: 26 };
/** FORGET, INTERRUPT and BATCH_FORGET. */
const WITHOUT_REPLY = [2, 36, 42];
const [BIG_WRITES, MAX_PAGES, DIRECT_IO] = [1 << 5, 1 << 22, 1];
const PAGE_BYTES = 4096;
const WRITE_BYTES_MAX = 2 ** 20;
const VALID_SECONDS = 86_400;

/** Zeros, with 32-bit words at the given offsets. */
function struct(bytes: number, ...words: [offset: number, word: number][]): Buffer {
  const buffer = Buffer.allocUnsafe(bytes).fill(0);
  for (const [offset, word] of words) buffer.writeInt32LE(word, offset);
  return buffer;
}

function attributesOf(node: number, { sizeBytes }: Files): Buffer {
  const attributes = struct(
    88,
    [0, node],
    [60, node === ROOT ? 0o40700 : 0o100600],
    [64, 1],
    [80, PAGE_BYTES],
  );
  attributes.writeBigUInt64LE(BigInt(sizeBytes), 8);
  return attributes;
}

/** Returns the parts of the reply, or an error number. */
function serve(files: Files, opcode: number, node: number, body: Buffer): Buffer[] | number {
  const file = node - FIRST_FILE;
  switch (opcode) {
    case OPCODE.init:
      return [
        struct(
          64,
          [0, 7],
          [4, 31],
          [12, BIG_WRITES | MAX_PAGES],
          [20, WRITE_BYTES_MAX],
          [28, WRITE_BYTES_MAX / PAGE_BYTES],
        ),
      ];
    case OPCODE.lookup: {
      const found = FIRST_FILE + Number.parseInt(body.toString(), 10) || FIRST_FILE + CONTROL;
      return [struct(40, [0, found], [16, VALID_SECONDS], [24, VALID_SECONDS]), attributesOf(found, files)];
    }
    case OPCODE.getattr:
      return [struct(16, [0, VALID_SECONDS]), attributesOf(node, files)];
    case OPCODE.open:
      return [struct(16, [8, DIRECT_IO])];
    case OPCODE.read:
      return files.read(file, body.readUIntLE(8, 6), body.readUInt32LE(16));
    case OPCODE.write: {
      const bytes = body.subarray(40);
      return files.write(file, body.readUIntLE(8, 6), bytes)
        ? [struct(8, [0, bytes.length])]
        : constants.errno.EIO;
    }
    case OPCODE.fsync:
      files.flush(file);
      return [];
    case OPCODE.statfs:
      return [struct(80, [40, PAGE_BYTES], [44, 255])];
    default:
      return constants.errno.ENOSYS;
  }
}

/** The whole work of a program that {@link startFuseServer} starts. It serves one request at a time. */
export function serveFiles(files: Files): never {
  const request = Buffer.alloc(WRITE_BYTES_MAX + PAGE_BYTES);
  // The descriptor cannot be read before it is mounted. The parent then closes the standard input.
  writeSync(1, 'started');
  readSync(0, request);
  const held: Buffer[] = [];
  for (;;) {
    const next = request.subarray(0, readSync(FUSE, request));
    if (isHeld(files, next)) held.push(Buffer.from(next));
    else respond(files, next);
    for (const earlier of held.splice(0)) {
      if (isHeld(files, earlier)) held.push(earlier);
      else respond(files, earlier);
    }
  }
}

function isHeld(files: Files, request: Buffer): boolean {
  const isChange = [OPCODE.write, OPCODE.fsync].includes(request.readUInt32LE(4));
  return isChange && files.isStalled?.(request.readUInt32LE(16) - FIRST_FILE) === true;
}

function respond(files: Files, request: Buffer): void {
  const opcode = request.readUInt32LE(4);
  if (WITHOUT_REPLY.includes(opcode)) return;
  const reply = serve(files, opcode, request.readUInt32LE(16), request.subarray(40));
  const [parts, error] = typeof reply === 'number' ? [[], reply] : [reply, 0];
  const bytes = parts.reduce((sum, part) => sum + part.length, 16);
  const header = struct(16, [0, bytes], [4, -error]);
  request.copy(header, 8, 8, 16);
  writevSync(FUSE, [header, ...parts]);
}

/**
 * Starts a Node.js program that calls {@link serveFiles}, and returns a function that mounts its files in a new folder. This process ends
 * if that program does.
 *
 * Start all such programs before the first mount. One that shared the mounts and were the last process to end would unmount them, and
 * wait for itself forever.
 */
export async function startFuseServer(...args: string[]): Promise<(folder: string) => Promise<void>> {
  const fuse = openSync('/dev/fuse', 'r+');
  const server = spawn('unshare', ['--mount', process.execPath, ...args], {
    stdio: ['pipe', 'pipe', 'inherit', fuse],
  });
  server.on('exit', () => process.exit(1));
  await once(server.stdout!, 'data');
  return async (folder) => {
    mkdirSync(folder);
    mount('disks', folder, 'fuse', `fd=${fuse},rootmode=40000,user_id=0,group_id=0`);
    closeSync(fuse);
    await once(server.stdin!.end(), 'finish');
  };
}
