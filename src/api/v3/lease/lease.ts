/** etcdserverpb.Lease: keys that vanish unless someone keeps them alive. */
import { authReason, LEASE_GRANT_COST } from '../../../state-machine/index.js';
import { lengthOfPieces, type Piece } from '../../../stdx/index.js';
import type { MethodHandler, ServerCall } from '../../../transport/index.js';
import {
  LeaseGrantRequest,
  LeaseLeasesRequest,
  LeaseLeasesResponse,
  LeaseRevokeRequest,
  LeaseTimeToLiveRequest,
  LeaseTimeToLiveResponse,
  RequestKind,
  type ResponseHeader,
} from '../../../wire/index.js';
import { identify, refusalNow, whenTokenKnown } from '../auth/credentials.js';
import { ANSWER_TOO_LONG, type ApiContext, admit, emptyScratch, refuse } from '../context.js';
import { withinQuota } from '../kv/within-quota.js';
import { LeaderMonitor } from '../leader-monitor.js';
import { ANSWER_BYTES_MAX } from '../limits.js';
import { propose } from '../propose.js';
import { replyWith, unaryMethod } from '../unary.js';
import { KeepAliveStream } from './lease-keep-alive.js';

/** Keys up to this total size are copied into the response. */
const COPIED_BYTES_MAX = 4096;

/** Sends a response whose keys are already encoded. */
function replyWithKeys(
  context: ApiContext,
  call: ServerCall,
  answer: LeaseTimeToLiveResponse,
  keys: readonly Piece[],
): void {
  const bytes = lengthOfPieces(keys);
  const scratch = emptyScratch(context);
  LeaseTimeToLiveResponse.encode(scratch, answer);
  if (bytes <= COPIED_BYTES_MAX) {
    for (const piece of keys) scratch.raw(piece.bytes);
    call.reply(scratch.buf, 0, scratch.len);
  } else if (scratch.len + bytes > ANSWER_BYTES_MAX) {
    refuse(call, ANSWER_TOO_LONG);
  } else {
    call.replyPieces([{ bytes: scratch.finish(), block: undefined }, ...keys]);
  }
}

export function leaseService(context: ApiContext): [string, MethodHandler][] {
  const { member, machine } = context;
  const { permissions } = machine;
  const header = (): ResponseHeader => ({
    clusterId: member.options.clusterId,
    memberId: member.options.memberId,
    revision: machine.store.revision,
    raftTerm: machine.appliedTerm,
  });
  const grant = unaryMethod(context, LeaseGrantRequest, (call, request) => {
    if (!withinQuota(context, call, LEASE_GRANT_COST)) return;
    const body = LeaseGrantRequest.toBytes(member.leases.prepareGrant(request));
    propose(context, call, RequestKind.LEASE_GRANT, body, 0, body.length);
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
      const refusal = keys ? permissions.readLeaseKeys(caller, id) : permissions.anyUser(caller);
      if (refusal !== undefined) return refuse(call, authReason(refusal));
      member.leases.timeToLive(id, keys, (answer) => {
        if (call.finished) return;
        if ('message' in answer) refuse(call, answer);
        else replyWithKeys(context, call, { header: header(), id, ...answer, keys: [] }, answer.keys);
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
  const monitor = new LeaderMonitor(member.clock, () => member.hasLeader, member.options.electionMs);
  const keepAlive: MethodHandler = {
    kind: 'stream',
    handle(call) {
      if (!admit(context, call)) return;
      whenTokenKnown(context, call, () => new KeepAliveStream(context, call, monitor));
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
