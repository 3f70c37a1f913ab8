/** The peer port of a member that is being repaired. It takes snapshots for the repair, and no message of Raft. */
import type { Clock, Failure, HttpCaller, LogSink } from '../../../base/platform/index.ts';
import { decodeUtf8, EMPTY_BYTES, MalformedError } from '../../../base/stdx/index.ts';
import { API_VERSION } from '../../../rpc/wire/index.ts';
import type {
  MemberIncarnation,
  PeerStatus,
  RepairNetwork,
  RepairRequest,
  RepairSnapshotMessage,
  SnapshotWriter,
} from '../../server/index.ts';
import { CALL_TIMEOUT_FACTOR } from '../limits.ts';
import { PeerLog } from '../peer-log.ts';
import {
  announcedUrls,
  idOf,
  incarnationHeaders,
  incarnationIn,
  otherIncarnationText,
  refusal,
} from './admission.ts';
import type { EtcdSelf } from './environment.ts';
import type { IncomingRequest, Respond } from './incoming-request.ts';
import { IncomingSnapshot, type SnapshotEnvironment } from './incoming-snapshot.ts';
import {
  decodeStatus,
  encodeRepairJson,
  REPAIR_PATH,
  REPAIR_SNAPSHOT_PATH,
  STATUS_PATH,
} from './repair-messages.ts';
import { isFailure, Requests, type WholeResponse } from './requests.ts';

export interface RepairPeerNetworkOptions {
  readonly self: Omit<EtcdSelf, 'peerUrls'>;
  readonly incarnation?: MemberIncarnation | undefined;
  /** The headers with which a refusal says why the member does not run. */
  readonly reportHeaders?: () => Readonly<Record<string, string>>;
  readonly http: HttpCaller;
  readonly clock: Clock;
  readonly log: LogSink;
  readonly electionMs: number;
}

/** More than any cluster has. */
const CALLERS_MAX = 64;

export class RepairPeerNetwork implements RepairNetwork {
  readonly callers = new Set<string>();
  readonly #options: RepairPeerNetworkOptions;
  readonly #env: SnapshotEnvironment;
  readonly #requests: Requests;
  readonly #incoming = new Set<IncomingSnapshot>();
  #begin: ((message: RepairSnapshotMessage) => SnapshotWriter | undefined) | undefined;

  constructor(options: RepairPeerNetworkOptions) {
    const { self, clock, log } = options;
    this.#options = options;
    this.#env = {
      self: { ...self, peerUrls: [] },
      version: () => API_VERSION,
      clock,
      log: new PeerLog(clock, log),
    };
    this.#requests = new Requests(options);
  }

  async status(url: string): Promise<PeerStatus> {
    const response = await this.#send('GET', url, STATUS_PATH, EMPTY_BYTES);
    if (isFailure(response)) return { kind: 'silent' };
    const { incarnation, self } = this.#options;
    const theirs = incarnationIn(response.header);
    if (
      incarnation?.differsFrom(theirs) === true &&
      idOf(response.header('x-etcd-cluster-id')) === self.clusterId
    ) {
      incarnation.noteConflict('history', otherIncarnationText(url, theirs));
      return { kind: 'foreign' };
    }
    if (response.status !== 200) return { kind: response.status === 404 ? 'unable' : 'silent' };
    try {
      return decodeStatus(response.body);
    } catch (error) {
      if (!(error instanceof MalformedError)) throw error;
      return { kind: 'unable' };
    }
  }

  async request(url: string, request: RepairRequest): Promise<string | undefined> {
    const response = await this.#send('POST', url, REPAIR_PATH, encodeRepairJson(request));
    if (isFailure(response)) return response.text;
    return response.status === 202
      ? undefined
      : decodeUtf8(response.body, 0, response.body.length).trim().slice(0, 200);
  }

  #send(
    method: 'GET' | 'POST',
    server: string,
    path: string,
    body: Uint8Array,
  ): Promise<WholeResponse | Failure> {
    const { self, electionMs } = this.#options;
    const headers = {
      'X-Etcd-Cluster-ID': self.clusterId.toString(16),
      ...incarnationHeaders(this.#options),
    };
    // A kept connection would stay with the wrong member for ever if the name was stale when it was opened.
    const request = { method, server, path, headers, body, sharesConnection: false };
    return new Promise((resolve) => this.#requests.send(request, CALL_TIMEOUT_FACTOR * electionMs, resolve));
  }

  receive(begin: (message: RepairSnapshotMessage) => SnapshotWriter | undefined): void {
    this.#begin = begin;
  }

  serve(request: IncomingRequest, respond: Respond): void {
    const { self, incarnation, reportHeaders } = this.#options;
    const isOwnCluster =
      idOf(request.header('x-etcd-cluster-id')) === self.clusterId &&
      incarnation?.differsFrom(incarnationIn((name) => request.header(name))) !== true;
    for (const url of isOwnCluster ? announcedUrls(request) : []) {
      if (this.callers.size < CALLERS_MAX) this.callers.add(url);
    }
    if (isOwnCluster && request.path === STATUS_PATH) {
      respond({ status: 200, headers: {}, body: encodeRepairJson({ kind: 'repairing', id: self.memberId }) });
    } else if (isOwnCluster && request.path.startsWith(REPAIR_SNAPSHOT_PATH)) {
      this.#takeSnapshot(request, respond);
    } else {
      const response = refusal(this.#env, 503, 'the member is being repaired');
      respond({ ...response, headers: { ...response.headers, ...reportHeaders?.() } });
    }
  }

  #takeSnapshot(request: IncomingRequest, respond: Respond): void {
    const ticket = request.path.slice(REPAIR_SNAPSHOT_PATH.length);
    const from = idOf(request.header('x-server-from')) ?? 0n;
    const snapshot = new IncomingSnapshot(from, request, respond, this.#env, {
      beginSnapshot: (message) => this.#begin?.({ ...message, ticket }),
      onEnd: (ended) => void this.#incoming.delete(ended),
    });
    this.#incoming.add(snapshot);
  }

  stop(): void {
    this.#begin = undefined;
    for (const snapshot of [...this.#incoming]) snapshot.end(503, 'the repair has ended');
    this.#requests.stop();
    this.#options.http.close();
  }
}
