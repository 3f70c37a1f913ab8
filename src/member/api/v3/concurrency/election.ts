/** v3electionpb.Election: clients elect a leader among them, which proclaims a value to all. */

import { copyOf } from '../../../../base/stdx/index.ts';
import { type MethodHandler, type ServerCall, Status } from '../../../../rpc/transport/index.ts';
import type { Refusal } from '../../../../rpc/wire/index.ts';
import {
  CampaignRequest,
  CampaignResponse,
  LeaderRequest,
  LeaderResponse,
  ProclaimRequest,
  ProclaimResponse,
  ResignRequest,
  ResignResponse,
  type TxnRequest,
} from '../../../../rpc/wire/index.ts';
import type { WatchableStore } from '../../../../store/mvcc/index.ts';
import { type ApiContext, admit, refuseMalformedMessage } from '../context.ts';
import { always, CallerKv, createRevisionIs, deleteOp, firstFound, putOp } from '../kv/caller-kv.ts';
import { replyWith, unaryMethod } from '../unary.ts';
import { Candidacy, withLease } from './candidacy.ts';
import { LeaderObserver } from './leader-observer.ts';
import { keysOf, oldestIn } from './queue-keys.ts';

const NO_LEADER: Refusal = { code: Status.UNKNOWN, message: 'election: no leader' };
const NOT_LEADER: Refusal = { code: Status.UNKNOWN, message: 'election: not leader' };
const NO_LEADER_KEY: Refusal = { code: Status.UNKNOWN, message: '"leader" field must be provided' };

/** Puts if the key is still the one that won. */
function proclamation(key: Uint8Array, rev: number, value: Uint8Array, lease: bigint): TxnRequest {
  return { compare: [createRevisionIs(key, rev)], success: [putOp(key, value, lease)], failure: [] };
}

function campaign(
  context: ApiContext,
  store: WatchableStore,
  call: ServerCall,
  request: CampaignRequest,
): void {
  // Copies: the call may wait for long, and would keep its connection's input alive.
  const name = copyOf(request.name);
  const value = copyOf(request.value);
  const isLeaseNew = request.lease === 0n;
  const kv = new CallerKv(context, call);
  withLease(kv, request.lease, (lease) => {
    const candidacy = new Candidacy(kv, store, { keys: keysOf(name), lease, isLeaseNew, value });
    candidacy.enter((_isFirst, { header }) =>
      candidacy.awaitTurn((isThere) => {
        if (!isThere) return kv.fail(NOT_LEADER);
        const leader = { name, key: candidacy.key, rev: candidacy.createRevision, lease };
        replyWith(context, call, CampaignResponse, { header, leader });
      }),
    );
  });
}

function proclaim(context: ApiContext, call: ServerCall, { leader, value }: ProclaimRequest): void {
  const kv = new CallerKv(context, call);
  if (leader === undefined) return kv.fail(NO_LEADER_KEY);
  withLease(kv, leader.lease, (lease) => {
    kv.txn(proclamation(leader.key, leader.rev, value, lease), ({ succeeded, header }) => {
      if (!succeeded) kv.fail(NOT_LEADER);
      else replyWith(context, call, ProclaimResponse, { header });
    });
  });
}

/** Resigning succeeds for a caller that does not lead. */
function resign(context: ApiContext, call: ServerCall, { leader }: ResignRequest): void {
  const kv = new CallerKv(context, call);
  if (leader === undefined) return kv.fail(NO_LEADER_KEY);
  const { key, rev } = leader;
  const request = { compare: [createRevisionIs(key, rev)], success: [deleteOp(key)], failure: [] };
  kv.txn(request, ({ header }) => replyWith(context, call, ResignResponse, { header }));
}

function leader(context: ApiContext, call: ServerCall, { name }: LeaderRequest): void {
  const kv = new CallerKv(context, call);
  kv.txn(always(oldestIn(keysOf(name))), (response) => {
    const found = firstFound(response, 0);
    if (found === undefined) kv.fail(NO_LEADER);
    else replyWith(context, call, LeaderResponse, { header: response.header, kv: found });
  });
}

function observeMethod(context: ApiContext, store: WatchableStore): MethodHandler {
  return {
    kind: 'stream',
    handle(call) {
      if (!admit(context, call)) return;
      call.onMessage = (buf, start, end) => {
        call.onMessage = undefined;
        try {
          const { name } = LeaderRequest.decode(buf, start, end);
          new LeaderObserver(new CallerKv(context, call), call, store, keysOf(name)).begin();
        } catch (error) {
          refuseMalformedMessage(call, error);
        }
      };
    },
  };
}

/** `store` has the events of what `context` applies. */
export function electionService(context: ApiContext, store: WatchableStore): [string, MethodHandler][] {
  return [
    [
      '/v3electionpb.Election/Campaign',
      unaryMethod(context, CampaignRequest, (call, request) => campaign(context, store, call, request)),
    ],
    [
      '/v3electionpb.Election/Proclaim',
      unaryMethod(context, ProclaimRequest, (call, request) => proclaim(context, call, request)),
    ],
    [
      '/v3electionpb.Election/Leader',
      unaryMethod(context, LeaderRequest, (call, request) => leader(context, call, request)),
    ],
    ['/v3electionpb.Election/Observe', observeMethod(context, store)],
    [
      '/v3electionpb.Election/Resign',
      unaryMethod(context, ResignRequest, (call, request) => resign(context, call, request)),
    ],
  ];
}
