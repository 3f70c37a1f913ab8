/**
 * The calls of a client connection that wait for the server's stream limit. Streams go first, so that watches and lease
 * renewals never wait for a backlog of puts. Reads and writes take turns, and the calls of each kind stay in order.
 */
import { CallKind, type GrpcClientCall } from './client-call.ts';
import { RESERVING_LIMIT_MIN, STREAMS_KEPT_FREE, STREAMS_KEPT_FROM_WRITES } from './limits.ts';
import type { Metadata } from './metadata.ts';

export interface WaitingCall {
  readonly call: GrpcClientCall;
  readonly path: string;
  readonly metadata: Metadata;
}

interface Link extends WaitingCall {
  previous: Link | undefined;
  next: Link | undefined;
}

/** Unary calls can be stuck for seconds, so they leave the last streams to watches and renewals. Writes leave some to reads too. */
export function hasRoomFor(kind: CallKind, streamCount: number, streamsMax: number): boolean {
  if (kind === CallKind.STREAM || streamsMax < RESERVING_LIMIT_MIN) return streamCount < streamsMax;
  return streamCount < streamsMax - (kind === CallKind.READ ? STREAMS_KEPT_FREE : STREAMS_KEPT_FROM_WRITES);
}

export class WaitingCalls {
  readonly #links = new Map<GrpcClientCall, Link>();
  /** The ends of a list for each kind. */
  readonly #first: (Link | undefined)[] = [undefined, undefined, undefined];
  readonly #last: (Link | undefined)[] = [undefined, undefined, undefined];
  #isTurnOfReads = false;

  get count(): number {
    return this.#links.size;
  }

  all(): GrpcClientCall[] {
    return [...this.#links.keys()];
  }

  add(call: GrpcClientCall, path: string, metadata: Metadata): void {
    const { kind } = call;
    const previous = this.#last[kind];
    const link = { call, path, metadata, previous, next: undefined };
    if (previous === undefined) this.#first[kind] = link;
    else previous.next = link;
    this.#last[kind] = link;
    this.#links.set(call, link);
  }

  remove(call: GrpcClientCall): void {
    const link = this.#links.get(call);
    if (link === undefined) return;
    this.#links.delete(call);
    const { kind } = call;
    const { previous, next } = link;
    if (previous === undefined) this.#first[kind] = next;
    else previous.next = next;
    if (next === undefined) this.#last[kind] = previous;
    else next.previous = previous;
  }

  /** Removes and returns the call whose turn it is, if the limits allow it to start. */
  take(streamCount: number, streamsMax: number): WaitingCall | undefined {
    const [stream, read, write] = this.#first;
    const prefersRead = this.#isTurnOfReads || !hasRoomFor(CallKind.WRITE, streamCount, streamsMax);
    const link = stream ?? (prefersRead ? (read ?? write) : (write ?? read));
    if (link === undefined || !hasRoomFor(link.call.kind, streamCount, streamsMax)) return undefined;
    if (link !== stream) this.#isTurnOfReads = link === write;
    this.remove(link.call);
    return link;
  }
}
