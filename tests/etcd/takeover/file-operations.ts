/** Observes every call by which this process changes a file or a directory, so that a test can stop or fail each in turn. */
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { mock } from 'node:test';
import { NodeDisk } from '../../../src/host/node/fs/disk.ts';
import { LmdbBackend } from '../../../src/host/node/lmdb/backend.ts';

export interface FileOperation {
  readonly kind: 'create' | 'write' | 'sync' | 'rename' | 'remove';
  readonly path: string;
  /** Of a rename. */
  readonly to?: string;
}

/** Is called before the operation, and may throw in its place. Its own operations are not observed. */
export type Observer = (operation: FileOperation) => void;

type Method = (...args: unknown[]) => unknown;
type Describe = (args: unknown[]) => FileOperation | undefined;

export async function observing<T>(observer: Observer, work: () => Promise<T>): Promise<T> {
  let isInside = false;
  let isOver = false;
  const wrap = (object: object, name: string, describe: Describe): void => {
    const methods = object as Record<string, Method>;
    const original = methods[name]!;
    mock.method(methods, name, function (this: unknown, ...args: unknown[]) {
      const operation = isInside || isOver ? undefined : describe(args);
      if (operation !== undefined) {
        isInside = true;
        try {
          observer(operation);
        } finally {
          isInside = false;
        }
      }
      return original.apply(this, args);
    });
  };
  const on =
    (kind: FileOperation['kind']): Describe =>
    ([file, to]) => {
      const path = typeof file === 'number' ? fs.readlinkSync(`/proc/self/fd/${file}`) : String(file);
      return { kind, path, ...(kind === 'rename' && { to: String(to) }) };
    };
  wrap(fs, 'openSync', (args) => (args[1] === 'w' ? on('create')(args) : undefined));
  wrap(fs, 'mkdirSync', on('create'));
  wrap(fs, 'writeSync', (args) => ((args[0] as number) > 2 ? on('write')(args) : undefined));
  wrap(fs, 'fsyncSync', on('sync'));
  wrap(fs, 'renameSync', on('rename'));
  for (const name of ['rmSync', 'rmdirSync', 'unlinkSync']) wrap(fs, name, on('remove'));
  wrap(NodeDisk.prototype, 'create', on('create'));
  wrap(NodeDisk.prototype, 'rename', on('rename'));
  wrap(NodeDisk.prototype, 'syncDir', on('sync'));
  wrap(LmdbBackend, 'open', on('create'));
  syncBuiltinESMExports();
  try {
    return await work();
  } finally {
    isOver = true;
    mock.reset();
    syncBuiltinESMExports();
  }
}
