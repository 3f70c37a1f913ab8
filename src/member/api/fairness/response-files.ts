/**
 * Temporary files for the responses that do not fit into memory. A response is written completely before it is sent,
 * because a gRPC message states its length first, and because the store must never wait for a client. The files have a
 * common limit, leave enough free space for the log on the volume, and are closed if their clients stop reading.
 */
import type { Clock, Refusals, TemporaryFile, TemporaryFiles, Timer } from '../../../base/platform/index.ts';
import { assert, noteActivity, type PieceFile } from '../../../base/stdx/index.ts';
import type { ServerCall } from '../../../rpc/transport/index.ts';
import { FairQueue, type Waiting } from './fair-queue.ts';
import {
  FILE_FLUSH_BYTES,
  FILE_IDLE_MS_MAX,
  FILE_POLL_MS,
  FILE_STALLED_MS,
  FILE_UNFLUSHED_BYTES_MAX,
  FILES_MAX,
  VOLUME_RESERVE_BYTES,
} from './limits.ts';
import type { Share, Shares } from './shares.ts';

export interface ResponseFilesParts {
  readonly clock: Clock;
  readonly shares: Shares;
  readonly refusals: Refusals;
  readonly disk: TemporaryFiles;
  /** True while the member's disk stalls. Creating or extending a file would then block the main thread. */
  readonly isStalled: () => boolean;
  /** The limit of all files together. */
  readonly bytesMax: () => number;
  readonly requestBytesMax: () => number;
}

export interface FileTerms {
  /** The limit of this file. */
  readonly bytesMax: number;
  /** True if memory is too short for a response that holds so much. */
  readonly isShort: (heldBytes: number) => boolean;
  /** The call for which the response is being built. Undefined for a write that is being applied. */
  readonly call: ServerCall | undefined;
}

/** Takes no resources until something is appended. */
export class ResponseFile implements PieceFile {
  sizeBytes = 0;
  unflushedBytes = 0;
  usedAt = 0;
  isClosed = false;
  /** True if the last bytes were refused while other files took up disk space, or the disk stalled. */
  isCrowdedOut = false;
  /** The file is closed if this call ends. */
  call: ServerCall | undefined;
  handle: TemporaryFile | undefined;
  readonly #files: ResponseFiles;
  readonly #terms: FileTerms;
  #readBytes = 0;
  #hasFailed = false;

  constructor(files: ResponseFiles, terms: FileTerms) {
    this.#files = files;
    this.#terms = terms;
    this.call = terms.call;
  }

  isNeededFor(heldBytes: number): boolean {
    return this.sizeBytes > 0 || this.#terms.isShort(heldBytes);
  }

  append(bytes: Uint8Array): boolean {
    const files = this.#files;
    this.isCrowdedOut = false;
    if (this.isClosed || this.#hasFailed || this.sizeBytes + bytes.length > this.#terms.bytesMax)
      return false;
    if (!files.mayGrow(this, bytes.length, this.#terms.call === undefined)) {
      this.isCrowdedOut = files.usedBytes > this.sizeBytes || files.isStalled;
      return false;
    }
    this.handle ??= files.open(this);
    this.#hasFailed = this.handle?.write(bytes, this.sizeBytes) !== true;
    if (this.#hasFailed) {
      if (this.sizeBytes === 0) this.close();
      return false;
    }
    this.sizeBytes += bytes.length;
    files.noteWritten(this, bytes.length);
    // The bytes may be garbage now.
    noteActivity(bytes.length);
    return true;
  }

  read(start: number, target: Uint8Array, isPreview = false): boolean {
    const isRead = this.handle?.read(target, start) === true;
    if (!isPreview) this.#readBytes += target.length;
    this.usedAt = this.#files.now();
    if (!isRead || this.#readBytes >= this.sizeBytes) this.close();
    return isRead;
  }

  /** The response is being sent, which may outlast the call. The transport closes the file from now on. */
  detach(): void {
    this.call = undefined;
  }

  close(): void {
    this.isClosed = true;
    if (this.handle === undefined) return;
    this.handle.close();
    this.handle = undefined;
    this.#files.noteClosed(this);
  }
}

interface WaitingForRoom extends Waiting {
  readonly bytes: number;
}

export class ResponseFiles {
  usedBytes = 0;
  readonly #parts: ResponseFilesParts;
  readonly #open = new Set<ResponseFile>();
  readonly #queue: FairQueue<WaitingForRoom>;
  #timer: Timer | undefined;
  /** The volume's free space when it was last measured, and the bytes that have been written since. */
  #freeBytes = 0;
  #unmeasuredBytes = 0;
  #unflushedBytes = 0;
  #isFlushing = false;
  #afterFlush: (() => void)[] = [];

  constructor(parts: ResponseFilesParts) {
    const { clock, shares, refusals, requestBytesMax: bytesMax } = parts;
    this.#parts = parts;
    this.#queue = new FairQueue({ clock, shares, refusals, reason: 'response-files', bytesMax });
  }

  get bytesMax(): number {
    return this.#parts.bytesMax();
  }

  get isStalled(): boolean {
    return this.#parts.isStalled();
  }

  get waitingCount(): number {
    return this.#queue.count;
  }

  /** True if reads should pause until {@link whenFlushed}, because unwritten pages take memory and a stalled disk would block. */
  get isDiskBehind(): boolean {
    return this.isStalled || this.#unflushedBytes >= FILE_UNFLUSHED_BYTES_MAX;
  }

  /** The same for watchers, which reads therefore cannot keep waiting. */
  get isDiskFarBehind(): boolean {
    return this.#unflushedBytes >= 2 * FILE_UNFLUSHED_BYTES_MAX;
  }

  whenFlushed(next: () => void): void {
    this.#afterFlush.push(next);
    this.#schedule();
  }

  /** True if a new file could have so many bytes now. */
  hasRoomFor(bytes: number): boolean {
    if (this.isStalled) return false;
    this.#measure();
    return this.#open.size < FILES_MAX && this.#fits(bytes, 1);
  }

  /**
   * Runs a call once there is disk space for its bytes, or no other file is left, but not while the disk stalls.
   * Meanwhile stalled clients lose their files.
   */
  wait(share: Share, waiting: WaitingForRoom): void {
    this.#queue.add(share, waiting);
    this.#schedule();
  }

  close(): void {
    for (const file of this.#open) file.close();
  }

  // --- for ResponseFile ------------------------------------------------------------------------------------------

  now(): number {
    return this.#parts.clock.now();
  }

  /**
   * A write that is being applied cannot wait. There was disk space for it before it was proposed, which others may
   * have taken since.
   */
  mayGrow(file: ResponseFile, bytes: number, isApplied: boolean): boolean {
    if (!isApplied && this.isStalled) return false;
    const factor = isApplied ? 2 : 1;
    const isNew = file.handle === undefined;
    if (isNew || this.#unmeasuredBytes >= FILE_FLUSH_BYTES) this.#measure();
    return (!isNew || this.#open.size < FILES_MAX * factor) && this.#fits(bytes, factor);
  }

  open(file: ResponseFile): TemporaryFile | undefined {
    const handle = this.#parts.disk.open();
    if (handle === undefined) return undefined;
    this.#open.add(file);
    this.#schedule();
    return handle;
  }

  noteWritten(file: ResponseFile, bytes: number): void {
    file.usedAt = this.now();
    file.unflushedBytes += bytes;
    this.usedBytes += bytes;
    this.#unflushedBytes += bytes;
    this.#unmeasuredBytes += bytes;
    this.#flush();
  }

  noteClosed(file: ResponseFile): void {
    this.#open.delete(file);
    this.usedBytes -= file.sizeBytes;
    this.#unflushedBytes -= file.unflushedBytes;
    file.unflushedBytes = 0;
    assert(
      this.#unflushedBytes >= 0 && this.#unflushedBytes <= this.usedBytes,
      'unflushed bytes are in open files',
    );
    assert(this.#open.size > 0 || this.usedBytes === 0, 'without files no bytes are used');
    if (this.#needsPolling) return;
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  #measure(): void {
    this.#freeBytes = this.#parts.disk.freeBytes();
    this.#unmeasuredBytes = 0;
  }

  #fits(bytes: number, factor: number): boolean {
    const usedBytes = this.usedBytes + bytes;
    const freeBytes = this.#freeBytes - this.#unmeasuredBytes - bytes;
    return (
      usedBytes <= this.bytesMax * factor && freeBytes * factor >= Math.max(VOLUME_RESERVE_BYTES, usedBytes)
    );
  }

  /** One file at a time, so that the log's syncs find a free thread and a short queue. */
  #flush(): void {
    if (this.#isFlushing || this.#unflushedBytes < FILE_FLUSH_BYTES) return;
    const file = [...this.#open].reduce((a, b) => (b.unflushedBytes > a.unflushedBytes ? b : a));
    const bytes = file.unflushedBytes;
    this.#isFlushing = true;
    file.handle!.flush((isOk) => {
      this.#isFlushing = false;
      // After a failed flush, the system may return other bytes than were written.
      if (!isOk) file.close();
      if (!file.isClosed) {
        file.unflushedBytes -= bytes;
        this.#unflushedBytes -= bytes;
      }
      this.#flush();
      this.#resumePaused();
    });
  }

  #resumePaused(): void {
    if (!this.isDiskBehind) for (const next of this.#afterFlush.splice(0)) next();
  }

  get #needsPolling(): boolean {
    return this.#open.size > 0 || this.#queue.count > 0 || this.#afterFlush.length > 0;
  }

  #schedule(): void {
    this.#timer ??= this.#parts.clock.setTimer(FILE_POLL_MS, this.#poll);
  }

  readonly #poll = (): void => {
    this.#timer = undefined;
    this.#measure();
    if (this.#freeBytes < VOLUME_RESERVE_BYTES / 2) this.close();
    const now = this.now();
    for (const file of this.#open)
      if (file.call?.finished === true || now - file.usedAt >= FILE_IDLE_MS_MAX) file.close();
    if (!this.isStalled) this.#serveWaiting(now);
    this.#resumePaused();
    if (this.#needsPolling) this.#schedule();
  };

  #serveWaiting(now: number): void {
    let startedBytes = 0;
    this.#queue.serve(({ bytes }) => {
      const isFirst = startedBytes === 0 && this.#open.size === 0;
      const mayRun = isFirst || this.hasRoomFor(startedBytes + Math.min(bytes, this.bytesMax / 2));
      if (mayRun) startedBytes += bytes;
      return mayRun;
    });
    if (this.#queue.count > 0 && startedBytes === 0) this.#closeStalled(now);
  }

  #closeStalled(now: number): void {
    const stalled = [...this.#open].filter(
      ({ call, usedAt }) => call === undefined && now - usedAt >= FILE_STALLED_MS,
    );
    stalled.sort((a, b) => b.sizeBytes - a.sizeBytes)[0]?.close();
  }
}

/** Stands in for the file in the trial of a write, which only measures the response. */
export function countingFile({ bytesMax, isShort }: Omit<FileTerms, 'call'>): PieceFile {
  const file = {
    sizeBytes: 0,
    isNeededFor: (heldBytes: number): boolean => file.sizeBytes > 0 || isShort(heldBytes),
    append(bytes: Uint8Array): boolean {
      if (file.sizeBytes + bytes.length > bytesMax) return false;
      file.sizeBytes += bytes.length;
      noteActivity(bytes.length);
      return true;
    },
    read: () => false,
    close: () => {},
  };
  return file;
}
