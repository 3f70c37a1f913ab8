/** Copies keys to another cluster, and then each change, in the source's order and with its transactions. */
import { setTimeout as sleep } from 'node:timers/promises';
import { type Draft, rangeOfPrefix } from '../../clients/client/index.js';
import type { RpcClient } from '../../host/node/client/rpc-client.js';
import { type Event, EventType, type KeyValue, type RequestOp } from '../../rpc/wire/index.js';
import { CommandError } from '../tool/command-error.js';
import { rawBytes } from '../tool/raw-text.js';
import { isEtcdError, isPassing } from './failures.js';
import { WatchSession } from './watch-session.js';

const PAGE_KEYS = 1000;
const REPORT_MS = 30_000;
const RETRY_MS = 1000;

export interface MirrorOptions {
  readonly prefix: string;
  /** Replaces `prefix` at the destination. */
  readonly targetPrefix: string;
  readonly operationsMax: number;
  readonly note: (line: string) => void;
  /** Called periodically with the number of keys written so far. */
  readonly report: (keys: number) => void;
}

export class Mirror {
  readonly #source: RpcClient;
  readonly #target: RpcClient;
  readonly #options: MirrorOptions;
  readonly #prefix: Buffer;
  readonly #targetPrefix: Buffer;
  #written = 0;

  constructor(source: RpcClient, target: RpcClient, options: MirrorOptions) {
    this.#source = source;
    this.#target = target;
    this.#options = options;
    this.#prefix = rawBytes(options.prefix);
    this.#targetPrefix = rawBytes(options.targetPrefix);
  }

  /** Copies the current keys first, unless a start revision is given. It ends only on an error. */
  async run(revision: number): Promise<void> {
    const timer = setInterval(() => this.#options.report(this.#written), REPORT_MS);
    try {
      const startRevision = revision > 1 ? revision : (await this.#copyState()) + 1;
      await this.#follow(startRevision);
    } finally {
      clearInterval(timer);
    }
  }

  /** Copies all keys at one revision, and returns that revision. */
  async #copyState(): Promise<number> {
    const { rangeEnd, ...first } = rangeOfPrefix(this.#prefix);
    let key = first.key;
    let revision = 0;
    for (;;) {
      const page = await this.#source.rpc.kv.range({ key, rangeEnd, revision, limit: PAGE_KEYS });
      if (revision === 0) revision = page.header!.revision;
      await this.#write(page.kvs.map((kv) => this.#put(kv)));
      if (!page.more) return revision;
      key = Buffer.concat([page.kvs.at(-1)!.key, Uint8Array.of(0)]);
    }
  }

  async #follow(startRevision: number): Promise<void> {
    const range = rangeOfPrefix(this.#prefix);
    const session = new WatchSession(this.#source, this.#options.note, { ...range, startRevision });
    for await (const { events, canceled, compactRevision, cancelReason } of session.answers()) {
      for (const step of stepsOf(events)) await this.#write(step.map((event) => this.#change(event)));
      if (!canceled) continue;
      const compacted = 'etcdserver: mvcc: required revision has been compacted';
      throw new CommandError(compactRevision > 0 ? compacted : cancelReason);
    }
  }

  async #write(operations: readonly Draft<RequestOp>[]): Promise<void> {
    const { operationsMax } = this.#options;
    for (let at = 0; at < operations.length; at += operationsMax) {
      const success = operations.slice(at, at + operationsMax);
      await this.#insist(() => this.#target.rpc.kv.txn({ success }));
      this.#written += success.length;
    }
  }

  /** Retries an idempotent write until it succeeds, so that the mirror survives any outage. */
  async #insist(write: () => Promise<unknown>): Promise<void> {
    for (;;) {
      try {
        await write();
        return;
      } catch (error) {
        if (!isEtcdError(error) || !(error.mayHaveBeenDone || isPassing(error.reason))) throw error;
        this.#options.note(`the destination does not respond (${error.message}); retrying`);
        await sleep(RETRY_MS);
      }
    }
  }

  #change({ type, kv }: Event): Draft<RequestOp> {
    return type === EventType.DELETE
      ? { requestDeleteRange: { key: this.#keyThere(kv!.key) } }
      : this.#put(kv!);
  }

  #put({ key, value }: KeyValue): Draft<RequestOp> {
    return { requestPut: { key: this.#keyThere(key), value } };
  }

  #keyThere(key: Uint8Array): Uint8Array {
    return Buffer.concat([this.#targetPrefix, key.subarray(this.#prefix.length)]);
  }
}

/** The events of each revision. */
function stepsOf(events: readonly Event[]): Event[][] {
  const steps = new Map<number, Event[]>();
  for (const event of events) {
    const revision = event.kv!.modRevision;
    const step = steps.get(revision);
    if (step === undefined) steps.set(revision, [event]);
    else step.push(event);
  }
  return [...steps.values()];
}
