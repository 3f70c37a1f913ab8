/**
 * A key that a recipe creates under a lease, and that must be gone afterwards. Revoking a lease is final, but the caller's own
 * lease lives on: then a request whose outcome was unknown can still create the key much later, from a member that was paused.
 *
 * Other clients may use the same lease, and so the same key. A client therefore holds only a key that it has seen itself create, and
 * confirms it with a second write. A key of unknown origin is deleted only while it is unconfirmed.
 */
import { decodeLatin1 } from '../../../base/stdx/index.ts';
import type { KeyValue, TxnResponse } from '../../../rpc/wire/index.ts';
import { onAbort } from '../abort.ts';
import type { Deadline } from '../engine/deadline.ts';
import { backOffMs, sleep } from '../engine/timers.ts';
import { ConflictError, EtcdError } from '../errors.ts';
import type { ClientContext } from '../keys/context.ts';
import { isAtRevision, isCreatedAt } from '../keys/guarded-writes.ts';
import { quoted, rangeOfKey } from '../keys/key.ts';
import type { Release } from '../lease/cleanup.ts';
import type { Lease } from '../lease/lease.ts';
import { nextEvent } from './key-events.ts';

/** One key under one lease, across all claims to it. */
class Slot {
  claim: Claim | undefined;
  /** The key may exist, or appear, without a claim. */
  isInDoubt = false;
  /** Of the key that is to be deleted; 0 if it has to be looked up. */
  createRevision = 0;
  sweeping: Promise<void> | undefined;
  #isPatrolling = false;
  readonly #context: ClientContext;
  readonly #lease: Lease;
  readonly #key: Uint8Array;
  readonly #discard: () => void;

  constructor(context: ClientContext, lease: Lease, key: Uint8Array, discard: () => void) {
    this.#context = context;
    this.#lease = lease;
    this.#key = key;
    this.#discard = discard;
  }

  /** Always by revision, so that a late request cannot delete the key of a later claim. */
  readonly deleteKey: Release = async (rpc, options) => {
    const key = this.#key;
    let isSame = isCreatedAt(key, this.createRevision);
    if (this.createRevision === 0 || this.isInDoubt) {
      const [kv] = (await rpc.kv.range({ key }, options)).kvs;
      if (kv === undefined || !this.mayDelete(kv)) return;
      if (kv.createRevision !== this.createRevision) isSame = isAtRevision(key, kv.modRevision);
    }
    await rpc.kv.txn({ compare: [isSame], success: [{ requestDeleteRange: { key } }] }, options);
  };

  mayDelete({ lease, createRevision, version }: KeyValue): boolean {
    return lease === this.#lease.id && (createRevision === this.createRevision || version === 1);
  }

  sweep(): Promise<void> {
    this.sweeping ??= this.#context.cleanup.start(this.deleteKey).then(
      () => {
        this.sweeping = undefined;
        this.createRevision = 0;
        this.discardIfIdle();
      },
      (error: unknown) => {
        this.sweeping = undefined;
        this.isInDoubt = true;
        throw error;
      },
    );
    this.sweeping.catch(() => {});
    return this.sweeping;
  }

  discardIfIdle(): void {
    if (this.claim === undefined && this.sweeping === undefined && !this.isInDoubt) this.#discard();
  }

  /** Deletes the key whenever it appears without a claim, for as long as the lease lives. */
  async patrol(): Promise<void> {
    if (this.#isPatrolling) return;
    this.#isPatrolling = true;
    const { engine, rpc } = this.#context;
    const { signal } = this.#lease;
    for (let failures = 0; !signal.aborted;) {
      try {
        await this.sweeping;
        const { header, kvs } = await rpc.kv.range({ key: this.#key }, { signal });
        await this.sweeping;
        if (kvs.some((kv) => this.mayDelete(kv)) && this.claim === undefined) await this.sweep();
        await nextEvent(this.#context, 'put', rangeOfKey(this.#key), (header?.revision ?? 0) + 1, signal);
      } catch {
        await sleep(engine.ports.clock, backOffMs(engine.ports, failures++), signal);
      }
    }
  }
}

const slotsByLease = new WeakMap<Lease, Map<string, Slot>>();

export class Claim {
  readonly key: Uint8Array;
  /** 0 until the key is known to be ours. */
  createRevision = 0;
  readonly #context: ClientContext;
  readonly #lease: Lease;
  readonly #isBorrowed: boolean;
  readonly #slot: Slot;
  /** A request that could have created the key has been sent, and was not refused. */
  #mayExist = false;
  #dropping: Promise<void> | undefined;
  #unsubscribe: (() => void) | undefined;

  /** Throws if the lease has a claim to this key already. */
  constructor(context: ClientContext, lease: Lease, isBorrowed: boolean, key: Uint8Array) {
    const slots = slotsByLease.get(lease) ?? new Map<string, Slot>();
    const name = decodeLatin1(key);
    const slot = slots.get(name) ?? new Slot(context, lease, key, () => slots.delete(name));
    if (slot.claim !== undefined) throw conflict(key);
    slotsByLease.set(lease, slots.set(name, slot));
    slot.claim = this;
    this.key = key;
    this.#context = context;
    this.#lease = lease;
    this.#isBorrowed = isBorrowed;
    this.#slot = slot;
    if (!isBorrowed) return;
    context.cleanup.keep(slot.deleteKey);
    this.#unsubscribe = onAbort(lease.signal, () => context.cleanup.forget(slot.deleteKey));
  }

  /**
   * Creates the key. If another lease has it, resolves with the revision at which that was so. `isUnique` says that no other
   * claim has this key's name.
   */
  async take(value: Uint8Array, deadline: Deadline, isUnique = false): Promise<number | undefined> {
    const slot = this.#slot;
    const isShared = this.#isBorrowed && !isUnique;
    if (slot.sweeping !== undefined) await deadline.race(slot.sweeping.catch(() => {}));
    for (;;) {
      const { header, responses, succeeded } = await this.#create(value, deadline);
      const revision = header?.revision ?? 0;
      const found = succeeded ? undefined : responses[0]?.responseRange?.kvs[0];
      if (found !== undefined && !(slot.isInDoubt && slot.mayDelete(found))) {
        this.#mayExist = false;
        // Another client that shares the lease has it.
        if (found.lease === this.#lease.id) throw conflict(this.key);
        return revision;
      }
      if (found !== undefined && isShared) {
        await deadline.race(slot.sweep());
        this.#context.cleanup.keep(slot.deleteKey);
        continue;
      }
      this.createRevision = found?.createRevision ?? revision;
      slot.createRevision = this.createRevision;
      if (!isShared || (await this.#confirm(deadline))) return undefined;
    }
  }

  #create(value: Uint8Array, deadline: Deadline): Promise<TxnResponse> {
    const { key } = this;
    const success = [{ requestPut: { key, value, lease: this.#lease.id } }];
    const request = { compare: [isCreatedAt(key, 0)], success, failure: [{ requestRange: { key } }] };
    return deadline.retry(async (options) => {
      this.#mayExist = true;
      try {
        return await this.#context.rpc.kv.txn(request, options);
      } catch (error) {
        if (error instanceof EtcdError && error.mayHaveBeenDone) this.#doubt();
        throw error;
      }
    });
  }

  async #confirm(deadline: Deadline): Promise<boolean> {
    const { key } = this;
    const success = [{ requestPut: { key, ignoreValue: true, ignoreLease: true } }];
    const request = { compare: [isCreatedAt(key, this.createRevision)], success };
    return (await deadline.retry((options) => this.#context.rpc.kv.txn(request, options))).succeeded;
  }

  #doubt(): void {
    this.#slot.isInDoubt = true;
    if (this.#isBorrowed) void this.#slot.patrol();
  }

  /** False if the key that was just read is gone, or is not the one that was claimed. */
  isIntact(kv: KeyValue | undefined): boolean {
    // A plain put over the key removes its lease, and does not make it another client's.
    const isOverwritten = kv?.lease === 0n && kv.version > 1;
    if (kv?.createRevision === this.createRevision && (kv.lease === this.#lease.id || isOverwritten))
      return true;
    // After a restore another client's key can have the same revision, so the key must not be deleted by that.
    if (this.#slot.claim === this) this.#slot.createRevision = 0;
    return false;
  }

  /** Deletes the key in the background. After a failure it can be called again. */
  drop(): Promise<void> {
    const slot = this.#slot;
    if (slot.claim === this) {
      slot.claim = undefined;
      this.#unsubscribe?.();
      this.#context.cleanup.forget(slot.deleteKey);
    }
    // A later claim has taken the key over, or there never was one.
    if (this.#dropping === undefined && (slot.claim !== undefined || !(this.#mayExist || slot.isInDoubt))) {
      slot.discardIfIdle();
      this.#dropping = Promise.resolve();
    }
    this.#dropping ??= slot.sweep().catch((error: unknown) => {
      this.#dropping = undefined;
      throw error;
    });
    return this.#dropping;
  }
}

function conflict(key: Uint8Array): Error {
  return new ConflictError(`this lease already holds or waits for ${quoted(key)}`);
}
