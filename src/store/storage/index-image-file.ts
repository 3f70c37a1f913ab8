/**
 * The `index` file next to the backend holds an image of the store's index (`mvcc/index-image`), so that a start need
 * not read the whole backend. Losing it loses no data. It is written under a temporary name and renamed once it is
 * durable.
 *
 * Each frame has a length and a checksum as little-endian 32-bit numbers, followed by a chunk. The last frame is empty.
 */
import { type Disk, DiskError, type DiskFile } from '../../base/platform/index.ts';
import { ByteWriter, EMPTY_BYTES, MalformedError, putUint32LE, readUint32LE } from '../../base/stdx/index.ts';
import { publishFile } from './publish.ts';
import type { Checksum } from './wal/checksum.ts';
import { writeAll } from './write-all.ts';

const HEADER_BYTES = 8;
/** Each write is synced, because one large sync at the end would delay the log's syncs on the same disk. */
const WRITE_BYTES = 256 * 1024;
const READ_BYTES = 4 * 1024 * 1024;
const NAME = 'index';
const UNFINISHED_SUFFIX = '.new';

export class IndexImageFile {
  readonly #disk: Disk;
  readonly #dir: string;
  readonly #path: string;
  readonly #checksum: Checksum;

  constructor(disk: Disk, dir: string, checksum: Checksum) {
    this.#disk = disk;
    this.#dir = dir;
    this.#path = `${dir}/${NAME}`;
    this.#checksum = checksum;
  }

  /**
   * Writes the chunks from `next` until it yields undefined. A chunk is valid until the next call. If `next` rejects,
   * so does this, and the old file stays in place.
   */
  async write(next: () => Promise<Uint8Array | undefined>): Promise<void> {
    const path = this.#path + UNFINISHED_SUFFIX;
    await this.#remove(path);
    const place = { dir: this.#dir, draft: NAME + UNFINISHED_SUFFIX, name: NAME };
    try {
      await publishFile(this.#disk, place, (file) => this.#writeFrames(file, next), 'durable');
    } catch (error) {
      await this.#remove(path);
      throw error;
    }
  }

  async #writeFrames(file: DiskFile, next: () => Promise<Uint8Array | undefined>): Promise<void> {
    const out = new ByteWriter(WRITE_BYTES);
    let offset = 0;
    for (let isMore = true; isMore;) {
      const chunk = await next();
      isMore = chunk !== undefined;
      this.#addFrame(out, chunk ?? EMPTY_BYTES);
      if (isMore && out.len < WRITE_BYTES) continue;
      await writeAll(file, out.view(), offset);
      offset += out.len;
      out.reset();
    }
  }

  #addFrame(out: ByteWriter, chunk: Uint8Array): void {
    out.reserve(HEADER_BYTES);
    putUint32LE(out.buf, out.len, chunk.length);
    putUint32LE(out.buf, out.len + 4, this.#checksum.update(chunk, 0, 0, chunk.length));
    out.len += HEADER_BYTES;
    out.raw(chunk);
  }

  /**
   * Shows each chunk, valid for the call. False if there is no file.
   * @throws MalformedError if it is damaged, and whatever `visit` throws.
   */
  async read(visit: (chunk: Uint8Array) => void): Promise<boolean> {
    let file: DiskFile;
    try {
      file = await this.#disk.open(this.#path, 'read');
    } catch (error) {
      if (error instanceof DiskError && error.code === 'ENOENT') return false;
      throw error;
    }
    try {
      await this.#readFrames(file, visit);
    } finally {
      await file.close();
    }
    return true;
  }

  async #readFrames(file: DiskFile, visit: (chunk: Uint8Array) => void): Promise<void> {
    const size = await file.size();
    let buf = new Uint8Array(Math.min(size, READ_BYTES));
    let length = 0;
    for (let offset = 0; offset < size;) {
      const count = await file.read(buf.subarray(length), offset);
      if (count === 0) break;
      offset += count;
      length += count;
      let at = 0;
      let need = HEADER_BYTES;
      while (length - at >= need) {
        need = HEADER_BYTES + readUint32LE(buf, at);
        if (length - at < need) break;
        const end = at + need;
        if (this.#checksum.update(buf, 0, at + HEADER_BYTES, end) !== readUint32LE(buf, at + 4))
          throw new MalformedError('the checksum of a chunk is wrong');
        if (need === HEADER_BYTES) return;
        visit(buf.subarray(at + HEADER_BYTES, end));
        at = end;
        need = HEADER_BYTES;
      }
      if (need > size) throw new MalformedError('a chunk is longer than the file');
      const rest = buf.subarray(at, length);
      if (need > buf.length) buf = new Uint8Array(need);
      buf.set(rest);
      length -= at;
    }
    throw new MalformedError('the file is truncated');
  }

  remove(): Promise<void> {
    return this.#remove(this.#path);
  }

  async #remove(path: string): Promise<void> {
    try {
      await this.#disk.remove(path);
    } catch (error) {
      if (!(error instanceof DiskError) || error.code !== 'ENOENT') throw error;
    }
  }
}
