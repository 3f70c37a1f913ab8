/**
 * Forwards lease requests to the leader (etcd uses HTTP, `/leases`). All renewals of one event-loop iteration share one
 * call.
 */

import type { LeaseResponder, LeaseTimeToLive } from '../../server/index.js';
import { MalformedError } from '../../stdx/index.js';
import type { MethodHandler, ServerCall } from '../../transport/index.js';
import { Status } from '../../transport/index.js';
import {
  decodeTimeToLive,
  LeaseRenewals,
  LeaseRenewalTtls,
  LeaseTimeToLiveRequest,
  LeaseTimeToLiveResponse,
  type MessageType,
} from '../../wire/index.js';
import type { PeerEnvironment } from './environment.js';
import { admit, type InboundOwner } from './inbound-streams.js';
import { RENEWALS_PER_CALL_MAX } from './limits.js';
import type { PeerCalls } from './peer-calls.js';

export const RENEW_PATH = '/quoin.Peer/RenewLeases';
export const TIME_TO_LIVE_PATH = '/quoin.Peer/LeaseTimeToLive';

interface Renewal {
  readonly leader: bigint;
  readonly ids: readonly bigint[];
  readonly done: (ttls: readonly number[] | undefined) => void;
}

/** The client side. */
export class LeaseCalls {
  readonly #env: PeerEnvironment;
  readonly #calls: PeerCalls;
  /** The renewals of the current event-loop iteration. */
  #renewals: Renewal[] = [];

  constructor(env: PeerEnvironment, calls: PeerCalls) {
    this.#env = env;
    this.#calls = calls;
  }

  renew(leader: bigint, ids: readonly bigint[], done: Renewal['done']): void {
    if (this.#renewals.length === 0) this.#env.clock.defer(() => this.#sendRenewals());
    this.#renewals.push({ leader, ids, done });
  }

  timeToLive(
    leader: bigint,
    id: bigint,
    keys: boolean,
    done: (response: LeaseTimeToLive | undefined) => void,
  ): void {
    const message = LeaseTimeToLiveRequest.toBytes({ id, keys });
    this.#calls.call(leader, TIME_TO_LIVE_PATH, message, (bytes, start, end) => {
      const response = decoded({ decode: decodeTimeToLive }, bytes, start, end);
      done(response && { ...response, keys: [{ bytes: response.keys, block: undefined }] });
    });
  }

  #sendRenewals(): void {
    const renewals = this.#renewals;
    this.#renewals = [];
    let batch: Renewal[] = [];
    let count = 0;
    for (const renewal of renewals) {
      const isFull = count + renewal.ids.length > RENEWALS_PER_CALL_MAX;
      if (batch.length > 0 && (isFull || renewal.leader !== batch[0]!.leader)) {
        this.#renewTogether(batch);
        batch = [];
        count = 0;
      }
      batch.push(renewal);
      count += renewal.ids.length;
    }
    if (batch.length > 0) this.#renewTogether(batch);
  }

  #renewTogether(batch: readonly Renewal[]): void {
    const ids = batch.flatMap((renewal) => renewal.ids);
    const message = LeaseRenewals.toBytes({ ids });
    this.#calls.call(batch[0]!.leader, RENEW_PATH, message, (bytes, start, end) => {
      const ttls = decoded(LeaseRenewalTtls, bytes, start, end)?.ttls;
      const isWhole = ttls !== undefined && ttls.length === ids.length;
      let at = 0;
      for (const { ids: own, done } of batch) {
        done(isWhole ? ttls.slice(at, at + own.length) : undefined);
        at += own.length;
      }
    });
  }
}

function decoded<T>(
  type: { decode(buf: Uint8Array, start: number, end: number): T },
  bytes: Uint8Array | undefined,
  start: number,
  end: number,
): T | undefined {
  if (bytes === undefined) return undefined;
  try {
    return type.decode(bytes, start, end);
  } catch (error) {
    if (!(error instanceof MalformedError)) throw error;
    return undefined;
  }
}

/** The server side. `responder` is undefined until the member has started. */
export function leaseHandlers(
  env: PeerEnvironment,
  owner: InboundOwner,
  responder: () => LeaseResponder | undefined,
): [string, MethodHandler][] {
  const handler = <T>(
    type: MessageType<T>,
    respond: (leases: LeaseResponder, request: T, call: ServerCall) => void,
  ): MethodHandler => ({
    kind: 'unary',
    handle(call, buf, start, end) {
      if (admit(call, ['call'], env, owner) === undefined) return;
      const leases = responder();
      const request = decoded(type, buf, start, end);
      if (request === undefined) call.finish(Status.INVALID_ARGUMENT, 'malformed request');
      else if (leases === undefined) call.finish(Status.UNAVAILABLE, 'the member is not started');
      else respond(leases, request, call);
    },
  });
  return [
    [
      RENEW_PATH,
      handler(LeaseRenewals, (leases, { ids }, call) => {
        leases.renewForPeer(ids, (ttls) => reply(call, LeaseRenewalTtls, ttls && { ttls }));
      }),
    ],
    [
      TIME_TO_LIVE_PATH,
      handler(LeaseTimeToLiveRequest, (leases, { id, keys }, call) => {
        leases.timeToLiveForPeer(id, keys, (respond) => {
          if (respond === undefined) return reply(call, LeaseTimeToLiveResponse, respond);
          const bytes = LeaseTimeToLiveResponse.toBytes({ ...respond, keys: [], header: undefined, id });
          call.replyPieces([{ bytes, block: undefined }, ...respond.keys]);
        });
      }),
    ],
  ];
}

/** Without a result, the peer retries with the current leader. */
function reply<T>(call: ServerCall, type: MessageType<T>, response: T | undefined): void {
  if (response === undefined) return call.finish(Status.ABORTED, 'this member does not lead');
  const bytes = type.toBytes(response);
  call.reply(bytes, 0, bytes.length);
}
