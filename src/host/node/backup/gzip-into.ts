/** Writes a gzip file (RFC 1952) into a given buffer. Content that does not compress is stored without zlib, which allocates its output. */
import { finished } from 'node:stream/promises';
import { createGzip, deflateRawSync } from 'node:zlib';
import { NODE_CRC32 } from '../checksum.ts';
import { threadPool } from '../thread-pool.ts';

/** zlib returns to the event loop after each chunk of output, so the chunks are large. */
const CHUNK_BYTES_MAX = 4 * 1024 * 1024;
/** V8 frees a zlib stream only in a major collection, and with it the last chunk, so that is only a part of the output. */
const COMPRESSED_CHUNKS = 8;

/** Content is stored without compression if a sample of it shrinks by less than a fifth. */
const SAMPLE_BYTES = 16 * 1024;
const SAMPLED_BYTES_MIN = 16 * SAMPLE_BYTES;
const RATIO_MAX = 0.8;

/** The method is deflate. There is no name, no time, and no known system. */
const HEADER = Uint8Array.of(0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 0, 0xff);
const STORED_BLOCK_BYTES = 0xffff;

export const chunkSizeFor = (bytes: number): number => Math.min(bytes + 1024, CHUNK_BYTES_MAX);

/** This is above zlib's own bound for any settings, which adds about a seventh. */
export const gzipBytesMax = (contentBytes: number): number => contentBytes + Math.ceil(contentBytes / 6) + 64;

function isCompressible(content: Uint8Array): boolean {
  if (content.length < SAMPLED_BYTES_MIN) return true;
  const sample = content.subarray(content.length >> 1).subarray(0, SAMPLE_BYTES);
  return deflateRawSync(sample, { level: 1 }).length < SAMPLE_BYTES * RATIO_MAX;
}

/** Resolves with the beginning of `out`, which must have {@link gzipBytesMax}. */
export async function gzipInto(out: Uint8Array, content: Uint8Array): Promise<Uint8Array> {
  const length = isCompressible(content)
    ? await threadPool.run('compute', () => compress(out, content))
    : store(out, content);
  return out.subarray(0, length);
}

/** `zlib.gzip` would keep its whole output until a major collection. So would a listener that is not removed. */
async function compress(out: Uint8Array, content: Uint8Array): Promise<number> {
  const stream = createGzip({
    level: 1,
    chunkSize: chunkSizeFor(Math.ceil(content.length / COMPRESSED_CHUNKS)),
  });
  let length = 0;
  const take = (chunk: Buffer): void => {
    out.set(chunk, length);
    length += chunk.length;
  };
  await finished(stream.on('data', take).end(content));
  stream.off('data', take);
  return length;
}

/** Each stored block has a byte that marks the last one, its length, and the complement of that (RFC 1951, section 3.2.4). */
function store(out: Uint8Array, content: Uint8Array): number {
  const view = new DataView(out.buffer, out.byteOffset, out.length);
  out.set(HEADER);
  let at = HEADER.length;
  for (let from = 0; from < content.length; from += STORED_BLOCK_BYTES) {
    const block = content.subarray(from, from + STORED_BLOCK_BYTES);
    view.setUint8(at, Number(from + block.length === content.length));
    view.setUint16(at + 1, block.length, true);
    view.setUint16(at + 3, ~block.length, true);
    out.set(block, at + 5);
    at += 5 + block.length;
  }
  view.setUint32(at, NODE_CRC32.update(content, 0, 0, content.length), true);
  view.setUint32(at + 4, content.length, true);
  return at + 8;
}
