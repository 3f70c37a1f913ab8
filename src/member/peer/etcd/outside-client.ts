/** Requests to peer ports that need no peer network, so that a process can make them before it is a member. */

import {
  type Failure,
  type HttpClientResponse,
  type OutgoingRequest,
  otherFailure,
} from '../../../base/platform/index.ts';
import { concatBytes, decodeUtf8, EMPTY_BYTES, must, PieceWriter } from '../../../base/stdx/index.ts';
import type { PeerClient, SendProposal } from '../../lifecycle/index.ts';
import { MIN_CLUSTER_VERSION } from './admission.ts';
import { DIAL_MS } from './limits.ts';
import {
  isFailure,
  type RequestLimits,
  type RequestPorts,
  Requests,
  type WholeResponse,
} from './requests.ts';
import { writeMessage } from './write-message.ts';

const NO_CONTENT = 204;

/** Every supported cluster accepts this version. It is not stored, and does not affect the cluster version. */
const SENDER_VERSION = '3.5.0';

/** The URL of a Unix socket has a path of its own, so a request's path is recognized by its name. */
const SERVER_AND_PATH =
  /^(.*)(\/members|\/version|\/downgrade\/enabled|\/raft\/probing|\/quoin\/reach\/[^/]+)$/s;

export interface OutsideOptions extends RequestLimits {
  /** Reuses connections. By default each request dials, and so reaches whoever has the address now. */
  readonly sharesConnection?: boolean;
}

export class OutsideClient implements PeerClient {
  readonly #requests: Requests;
  readonly #sharesConnection: boolean;
  #isStopped = false;

  constructor(ports: RequestPorts, options: OutsideOptions = {}) {
    this.#requests = new Requests(ports, options);
    this.#sharesConnection = options.sharesConnection === true;
  }

  async get(url: string, timeoutMs: number): Promise<HttpClientResponse> {
    const [, server = '', path = ''] = must(
      SERVER_AND_PATH.exec(url) ?? undefined,
      'the peer endpoint is known',
    );
    const response = await this.#send(
      { method: 'GET', server, path, headers: {}, body: EMPTY_BYTES },
      timeoutMs,
    );
    if (isFailure(response)) throw new Error(response.text);
    return { ...response, body: decodeUtf8(response.body, 0, response.body.length) };
  }

  /** Posts a proposal as a follower without a stream does. */
  readonly sendProposal: SendProposal = async ({ url, clusterId, memberId }, from, entry) => {
    const pieces = new PieceWriter();
    writeMessage(pieces, { kind: 'propose', from, to: memberId, entries: [entry] }, false);
    const headers = {
      'X-Server-From': from.toString(16),
      'X-Server-Version': SENDER_VERSION,
      'X-Min-Cluster-Version': MIN_CLUSTER_VERSION,
      'X-Etcd-Cluster-ID': clusterId.toString(16),
      'Content-Type': 'application/protobuf',
    };
    const body = concatBytes(pieces.take());
    const response = await this.#send({ method: 'POST', server: url, path: '/raft', headers, body }, DIAL_MS);
    if (isFailure(response)) return response.text;
    return response.status === NO_CONTENT ? undefined : `status ${response.status}`;
  };

  /** Closes the connections. The requests in progress never settle. */
  stop(): void {
    this.#isStopped = true;
    this.#requests.stop();
  }

  #send(
    request: Omit<OutgoingRequest, 'sharesConnection'>,
    timeoutMs: number,
  ): Promise<WholeResponse | Failure> {
    return new Promise((resolve) => {
      if (this.#isStopped) resolve(otherFailure('the server is closing'));
      else this.#requests.send({ ...request, sharesConnection: this.#sharesConnection }, timeoutMs, resolve);
    });
  }
}
