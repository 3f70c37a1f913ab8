/** Messages and recording ports for the tests of peer networks. */
import type { LogLevel, LogSink, Random } from '../../../src/platform/index.js';
import {
  EMPTY_CONF_STATE,
  type Entry,
  EntryKind,
  type Message,
  type SnapshotMessage,
} from '../../../src/raft/index.js';
import type { SnapshotReader, SnapshotWriter } from '../../../src/server/index.js';
import { concatBytes, copyOf, Prng } from '../../../src/stdx/index.js';

export class RecordingLog implements LogSink {
  readonly lines: { level: LogLevel; message: string; fields: Readonly<Record<string, unknown>> }[] = [];

  log(level: LogLevel, message: string, fields: Readonly<Record<string, unknown>> = {}): void {
    this.lines.push({ level, message, fields });
  }

  /** The number of log lines with this error. */
  count(message: string, error?: string): number {
    return this.lines.filter(
      (line) => line.message === message && (error === undefined || line.fields['error'] === error),
    ).length;
  }
}

/** Takes what comes; `ready` may hold back each write. */
export class RecordingWriter implements SnapshotWriter {
  readonly chunks: Uint8Array[] = [];
  outcome: 'open' | 'finished' | 'aborted' = 'open';
  ready: () => Promise<void> = () => Promise.resolve();

  async write(chunk: Uint8Array): Promise<void> {
    this.chunks.push(copyOf(chunk));
    await this.ready();
  }

  async finish(): Promise<void> {
    await this.ready();
    this.outcome = 'finished';
  }

  abort(): void {
    this.outcome = 'aborted';
  }

  get content(): Uint8Array {
    return concatBytes(this.chunks);
  }
}

/** Chunks from memory. */
export class ChunkReader implements SnapshotReader {
  closed = 0;
  taken = 0;
  readonly #chunks: readonly Uint8Array[];

  constructor(chunks: readonly Uint8Array[]) {
    this.#chunks = chunks;
  }

  next(): Promise<Uint8Array | undefined> {
    return Promise.resolve(this.#chunks[this.taken++]);
  }

  close(): void {
    this.closed++;
  }
}

export function randomOf(seed: number): Random {
  const prng = new Prng(seed);
  return { float: () => prng.float(), bytes: (length) => prng.bytes(length) };
}

export function heartbeat(from: bigint, to: bigint, commit: number): Message {
  return { kind: 'heartbeat', from, to, term: 2, commit, readRound: 0 };
}

export function entryOf(index: number, bytes: number): Entry {
  return { index, term: 2, kind: EntryKind.NORMAL, data: new Uint8Array(bytes).fill(index & 255) };
}

export function append(from: bigint, to: bigint, index: number, bytes: number): Message {
  return {
    kind: 'append',
    from,
    to,
    term: 2,
    prevIndex: index - 1,
    prevTerm: 2,
    commit: 0,
    entries: [entryOf(index, bytes)],
  };
}

export function snapshotOf(from: bigint, to: bigint): SnapshotMessage {
  return {
    kind: 'snapshot',
    from,
    to,
    term: 2,
    snapshot: { index: 7, term: 2, confState: EMPTY_CONF_STATE, data: new Uint8Array(0) },
  };
}
