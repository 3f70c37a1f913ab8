/**
 * A watch over the whole run. When its stream breaks, and now and then by choice, it resumes at another member after the last
 * revision that it got, as etcd's clients do.
 */

import {
  FilterType,
  WatchCreateRequest,
  WatchProgressRequest,
  WatchRequest,
  WatchResponse,
} from '../../../src/rpc/wire/index.ts';
import type { WatchRecord } from '../../../src/simulation/sim/check/record.ts';
import type { Session } from '../../../src/simulation/sim/workload/session.ts';
import { RawClient, type RawStream, sleep } from '../../support/harness/index.ts';

const RECONNECT_MS = 50;
/** Messages of one stream after which a watcher that moves goes to another member. */
const MESSAGES_BEFORE_MOVE = 400;
/** A stream that is silent for this long is given up: its member may be paused. */
const SILENCE_MS_MAX = 4000;
const PROGRESS_MS = 500;
const WATCH_PATH = '/etcdserverpb.Watch/Watch';
/** The id of responses to progress requests. */
const EVERY_WATCH = -1;

export interface WatcherParts {
  readonly session: Session;
  /** Chooses the endpoint of the next stream. */
  readonly endpoint: () => string;
  readonly metadata: () => Record<string, string>;
  readonly onCancel: () => Promise<void>;
  /**
   * Identifies the process at the endpoint; undefined while it is down. With this the watch never moves or asks for progress,
   * and its stream must last as long as the process.
   */
  readonly life?: () => object | undefined;
}

export interface WatchOptions {
  readonly key: Uint8Array;
  readonly rangeEnd: Uint8Array;
  /** The first revision wanted, 2 or more. */
  readonly start: number;
  readonly prevKv: boolean;
  readonly wantsPuts: boolean;
  readonly wantsDeletes: boolean;
}

export function everythingFrom(start: number): WatchOptions {
  const all = new Uint8Array([0]);
  return { key: all, rangeEnd: all, start, prevKv: false, wantsPuts: true, wantsDeletes: true };
}

export class Watcher {
  readonly record: WatchRecord;
  /** The number of new streams. */
  streams = 0;
  /** Set if a stream broke that had to last. */
  failure: string | undefined;
  readonly #parts: WatcherParts;
  /** All events up to here have been delivered. */
  #reached: number;
  #stopped = false;

  constructor(parts: WatcherParts, options: WatchOptions) {
    this.#parts = parts;
    this.#reached = options.start - 1;
    this.record = { ...options, deliveries: [], compactRevision: undefined, next: options.start };
  }

  get reached(): number {
    return this.#reached;
  }

  /** It has failed, or its next revision is compacted. */
  get isOver(): boolean {
    return this.record.compactRevision !== undefined || this.failure !== undefined;
  }

  stop(): void {
    this.#stopped = true;
  }

  async run(): Promise<void> {
    while (!this.#stopped && !this.isOver) {
      const client = new RawClient(this.#parts.endpoint());
      try {
        await this.#follow(client);
      } finally {
        client.close();
      }
      await sleep(RECONNECT_MS);
    }
  }

  async #follow(client: RawClient): Promise<void> {
    this.streams++;
    const { life, metadata, onCancel } = this.#parts;
    const lifeAtStart = life?.();
    let messages = 0;
    let heardMs = performance.now();
    let isOpen = true;
    const stream: RawStream = client.stream(
      WATCH_PATH,
      (body) => {
        if (!isOpen) return;
        messages++;
        heardMs = performance.now();
        isOpen = this.#take(WatchResponse.decode(body));
      },
      metadata(),
    );
    stream.send(WatchRequest.toBytes(WatchRequest.create({ createRequest: this.#request() })));
    const progress = WatchRequest.toBytes(
      WatchRequest.create({ progressRequest: WatchProgressRequest.create({}) }),
    );
    let askedMs = performance.now();
    while (!this.#stopped && isOpen && stream.ended === undefined) {
      await sleep(10);
      if (life !== undefined) continue;
      const nowMs = performance.now();
      if (nowMs - heardMs > SILENCE_MS_MAX || messages >= MESSAGES_BEFORE_MOVE) break;
      if (messages === 0 || nowMs - askedMs < PROGRESS_MS) continue;
      askedMs = nowMs;
      stream.send(progress);
    }
    if (!this.#stopped && lifeAtStart !== undefined && lifeAtStart === life?.())
      this.failure = `a watch at ${client.endpoint} has ended: ${stream.ended?.message ?? 'canceled'}`;
    const isCanceled = !isOpen;
    isOpen = false;
    stream.cancel();
    if (isCanceled) await onCancel();
  }

  #request(): WatchCreateRequest {
    const { key, rangeEnd, prevKv, wantsPuts, wantsDeletes, next } = this.record;
    const filters = [
      ...(wantsPuts ? [] : [FilterType.NOPUT]),
      ...(wantsDeletes ? [] : [FilterType.NODELETE]),
    ];
    return WatchCreateRequest.create({ key, rangeEnd, prevKv, filters, startRevision: next });
  }

  /** True while the stream goes on. */
  #take(response: WatchResponse): boolean {
    const { events, header, canceled, compactRevision, created } = response;
    const { record } = this;
    if (canceled) {
      if (compactRevision > 0) record.compactRevision = compactRevision;
      return false;
    }
    if (created) return true;
    const revision = header!.revision;
    if (events.length === 0 && response.watchId !== EVERY_WATCH) return true;
    record.deliveries.push({ events, revision, compactedCeiling: this.#parts.session.compactedCeiling });
    const reached = events.at(-1)?.kv?.modRevision ?? revision;
    this.#parts.session.see(reached);
    this.#reached = Math.max(this.#reached, reached);
    record.next = Math.max(record.next, reached + 1);
    return true;
  }
}
