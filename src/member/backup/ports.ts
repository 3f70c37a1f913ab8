/** What backups need from the system. `node/backup` implements these ports. */
import type { BoltSource } from '../../store/bolt/index.ts';
import type { Backend } from '../../store/mvcc/index.ts';

export interface StoredObject {
  readonly name: string;
  readonly bytes: number;
}

/** A directory or a bucket. Names are relative to the archive and use `/`. Failures are BackupErrors. */
export interface ObjectStore {
  /** The location, for messages. */
  readonly url: string;
  /** How far the local clock was ahead of the bucket's at the last response, if that is known. */
  readonly clockOffsetMs?: number | undefined;
  /** True once the bucket has shown that it keeps deleted and replaced objects. */
  readonly isVersioned?: boolean;
  /** Stores the object durably. It appears whole or not at all. */
  put(name: string, bytes: Uint8Array): Promise<void>;
  /** True if every write of these bytes, which were put, is known to have finished. Without this method they stay in use. */
  isDoneWith?(bytes: Uint8Array): boolean;
  /** Resolves with undefined if there is no such object. Rejects with a ColdObjectError if it is in cold storage. */
  get(name: string): Promise<Uint8Array | undefined>;
  /** Rejects with a ColdObjectError if it finds a cold object in a listing. It tries a few, which depend on `turn`, and downloads none. */
  checkWarm?(folder: string, after: string, turn: number): Promise<void>;
  /** When the object was stored, by the bucket's clock, even if it is cold. It is undefined if the object is missing. */
  storedAt?(name: string): Promise<number | undefined>;
  /**
   * Yields the names below `folder`, which ends with `/`, in ascending order. It begins after the name `after`. A bucket
   * is asked for `pageSize` names at a time.
   */
  list(folder: string, after?: string, pageSize?: number): AsyncIterable<string>;
  /** Like {@link list}, with the stored size of each object. */
  sizes(folder: string, after?: string): AsyncIterable<StoredObject>;
  /** Succeeds if the object does not exist. */
  delete(name: string): Promise<void>;
  /** Ends the requests in progress. Later ones fail. */
  close(): void;
}

/** Hides the two links of the segment that ends at `index`. All texts are hexadecimal digits. */
export interface LinkCipher {
  /** The same input gives the same result. */
  encrypt(index: number, links: string): string;
  /** Returns undefined if no key fits. */
  decrypt(index: number, digits: string): string | undefined;
}

/** Compresses, checksums and encrypts objects. */
export interface Envelope {
  /** Present if objects are encrypted. */
  readonly linkCipher?: LinkCipher | undefined;
  /** The result shares no memory with `content`. `allocate` returns the buffer for it, which may be larger and need not be empty. */
  seal(name: string, content: Uint8Array, allocate?: (bytes: number) => Uint8Array): Promise<Uint8Array>;
  /** Rejects with a ArchiveDamageError, or with a BackupError if the key is wrong. */
  open(name: string, stored: Uint8Array): Promise<Uint8Array>;
}

export interface Sha256 {
  update(bytes: Uint8Array): void;
  digest(): Uint8Array;
}

export interface ScratchFile {
  append(bytes: Uint8Array): Promise<void>;
  /** Reads what has been appended. */
  read(): BoltSource;
  remove(): Promise<void>;
}

export interface ScratchBackend {
  /** Its name in the workspace. */
  readonly name: string;
  readonly backend: Backend;
  /** Closes the backend and removes its files. */
  remove(): Promise<void>;
}

/** The disk space and the functions that a replay needs. */
export interface Workspace {
  newFile(): Promise<ScratchFile>;
  newBackend(): Promise<ScratchBackend>;
  /** Lets the event loop run. */
  pause(): Promise<void>;
  /** Returns the memory of a state that is no longer used, before the next is loaded. */
  collectGarbage?(): void;
  /** A secret seed for the key index. */
  readonly hashSeed: number;
  /** For log entries of etcd 3.4, which contain plain passwords. */
  readonly hashPassword: (password: string) => Uint8Array;
}
