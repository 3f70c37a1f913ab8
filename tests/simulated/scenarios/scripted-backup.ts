/**
 * The backup's writer and readers on a manual clock, around members whose entries a test scripts. An entry's revision is its
 * index, and the bases have no keys.
 */
import { createHash } from 'node:crypto';
import { setImmediate } from 'node:timers/promises';
import { encodeUtf8, Prng } from '../../../src/base/stdx/index.ts';
import {
  Archive,
  BackupError,
  ColdObjectError,
  choose,
  type Lineage,
  type LocalState,
  locate,
  type ObjectStore,
  type Progress,
  type Source,
  summarizeAll,
  type Target,
  Uploader,
} from '../../../src/member/backup/index.ts';
import type { TimelineParts } from '../../../src/member/backup/write/new-timeline.ts';
import { Recorder } from '../../../src/member/backup/write/recorder.ts';
import { MemoryBackend } from '../../../src/store/storage/index.ts';
import { ManualClock } from '../../support/fixtures/manual-clock.ts';
import { EPOCH_MS, World } from '../sim/backup/world.ts';

const SETTINGS = { intervalMs: 1000, baseIntervalMs: 1e12, retentionMs: 0, verifyIntervalMs: 0 };
const TICK_MS = 250;

/** It holds seven blocks. */
const BUFFER_BYTES = 4096;

const archiveOf = (store: ObjectStore): Archive =>
  new Archive(store, { seal: async (_, bytes) => bytes.slice(), open: async (_, bytes) => bytes }, () =>
    createHash('sha256'),
  );

/** What a member starts with. */
interface Disk {
  readonly index: number;
  readonly term: number;
  readonly lineage: Lineage;
  readonly progress: Progress | undefined;
}

export class Scene {
  readonly clock = new ManualClock();
  readonly prng = new Prng(1);
  readonly bucket = new World(1).bucket;
  readonly archive = archiveOf(this.openStore());
  isCold: (name: string) => boolean = () => false;
  readonly #storedAt = new Map<string, number>();

  openStore(): ObjectStore {
    const store = this.bucket.direct();
    const get = async (name: string): Promise<Uint8Array | undefined> => {
      const stored = await store.get(name);
      if (stored !== undefined && this.isCold(name)) throw new ColdObjectError(name);
      return stored;
    };
    const checkWarm = async (folder: string, after?: string): Promise<void> => {
      for await (const name of store.list(folder, after)) await get(name);
    };
    const put = (name: string, bytes: Uint8Array): Promise<void> => {
      this.#storedAt.set(name, this.time);
      return store.put(name, bytes);
    };
    return { ...store, get, put, checkWarm, storedAt: async (name) => this.#storedAt.get(name) };
  }

  /** The right time. */
  get time(): number {
    return EPOCH_MS + this.clock.now();
  }

  async pass(ms: number): Promise<void> {
    for (let passed = 0; passed < ms; passed += TICK_MS) {
      await setImmediate();
      this.clock.advance(TICK_MS);
    }
    await setImmediate();
  }

  /** Resolves with the revision that a restore gives, and with its warnings. */
  async restore(target: Target, id = ''): Promise<{ revision: number; warnings: string }> {
    const { archive } = this;
    const warnings: string[] = [];
    const warn = (message: string): void => void warnings.push(message);
    const summary = await choose(archive, await summarizeAll(archive), target, id, this.time, warn);
    const { revision } = await locate({ archive, warn }, summary, target);
    return { revision, warnings: warnings.join('\n') };
  }
}

/** The only member of its cluster. It has applied one entry since its start. */
export class ScriptedMember {
  readonly parts: TimelineParts;
  readonly recorder: Recorder;
  readonly uploader: Uploader;
  readonly log: string[] = [];
  /** How far its wall clock is ahead. */
  offsetMs = 0;
  /** It cannot write the objects whose names match. */
  failing: RegExp | undefined;
  onPut: (name: string, bytes: Uint8Array) => void = () => {};
  onGet: (name: string) => Promise<void> = async () => {};
  readonly #scene: Scene;
  readonly #machine;
  #disk: Disk;

  constructor(scene: Scene, disk: Disk = { index: 0, term: 2, lineage: {}, progress: undefined }) {
    this.#scene = scene;
    this.#disk = disk;
    const clock = {
      now: () => scene.clock.now(),
      wallTime: () => scene.time + this.offsetMs,
      setTimer: scene.clock.setTimer.bind(scene.clock),
    };
    this.recorder = new Recorder(
      { clock, rules: () => '{}', bytesMax: BUFFER_BYTES },
      disk.index,
      disk.index,
    );
    this.#machine = {
      appliedIndex: disk.index,
      appliedTerm: disk.term,
      protocol: { usesEtcdFormat: true },
      cluster: { list: () => [{ id: 10n }] },
      store: { revision: 1, compactedRevision: 0 },
    };
    this.parts = {
      archive: archiveOf(this.#openStore()),
      source: this.#openSource(clock),
      local: this.#openLocalState(),
      random: scene.prng,
      log: { log: (_level, message, fields) => void this.log.push(`${message} ${JSON.stringify(fields)}`) },
    };
    this.uploader = new Uploader({ ...this.parts, settings: SETTINGS, verify: async () => [] });
    this.apply();
    this.uploader.start();
  }

  /** A member that starts from it begins a new term. */
  copyDisk(): Disk {
    return { ...this.#disk, index: this.recorder.index, term: this.#disk.term + 1 };
  }

  apply(): void {
    const index = ++this.#machine.appliedIndex;
    const data = encodeUtf8(`request ${this.#scene.prng.below(1e9)}`);
    this.recorder.applied({ index, term: this.#disk.term, kind: 0, data }, index);
  }

  /** Applies an entry in the middle of each second. */
  async write(seconds: number): Promise<void> {
    for (let i = 0; i < seconds; i++) {
      await this.#scene.pass(500);
      this.apply();
      await this.#scene.pass(500);
    }
  }

  #openStore(): ObjectStore {
    const store = this.#scene.openStore();
    const put = async (name: string, bytes: Uint8Array): Promise<void> => {
      if (this.failing?.test(name)) throw new BackupError('the bucket did not respond');
      this.onPut(name, bytes);
      await store.put(name, bytes);
    };
    return { ...store, put, get: (name) => this.onGet(name).then(() => store.get(name)) };
  }

  #openLocalState(): LocalState {
    const local = {
      lineage: this.#disk.lineage,
      progress: this.#disk.progress,
      saveLineage: async (lineage: Lineage): Promise<void> => {
        local.lineage = lineage;
        this.#disk = { ...this.#disk, lineage };
      },
      saveProgress: (progress: Progress): void => {
        this.#disk = { ...this.#disk, progress };
      },
    };
    return local;
  }

  #openSource(clock: Pick<Source['clock'], 'now' | 'setTimer'>): Source {
    const { recorder } = this;
    const options = { memberId: 10n, clusterId: 1n };
    return {
      member: { machine: this.#machine, options, isLeader: true, hasLeader: true, leader: 10n },
      ...{ clock, recorder, writer: 'a' },
      collect(): void {
        recorder.clockMonitor.read();
        recorder.closeBlock();
      },
      async confirm(): Promise<boolean> {
        recorder.confirmedAt = clock.now();
        return true;
      },
      view: async () => ({
        records: new MemoryBackend().snapshot(),
        point: { ...recorder.pointAt(recorder.index), link: recorder.linkAt(recorder.index) },
      }),
      slice: async <T>(work: () => T): Promise<T> => work(),
      sleep: (ms: number) => new Promise<void>((resolve) => void clock.setTimer(ms, resolve)),
      hash: async () => undefined,
    } as unknown as Source;
  }
}
