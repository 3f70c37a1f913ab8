/** The Watch streams of callers with equal metadata: they have the same permissions, and therefore share watches. */
import type { Timer } from '../../../../base/platform/index.ts';
import type { Metadata } from '../../../../rpc/transport/index.ts';
import type { WatchCreateRequest } from '../../../../rpc/wire/index.ts';
import { SeenHistory } from '../../../client/index.ts';
import { hasToken } from '../caller-metadata.ts';
import type { Affinity } from '../calls/resuming-stream.ts';
import type { Rewrite } from '../calls/stream-forward.ts';
import { PROGRESS_RETRIES_MAX, PROGRESS_RETRY_MS } from '../limits.ts';
import type { Namespace } from '../namespace/namespace.ts';
import type { ProxyCounters } from '../proxy-counters.ts';
import type { Outcome, Upstream } from '../upstream.ts';
import type { ClientWatch } from './client-watch.ts';
import type { EventBodies } from './event-bodies.ts';
import { SharedWatch } from './shared-watch.ts';
import type { WatchMessage } from './watch-message.ts';
import { WatchSource, type WatchSourceOwner } from './watch-source.ts';
import { specOf, type WatchSpec } from './watch-spec.ts';

/** Members treat an empty key as this key. */
const FIRST_KEY = new Uint8Array(1);

type OnProgress = (message: WatchMessage) => void;

/** Equal watches: those that could share one, and the one that they share. */
interface Group {
  readonly waiting: Set<ClientWatch>;
  shared: SharedWatch | undefined;
  /** True if the member rejected the shared watch, so that each watch continues alone. */
  isRefused: boolean;
}

export interface WatchPoolParts {
  readonly upstream: Upstream;
  readonly counters: ProxyCounters;
  readonly space: Namespace | undefined;
  /** Takes the namespace off a member's message. */
  readonly rewrite: Rewrite | undefined;
  readonly bodies: EventBodies;
  readonly backlogBytesMax: (() => number) | undefined;
}

export class WatchPool implements WatchSourceOwner {
  /** Those that are open. */
  readonly streams = new Set<object>();
  readonly seen = new SeenHistory();
  readonly parts: WatchPoolParts;
  readonly #metadata: Metadata;
  /** Called when the last stream is gone. */
  readonly #onEmpty: () => void;
  /** Only a member that has a stream with a token keeps that token alive, so the streams with one stay together. */
  readonly #affinity: Affinity | undefined;
  readonly #groups = new Map<string, Group>();
  #source: WatchSource | undefined;
  /**
   * Callers that wait for progress: those that came after the request was sent, and those that its response
   * serves.
   */
  #asking: OnProgress[] = [];
  #asked: OnProgress[] = [];
  #askingAgain: Timer | undefined;

  constructor(parts: WatchPoolParts, metadata: Metadata, onEmpty: () => void) {
    this.parts = parts;
    this.#metadata = metadata;
    this.#onEmpty = onEmpty;
    if (hasToken(metadata)) this.#affinity = { link: undefined };
  }

  get header(): Uint8Array {
    return this.#source?.header ?? new Uint8Array(0);
  }

  /** The caller's watch, as a member knows it. */
  specOf(request: WatchCreateRequest): WatchSpec {
    const { space } = this.parts;
    if (space === undefined) return specOf(request);
    const key = request.key.length === 0 ? FIRST_KEY : request.key;
    return specOf(space.addTo({ ...request, key }));
  }

  newSource(owner: WatchSourceOwner): WatchSource {
    return new WatchSource(this.parts.upstream, this.#metadata, owner, this.parts.rewrite, this.#affinity);
  }

  /** Offers an up-to-date watch for sharing, which starts once there are two equal watches. */
  offer(watch: ClientWatch): void {
    if (watch.shared !== undefined || watch.isOver) return;
    const { name } = watch.spec;
    let group = this.#groups.get(name);
    if (group === undefined) {
      group = { waiting: new Set(), shared: undefined, isRefused: false };
      this.#groups.set(name, group);
    }
    group.waiting.add(watch);
    if (group.shared !== undefined) group.shared.gather();
    else if (group.waiting.size > 1 && !group.isRefused) this.#share(group, watch);
  }

  #share(group: Group, { spec }: ClientWatch): void {
    if (this.#source === undefined) this.seen.clear();
    this.#source ??= this.newSource(this);
    group.shared = new SharedWatch(this.#source, spec, group.waiting, this.parts.counters, () => {
      group.shared = undefined;
      group.isRefused = true;
      this.#settle(spec.name, group);
    });
  }

  /** Removes a watch that has ended or continues alone. */
  withdraw(watch: ClientWatch): void {
    const group = this.#groups.get(watch.spec.name);
    if (group === undefined) return;
    group.waiting.delete(watch);
    watch.shared?.leave(watch);
    watch.shared = undefined;
    this.#settle(watch.spec.name, group);
  }

  /** Ends a shared watch without receivers. */
  #settle(name: string, group: Group): void {
    const { waiting, shared } = group;
    if (shared !== undefined && shared.receivers.size === 0 && waiting.size < 2) {
      shared.close();
      group.shared = undefined;
    }
    if (group.shared === undefined && waiting.size === 0) this.#groups.delete(name);
    if (this.#source?.watchCount !== 0) return;
    this.#source.close();
    this.#source = undefined;
  }

  /** Asks up to which revision all shared watches have been given everything. */
  askProgress(done: OnProgress): void {
    this.#asking.push(done);
    if (this.#asked.length === 0) this.#ask(0);
  }

  askProgressOfEach(): void {
    this.#source?.askProgressOfEach();
  }

  #ask(retries: number): void {
    this.#asked = this.#asked.concat(this.#asking);
    this.#asking = [];
    this.#askingAgain?.cancel();
    if (this.#asked.length === 0 || this.#source === undefined || retries > PROGRESS_RETRIES_MAX) {
      this.#asked = [];
      return;
    }
    this.#source.askProgress();
    this.#askingAgain = this.parts.upstream.clock.setTimer(PROGRESS_RETRY_MS, () => this.#ask(retries + 1));
  }

  onProgress(message: WatchMessage): void {
    const answered = this.#asked;
    this.#asked = [];
    this.#ask(0);
    for (const done of answered) done(message);
  }

  onEnd(outcome: Outcome): void {
    this.#source = undefined;
    const lost = [...this.#groups.values()].map(({ shared }) => shared?.receivers ?? []);
    for (const group of this.#groups.values()) group.shared = undefined;
    for (const receivers of lost) for (const watch of [...receivers]) watch.fail(outcome);
  }

  /** A stream has ended. */
  rest(): void {
    if (this.streams.size > 0) return;
    this.#askingAgain?.cancel();
    this.#source?.close();
    this.#onEmpty();
  }
}
