/**
 * A cluster that was restored from a backup accepts a watch for revisions that it has yet to reach, and is silent until then.
 * To notice that, a watcher remembers how far the cluster had got. Only what the cluster has reported counts, because a
 * watch may start at a future revision.
 */
import { equalBytes, Status } from '../../../base/stdx/index.ts';
import {
  type Event,
  EventType,
  type KeyValue,
  type RangeRequest,
  type RangeResponse,
  type ResponseHeader,
} from '../../../rpc/wire/index.ts';
import { EtcdError, isTransient } from '../errors.ts';

export type Position = Pick<ResponseHeader, 'clusterId' | 'revision'>;

type Probe = Pick<RangeRequest, 'key' | 'countOnly' | 'revision'>;
type Range = (request: Probe) => Promise<RangeResponse>;
type Put = Pick<KeyValue, 'key' | 'value' | 'modRevision'>;

export interface HistoryChange {
  readonly error: EtcdError;
  /** False if the cluster may have lost nothing. Then only a watch whose owner reads the keys again should end. */
  readonly isProven: boolean;
}

/** A watch takes an empty key for this one, but a read refuses it. */
const FIRST_KEY = new Uint8Array(1);

/** The cheapest linearizable read that a user who watches `key` may make. */
export function probeOf(key: Uint8Array): Probe {
  return { key: key.length === 0 ? FIRST_KEY : key, countOnly: true, revision: 0 };
}

/** etcd's gRPC proxy makes up headers without a cluster ID, whose revision is the one that the watch has asked for. */
function isFromMember(header: Position | undefined): header is Position {
  return header !== undefined && header.clusterId !== 0n;
}

function changeOf(sign: string, isProven: boolean): HistoryChange {
  const text = `the cluster ${sign} than before: it was restored or replaced`;
  return { error: new EtcdError(Status.DATA_LOSS, text, { reason: 'HISTORY_CHANGED' }), isProven };
}

/** True if the cluster with this ID says that it never had the put. After a compaction it cannot tell. */
async function denies(range: Range, clusterId: bigint, put: Put): Promise<boolean> {
  try {
    const { header, kvs } = await range({ key: put.key, countOnly: false, revision: put.modRevision });
    const [found] = kvs;
    if (header?.clusterId !== clusterId || found?.modRevision !== put.modRevision) return true;
    return !equalBytes(found.value, put.value);
  } catch (error) {
    if (isTransient(error)) throw error;
    return false;
  }
}

export class SeenHistory {
  #clusterId = 0n;
  #revision = 0;
  #lastPut: Put | undefined;

  /** Records the header of a response. */
  note(header: Position | undefined): void {
    if (!isFromMember(header)) return;
    this.#clusterId = header.clusterId;
    this.noteRevision(header.revision);
  }

  noteRevision(revision: number): void {
    if (revision > this.#revision) this.#revision = revision;
  }

  /** Records the newest put, by which a cluster with another ID can be tested. */
  noteEvents(events: readonly Event[]): void {
    const kv = events.findLast(({ type }) => type === EventType.PUT)?.kv;
    if (kv === undefined || kv.modRevision <= (this.#lastPut?.modRevision ?? 0)) return;
    // The program gets the same bytes, and may change them.
    this.#lastPut = {
      key: new Uint8Array(kv.key),
      value: new Uint8Array(kv.value),
      modRevision: kv.modRevision,
    };
  }

  clear(): void {
    this.#lastPut = undefined;
    this.#clusterId = 0n;
    this.#revision = 0;
  }

  /** True if a member's response gives no cause for doubt. Otherwise the member may simply lag behind. */
  isContinuedBy(header: Position | undefined): boolean {
    return this.#revision === 0 || (isFromMember(header) && !this.isRefutedBy(header));
  }

  /** True if the header of a linearizable read has an earlier revision or another cluster's ID. */
  isRefutedBy(header: Position | undefined): boolean {
    return isFromMember(header) && (header.revision < this.#revision || this.isOtherCluster(header));
  }

  /** A read can be compared only with what was seen before it was sent. */
  copy(): SeenHistory {
    const copy = new SeenHistory();
    copy.#clusterId = this.#clusterId;
    copy.#revision = this.#revision;
    return copy;
  }

  isOtherCluster(header: Position | undefined): boolean {
    return isFromMember(header) && this.#clusterId !== 0n && header.clusterId !== this.#clusterId;
  }

  /** Another ID alone proves nothing, because a move by snapshot changes it and may have lost nothing. */
  doubtAbout(header: Position | undefined): HistoryChange | undefined {
    return this.isOtherCluster(header) ? changeOf('has another ID', false) : undefined;
  }

  /** Resolves with undefined if the cluster that has sent `confirmation` continues what was seen. */
  async check(
    range: Range,
    key: Uint8Array,
    confirmation: Position | undefined,
  ): Promise<HistoryChange | undefined> {
    const before = this.copy();
    const put = this.#lastPut;
    const { header } = await range(probeOf(key));
    if (!isFromMember(header)) return before.doubtAbout(confirmation);
    // The endpoints belong to two running clusters, so the watch would miss what is written to the other.
    if (isFromMember(confirmation) && confirmation.clusterId !== header.clusterId)
      return changeOf('has another ID', true);
    if (header.revision < before.#revision) return changeOf('is at an earlier revision', true);
    if (before.isOtherCluster(header) && put !== undefined && (await denies(range, header.clusterId, put)))
      return changeOf('has another history', true);
    return before.doubtAbout(header);
  }
}
