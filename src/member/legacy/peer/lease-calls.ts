/** Forwards lease requests to the leader (etcd uses HTTP, `/leases`). Renewals go in batches. */

import { MalformedError } from '../../../base/stdx/index.js';
import type { MethodHandler, ServerCall } from '../../../rpc/transport/index.js';
import { Status } from '../../../rpc/transport/index.js';
import {
  decodeTimeToLive,
  LeaseRenewals,
  LeaseRenewalTtls,
  LeaseTimeToLiveRequest,
  LeaseTimeToLiveResponse,
  type MessageType,
} from '../../../rpc/wire/index.js';
import { RenewalBatches } from '../../peer/index.js';
import type { LeaseResponder, LeaseTimeToLive } from '../../server/index.js';
import type { PeerEnvironment } from './environment.js';
import { admit, type InboundOwner } from './inbound-streams.js';
import type { PeerCalls } from './peer-calls.js';

export const RENEW_PATH = '/quoin.Peer/RenewLeases';
export const TIME_TO_LIVE_PATH = '/quoin.Peer/LeaseTimeToLive';

/** The client side. */
export class LeaseCalls {
  readonly #calls: PeerCalls;
  readonly #batches: RenewalBatches;

  constructor(env: PeerEnvironment, calls: PeerCalls) {
    this.#calls = calls;
    this.#batches = new RenewalBatches(env.clock, (leader, ids, done) =>
      calls.call(leader, RENEW_PATH, LeaseRenewals.toBytes({ ids }), (bytes, start, end) =>
        done(decoded(LeaseRenewalTtls, bytes, start, end)?.ttls),
      ),
    );
  }

  renew(leader: bigint, ids: readonly bigint[], done: (ttls: readonly number[] | undefined) => void): void {
    this.#batches.add(leader, ids, done);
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
