/**
 * Header blocks of requests. The block of a path is encoded once; from the second call on, every field of it
 * is in the server's dynamic table and a call's head takes seven bytes or so. Metadata and time-out follow it
 * as literals.
 */
import { ByteWriter } from '../../../base/stdx/index.ts';
import type { HpackEncoder } from '../http2/hpack-encoder.ts';
import { CACHED_PATHS_MAX } from './limits.ts';
import { encodeBinary, isBinaryKey, type Metadata } from './metadata.ts';
import { formatTimeout } from './timeout.ts';

interface PathBlock {
  readonly bytes: Uint8Array;
  readonly generation: number;
}

interface FixedBlock extends PathBlock {
  readonly timeoutMs: number;
}

/** Never put in a table: an attacker who can add guesses to a table could find them out by the length of blocks. */
const SECRETS: ReadonlySet<string> = new Set(['token', 'authorization']);

export interface RequestOrigin {
  readonly scheme: 'http' | 'https';
  readonly authority: string;
  readonly userAgent: string;
}

export class RequestBlocks {
  readonly #encoder: HpackEncoder;
  readonly #origin: RequestOrigin;
  readonly #paths = new Map<string, PathBlock>();
  /** Blocks for frozen metadata, such as a token or require-leader, which is the same in every call. */
  readonly #withMetadata = new WeakMap<Metadata, Map<string, FixedBlock>>();
  readonly #scratch = new ByteWriter(512);

  constructor(encoder: HpackEncoder, origin: RequestOrigin) {
    this.#encoder = encoder;
    this.#origin = origin;
  }

  /** The block of a plain call. To be sent before another block is asked for. */
  plain(path: string): Uint8Array {
    const cached = this.#paths.get(path);
    if (cached !== undefined && cached.generation === this.#encoder.generation) return cached.bytes;
    const out = this.#scratch;
    out.reset();
    const before = this.#encoder.generation;
    this.#encode(out, path);
    const bytes = out.finish();
    if (this.#encoder.generation === before && this.#paths.size < CACHED_PATHS_MAX) {
      this.#paths.set(path, { bytes, generation: before });
    }
    return bytes;
  }

  /** Returns the block of a call whose headers will repeat exactly, or undefined if they will not. */
  fixed(path: string, metadata: Metadata, timeoutMs: number): Uint8Array | undefined {
    const hasTimeout = timeoutMs !== Number.POSITIVE_INFINITY;
    if (!hasTimeout && metadata.length === 0) return this.plain(path);
    // A whole number is probably a client's setting, and not the rest of a deadline.
    if ((hasTimeout && !Number.isInteger(timeoutMs)) || !Object.isFrozen(metadata)) return undefined;
    let paths = this.#withMetadata.get(metadata);
    const cached = paths?.get(path);
    if (cached?.timeoutMs === timeoutMs && cached.generation === this.#encoder.generation)
      return cached.bytes;
    const bytes = this.extended(path, metadata, timeoutMs).finish();
    if (paths === undefined) this.#withMetadata.set(metadata, (paths = new Map()));
    // A block that inserts fields into the table is valid only once.
    const generation = this.#paths.get(path)?.generation ?? -1;
    if (paths.size < CACHED_PATHS_MAX) paths.set(path, { bytes, generation, timeoutMs });
    return bytes;
  }

  /** The block of a call with metadata or a time-out; valid until the next call. */
  extended(path: string, metadata: Metadata, timeoutMs: number): ByteWriter {
    const plain = this.plain(path);
    const out = this.#scratch;
    out.reset();
    out.raw(plain);
    if (timeoutMs !== Number.POSITIVE_INFINITY) {
      this.#encoder.field(out, 'grpc-timeout', formatTimeout(timeoutMs), 'once');
    }
    for (const [name, value] of metadata) {
      const text = isBinaryKey(name) ? encodeBinary(value) : value;
      this.#encoder.field(out, name, text, SECRETS.has(name) ? 'secret' : 'once');
    }
    return out;
  }

  #encode(out: ByteWriter, path: string): void {
    const encoder = this.#encoder;
    encoder.begin(out);
    encoder.field(out, ':method', 'POST', 'reuse');
    encoder.field(out, ':scheme', this.#origin.scheme, 'reuse');
    encoder.field(out, ':path', path, 'reuse');
    encoder.field(out, ':authority', this.#origin.authority, 'reuse');
    encoder.field(out, 'content-type', 'application/grpc', 'reuse');
    encoder.field(out, 'user-agent', this.#origin.userAgent, 'reuse');
    encoder.field(out, 'te', 'trailers', 'reuse');
  }
}
