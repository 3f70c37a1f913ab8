/**
 * Streams the leader of an election and its value. A slow caller may miss intermediate leaders and values, but only
 * when the leader changes. It always gets the latest.
 */

import { ByteWriter, copyOf, EMPTY_BYTES } from '../../../../base/stdx/index.ts';
import { Status, type StreamCall } from '../../../../rpc/transport/index.ts';
import {
  type Event,
  EventType,
  type KeyValue,
  LeaderResponse,
  type Refusal,
  WatchResponse,
} from '../../../../rpc/wire/index.ts';
import {
  EVENT_DELETE,
  EVENT_PUT,
  type EventPieces,
  type WatchableStore,
  type Watcher,
  type WatchReader,
  type WatchSink,
} from '../../../../store/mvcc/index.ts';
import { knownUser, refusalOfOpenStream, type StreamUser, streamUserOf } from '../auth/credentials.ts';
import { always, type CallerKv, firstFound } from '../kv/caller-kv.ts';
import { type KeyInterval, oldestIn } from './queue-keys.ts';

function eventsOf(pieces: EventPieces): readonly Event[] {
  const out = new ByteWriter(pieces.bytes);
  pieces.writeTo(out);
  return WatchResponse.decode(out.buf, 0, out.len).events;
}

export class LeaderObserver implements WatchSink, WatchReader {
  readonly reader: WatchReader = this;
  readonly #kv: CallerKv;
  readonly #call: StreamCall;
  readonly #store: WatchableStore;
  readonly #keys: KeyInterval;
  #watcher: Watcher | undefined;
  /** The user for whom the election was read. */
  #user: StreamUser | undefined;
  /** True while watching one leader's key, rather than waiting for the election's first key. */
  #isFollowing = false;
  /** True while the events of the current watcher are ignored. */
  #isMovingOn = false;
  #isOver = false;
  #ready = true;

  constructor(kv: CallerKv, call: StreamCall, store: WatchableStore, keys: KeyInterval) {
    this.#kv = kv;
    this.#call = call;
    this.#store = store;
    this.#keys = keys;
  }

  get ready(): boolean {
    return this.#ready;
  }

  begin(): void {
    const call = this.#call;
    call.onCancel = () => this.#end();
    call.onDrain = () => {
      if (this.#ready || this.#isOver) return;
      this.#ready = true;
      this.#store.resume(this);
    };
    this.#kv.onRefused = (refusal) => this.#refused(refusal);
    this.#read();
  }

  #fail({ code, message }: Refusal): void {
    this.#end();
    this.#call.finish(code, message);
  }

  deliver(revision: number, pieces: EventPieces): void {
    if (this.#isMovingOn) return;
    const refusal = refusalOfOpenStream(this.#kv.context.machine.auth, this.#user, this.#keys);
    if (refusal !== undefined) return this.#fail(refusal);
    for (const { type, kv } of eventsOf(pieces)) {
      if (type === EventType.DELETE) return this.#moveOn(() => this.#read());
      if (!this.#isFollowing) {
        this.#send(kv!.modRevision, kv!);
        return this.#moveOn(() => this.#follow(kv!.key, kv!.modRevision + 1));
      }
      this.#send(revision, kv!);
    }
  }

  /** Intermediate proclamations are lost, but the current one is read. */
  compacted(): void {
    this.#moveOn(() => this.#read());
  }

  #read(): void {
    this.#kv.txn(always(oldestIn(this.#keys)), (response) => {
      if (this.#isOver) return;
      this.#user ??= streamUserOf(this.#kv.context.machine.auth, knownUser(this.#kv.context, this.#call));
      const { revision } = response.header!;
      const kv = firstFound(response, 0);
      if (kv === undefined) {
        this.#isFollowing = false;
        this.#watch({ ...this.#keys, startRevision: revision + 1, eventMask: EVENT_PUT });
      } else {
        this.#send(revision, kv);
        this.#follow(kv.key, revision + 1);
      }
    });
  }

  #follow(key: Uint8Array, startRevision: number): void {
    this.#isFollowing = true;
    const eventMask = EVENT_PUT | EVENT_DELETE;
    this.#watch({ key: copyOf(key), rangeEnd: EMPTY_BYTES, startRevision, eventMask });
  }

  #watch(spec: KeyInterval & { readonly startRevision: number; readonly eventMask: number }): void {
    this.#watcher = this.#store.watch({ ...spec, prevKv: false }, this);
  }

  /** Defers `next`, because the store is delivering events now. */
  #moveOn(next: () => void): void {
    if (this.#isMovingOn) return;
    this.#isMovingOn = true;
    this.#kv.context.member.clock.defer(() => {
      this.#isMovingOn = false;
      if (this.#isOver) return;
      this.#stopWatching();
      next();
    });
  }

  #send(revision: number, kv: KeyValue): void {
    const { member, machine } = this.#kv.context;
    const { clusterId, memberId } = member.options;
    const header = { clusterId, memberId, revision, raftTerm: machine.appliedTerm };
    const message = LeaderResponse.toBytes({ header, kv });
    if (!this.#call.send(message, 0, message.length)) this.#ready = false;
  }

  /** etcd ends the stream silently, but a client that could retry elsewhere or later should get the error. */
  #refused(refusal: Refusal): void {
    this.#fail(refusal.code === Status.UNAVAILABLE ? refusal : { code: Status.OK, message: '' });
  }

  #stopWatching(): void {
    if (this.#watcher !== undefined) this.#store.cancel(this.#watcher);
    this.#watcher = undefined;
  }

  #end(): void {
    this.#isOver = true;
    this.#stopWatching();
  }
}
