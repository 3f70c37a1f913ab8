/**
 * Members that know nothing but Watch, over a history in memory: the test decides how far each is and when it delivers,
 * and may break its streams with answers still on their way.
 */
import type { Engine } from '../../../src/client/index.js';
import { compareBytes, encodeUtf8, type Prng } from '../../../src/stdx/index.js';
import { EventType, type WatchCreateRequest, WatchRequest, WatchResponse } from '../../../src/wire/index.js';
import type { ManualClock } from '../manual-clock.js';

export interface Change {
  readonly revision: number;
  readonly key: string;
}

export interface Interval {
  readonly key: Uint8Array;
  readonly rangeEnd: Uint8Array;
}

export function isWithin({ key, rangeEnd }: Interval, name: string): boolean {
  const bytes = encodeUtf8(name);
  if (rangeEnd.length === 0) return compareBytes(bytes, key) === 0;
  return compareBytes(bytes, key) >= 0 && compareBytes(bytes, rangeEnd) < 0;
}

interface FakeWatcher extends Interval {
  next: number;
  readonly mayFragment: boolean;
}

type OnMessage = (message: Uint8Array, start: number, end: number) => void;

/** The proxy's end of a stream, and the member's work on it. */
class FakeWire {
  onMessage: OnMessage | undefined;
  onStatus: ((code: number, message: string) => void) | undefined;
  readonly untouched = false;
  readonly #member: FakeMember;
  readonly #watchers = new Map<number, FakeWatcher>();
  readonly #requests: WatchRequest[] = [];
  readonly #responses: Uint8Array[] = [];
  #nextId = 0;
  #isPaused = false;
  isOver = false;

  constructor(member: FakeMember) {
    this.#member = member;
  }

  get watcherCount(): number {
    return this.#watchers.size;
  }

  send(message: Uint8Array): boolean {
    this.#requests.push(WatchRequest.decode(message.slice()));
    return true;
  }

  pause(): void {
    this.#isPaused = true;
  }

  resume(): void {
    this.#isPaused = false;
  }

  cancel(): void {
    this.isOver = true;
  }

  /** Handles some requests, looks for events, and delivers some answers. */
  work(prng: Prng): void {
    while (this.#requests.length > 0 && prng.chance(0.8)) this.#handle(this.#requests.shift()!);
    for (const [watchId, watcher] of this.#watchers)
      if (prng.chance(0.5)) this.#catchUp(watchId, watcher, prng);
    while (this.#responses.length > 0 && !this.#isPaused && !this.isOver && prng.chance(0.8)) {
      const response = this.#responses.shift()!;
      this.onMessage?.(response, 0, response.length);
    }
  }

  #respond(response: Partial<WatchResponse>): void {
    const header = { clusterId: 1n, memberId: 2n, revision: this.#member.revision, raftTerm: 3 };
    this.#responses.push(WatchResponse.toBytes(WatchResponse.create({ header, ...response })));
  }

  #handle({ createRequest, cancelRequest, progressRequest }: WatchRequest): void {
    if (createRequest !== undefined) this.#create(createRequest);
    else if (cancelRequest !== undefined) {
      const { watchId } = cancelRequest;
      if (this.#watchers.delete(watchId)) this.#respond({ watchId, canceled: true });
    } else if (progressRequest !== undefined) {
      const isBehind = [...this.#watchers.values()].some(({ next }) => next <= this.#member.revision);
      if (!isBehind && this.#watchers.size > 0) this.#respond({ watchId: -1 });
    }
  }

  #create({ key, rangeEnd, startRevision, fragment }: WatchCreateRequest): void {
    const watchId = this.#nextId++;
    const next = startRevision === 0 ? this.#member.revision + 1 : startRevision;
    this.#watchers.set(watchId, { key, rangeEnd, next, mayFragment: fragment });
    this.#respond({ watchId, created: true });
  }

  #catchUp(watchId: number, watcher: FakeWatcher, prng: Prng): void {
    const { revision, changes } = this.#member;
    if (watcher.next > revision) return;
    const until = Math.min(revision, watcher.next + prng.below(4));
    const found = changes.filter(
      (change) =>
        change.revision >= watcher.next && change.revision <= until && isWithin(watcher, change.key),
    );
    watcher.next = until + 1;
    if (found.length === 0) {
      if (until === revision && prng.chance(0.3)) this.#respond({ watchId });
      return;
    }
    const events = found.map((change) => ({
      type: EventType.PUT,
      kv: {
        key: encodeUtf8(change.key),
        createRevision: change.revision,
        modRevision: change.revision,
        version: 1,
        value: encodeUtf8('value'),
        lease: 0n,
      },
      prevKv: undefined,
    }));
    const cut = watcher.mayFragment && events.length > 1 ? 1 + prng.below(events.length - 1) : events.length;
    if (cut < events.length) this.#respond({ watchId, events: events.slice(0, cut), fragment: true });
    this.#respond({ watchId, events: events.slice(cut === events.length ? 0 : cut) });
  }
}

export class FakeMember {
  readonly endpoint = { name: 'member' };
  readonly changes: readonly Change[];
  /** How far it has got. */
  revision = 1;
  readonly #wires = new Set<FakeWire>();

  constructor(changes: readonly Change[]) {
    this.changes = changes;
  }

  get connection(): { stream: () => FakeWire } {
    return {
      stream: () => {
        const wire = new FakeWire(this);
        this.#wires.add(wire);
        return wire;
      },
    };
  }

  get watcherCount(): number {
    return [...this.#wires].reduce((sum, wire) => sum + (wire.isOver ? 0 : wire.watcherCount), 0);
  }

  work(prng: Prng): void {
    for (const wire of this.#wires) {
      if (wire.isOver) this.#wires.delete(wire);
      else wire.work(prng);
    }
  }

  /** All streams are lost, with what was on its way. */
  crash(): void {
    const lost = [...this.#wires].filter((wire) => !wire.isOver);
    this.#wires.clear();
    for (const wire of lost) {
      wire.isOver = true;
      wire.onStatus?.(14, 'connection lost');
    }
  }
}

/** As much of a client's engine as `Upstream` asks for: it picks one of the members by chance. */
export function engineOf(members: readonly FakeMember[], clock: ManualClock, prng: Prng): Engine {
  const links = {
    all: members,
    pick: () => prng.pick(members),
    wait: () => {},
    stopWaiting: () => {},
    rest: () => {},
  };
  const random = { float: () => 0.5, bytes: (length: number) => new Uint8Array(length) };
  return { links, ports: { clock, random }, isClosed: false } as unknown as Engine;
}
