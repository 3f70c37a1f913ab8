/** Takes syncs out of `node:fs` for the controls. It must be loaded before the product, which keeps references to these functions. */
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import type { Control } from './controls.ts';

let removed: Control | undefined;

export function removeSyncs(control: Control | undefined): void {
  removed = control;
}

const isSkipped = (fd: number): boolean =>
  removed !== undefined && removed === (fs.fstatSync(fd).isDirectory() ? 'folder-sync' : 'file-sync');

const { open, fsync, fsyncSync } = fs;
Object.assign(fs, {
  open(path: string, flags: unknown, ...rest: unknown[]): void {
    const kept = removed === 'log-sync' && typeof flags === 'number' ? flags & ~fs.constants.O_DSYNC : flags;
    Reflect.apply(open, fs, [path, kept, ...rest]);
  },
  fsync: (fd: number, done: fs.NoParamCallback) =>
    isSkipped(fd) ? process.nextTick(done, null) : fsync(fd, done),
  fsyncSync: (fd: number) => (isSkipped(fd) ? undefined : fsyncSync(fd)),
});
syncBuiltinESMExports();

// The class of file handles is not exported.
const handle = await fs.promises.open(import.meta.filename);
const { sync } = handle;
Object.getPrototypeOf(handle).sync = function (this: fs.promises.FileHandle): Promise<void> {
  return isSkipped(this.fd) ? Promise.resolve() : sync.call(this);
};
await handle.close();
