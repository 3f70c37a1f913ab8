/**
 * Alarms record what is wrong with which member. They are replicated through the log, so all members reject the same
 * requests until an operator clears them. NOSPACE on any member forbids adding data, and CORRUPT forbids all changes.
 * Reads are still served.
 */

import { EMPTY_BYTES } from '../../base/stdx/index.ts';
import {
  AlarmAction,
  AlarmMember,
  type AlarmRequest,
  AlarmType,
  decodeTxnRequest,
  Reason,
  type Refusal,
  type ReplicatedRequestView,
  RequestKind,
} from '../../rpc/wire/index.ts';
import type { BackendReader, BackendTransaction } from '../mvcc/index.ts';
import { costOfTxn } from './request-cost.ts';

const KNOWN = new Set<number>([AlarmType.NOSPACE, AlarmType.CORRUPT]);

/** Returns an alarm's name as it appears in logs, health checks and etcd's messages. */
export function alarmName(alarm: number): string {
  if (alarm === AlarmType.NOSPACE) return 'NOSPACE';
  return alarm === AlarmType.CORRUPT ? 'CORRUPT' : 'UNKNOWN';
}

function order(a: AlarmMember, b: AlarmMember): number {
  if (a.alarm !== b.alarm) return a.alarm - b.alarm;
  return a.memberId < b.memberId ? -1 : a.memberId > b.memberId ? 1 : 0;
}

export class Alarms {
  /** Sorted by alarm type and member. */
  #raised: readonly AlarmMember[] = [];
  /** The alarms raised or cleared since the last write to the backend. */
  #changes: { readonly alarm: AlarmMember; readonly isRaised: boolean }[] = [];
  #lacksSpace = false;
  #isCorrupt = false;
  /** Is told of each request to raise or disarm an alarm, even if it changes nothing. */
  onRequest: ((request: AlarmRequest, wasRaised: boolean) => void) | undefined;

  /** Lists the alarms of one type, or all of them for `AlarmType.NONE`. */
  list(alarm: number = AlarmType.NONE): readonly AlarmMember[] {
    return alarm === AlarmType.NONE ? this.#raised : this.#raised.filter((each) => each.alarm === alarm);
  }

  has(memberId: bigint, alarm: number): boolean {
    return this.#raised.some((each) => each.memberId === memberId && each.alarm === alarm);
  }

  get isAnyRaised(): boolean {
    return this.#raised.length > 0;
  }

  /** Applies a request and returns the alarms for its response. */
  apply(request: AlarmRequest): readonly AlarmMember[] | Refusal {
    const { action, memberId, alarm } = request;
    if (action === AlarmAction.GET) return this.list(alarm);
    if (action !== AlarmAction.ACTIVATE && action !== AlarmAction.DEACTIVATE) return Reason.UNKNOWN_METHOD;
    if (alarm === AlarmType.NONE) return [];
    if (!KNOWN.has(alarm)) return Reason.UNKNOWN_METHOD;
    const isRaised = action === AlarmAction.ACTIVATE;
    const wasRaised = this.has(memberId, alarm);
    const subject = { memberId, alarm };
    if (isRaised !== wasRaised) this.#change(subject, isRaised);
    this.onRequest?.(request, wasRaised);
    return isRaised || wasRaised ? [subject] : [];
  }

  /** Returns the error for a request that the raised alarms forbid. Leases still expire. */
  refusalOf(request: ReplicatedRequestView): Refusal | undefined {
    if (this.#isCorrupt && changesState(request.kind)) return Reason.CORRUPT;
    if (this.#lacksSpace && addsToStore(request)) return Reason.NO_SPACE;
    return undefined;
  }

  /** Called at startup and after a snapshot has replaced the backend's content. */
  restore(backend: BackendReader): void {
    const raised: AlarmMember[] = [];
    backend.scan('alarm', EMPTY_BYTES, undefined, (key) => {
      raised.push(AlarmMember.decode(key.slice()));
      return true;
    });
    this.#changes = [];
    this.#take(raised);
  }

  /** Writes the changes since the last call. As in etcd, the alarm is the key and the value is empty. */
  write(tx: BackendTransaction): void {
    for (const { alarm, isRaised } of this.#changes) {
      const key = AlarmMember.toBytes(alarm);
      if (isRaised) tx.put('alarm', key, EMPTY_BYTES);
      else tx.delete('alarm', key);
    }
    this.#changes = [];
  }

  #change(alarm: AlarmMember, isRaised: boolean): void {
    this.#changes.push({ alarm, isRaised });
    const others = this.#raised.filter((each) => order(each, alarm) !== 0);
    this.#take(isRaised ? [...others, alarm] : others);
  }

  #take(raised: readonly AlarmMember[]): void {
    this.#raised = raised.toSorted(order);
    this.#lacksSpace = raised.some(({ alarm }) => alarm === AlarmType.NOSPACE);
    this.#isCorrupt = raised.some(({ alarm }) => alarm === AlarmType.CORRUPT);
  }
}

function changesState(kind: number): boolean {
  switch (kind) {
    case RequestKind.PUT:
    case RequestKind.DELETE_RANGE:
    case RequestKind.TXN:
    case RequestKind.COMPACTION:
    case RequestKind.LEASE_GRANT:
    case RequestKind.LEASE_REVOKE:
      return true;
    default:
      return false;
  }
}

function addsToStore({ kind, buf, requestStart, requestEnd }: ReplicatedRequestView): boolean {
  if (kind === RequestKind.TXN) return costOfTxn(decodeTxnRequest(buf, requestStart, requestEnd)) > 0;
  return kind === RequestKind.PUT || kind === RequestKind.LEASE_GRANT;
}
