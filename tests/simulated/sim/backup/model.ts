/**
 * The model: a tree of states, in which each history is a path. Every write also stores its own number under one key, so
 * any store names the state that it claims to be, and a mixture of two histories equals none.
 */

import { decodeUtf8, encodeUtf8, must, type Prng } from '../../../../src/base/stdx/index.ts';
import {
  DeleteRangeRequest,
  type KeyValue,
  PutRequest,
  RequestOp,
  TxnRequest,
} from '../../../../src/rpc/wire/index.ts';
import { demand } from '../../../../src/simulation/sim/violation.ts';
import type { Store } from '../../../../src/store/mvcc/index.ts';

const LAST = 'last';
const LAST_KEY = encodeUtf8(LAST);
const ALL_KEYS = Uint8Array.of(0);
/** So many that a foreign write is rarely overwritten before a check sees it. */
const KEYS = 48;

interface Write {
  readonly puts: readonly string[];
  readonly deleted: string | undefined;
}

type Entry = Pick<KeyValue, 'createRevision' | 'modRevision' | 'version'> & { readonly value: string };

export interface State {
  readonly revision: number;
  readonly keys: ReadonlyMap<string, Entry>;
  /** Undefined for the first state of a new or a restored cluster. */
  readonly previous: State | undefined;
  /** The history that reached it first, and the simulated time of that. */
  readonly owner: History;
  readonly at: number;
  /** When a history first went on from it. */
  replacedAt: number;
}

export interface Period {
  readonly from: number;
  readonly until: number;
}

/** The life of one cluster. A copy of its disks, also one that replaces it, begins another history. */
export class History {
  readonly name: string;
  readonly origin: 'founded' | 'restored' | 'copied';
  readonly parent: History | undefined;
  /** Its states in their order, including those that a copy has inherited, with the times at which it reached them. */
  readonly path: { readonly state: State; readonly at: number }[] = [];
  /** When it first and last wrote to the archive. */
  beganAt = Number.POSITIVE_INFINITY;
  lastPutAt = Number.NEGATIVE_INFINITY;
  /** When a member that had uploaded nothing since its start last began a timeline. */
  resumedAt = Number.NEGATIVE_INFINITY;
  endedAt = Number.POSITIVE_INFINITY;

  constructor(name: string, origin: History['origin'], parent?: History) {
    this.name = name;
    this.origin = origin;
    this.parent = parent;
  }

  get last(): State {
    return this.path.at(-1)!.state;
  }

  /** The history whose log this one shares. */
  get founder(): History {
    return this.origin === 'copied' ? this.parent!.founder : this;
  }

  has(state: State): boolean {
    return this.path[state.revision - (this.path[0]?.state.revision ?? 0)]?.state === state;
  }

  /** The times between which a state of this history was its present one. */
  periodOf(state: State): Period {
    const position = state.revision - this.path[0]!.state.revision;
    // A copy applies the end of its inherited log again, so its own time for a state may be too late.
    return { from: state.at, until: this.path[position + 1]?.at ?? Number.POSITIVE_INFINITY };
  }
}

export const stateText = ({ revision, owner }: State): string => `revision ${revision} of ${owner.name}`;

/** The state with this revision on the way to `tip`. */
export function ancestorOf(tip: State, revision: number): State | undefined {
  let state: State | undefined = tip;
  while (state !== undefined && state.revision > revision) state = state.previous;
  return state?.revision === revision ? state : undefined;
}

/** The time for which the state that was present at `time` lasted, on the way to `tip`. */
export function periodAround(tip: State, time: number): Period {
  let [state, until] = [tip, Number.POSITIVE_INFINITY];
  while (state.at > time && state.previous !== undefined) [state, until] = [state.previous, state.at];
  return { from: state.at, until };
}

export class Model {
  readonly histories: History[] = [];
  readonly #writes: Write[] = [];
  /** By the number of the last write and the revision. */
  readonly #states = new Map<string, State>();

  get stateCount(): number {
    return this.#states.size;
  }

  /** Returns the request for a new write. */
  newWrite(prng: Prng): Uint8Array {
    const key = prng.below(KEYS);
    const deleted = prng.chance(0.2) ? `key ${(key + prng.between(1, KEYS - 1)) % KEYS}` : undefined;
    const puts = [LAST, `key ${key}`];
    const value = encodeUtf8(String(this.#writes.push({ puts, deleted }) - 1));
    const success = puts.map((each) =>
      RequestOp.create({ requestPut: PutRequest.create({ key: encodeUtf8(each), value }) }),
    );
    if (deleted !== undefined)
      success.push(
        RequestOp.create({ requestDeleteRange: DeleteRangeRequest.create({ key: encodeUtf8(deleted) }) }),
      );
    return TxnRequest.toBytes(TxnRequest.create({ success }));
  }

  /** Begins a history with the keys of `restored`, or with none. */
  found(history: History, revision: number, restored: State | undefined, at: number): void {
    const keys = restored?.keys ?? new Map<string, Entry>();
    const name = `${keys.get(LAST)?.value}@${revision}`;
    const state = this.#states.get(name) ?? {
      revision,
      keys,
      previous: undefined,
      owner: history,
      at,
      replacedAt: Number.POSITIVE_INFINITY,
    };
    this.#states.set(name, state);
    this.histories.push(history);
    history.path.push({ state, at });
  }

  /** Begins a history on copied disks. What its members have not yet applied from their logs may still be dropped. */
  branch(history: History): void {
    this.histories.push(history);
  }

  /** Notes the state that a member of `history` has reached. */
  reached(history: History, store: Store, at: number): void {
    const { revision } = store;
    if (revision <= (history.path.at(-1)?.state.revision ?? 0)) return;
    const write = lastWriteOf(store);
    const state = this.#states.get(`${write}@${revision}`) ?? this.#apply(history, write!, revision, at);
    if (history.path.length > 0 && state.previous === history.last)
      return void history.path.push({ state, at });
    history.path.length = 0;
    for (let each: State | undefined = state; each !== undefined; each = each.previous)
      history.path.unshift({ state: each, at: each.at });
  }

  #apply(owner: History, value: string, revision: number, at: number): State {
    const previous = owner.last;
    demand(revision === previous.revision + 1, () => `${owner.name} has skipped to revision ${revision}`);
    const { puts, deleted } = must(this.#writes[Number(value)], 'the write was sent');
    const keys = new Map(previous.keys);
    for (const key of puts) {
      const { createRevision = revision, version = 0 } = keys.get(key) ?? {};
      keys.set(key, { value, createRevision, modRevision: revision, version: version + 1 });
    }
    if (deleted !== undefined) keys.delete(deleted);
    const state = { revision, keys, previous, owner, at, replacedAt: Number.POSITIVE_INFINITY };
    previous.replacedAt = Math.min(previous.replacedAt, at);
    this.#states.set(`${value}@${revision}`, state);
    return state;
  }

  /** Returns the state that a store holds. Throws a Violation if no history had it. */
  identify(store: Store, what: string): State {
    const { revision } = store;
    const state = this.#states.get(`${lastWriteOf(store)}@${revision}`);
    demand(state !== undefined, () => `${what} has a state at revision ${revision} that no history had`);
    const mixture = (key: string): string => `${what} differs from ${stateText(state)} in ${key}`;
    let count = 0;
    store.visitRange(ALL_KEYS, ALL_KEYS, 0, 2 * KEYS, (kv) => {
      const key = decodeUtf8(kv.buf.subarray(kv.keyStart, kv.keyEnd));
      const entry = state.keys.get(key);
      const isSame =
        entry?.value === decodeUtf8(kv.buf.subarray(kv.valueStart, kv.valueEnd)) &&
        entry.createRevision === kv.createRevision &&
        entry.modRevision === kv.modRevision &&
        entry.version === kv.version;
      demand(isSame, () => mixture(key));
      count++;
      return true;
    });
    demand(count === state.keys.size, () => mixture('the number of keys'));
    return state;
  }
}

function lastWriteOf(store: Store): string | undefined {
  const kv = store.find(LAST_KEY, 0, LAST_KEY.length);
  return kv && decodeUtf8(kv.buf.subarray(kv.valueStart, kv.valueEnd));
}
