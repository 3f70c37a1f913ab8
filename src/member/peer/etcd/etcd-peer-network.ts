/**
 * The peer network for Quoin and etcd members alike: etcd's protocol over HTTP/1.1.
 *
 * Each member opens two streams to every other member. A stream is an endless HTTP response that carries messages.
 * Without a stream, each message is sent as a separate request, and snapshots always are.
 */
import type { Clock, HttpCaller, LogSink, Random } from '../../../base/platform/index.ts';
import { assert } from '../../../base/stdx/index.ts';
import type { Message, SnapshotMessage } from '../../../raft/index.ts';
import { FlushQueue } from '../../../rpc/transport/index.ts';
import type {
  FailoverNetwork,
  LeaseForwarder,
  MemberIncarnation,
  MemberRequests,
  Peer,
  PeerReceiver,
  SnapshotReader,
} from '../../server/index.ts';
import { AddressBook } from '../address-book.ts';
import { PeerCounterTable } from '../peer-counters.ts';
import { PeerLog } from '../peer-log.ts';
import { idOf, refusal } from './admission.ts';
import { Detours } from './detour/detours.ts';
import { FOR_HEADER, RELAY_PATH } from './detour/relayed-requests.ts';
import { Routes } from './detour/routes.ts';
import type { EtcdPeerEnvironment, EtcdSelf } from './environment.ts';
import { EtcdLinks } from './etcd-links.ts';
import type { IncomingRequest, Respond } from './incoming-request.ts';
import { LeaseForwarding } from './lease-forwarding.ts';
import { PeerRequests } from './peer-requests.ts';
import { PROBE_PATH } from './prober.ts';
import { serveMessage, serveProbe, serveStream } from './raft-endpoints.ts';
import { type ClusterView, RequestHandlers } from './request-handlers.ts';
import { Requests } from './requests.ts';
import { SnapshotTransfers } from './snapshot-transfers.ts';

export interface EtcdPeerNetworkOptions {
  readonly self: EtcdSelf;
  readonly incarnation?: MemberIncarnation | undefined;
  /** The etcd version that this member reports. A version above the cluster's would cause a cluster upgrade. */
  readonly version: () => string;
  /** The peers that a joining member knows before it has a configuration. */
  readonly remotes: readonly Peer[];
  readonly http: HttpCaller;
  /** Carries the lease requests of clients. */
  readonly forwardingPool: HttpCaller;
  /** Learns the network's detours, for the requests that others in the process send to the peers. */
  readonly routes?: Routes | undefined;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: LogSink;
  readonly electionMs: number;
}

export class EtcdPeerNetwork {
  readonly counters = new PeerCounterTable();
  /** Lease requests go to the leader. The other requests may go to any member. */
  readonly leases: LeaseForwarder;
  readonly queries: MemberRequests;
  readonly failover: FailoverNetwork;
  /** This member's own version. */
  readonly version: () => string;
  readonly #env: EtcdPeerEnvironment;
  readonly #book = new AddressBook();
  readonly #links: EtcdLinks;
  readonly #detours: Detours;
  readonly #routes: Routes;
  readonly #snapshots: SnapshotTransfers;
  readonly #handlers: RequestHandlers;
  readonly #forwarding: LeaseForwarding;
  #receiver: PeerReceiver | undefined;
  #isStopped = false;

  constructor(options: EtcdPeerNetworkOptions) {
    const { clock, log, remotes, forwardingPool, routes = new Routes() } = options;
    const http = routes.follow(options.http);
    this.version = options.version;
    this.#env = {
      ...options,
      http,
      requests: new Requests({ http, clock }),
      log: new PeerLog(clock, log),
      counters: this.counters,
      flushQueue: new FlushQueue(clock),
      timestamp: () => (this.#receiver?.failover === undefined ? 0 : clock.now()),
    };
    this.#book.setRemotes(remotes);
    this.#detours = new Detours({
      env: { ...this.#env, http: options.http },
      forwardingPool,
      links: () => this.#links.all(),
      onMoved: () => this.#forwarding.reconnect('the route to a peer has changed'),
      onDeadRoute: (peer, route) => this.#snapshots.endOn(peer, route),
    });
    routes.links = this.#detours;
    this.#routes = routes;
    this.#links = new EtcdLinks(this.#env, this.#book, this.#detours);
    this.failover = this.#links;
    this.#snapshots = new SnapshotTransfers(this.#env, this.#links);
    this.#handlers = new RequestHandlers(this.#env, () => (this.#isStopped ? undefined : this.#receiver));
    this.queries = new PeerRequests(this.#env, (peer) => this.#links.linkTo(peer)?.url);
    this.#forwarding = new LeaseForwarding(this.#env, this.#links, routes.follow(forwardingPool));
    this.leases = this.#forwarding;
  }

  start(receiver: PeerReceiver): void {
    assert(this.#receiver === undefined, 'a network is started once');
    this.#receiver = receiver;
    this.#snapshots.start(receiver);
    this.#links.start(receiver);
  }

  setPeers(peers: readonly Peer[]): void {
    const before = this.#book.members();
    this.#book.setPeers(peers);
    for (const id of before) if (!this.#book.isMember(id)) this.#links.disconnect(id);
    this.#links.connectMembers();
  }

  setRemoved(ids: ReadonlySet<bigint>): void {
    this.#book.setRemoved(ids);
    for (const id of ids) this.#links.disconnect(id);
    this.#snapshots.endRemoved();
  }

  send(message: Message): void {
    this.#links.send(message);
  }

  sendSnapshot(message: SnapshotMessage, body: SnapshotReader, done: (ok: boolean) => void): void {
    const link = this.#links.linkTo(message.to);
    this.#snapshots.send(message, body, { url: link?.url, relay: link?.route.relay?.peer }, done);
  }

  programOf(peer: bigint): 'quoin' | 'etcd' | undefined {
    return this.#links.programOf(peer);
  }

  incarnationOf(peer: bigint): string | undefined {
    return this.#links.incarnationOf(peer);
  }

  connectedSince(peer: bigint): number | undefined {
    return this.#links.connectedSince(peer);
  }

  relayTo(peer: bigint): bigint | undefined {
    return this.#links.find(peer)?.relayId;
  }

  get relayedBytes(): number {
    return this.#detours.relay.bytes;
  }

  /** Serves a request on the peer port. Returns false if the path does not belong to the network. */
  serve(request: IncomingRequest, respond: Respond, view: ClusterView): boolean {
    const { path } = request;
    // A message accepted now would be lost silently.
    if (this.#isStopped) respond(refusal(this.#env, 503, 'the member has stopped'));
    else if (this.#links.find(idOf(request.header(FOR_HEADER)))?.route.isDistrusted === true)
      respond(
        refusal(this.#env, 412, 'a certificate is refused on the direct link, so no detour is accepted'),
      );
    else if (path === PROBE_PATH) serveProbe(this.#env, this.#links, request, respond);
    else if (path.startsWith(RELAY_PATH)) this.#detours.relay.serve(request, respond);
    else if (path === '/raft') serveMessage(this.#env, this.#links, request, respond);
    else if (path === '/raft/snapshot') this.#snapshots.serve(request, respond);
    else if (path.startsWith('/raft/stream/')) serveStream(this.#env, this.#links, request, respond);
    else return this.#handlers.serve(request, respond, view);
    return true;
  }

  stop(): void {
    if (this.#isStopped) return;
    this.#isStopped = true;
    this.#snapshots.stop();
    this.#links.stop();
    this.#detours.relay.stop();
    if (this.#routes.links === this.#detours) this.#routes.links = undefined;
    this.#forwarding.stop();
    this.#env.requests.stop();
    this.#env.http.close();
  }
}
