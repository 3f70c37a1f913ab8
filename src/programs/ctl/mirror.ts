/** Copies keys to another cluster, and then each change, in the source's order and with its transactions. */
import { setTimeout as sleep } from 'node:timers/promises';
import { BATCH_ITEMS_DEFAULT, batchesOf, isSizeRefusal, sendInParts } from '../../admin/key-file/index.ts';
import { FIRST_PAGE_KEYS, readPage, type Scan, TOOL_PAGE } from '../../admin/transfer/index.ts';
import type { Progress } from '../../base/platform/index.ts';
import {
  decodeLatin1,
  decodeLossless,
  EMPTY_BYTES,
  type KeySpan,
  rangeOfSpan,
  Status,
  spanOfPrefix,
  successorOf,
} from '../../base/stdx/index.ts';
import { type CallOptions, hasReason, rangeOfPrefix } from '../../clients/client/index.ts';
import type { RpcClient } from '../../host/node/client/rpc-client.ts';
import { type Event, EventType, type KeyValue } from '../../rpc/wire/index.ts';
import { CommandError } from '../tool/command-error.ts';
import { rawBytes } from '../tool/raw-text.ts';
import { isEtcdError, isPassing } from './failures.ts';
import { shownBytes } from './print/shown-bytes.ts';
import { WatchSession } from './watch-session.ts';

const REPORT_MS = 30_000;
const RETRY_MS = 1000;
/** A call that has timed out may be too large for a slow link, so each retry gets twice the time. */
const RETRY_TIMEOUT_MS = 20_000;
const RETRY_TIMEOUT_MS_MAX = 160_000;
const AFTER_COMPACTION =
  'The mirror cannot resume, because the source no longer has the changes that it missed. Run it without --rev, so that it copies all keys again. If the source was restored, the destination may have the only copy of its lost changes: first save them with "quoinctl export".';
const AFTER_RESTORE =
  'The mirror cannot resume, because the source was restored or --rev is ahead of it. The destination may have the only copy of changes that the source has lost: save them with "quoinctl export" before you mirror to it again.';
const EMPTY_SOURCE =
  'The source has no keys in this range, and may have lost its data, so --prune deletes nothing. To empty the destination, use "quoinctl del".';

/** A put, or without a value a deletion, at the destination. */
interface Change {
  readonly key: Uint8Array;
  readonly value: Uint8Array | undefined;
}

export interface MirrorOptions {
  readonly prefix: string;
  /** Replaces `prefix` at the destination. */
  readonly targetPrefix: string;
  /** Without it, a transaction of the source is split only if the destination refuses it. */
  readonly operationsMax: number | undefined;
  /** What an initial copy does if the destination has keys that the source lacks. */
  readonly extraKeys: 'refuse' | 'keep' | 'prune';
  /** Shows how far the initial copy is. */
  readonly progress?: Progress | undefined;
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
  /** The destination has all changes before this revision. Undefined during the initial copy, and if the source has lost it. */
  #resumeRevision: number | undefined;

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
      this.#resumeRevision =
        revision > 1
          ? revision
          : (await this.#copyState().finally(() => this.#options.progress?.clear())) + 1;
      await this.#follow(this.#resumeRevision);
    } catch (error) {
      if (hasReason(error, 'HISTORY_CHANGED')) this.#giveUp(AFTER_RESTORE);
      this.noteStopping();
      throw error;
    } finally {
      clearInterval(timer);
    }
  }

  /** Tells the user how to go on later, if that is possible. */
  noteStopping(): void {
    const revision = this.#resumeRevision;
    if (revision !== undefined) this.#options.note(`To resume the mirror, run it with --rev=${revision}.`);
  }

  #giveUp(advice: string): void {
    this.#resumeRevision = undefined;
    this.#options.note(advice);
  }

  /** Copies all keys at one revision, and returns that revision. */
  async #copyState(): Promise<number> {
    const span = spanOfPrefix(this.#prefix);
    // A source that is not there at the start is probably a wrong address, so this call is not retried.
    const { header, count } = await this.#source.rpc.kv.range({ ...rangeOfSpan(span), countOnly: true });
    const { revision, clusterId } = header!;
    if (this.#options.extraKeys === 'refuse') await this.#refuseExtraKeys(revision, this.#flagAdvice);
    if (this.#options.extraKeys === 'prune') {
      if (count === 0) await this.#refuseExtraKeys(revision, EMPTY_SOURCE);
      await this.#prune(revision, clusterId);
    }
    let copied = 0;
    for await (const kvs of this.#pages('source', span, { revision })) {
      if (count > 0) this.#options.progress?.show('copying', copied / count);
      await this.#writeAll(kvs.map((kv) => this.#changeOf(kv, EventType.PUT)));
      copied += kvs.length;
    }
    return revision;
  }

  get #flagAdvice(): string {
    const prune =
      this.#targetPrefix.length === 0 ? '--prune, which needs a prefix at the destination,' : '--prune';
    return `Then add --keep to leave such keys, or ${prune} to delete them.`;
  }

  async #refuseExtraKeys(revision: number, advice: string): Promise<void> {
    let count = 0;
    let first: Uint8Array | undefined;
    for await (const keys of this.#extraKeys(revision)) {
      count += keys.length;
      first ??= keys[0];
    }
    if (first === undefined) return;
    throw new CommandError(
      `the destination has ${count} ${count === 1 ? 'key' : 'keys'} that the source lacks, such as ${shownBytes(first)}, so nothing was copied. That may be the only copy: save it with "quoinctl export". ${advice}`,
    );
  }

  async #prune(revision: number, sourceId: bigint): Promise<void> {
    const { prefix, targetPrefix } = this.#options;
    if (prefix !== targetPrefix && prefix.startsWith(targetPrefix)) {
      const request = { key: this.#targetPrefix, countOnly: true };
      const { header } = await this.#insist('destination', (options) =>
        this.#target.rpc.kv.range(request, options),
      );
      if (header!.clusterId === sourceId)
        throw new CommandError(
          "--prune would delete the source's keys, which are below --dest-prefix in the same cluster. Use --keep.",
        );
    }
    for await (const keys of this.#extraKeys(revision))
      await this.#writeAll(keys.map((key) => ({ key, value: undefined })));
  }

  /** Yields the keys in the destination's range that the source lacks at `revision`, a page at a time. */
  async *#extraKeys(revision: number): AsyncGenerator<Uint8Array[]> {
    const atSource = ({ key }: KeyValue) =>
      Buffer.concat([this.#prefix, key.subarray(this.#targetPrefix.length)]);
    let checked = 0;
    try {
      // The destination is read as it is now, so that a compaction there does no harm.
      for await (const there of this.#pages('destination', spanOfPrefix(this.#targetPrefix), {
        keysOnly: true,
      })) {
        if (there.length === 0) continue;
        checked += there.length;
        this.#options.progress?.show(
          'checking the destination',
          `${checked} ${checked === 1 ? 'key' : 'keys'}`,
        );
        const extra = new Map(there.map((kv) => [decodeLatin1(atSource(kv)), kv.key]));
        const first = atSource(there[0]!);
        const span = {
          start: first.length === 0 ? successorOf(first) : first,
          end: successorOf(atSource(there.at(-1)!)),
        };
        for await (const here of this.#pages('source', span, { revision, keysOnly: true }))
          for (const { key } of here) extra.delete(decodeLatin1(key));
        yield [...extra.values()];
      }
    } catch (error) {
      if (!hasReason(error, 'PERMISSION_DENIED')) throw error;
      throw new CommandError(
        `the destination cannot be checked for keys that the source lacks (${(error as Error).message}). Let its user read the range, or add --keep.`,
      );
    }
  }

  async *#pages(
    side: 'source' | 'destination',
    span: KeySpan,
    { revision = 0, keysOnly = false },
  ): AsyncGenerator<readonly KeyValue[]> {
    const { rpc } = side === 'source' ? this.#source : this.#target;
    const firstLimit = keysOnly ? TOOL_PAGE.keysMax : FIRST_PAGE_KEYS;
    let scan: Scan = { span, start: EMPTY_BYTES, revision, keysOnly, limit: firstLimit, size: TOOL_PAGE };
    for (;;) {
      const { kvs, next, limit } = await this.#insist(side, (options, failures) =>
        readPage(rpc, { ...scan, limit: Math.ceil(scan.limit / 4 ** failures) }, options),
      );
      yield kvs;
      if (next === undefined) return;
      scan = { ...scan, start: next, limit };
    }
  }

  async #writeAll(changes: readonly Change[]): Promise<void> {
    const { operationsMax = BATCH_ITEMS_DEFAULT } = this.#options;
    for (const batch of batchesOf(changes, operationsMax, bytesOf)) await this.#write(batch);
  }

  async #follow(startRevision: number): Promise<void> {
    const request = { ...rangeOfPrefix(this.#prefix), startRevision, progressNotify: true };
    const session = new WatchSession(this.#source, this.#options.note, request, startRevision - 1);
    for await (const { header, events, canceled, compactRevision, cancelReason } of session.answers()) {
      for (const step of stepsOf(events)) await this.#writeRevision(step);
      if (compactRevision > 0) {
        this.#giveUp(AFTER_COMPACTION);
        throw new CommandError('etcdserver: mvcc: required revision has been compacted');
      }
      if (canceled) throw new CommandError(cancelReason);
      if (events.length === 0) this.#resumeRevision = Math.max(this.#resumeRevision!, header!.revision + 1);
    }
  }

  async #writeRevision(events: readonly Event[]): Promise<void> {
    const { operationsMax = events.length } = this.#options;
    // A transaction may delete a range and put a key within it, but may not name one key twice.
    const latest = new Map(events.map((event) => [decodeLatin1(event.kv!.key), event]));
    const changes = [...latest.values()].map(({ kv, type }) => this.#changeOf(kv!, type));
    for (let at = 0; at < changes.length; at += operationsMax)
      await this.#write(changes.slice(at, at + operationsMax));
    this.#resumeRevision = events[0]!.kv!.modRevision + 1;
  }

  async #write(changes: readonly Change[]): Promise<void> {
    const { kv } = this.#target.rpc;
    await sendInParts(
      changes,
      ({ key }) => decodeLossless(key),
      async (part) => {
        const { key, value } = part[0]!;
        // A transaction is a few bytes longer than its put, which may have been at the limit.
        const isPut = part.length === 1 && value !== undefined;
        await this.#insist<unknown>('destination', (options) =>
          isPut ? kv.put({ key, value }, options) : kv.txn({ success: part.map(operationOf) }, options),
        );
        this.#written += part.length;
      },
    );
  }

  /** Retries an idempotent call until it succeeds, so that the mirror survives any outage or overload. */
  async #insist<T>(side: string, call: (options: CallOptions, failures: number) => Promise<T>): Promise<T> {
    let timeoutMs: number | undefined;
    for (let failures = 0; ; failures++) {
      try {
        return await call({ timeoutMs }, failures);
      } catch (error) {
        if (!isTemporary(error)) throw error;
        if (hasReason(error, 'DEADLINE_EXCEEDED'))
          timeoutMs =
            timeoutMs === undefined ? RETRY_TIMEOUT_MS : Math.min(2 * timeoutMs, RETRY_TIMEOUT_MS_MAX);
        this.#options.note(`the ${side} does not respond (${error.message}); retrying`);
        await sleep(RETRY_MS);
      }
    }
  }

  #changeOf({ key, value }: KeyValue, type: number): Change {
    return { key: this.#keyThere(key), value: type === EventType.DELETE ? undefined : value };
  }

  #keyThere(key: Uint8Array): Uint8Array {
    return Buffer.concat([this.#targetPrefix, key.subarray(this.#prefix.length)]);
  }
}

function isTemporary(error: unknown): error is Error {
  if (!isEtcdError(error)) return false;
  const { code, reason, mayHaveBeenDone } = error;
  if (isSizeRefusal(error)) return false;
  const isUnavailable = code === Status.UNAVAILABLE || code === Status.DEADLINE_EXCEEDED;
  return mayHaveBeenDone || isUnavailable || isPassing(reason) || reason === 'TOO_MANY_REQUESTS';
}

const bytesOf = ({ key, value }: Change): number => key.length + (value?.length ?? 0);

const operationOf = ({ key, value }: Change) =>
  value === undefined ? { requestDeleteRange: { key } } : { requestPut: { key, value } };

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
