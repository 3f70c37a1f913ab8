/** Files without a name, which disappear when they are closed or the process ends. No method throws. */

export interface TemporaryFile {
  /** Writes into the system's cache. Returns false if that failed. */
  write(bytes: Uint8Array, position: number): boolean;
  /** Fills `target`. Returns false if that failed. */
  read(target: Uint8Array, position: number): boolean;
  /** Writes the cached bytes to the disk, so that the system can reuse their memory. Calls do not overlap. */
  flush(done: (isOk: boolean) => void): void;
  /** May be called during a flush. */
  close(): void;
}

export interface TemporaryFiles {
  /** True if the write-ahead log is on another file system, so that a stall of it does not affect these files. */
  readonly isApartFromLog?: boolean;
  /** Returns undefined if that failed. */
  open(): TemporaryFile | undefined;
  /** The free space of the volume, or 0 if it is unknown or is memory. */
  freeBytes(): number;
}
