/** Mounts and loop devices through system calls, because starting `mount` and `umount` for each cut is slow. */
import { closeSync, openSync } from 'node:fs';
import { constants } from 'node:os';
import { getSystemErrorName } from 'node:util';
import koffi from 'koffi';

// From linux/loop.h and linux/fs.h.
const [LOOP_CTL_GET_FREE, LOOP_CONFIGURE, BLKFLSBUF] = [0x4c82, 0x4c0a, 0x1261];
const LOOP_CONFIG = { bytes: 304, flagsOffset: 60 };
const LO_FLAGS_AUTOCLEAR = 4;

const libc = koffi.load(null);
const mountCall = libc.func('int mount(str, str, str, unsigned long, str)');
const umountCall = libc.func('int umount(str)');
const ioctl = libc.func('int ioctl(int, unsigned long, void *)');

/** Throws if a system call has failed. */
export function check(result: number, what: string): number {
  if (result < 0) throw new Error(`${what}: ${getSystemErrorName(-koffi.errno())}`);
  return result;
}

export function mount(source: string, target: string, type: string, options = ''): void {
  check(mountCall(source, target, type, 0, options), `mount ${type}`);
}

export function unmount(target: string): void {
  check(umountCall(target), `unmount ${target}`);
}

export interface LoopDevice {
  readonly path: string;
  dropCache(): void;
}

/** Attaches a free loop device. The kernel detaches it when this process and its mounts are gone. */
export function attachLoop(file: string): LoopDevice {
  const [control, backing] = [openSync('/dev/loop-control', 'r+'), openSync(file, 'r+')];
  const config = Buffer.alloc(LOOP_CONFIG.bytes);
  config.writeUInt32LE(backing, 0);
  config.writeUInt32LE(LO_FLAGS_AUTOCLEAR, LOOP_CONFIG.flagsOffset);
  for (;;) {
    const path = `/dev/loop${check(ioctl(control, LOOP_CTL_GET_FREE, null), 'find a loop device')}`;
    const device = openSync(path, 'r+');
    const result = ioctl(device, LOOP_CONFIGURE, config);
    // Another program may have taken the device meanwhile.
    if (result < 0 && koffi.errno() === constants.errno.EBUSY) {
      closeSync(device);
      continue;
    }
    check(result, `attach ${path}`);
    closeSync(control);
    closeSync(backing);
    return { path, dropCache: () => void check(ioctl(device, BLKFLSBUF, null), `drop the cache of ${path}`) };
  }
}
