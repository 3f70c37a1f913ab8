/** etcdserverpb.Lease: keys that vanish unless someone keeps them alive. */

import { joinPieces, lengthOfPieces } from '../../../../base/stdx/index.ts';
import type { MethodHandler, ServerCall } from '../../../../rpc/transport/index.ts';
import {
  LeaseGrantRequest,
  LeaseLeasesRequest,
  LeaseLeasesResponse,
  LeaseRevokeRequest,
  LeaseTimeToLiveRequest,
  LeaseTimeToLiveResponse,
  RequestKind,
  type ResponseHeader,
} from '../../../../rpc/wire/index.ts';
import type { Credentials } from '../../../../store/auth/index.ts';
import { authReason, LEASE_GRANT_COST } from '../../../../store/state-machine/index.ts';
import { clientOf, movesOn } from '../../../server/index.ts';
import { READ_COST, SMALL_RESPONSE_BYTES } from '../../fairness/limits.ts';
import { identify, refusalNow, whenTokenKnown } from '../auth/credentials.ts';
import { type ApiContext, admit, emptyScratch, refuse, tooLongFor } from '../context.ts';
import { withinQuota } from '../kv/within-quota.ts';
import { headerOf } from '../maintenance/maintenance.ts';
import { propose } from '../propose.ts';
import { isTurnedAway } from '../turning-away.ts';
import { replyWith, unaryMethod } from '../unary.ts';
import { KeepAliveStream } from './lease-keep-alive.ts';
import { detachOrphans } from './orphans.ts';

/** Keys up to this total size are copied into the response. */
const COPIED_BYTES_MAX = 4096;

/** The size that is assumed for a key until the keys have been collected. */
const KEY_BYTES = 64;

/** Answers with the keys of a lease, once there is memory for `bytes` of them. */
function replyWithKeys(
  context: ApiContext,
  call: ServerCall,
  caller: Credentials | undefined,
  id: bigint,
  bytes: number,
): void {
  const { responses, shares, rangeBytesMax } = context.traffic;
  const refusal = context.machine.permissions.readLeaseKeys(caller, id);
  if (refusal !== undefined) return refuse(call, authReason(refusal));
  const share = shares.of(call, caller?.user);
  const waitFor = (needed: number): void =>
    responses.wait(share, {
      call,
      requestBytes: 0,
      bytes: needed,
      run: () => replyWithKeys(context, call, caller, id, needed),
    });
  if (bytes > SMALL_RESPONSE_BYTES && !responses.claim(call, bytes)) return waitFor(bytes);
  context.member.leases.timeToLive(id, true, (response) => {
    if (call.finished) return;
    if ('message' in response) return refuse(call, response);
    const { keys } = response;
    const keysBytes = lengthOfPieces(keys);
    shares.charge(share, READ_COST + keysBytes / KEY_BYTES);
    if (keysBytes > rangeBytesMax) return refuse(call, tooLongFor(rangeBytesMax, 'do without the keys'));
    if (!responses.maySend(call, keysBytes)) return waitFor(keysBytes);
    const scratch = emptyScratch(context);
    LeaseTimeToLiveResponse.encode(scratch, { header: headerOf(context), id, ...response, keys: [] });
    if (keysBytes > COPIED_BYTES_MAX)
      return call.replyPieces([{ bytes: scratch.finish(), block: undefined }, ...keys]);
    scratch.raw(joinPieces(keys));
    call.reply(scratch.buf, 0, scratch.len);
  });
}

export function leaseService(context: ApiContext): [string, MethodHandler][] {
  const { member, machine } = context;
  const { permissions } = machine;
  const header = (): ResponseHeader => headerOf(context);
  const grant = unaryMethod(context, LeaseGrantRequest, (call, request) => {
    if (!withinQuota(context, call, LEASE_GRANT_COST)) return;
    const body = LeaseGrantRequest.toBytes(member.leases.prepareGrant(request));
    const proposeGrant = (): void => propose(context, call, RequestKind.LEASE_GRANT, body, 0, body.length);
    if (machine.lessor.orphanCountOf(request.id) === 0) proposeGrant();
    else detachOrphans(context, call, request.id, proposeGrant);
  });
  const revoke = unaryMethod(
    context,
    LeaseRevokeRequest,
    (call, request) => {
      const body = LeaseRevokeRequest.toBytes(request);
      propose(context, call, RequestKind.LEASE_REVOKE, body, 0, body.length);
    },
    { needs: 'user' },
  );
  const timeToLive = unaryMethod(context, LeaseTimeToLiveRequest, (call, { id, keys }) => {
    identify(context, call, (caller) => {
      // The leader responds, so a stalled disk is no obstacle.
      if (member.turningAway.isCutOff && isTurnedAway(context, call)) return;
      if (movesOn(clientOf(call))) member.turningAway.waiting.add(call);
      if (keys) {
        const { rangeBytesMax } = context.traffic;
        const bytes = Math.min((machine.lessor.get(id)?.items.size ?? 0) * KEY_BYTES, rangeBytesMax);
        return replyWithKeys(context, call, caller, id, bytes);
      }
      const refusal = permissions.anyUser(caller);
      if (refusal !== undefined) return refuse(call, authReason(refusal));
      member.leases.timeToLive(id, false, (response) => {
        if ('message' in response) refuse(call, response);
        else
          replyWith(context, call, LeaseTimeToLiveResponse, { header: header(), id, ...response, keys: [] });
      });
    });
  });
  const leases = unaryMethod(
    context,
    LeaseLeasesRequest,
    (call) => {
      const ids = member.leases.leases();
      // A caller that may not read a lease's keys does not learn that it exists.
      for (const id of machine.auth.enabled ? ids : []) {
        const refusal = refusalNow(context, call, (caller) => permissions.readLeaseKeys(caller, id));
        if (refusal !== undefined) return refuse(call, refusal);
      }
      replyWith(context, call, LeaseLeasesResponse, { header: header(), leases: ids.map((id) => ({ id })) });
    },
    { needs: 'user' },
  );
  const keepAlive: MethodHandler = {
    kind: 'stream',
    handle(call) {
      if (!admit(context, call)) return;
      whenTokenKnown(context, call, () => new KeepAliveStream(context, call));
    },
  };
  return [
    ['/etcdserverpb.Lease/LeaseGrant', grant],
    ['/etcdserverpb.Lease/LeaseRevoke', revoke],
    ['/etcdserverpb.Lease/LeaseKeepAlive', keepAlive],
    ['/etcdserverpb.Lease/LeaseTimeToLive', timeToLive],
    ['/etcdserverpb.Lease/LeaseLeases', leases],
  ];
}
