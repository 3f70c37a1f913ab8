/** A read-only disk, for reading with code that otherwise makes what it has read durable. */
import {
  type Disk,
  DiskError,
  type DiskFile,
  type DiskFileMode,
  type DiskOperation,
} from '../../platform/index.js';

export class ReadOnlyDisk implements Disk {
  readonly #disk: Disk;

  constructor(disk: Disk) {
    this.#disk = disk;
  }

  async open(path: string, _mode: DiskFileMode): Promise<DiskFile> {
    const file = await this.#disk.open(path, 'read');
    return {
      path,
      read: (into, offset) => file.read(into, offset),
      size: () => file.size(),
      close: () => file.close(),
      sync: () => Promise.resolve(),
      truncate: () => refuse('truncate', path),
      write: (_bytes, _offset, done) => queueMicrotask(() => done(readOnly('write', path))),
    };
  }

  list(dir: string): Promise<string[]> {
    return this.#disk.list(dir);
  }

  syncDir(): Promise<void> {
    return Promise.resolve();
  }

  create(path: string): Promise<DiskFile> {
    return refuse('open', path);
  }

  makeDir(dir: string): Promise<void> {
    return refuse('make-dir', dir);
  }

  rename(from: string): Promise<void> {
    return refuse('rename', from);
  }

  remove(path: string): Promise<void> {
    return refuse('remove', path);
  }
}

function readOnly(operation: DiskOperation, path: string): DiskError {
  return new DiskError('EROFS', operation, path, 'the data directory is opened read-only');
}

function refuse(operation: DiskOperation, path: string): Promise<never> {
  return Promise.reject(readOnly(operation, path));
}
