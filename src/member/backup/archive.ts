/**
 * Typed access to the objects of an archive.
 *
 * No write depends on a condition or a lock. Every object states a fact about the committed log, under a name that
 * includes its timeline. Two uploaders of one cluster therefore write overlapping segments with equal entries. Decision
 * 15 explains how two clusters are kept apart.
 */
import {
  decodeUtf8,
  encodeUtf8,
  equalBytes,
  giveBlockBack,
  MalformedError,
  takeBlockFor,
} from '../../base/stdx/index.ts';
import { ArchiveDamageError, BackupError, ColdObjectError, RefusedError } from './errors.ts';
import {
  type BaseName,
  type Gap,
  headName,
  parseBase,
  parseGap,
  parseSegment,
  parseWriteOnceHead,
  type SegmentName,
  segmentFolder,
  segmentPrefix,
  TIMELINE_ID,
  TIMELINES,
  writeOnceFlagName,
} from './format/names.ts';
import { jumpPrefix, type NotedJump, notesFolder, parseJump } from './format/notes.ts';
import { type BaseManifest, FORMAT_VERSION, type Head, type Timeline } from './format/records.ts';
import { type Block, decodeSegment } from './format/segment.ts';
import type { Envelope, LinkCipher, ObjectStore, Sha256 } from './ports.ts';
import { prefetched } from './read/prefetch.ts';

export class Archive {
  readonly store: ObjectStore;
  readonly newSha256: () => Sha256;
  readonly #envelope: Envelope;
  /** The links that were read from manifests, by timeline and base snapshot. They never change. */
  readonly #baseLinks = new Map<string, Map<string, string>>();

  constructor(store: ObjectStore, envelope: Envelope, newSha256: () => Sha256) {
    this.store = store;
    this.#envelope = envelope;
    this.newSha256 = newSha256;
  }

  /** Present if the archive is encrypted. */
  get linkCipher(): LinkCipher | undefined {
    return this.#envelope.linkCipher;
  }

  /** Resolves with the size of the stored object. `content` is free again then. */
  async write(name: string, content: Uint8Array): Promise<number> {
    let memory: Uint8Array | undefined;
    const stored = await this.#envelope.seal(name, content, (bytes) => (memory = takeBlockFor(bytes)));
    try {
      await this.store.put(name, stored);
      if (memory !== undefined && this.store.isDoneWith?.(stored) === true) giveBlockBack(memory);
    } catch (error) {
      // A bucket that forbids overwriting refuses a retry whose first attempt has arrived.
      if (!(error instanceof RefusedError) || error.isFull) throw error;
      const existing = await this.read(name).catch(() => undefined);
      if (existing === undefined || !equalBytes(existing, content)) throw error;
    }
    return stored.length;
  }

  writeRecord(name: string, record: object): Promise<number> {
    return this.write(name, encodeUtf8(JSON.stringify(record)));
  }

  async read(name: string): Promise<Uint8Array> {
    const stored = await this.store.get(name);
    if (stored === undefined) throw new ArchiveDamageError(name, 'is missing');
    return this.#envelope.open(name, stored);
  }

  /** A cold object counts. */
  async has(name: string): Promise<boolean> {
    return (await orCold(this.store.get(name))) !== undefined;
  }

  async readRecord<T>(name: string): Promise<T> {
    return parseRecord(name, await this.read(name));
  }

  async readSegment({ name, firstIndex, index }: SegmentName): Promise<Block[]> {
    try {
      const blocks = decodeSegment(await this.read(name));
      if (blocks[0]?.firstIndex === firstIndex && blocks.at(-1)!.index === index) return blocks;
      throw new MalformedError('its entries do not match its name');
    } catch (error) {
      throw error instanceof MalformedError
        ? new ArchiveDamageError(name, `is damaged: ${error.message}`)
        : error;
    }
  }

  /** Resolves with undefined if there is no head yet. `mayBeWriteOnce` is false for a caller that can overwrite it. */
  async readHead(timeline: string, mayBeWriteOnce = true): Promise<Head | undefined> {
    const [first, isWriteOnce] = await Promise.all([
      orCold(this.#readIfPresent<Head>(headName(timeline))),
      mayBeWriteOnce && this.has(writeOnceFlagName(timeline)),
    ]);
    if (first instanceof ColdObjectError && !isWriteOnce) throw first;
    const head = first instanceof ColdObjectError ? undefined : first;
    if (!isWriteOnce) return head;
    for await (const name of this.store.list(`${timeline}/heads/`, '', 1)) {
      const newest = parseWriteOnceHead(name) && (await this.#readIfPresent<Head>(name));
      if (newest === undefined) continue;
      const isStale = head !== undefined && (head.index > newest.index || (head.ageMs ?? 0) > newest.ageMs!);
      return isStale ? head : newest;
    }
    return head;
  }

  async #readIfPresent<T>(name: string): Promise<T | undefined> {
    const stored = await this.store.get(name);
    return stored && parseRecord<T>(name, await this.#envelope.open(name, stored));
  }

  /** An ID begins with the time of its creation, by a clock that may have been wrong. */
  timelineIds(): Promise<string[]> {
    return this.listed(TIMELINES, (name) => TIMELINE_ID.exec(name.slice(TIMELINES.length))?.[0]);
  }

  /** Like {@link timelineIds}, but also finds the timelines whose record is lost, with one request for each directory. */
  async allTimelineIds(): Promise<string[]> {
    const ids = new Set(await this.timelineIds());
    // IDs begin with the year, and `0` follows `/`.
    for (let after = '1'; ;) {
      const first = await this.store.list('', after)[Symbol.asyncIterator]().next();
      const id = first.done === true ? '' : first.value.split('/')[0]!;
      if (!TIMELINE_ID.test(id) || id < after) return [...ids].sort();
      ids.add(id);
      after = `${id}0`;
    }
  }

  /** A timeline without a valid record can still be read, but its cluster is unknown. */
  async timelines(ids?: readonly string[]): Promise<Timeline[]> {
    const timelines: Timeline[] = [];
    for (const id of ids ?? (await this.timelineIds())) {
      const timeline = await this.#readTimeline(id);
      if (timeline.format !== FORMAT_VERSION) {
        throw new BackupError(
          `${this.store.url} has format ${timeline.format}, and this release reads format ${FORMAT_VERSION}: upgrade Quoin`,
        );
      }
      timelines.push({ ...timeline, id });
    }
    return timelines;
  }

  async #readTimeline(id: string): Promise<Timeline> {
    const unknown: Timeline = { format: FORMAT_VERSION, id, clusterId: '', createdAt: 0 };
    const record = await unlessDamaged(orCold(this.readRecord<Timeline>(TIMELINES + id)));
    if (!(record instanceof ColdObjectError)) return record ?? unknown;
    return (await unlessDamaged(this.readHead(id)))?.timeline ?? { ...unknown, isCold: true };
  }

  /**
   * In an encrypted archive, the manifest of each base snapshot is read once for its link. A damaged one leaves that
   * unknown.
   */
  async bases(timeline: string): Promise<BaseName[]> {
    const bases = await this.listed(`${timeline}/bases/`, parseBase);
    // An idle cluster can have several base snapshots of one index, whose names do not sort by age.
    bases.sort((a, b) => a.index - b.index || (a.ageMs ?? 0) - (b.ageMs ?? 0));
    if (this.linkCipher === undefined) return bases;
    const known = this.#baseLinks.get(timeline);
    const linkOf = async ({ name, link }: BaseName): Promise<string> =>
      link || (known?.get(name) ?? (await this.readRecord<BaseManifest>(name)).link ?? '');
    const links = new Map<string, string>();
    for (const [{ name }, reading] of prefetched(bases, linkOf)) {
      const link = await unlessDamaged(reading);
      if (link !== undefined) links.set(name, link);
    }
    this.#baseLinks.set(timeline, links);
    return bases.map((base) => ({ ...base, link: links.get(base.name) ?? '' }));
  }

  gaps(timeline: string): Promise<Gap[]> {
    return this.listed(`${timeline}/gaps/`, parseGap);
  }

  /** Resolves with the jumps of the clock after the entry `fromIndex` and later ones. */
  async jumps(timeline: string, fromIndex: number): Promise<NotedJump[]> {
    const names = await collect(this.store.list(notesFolder(timeline), jumpPrefix(timeline, fromIndex)));
    return names.map(parseJump).filter((jump) => jump !== undefined);
  }

  /** Yields the segments of a level that end at `fromIndex` or later, in the order of their last entries. */
  async *segments(timeline: string, fromIndex: number, level = 0): AsyncGenerator<SegmentName> {
    const after = segmentPrefix(timeline, level, fromIndex);
    for await (const name of this.store.list(segmentFolder(timeline, level), after)) {
      const segment = parseSegment(name, this.linkCipher);
      if (segment !== undefined) yield segment;
    }
  }

  /** Lists a directory. Objects with foreign names are ignored. */
  async listed<T>(folder: string, parse: (name: string) => T | undefined): Promise<T[]> {
    return (await collect(this.store.list(folder))).map(parse).filter((item) => item !== undefined);
  }
}

export async function collect<T>(items: AsyncIterable<T>): Promise<T[]> {
  const all: T[] = [];
  for await (const item of items) all.push(item);
  return all;
}

/** Resolves with undefined if the object is damaged or cold, for callers that can do without it. */
export async function unlessDamaged<T>(read: Promise<T>): Promise<T | undefined> {
  try {
    return await read;
  } catch (error) {
    if (error instanceof ArchiveDamageError) return undefined;
    throw error;
  }
}

/** Resolves with the error if the object is cold. */
export function orCold<T>(read: Promise<T>): Promise<T | ColdObjectError> {
  return read.catch((error: unknown) => (error instanceof ColdObjectError ? error : Promise.reject(error)));
}

function parseRecord<T>(name: string, content: Uint8Array): T {
  try {
    return Object(JSON.parse(decodeUtf8(content))) as T;
  } catch {
    throw new ArchiveDamageError(name, 'is damaged: it is not JSON');
  }
}
