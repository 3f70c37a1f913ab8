/**
 * One client. It sends a request to any serving member, waits for the response or a time-out, pauses, and
 * repeats.
 */
import type { Prng } from '../../../base/stdx/index.ts';
import { Status } from '../../../rpc/transport/index.ts';
import { isSerializable, type KvRequest } from '../check/model.ts';
import type { Operation, Outcome } from '../check/record.ts';
import type { EventHash } from '../event-hash.ts';
import type { EventQueue } from '../event-queue.ts';
import { GO_CLIENT, type SimCallListener } from '../sim-call.ts';
import type { SimHost } from '../sim-host.ts';
import { demand } from '../violation.ts';
import { bytesOf, KV_METHODS } from './kv-call.ts';
import type { Session } from './session.ts';

export interface ClientParts {
  readonly queue: EventQueue;
  readonly prng: Prng;
  readonly hosts: readonly SimHost[];
  readonly session: Session;
  readonly hash: EventHash;
  readonly fail: (error: Error) => void;
}

/** Any member that serves clients. */
export function pickServing({ hosts, prng }: ClientParts): SimHost | undefined {
  const serving = hosts.filter((host) => host.state === 'up');
  return serving.length === 0 ? undefined : prng.pick(serving);
}

export interface Attempt {
  readonly host: SimHost;
  readonly request: KvRequest;
  /** After this long the client gives up. */
  readonly timeoutMs: number;
  /** The caller; default: root. */
  readonly user?: string;
}

/** Sends one request to a member that serves. `done` is called once, also if the member dies. */
export function send(parts: ClientParts, attempt: Attempt, done: (operation: Operation) => void): void {
  const { session, hash, queue } = parts;
  const { host, request, timeoutMs } = attempt;
  const operation = session.begin(request);
  let response: Uint8Array | undefined;
  const settle = (outcome: Outcome): void => {
    hash.text(outcome.kind);
    operation.outcome = outcome;
    operation.ceiling = host.process?.store.revision ?? session.seenRevision;
    operation.compactedCeiling = session.compactedCeiling;
    done(operation);
  };
  const life = host.life;
  const listener: SimCallListener = {
    message: (bytes) => {
      hash.bytes(bytes);
      response = bytes;
      return true;
    },
    end: (code, message) => {
      try {
        if (code !== Status.OK) return settle({ kind: 'refused', code, message });
        demand(life === host.life, () => 'a dead process answered');
        demand(
          host.fatal === undefined || isSerializable(request),
          () => 'a request was answered after the member had found that it must stop',
        );
        session.answered(request, response!);
        settle({ kind: 'answered', bytes: response! });
      } catch (error) {
        parts.fail(error as Error);
      }
    },
    lost: () => settle({ kind: 'lost' }),
  };
  const call = host.call(KV_METHODS[request.kind], bytesOf(request), listener, attempt.user);
  if (operation.id % 2 === 0) call.fields = GO_CLIENT;
  if (operation.id % 3 !== 0) call.timeoutMs = timeoutMs;
  else call.mayLeaveUnseen = operation.id % 2 === 1;
  if (timeoutMs === Number.POSITIVE_INFINITY) return;
  queue.after(timeoutMs, 'client-timeout', () => {
    if (call.finished) return;
    call.cancel();
    settle({ kind: 'lost' });
  });
}

export interface ClientOptions {
  /** Maximum time between a response and the next request. Some requests follow immediately. */
  readonly thinkMsMax: number;
  readonly timeoutMs: number;
}

export class Client {
  readonly #parts: ClientParts;
  readonly #options: ClientOptions;
  readonly #next: () => KvRequest;
  #busy = false;
  #stopped = false;

  constructor(parts: ClientParts, options: ClientOptions, next: () => KvRequest) {
    this.#parts = parts;
    this.#options = options;
    this.#next = next;
  }

  /** A member serves (again). */
  wake(): void {
    if (this.#busy || this.#stopped) return;
    this.#busy = true;
    const { prng, queue } = this.#parts;
    const { thinkMsMax, timeoutMs } = this.#options;
    const ms = prng.chance(0.3) ? 0 : prng.float() * thinkMsMax;
    queue.after(ms, 'client', () => {
      const host = this.#stopped ? undefined : pickServing(this.#parts);
      if (host === undefined) {
        this.#busy = false;
        return;
      }
      send(this.#parts, { host, request: this.#next(), timeoutMs }, () => {
        this.#busy = false;
        this.wake();
      });
    });
  }

  stop(): void {
    this.#stopped = true;
  }
}
