/**
 * Rewrites the keys in requests and responses for a {@link Namespace}. Methods that are not listed have no
 * keys.
 */
import type { MessageType } from '../../../../rpc/wire/index.ts';
import {
  CampaignRequest,
  CampaignResponse,
  DeleteRangeRequest,
  DeleteRangeResponse,
  type Event,
  type LeaderKey,
  LeaderRequest,
  LeaderResponse,
  LeaseTimeToLiveResponse,
  LockRequest,
  LockResponse,
  ProclaimRequest,
  PutRequest,
  PutResponse,
  RangeRequest,
  RangeResponse,
  RangeStreamResponse,
  type RequestOp,
  ResignRequest,
  type ResponseOp,
  TxnRequest,
  TxnResponse,
  UnlockRequest,
  WatchResponse,
} from '../../../../rpc/wire/index.ts';
import type { Rewrite } from '../calls/stream-forward.ts';
import type { Namespace } from './namespace.ts';

export interface Rewriters {
  /** @throws MalformedError */
  readonly request?: Rewrite;
  readonly answer?: Rewrite;
}

function through<T>(type: MessageType<T>, change: (message: T) => T): Rewrite {
  return (bytes) => type.toBytes(change(type.decode(bytes)));
}

function withPrefix(space: Namespace, op: RequestOp): RequestOp {
  const { requestRange, requestPut, requestDeleteRange, requestTxn } = op;
  return {
    requestRange: requestRange && space.addTo(requestRange),
    requestPut: requestPut && { ...requestPut, key: space.add(requestPut.key) },
    requestDeleteRange: requestDeleteRange && space.addTo(requestDeleteRange),
    requestTxn: requestTxn && txnWithPrefix(space, requestTxn),
  };
}

function txnWithPrefix(space: Namespace, { compare, success, failure }: TxnRequest): TxnRequest {
  return {
    compare: compare.map((each) => space.addTo(each)),
    success: success.map((op) => withPrefix(space, op)),
    failure: failure.map((op) => withPrefix(space, op)),
  };
}

function withoutPrefix(space: Namespace, op: ResponseOp): ResponseOp {
  const { responseRange, responsePut, responseDeleteRange, responseTxn } = op;
  return {
    responseRange: responseRange && { ...responseRange, kvs: space.stripAll(responseRange.kvs) },
    responsePut: responsePut && { ...responsePut, prevKv: space.stripFrom(responsePut.prevKv) },
    responseDeleteRange: responseDeleteRange && {
      ...responseDeleteRange,
      prevKvs: space.stripAll(responseDeleteRange.prevKvs),
    },
    responseTxn: responseTxn && txnWithoutPrefix(space, responseTxn),
  };
}

function txnWithoutPrefix(space: Namespace, response: TxnResponse): TxnResponse {
  return { ...response, responses: response.responses.map((op) => withoutPrefix(space, op)) };
}

/** An election's name and its candidates' keys are keys, too. */
function leaderWithPrefix(space: Namespace, leader: LeaderKey | undefined): LeaderKey | undefined {
  return leader && { ...leader, name: space.addToName(leader.name), key: space.add(leader.key) };
}

export function stripEvents(space: Namespace): Rewrite {
  const strip = (event: Event): Event => ({
    ...event,
    kv: space.stripFrom(event.kv),
    prevKv: space.stripFrom(event.prevKv),
  });
  return through(WatchResponse, (response) => ({ ...response, events: response.events.map(strip) }));
}

function kvRewriters(space: Namespace): [string, Rewriters][] {
  const range = through(RangeRequest, (request) => space.addTo(request));
  const stripRange = (response: RangeResponse): RangeResponse => ({
    ...response,
    kvs: space.stripAll(response.kvs),
  });
  return [
    ['/etcdserverpb.KV/Range', { request: range, answer: through(RangeResponse, stripRange) }],
    [
      '/etcdserverpb.KV/RangeStream',
      {
        request: range,
        answer: through(RangeStreamResponse, ({ rangeResponse }) => ({
          rangeResponse: rangeResponse && stripRange(rangeResponse),
        })),
      },
    ],
    [
      '/etcdserverpb.KV/Put',
      {
        request: through(PutRequest, (request) => ({ ...request, key: space.add(request.key) })),
        answer: through(PutResponse, (response) => ({
          ...response,
          prevKv: space.stripFrom(response.prevKv),
        })),
      },
    ],
    [
      '/etcdserverpb.KV/DeleteRange',
      {
        request: through(DeleteRangeRequest, (request) => space.addTo(request)),
        answer: through(DeleteRangeResponse, (response) => ({
          ...response,
          prevKvs: space.stripAll(response.prevKvs),
        })),
      },
    ],
    [
      '/etcdserverpb.KV/Txn',
      {
        request: through(TxnRequest, (request) => txnWithPrefix(space, request)),
        answer: through(TxnResponse, (response) => txnWithoutPrefix(space, response)),
      },
    ],
    [
      '/etcdserverpb.Lease/LeaseTimeToLive',
      {
        answer: through(LeaseTimeToLiveResponse, (response) => ({
          ...response,
          keys: response.keys.filter((key) => space.contains(key)).map((key) => space.strip(key)),
        })),
      },
    ],
  ];
}

function concurrencyRewriters(space: Namespace): [string, Rewriters][] {
  const election = {
    request: through(LeaderRequest, ({ name }) => ({ name: space.addToName(name) })),
    answer: through(LeaderResponse, (response) => ({ ...response, kv: space.stripFrom(response.kv) })),
  };
  return [
    [
      '/v3lockpb.Lock/Lock',
      {
        request: through(LockRequest, (request) => ({ ...request, name: space.addToName(request.name) })),
        answer: through(LockResponse, (response) => ({ ...response, key: space.strip(response.key) })),
      },
    ],
    ['/v3lockpb.Lock/Unlock', { request: through(UnlockRequest, ({ key }) => ({ key: space.add(key) })) }],
    [
      '/v3electionpb.Election/Campaign',
      {
        request: through(CampaignRequest, (request) => ({ ...request, name: space.addToName(request.name) })),
        answer: through(CampaignResponse, ({ header, leader }) => ({
          header,
          leader: leader && { ...leader, name: space.strip(leader.name), key: space.strip(leader.key) },
        })),
      },
    ],
    [
      '/v3electionpb.Election/Proclaim',
      {
        request: through(ProclaimRequest, (request) => ({
          ...request,
          leader: leaderWithPrefix(space, request.leader),
        })),
      },
    ],
    [
      '/v3electionpb.Election/Resign',
      { request: through(ResignRequest, ({ leader }) => ({ leader: leaderWithPrefix(space, leader) })) },
    ],
    ['/v3electionpb.Election/Leader', election],
    ['/v3electionpb.Election/Observe', election],
  ];
}

/** By the paths of the methods. */
export function rewritersOf(space: Namespace): ReadonlyMap<string, Rewriters> {
  return new Map([...kvRewriters(space), ...concurrencyRewriters(space)]);
}
