/** Serves peer requests about leases, members, versions, hashes and repairs. */

import { joinPieces, MalformedError } from '../../../base/stdx/index.ts';
import {
  LeaseKeepAliveRequest,
  LeaseKeepAliveResponse,
  LeaseRenewals,
  LeaseRenewalTtls,
  LeaseTimeToLiveRequest,
  LeaseTimeToLiveResponse,
  Reason,
  type Refusal,
  ResponseHeader,
  type StateHash,
} from '../../../rpc/wire/index.ts';
import type { LeaseResponder, MemberResponder, RepairResponder } from '../../server/index.ts';
import { RENEWALS_PER_BATCH_MAX } from '../limits.ts';
import { idOf, incarnationRefusal, refusal, responseHeaders, wrongMethod } from './admission.ts';
import type { EtcdPeerEnvironment } from './environment.ts';
import { hashResponse, revisionAsked } from './hash-json.ts';
import { type IncomingRequest, type PeerResponse, type Respond, readWhole } from './incoming-request.ts';
import { unwrapped, wrapped } from './lease-envelope.ts';
import { REQUEST_BYTES_MAX } from './limits.ts';
import { RENEWALS_PATH, renewBatch } from './renew-batch.ts';
import { decodeRepairRequest, encodeRepairJson, REPAIR_PATH, STATUS_PATH } from './repair-messages.ts';

/** The cluster information that the responses need. */
export interface ClusterView {
  /** The members as JSON. */
  members(): string;
  /** `major.minor.patch`; empty until the cluster has agreed on one. */
  clusterVersion(): string;
  /** Decides whether the bearer of a client's token may change the members. */
  judgeAdmin(token: string | undefined, done: (refusal: Refusal | undefined) => void): void;
}

const PROMOTION = '/members/promote/';
/** The index follows. The response is the entry's term and the CRC-32C of its data, in decimal and separated by a space. */
export const ENTRY_PATH = '/quoin/entry/';
const JSON_TYPE = { 'Content-Type': 'application/json' };
const PROTOBUF = { 'Content-Type': 'application/protobuf' };

/** The parts of the member that serve requests. They are undefined until the member has started. */
export interface Responder {
  readonly leases?: LeaseResponder;
  readonly answers?: MemberResponder;
  readonly repairs?: RepairResponder;
}

export class RequestHandlers {
  readonly #env: EtcdPeerEnvironment;
  readonly #responder: () => Responder | undefined;

  constructor(env: EtcdPeerEnvironment, responder: () => Responder | undefined) {
    this.#env = env;
    this.#responder = responder;
  }

  /** Returns false if the path is not one of these endpoints. */
  serve(request: IncomingRequest, respond: Respond, view: ClusterView): boolean {
    const { path } = request;
    if (path === '/leases') this.#renew(request, respond);
    else if (path === RENEWALS_PATH) this.#renewBatch(request, respond);
    else if (path === '/leases/internal') this.#timeToLive(request, respond);
    else if (path === '/members/hashkv') this.#hash(request, respond);
    else if (path.startsWith(PROMOTION)) this.#promote(request, respond, view);
    else if (path.startsWith(ENTRY_PATH)) this.#entry(request, respond);
    else if (path === '/version') this.#version(request, respond, view);
    else if (path === STATUS_PATH || path === REPAIR_PATH) this.#repair(request, respond);
    else return false;
    return true;
  }

  /** Reads a request's body and responds. A malformed body is rejected. */
  #respond(
    request: IncomingRequest,
    respond: Respond,
    method: string,
    answer: (body: Uint8Array) => void,
  ): void {
    if (request.method !== method) return respond(wrongMethod(this.#env, method));
    const mismatch = incarnationRefusal(this.#env, request);
    if (mismatch !== undefined) return respond(mismatch);
    readWhole(request, REQUEST_BYTES_MAX, (body) => {
      if (body === undefined) return respond(refusal(this.#env, 413, 'the request is too large'));
      try {
        answer(body);
      } catch (error) {
        if (!(error instanceof MalformedError)) throw error;
        respond(refusal(this.#env, 400, 'error unmarshalling request'));
      }
    });
  }

  #renew(request: IncomingRequest, respond: Respond): void {
    this.#respond(request, respond, 'POST', (body) => {
      const { id } = LeaseKeepAliveRequest.decode(body);
      const leases = this.#responder()?.leases;
      if (leases === undefined) return this.#cannot(respond);
      leases.renewForPeer([id], (ttls) => {
        const ttl = ttls?.[0];
        if (ttl === undefined) return this.#cannot(respond);
        if (ttl <= 0) return this.#noLease(respond);
        const response = LeaseKeepAliveResponse.toBytes({ header: undefined, id, ttl });
        respond({ status: 200, headers: this.#headers(PROTOBUF), body: response });
      });
    });
  }

  #renewBatch(request: IncomingRequest, respond: Respond): void {
    this.#respond(request, respond, 'POST', (body) => {
      if (idOf(request.header('x-etcd-cluster-id')) !== this.#env.self.clusterId) {
        return respond(refusal(this.#env, 412, 'cluster ID mismatch'));
      }
      const { ids } = LeaseRenewals.decode(body);
      if (ids.length === 0 || ids.length > RENEWALS_PER_BATCH_MAX) {
        return respond(refusal(this.#env, 400, `a batch must have 1 to ${RENEWALS_PER_BATCH_MAX} leases`));
      }
      const leases = this.#responder()?.leases;
      if (leases === undefined) return this.#cannot(respond);
      renewBatch(this.#env.clock, leases, ids, (ttls) =>
        respond({ status: 200, headers: this.#headers(PROTOBUF), body: LeaseRenewalTtls.toBytes({ ttls }) }),
      );
    });
  }

  #timeToLive(request: IncomingRequest, respond: Respond): void {
    this.#respond(request, respond, 'POST', (body) => {
      const { id, keys } = LeaseTimeToLiveRequest.decode(unwrapped(body));
      const leases = this.#responder()?.leases;
      if (leases === undefined) return this.#cannot(respond);
      leases.timeToLiveForPeer(id, keys, (found) => {
        if (found === undefined) return this.#cannot(respond);
        if (found.ttl < 0) return this.#noLease(respond);
        // An etcd member fills in the header for its client, and crashes if there is none.
        const header = ResponseHeader.create({});
        const bytes = LeaseTimeToLiveResponse.toBytes({ ...found, keys: [], header, id });
        const response = joinPieces([{ bytes, block: undefined }, ...found.keys]);
        respond({ status: 200, headers: this.#headers(PROTOBUF), body: wrapped(response) });
      });
    });
  }

  #hash(request: IncomingRequest, respond: Respond): void {
    this.#respond(request, respond, 'GET', (body) => {
      const asker = idOf(request.header('x-etcd-cluster-id'));
      if (asker !== undefined && asker !== this.#env.self.clusterId) {
        return respond(refusal(this.#env, 412, 'cluster ID mismatch'));
      }
      const revision = revisionAsked(body);
      if (revision === undefined) return respond(refusal(this.#env, 400, 'error unmarshalling request'));
      const responses = this.#responder()?.answers;
      if (responses === undefined) return this.#cannot(respond);
      const response = (hash: StateHash | Refusal): void => {
        if ('code' in hash) return respond(refusal(this.#env, 400, mvccText(hash.message)));
        respond({ status: 200, headers: this.#headers(JSON_TYPE), body: hashResponse(hash) });
      };
      responses.hashKvForPeer(revision, response, request.header('x-server-program') !== 'quoin');
    });
  }

  #entry(request: IncomingRequest, respond: Respond): void {
    this.#respond(request, respond, 'GET', () => {
      const text = request.path.slice(ENTRY_PATH.length);
      const digest = /^\d{1,15}$/.test(text)
        ? this.#responder()?.answers?.digestOfEntry?.(Number(text))
        : undefined;
      if (digest === undefined) return respond(refusal(this.#env, 404, 'entry not found'));
      respond({ status: 200, headers: this.#headers({}), body: `${digest.term} ${digest.checksum}` });
    });
  }

  #repair(request: IncomingRequest, respond: Respond): void {
    const isStatus = request.path === STATUS_PATH;
    this.#respond(request, respond, isStatus ? 'GET' : 'POST', (body) => {
      if (idOf(request.header('x-etcd-cluster-id')) !== this.#env.self.clusterId) {
        return respond(refusal(this.#env, 412, 'cluster ID mismatch'));
      }
      const repairs = this.#responder()?.repairs;
      if (repairs === undefined) return this.#cannot(respond);
      if (isStatus)
        return respond({
          status: 200,
          headers: this.#headers(JSON_TYPE),
          body: encodeRepairJson(repairs.status()),
        });
      repairs.help(decodeRepairRequest(body), (reason) =>
        respond(
          reason === undefined
            ? { status: 202, headers: this.#headers({}), body: '' }
            : refusal(this.#env, 409, reason),
        ),
      );
    });
  }

  #promote(request: IncomingRequest, respond: Respond, view: ClusterView): void {
    if (request.method !== 'POST') return respond(wrongMethod(this.#env, 'POST'));
    const text = request.path.slice(PROMOTION.length);
    const id = /^\d{1,20}$/.test(text) ? BigInt(text) : undefined;
    if (id === undefined) return respond(refusal(this.#env, 404, `member ${text} not found in cluster`));
    const responses = this.#responder()?.answers;
    if (responses === undefined) return this.#cannot(respond);
    view.judgeAdmin(request.header('authorization'), (denial) => {
      if (denial !== undefined) return respond(this.#noPromotion(denial));
      responses.promoteForPeer(id, (outcome) => {
        if (outcome === undefined) return this.#cannot(respond);
        if (outcome.refusal !== undefined) return respond(this.#noPromotion(outcome.refusal));
        respond({ status: 200, headers: this.#headers(JSON_TYPE), body: view.members() });
      });
    });
  }

  #noPromotion(reason: Refusal): PeerResponse {
    const { message } = reason;
    switch (reason) {
      case Reason.MEMBER_NOT_FOUND:
        return refusal(this.#env, 404, 'membership: ID not found');
      case Reason.MEMBER_NOT_LEARNER:
        return refusal(this.#env, 412, 'membership: can only promote a learner member');
      case Reason.LEARNER_NOT_READY:
        return refusal(this.#env, 412, message);
      default:
        return refusal(this.#env, reason === Reason.TIMEOUT ? 408 : 500, message);
    }
  }

  #version(request: IncomingRequest, respond: Respond, view: ClusterView): void {
    if (request.method !== 'GET') return respond(wrongMethod(this.#env, 'GET'));
    const body = { etcdserver: this.#env.version(), etcdcluster: view.clusterVersion() || 'not_decided' };
    respond({ status: 200, headers: JSON_TYPE, body: JSON.stringify(body) });
  }

  #headers(type: Readonly<Record<string, string>>): Readonly<Record<string, string>> {
    return { ...responseHeaders(this.#env), ...type };
  }

  /** Responds with 408, so that the caller retries here or with another member. */
  #cannot(respond: Respond): void {
    respond(refusal(this.#env, 408, 'this member cannot tell now'));
  }

  #noLease(respond: Respond): void {
    respond(refusal(this.#env, 404, 'lease not found'));
  }
}

/** Between members, error texts lack the `etcdserver: ` prefix that clients see. */
function mvccText(message: string): string {
  return message.replace('etcdserver: ', '');
}
