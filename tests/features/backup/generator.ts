/**
 * Writes a timeline quickly, on a clock of its own, with the uploader's recorder, segment writer and merger. Each write
 * counts up the key `count`.
 */
import { createHash } from 'node:crypto';
import { ByteWriter } from '../../../src/base/stdx/index.ts';
import { NodeEnvelope } from '../../../src/host/node/backup/envelope.ts';
import { baseName, hashName, TIMELINES } from '../../../src/member/backup/format/names.ts';
import {
  Archive,
  Replica,
  type Source,
  type Timeline,
  type Workspace,
} from '../../../src/member/backup/index.ts';
import { HASHES_PER_BASE } from '../../../src/member/backup/limits.ts';
import { writeParts } from '../../../src/member/backup/write/base-writer.ts';
import { Merger } from '../../../src/member/backup/write/merger.ts';
import { Recorder } from '../../../src/member/backup/write/recorder.ts';
import { SegmentWriter } from '../../../src/member/backup/write/segment-writer.ts';
import { BackupStatus, timingsOf } from '../../../src/member/backup/write/settings.ts';
import { Tail } from '../../../src/member/backup/write/tail.ts';
import { MemoryStore } from './memory-store.ts';

const SETTINGS = { intervalMs: 1000, baseIntervalMs: 6 * 3_600_000, retentionMs: 0, verifyIntervalMs: 0 };
const TIMINGS = timingsOf(SETTINGS);

/** As Kubernetes does, which keeps the store small. */
const COMPACTION_WRITES = 300;

/** The fields of etcd's `InternalRaftRequest`. */
const [PUT, COMPACTION, HEADER] = [4, 7, 100];

function field(number: number, value: number | Uint8Array): Uint8Array {
  const out = new ByteWriter();
  out.varint(8 * number + (typeof value === 'number' ? 0 : 2));
  out.varint(typeof value === 'number' ? value : value.length);
  if (typeof value !== 'number') out.raw(value);
  return out.view();
}

export class Generator {
  readonly store = new MemoryStore();
  readonly archive: Archive;
  readonly timeline: Timeline;
  /** The right time. */
  time: number;
  /** How far the wall clock is ahead of it. */
  errorMs = 0;
  writes = 0;
  readonly #status = new BackupStatus();
  readonly #source: Source;
  readonly #writer: SegmentWriter;
  #replica!: Replica;
  #tail!: Tail;
  #merger!: Merger;

  private constructor(time: number, clusterId: string, keys: readonly Buffer[]) {
    this.archive = new Archive(this.store, new NodeEnvelope(keys), () => createHash('sha256'));
    this.time = time;
    this.timeline = { format: 1, id: '20260101T000000Z-00000000', clusterId, createdAt: time, follows: {} };
    const clock = { now: () => this.time, wallTime: () => this.time + this.errorMs };
    const rules = JSON.stringify({ leaseTtlMin: 2, etcdPeers: '["",[]]' });
    const recorder = new Recorder({ clock, rules: () => rules, bytesMax: 1e6 }, 0, 1);
    const collect = (): void => recorder.closeBlock();
    const slice = async <T>(work: () => T): Promise<T> => work();
    this.#source = { clock, recorder, writer: 'a', collect, slice } as unknown as Source;
    const parts = { archive: this.archive, source: this.#source, status: this.#status, timings: TIMINGS };
    this.#writer = new SegmentWriter({ ...parts, onProgress: () => {}, onSkew: () => {} });
  }

  /** The timeline begins at `time`, with revision 1. */
  static async open(
    workspace: Workspace,
    time: number,
    clusterId = '1',
    keys: readonly Buffer[] = [],
  ): Promise<Generator> {
    const generator = new Generator(time, clusterId, keys);
    const { archive, timeline } = generator;
    await archive.writeRecord(TIMELINES + timeline.id, timeline);
    generator.#replica = new Replica(await workspace.newBackend(), workspace, timeline, time);
    generator.#tail = await Tail.read(archive, timeline);
    generator.#merger = new Merger(archive, generator.#tail);
    generator.#apply(new Uint8Array());
    await generator.#upload();
    await generator.takeBase();
    return generator;
  }

  /** Writes once a second. Write N has the value N and the revision N + 1. A member that stops writes a head. */
  async run(seconds: number, stops = true): Promise<void> {
    const tail = this.#tail;
    for (let i = 0; i < seconds; i++) {
      this.time += 1000;
      tail.ageMs += 1000;
      this.#source.recorder.confirmedAt = this.time;
      this.#status.safeTime = this.time + this.errorMs;
      const writes = ++this.writes;
      this.#request(PUT, field(1, Buffer.from('count')), field(2, Buffer.from(String(writes))));
      if (writes % COMPACTION_WRITES === 0) this.#request(COMPACTION, field(1, writes));
      await this.#upload();
      if ((1000 * writes) % (SETTINGS.baseIntervalMs / HASHES_PER_BASE) === 0) await this.#recordHash();
      if ((1000 * writes) % SETTINGS.baseIntervalMs === 0) await this.takeBase();
      await this.#writer.writeHead(
        tail,
        (1000 * writes) % TIMINGS.heartbeatMs === 0 || (i === seconds - 1 && stops),
      );
      if ((1000 * writes) % TIMINGS.pollMs === 0) await this.#poll();
      if (this.#merger.isDue) await this.#merger.merge();
    }
  }

  /** Lets time pass without writes. */
  idle(seconds: number): void {
    this.time += 1000 * seconds;
  }

  close(): Promise<void> {
    return this.#replica.remove();
  }

  #request(kind: number, ...fields: Uint8Array[]): void {
    const header = field(HEADER, field(1, this.#source.recorder.index));
    this.#apply(Buffer.concat([field(kind, Buffer.concat(fields)), header]));
  }

  #apply(data: Uint8Array): void {
    const { recorder } = this.#source;
    recorder.applied({ index: recorder.index + 1, term: 2, kind: 0, data }, this.writes + 1);
  }

  async #upload(): Promise<void> {
    const { recorder } = this.#source;
    await this.#writer.upload(this.#tail);
    await this.#replica.apply(this.#writer.written!, recorder.blocks, () => false);
    recorder.release(recorder.index);
  }

  async #poll(): Promise<void> {
    const segments = [];
    for await (const each of this.archive.segments(this.timeline.id, this.#tail.listedIndex + 1))
      segments.push(each);
    this.#tail.addListed(segments);
  }

  async #recordHash(): Promise<void> {
    await this.#replica.settle();
    const { store, appliedIndex: index, auth } = this.#replica.machine;
    const run = store.hashKv(0);
    while (!run.step(1024));
    const { hash, compactRevision } = run;
    const recorded = {
      index,
      revision: store.revision,
      compactRevision,
      hash,
      leases: 0,
      authRevision: auth.revision,
    };
    await this.archive.writeRecord(hashName(this.timeline.id, index), recorded);
  }

  async takeBase(): Promise<void> {
    const replica = this.#replica;
    await replica.settle();
    const base = { ...replica.point, link: replica.link, writer: 'a', ageMs: this.#tail.ageMs };
    const name = baseName(this.timeline.id, base);
    const records = replica.machine.store.snapshot();
    const manifest = await writeParts(this.archive, this.#source, name, records).finally(() =>
      records.close(),
    );
    await this.archive.writeRecord(name, manifest);
    this.#tail.base = { ...base, name };
  }
}
