/** Temporary files in one of the member's directories, since the system's temporary directory may be held in memory. */
import { close, constants, fdatasync, readSync, statSync, unlinkSync, writeSync } from 'node:fs';
import { dirname } from 'node:path';
import type { LogSink, TemporaryFile, TemporaryFiles } from '../../../base/platform/index.ts';
import { threadPool } from '../thread-pool.ts';
import { diskSpaceOf } from './disk-space.ts';
import { openUntimed } from './open-untimed.ts';

const { O_RDWR, O_CREAT, O_TRUNC } = constants;

class NodeTemporaryFile implements TemporaryFile {
  readonly #fd: number;
  readonly #report: (error: unknown) => void;
  #isFlushing = false;
  #isClosed = false;

  constructor(fd: number, report: (error: unknown) => void) {
    this.#fd = fd;
    this.#report = report;
  }

  write(bytes: Uint8Array, position: number): boolean {
    return this.#transfer(bytes, (at) => writeSync(this.#fd, bytes, at, bytes.length - at, position + at));
  }

  read(target: Uint8Array, position: number): boolean {
    return this.#transfer(target, (at) => readSync(this.#fd, target, at, target.length - at, position + at));
  }

  flush(done: (isOk: boolean) => void): void {
    this.#isFlushing = true;
    fdatasync(this.#fd, (error) => {
      this.#isFlushing = false;
      if (error !== null) this.#report(error);
      if (this.#isClosed) this.close();
      done(error === null);
    });
  }

  close(): void {
    this.#isClosed = true;
    if (this.#isFlushing) return;
    // Freeing a file needs the disk, so another thread does it. Many files may end during one stall.
    void threadPool.run('close', () => new Promise((resolve) => close(this.#fd, resolve)));
  }

  #transfer(bytes: Uint8Array, transfer: (at: number) => number): boolean {
    try {
      for (let at = 0; at < bytes.length;) {
        const count = transfer(at);
        if (count === 0) throw new Error('unexpected end of file');
        at += count;
      }
      return true;
    } catch (error) {
      this.#report(error);
      return false;
    }
  }
}

const deviceOf = (dir: string): number | undefined => statSync(dir, { throwIfNoEntry: false })?.dev;

export class NodeTemporaryFiles implements TemporaryFiles {
  readonly isApartFromLog: boolean;
  readonly #path: string;
  readonly #log: LogSink;
  #lastError = '';

  /** Each file has the name `path` for a moment. */
  constructor(path: string, log: LogSink, walDir = dirname(path)) {
    this.isApartFromLog = deviceOf(walDir) !== deviceOf(dirname(path));
    this.#path = path;
    this.#log = log;
  }

  open(): TemporaryFile | undefined {
    let file: TemporaryFile | undefined;
    try {
      file = new NodeTemporaryFile(openUntimed(this.#path, O_RDWR | O_CREAT | O_TRUNC, 0o600), this.#report);
      unlinkSync(this.#path);
      return file;
    } catch (error) {
      file?.close();
      this.#report(error);
      return undefined;
    }
  }

  freeBytes(): number {
    try {
      const { freeBytes, isInMemory } = diskSpaceOf(dirname(this.#path));
      return isInMemory ? 0 : freeBytes;
    } catch (error) {
      this.#report(error);
      return 0;
    }
  }

  /** Clients can provoke the same error at any rate, so it is logged once. */
  readonly #report = (error: unknown): void => {
    const text = error instanceof Error ? error.message : String(error);
    if (text !== this.#lastError)
      this.#log.log('warn', 'failed to use a temporary file for a large response', { error: text });
    this.#lastError = text;
  };
}
