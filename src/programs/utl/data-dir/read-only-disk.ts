/** A read-only disk, for reading with code that otherwise makes what it has read durable. */
import {
  type Disk,
  DiskError,
  type DiskFile,
  type DiskFileMode,
  type DiskOperation,
} from '../../../base/platform/index.ts';

export class ReadOnlyDisk implements Disk {
  readonly #disk: Disk;
  readonly #suffix: string;

  /** With a `suffix`, only the files whose names end with it are shown, and without it. */
  constructor(disk: Disk, suffix = '') {
    this.#disk = disk;
    this.#suffix = suffix;
  }

  async open(path: string, _mode: DiskFileMode): Promise<DiskFile> {
    const file = await this.#disk.open(path + this.#suffix, 'read');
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

  async list(dir: string): Promise<string[]> {
    const names = (await this.#disk.list(dir)).filter((name) => name.endsWith(this.#suffix));
    return names.map((name) => name.slice(0, name.length - this.#suffix.length));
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
