/** The server's real etcd peer network, running between simulated machines for one member process. */

import type { NetworkIdentity } from '../../../member/lifecycle/index.ts';
import {
  type ClusterView,
  EtcdPeerNetwork,
  type EtcdPeerNetworkOptions,
  type IncomingRequest,
  type Respond,
  type Routes,
} from '../../../member/peer/index.ts';
import type { PeerReceiver, SnapshotReader } from '../../../member/server/index.ts';
import type { Message, SnapshotMessage } from '../../../raft/index.ts';
import type { StateMachine } from '../../../store/state-machine/index.ts';
import type { FaultCounts } from '../fault-counts.ts';
import type { Machine } from '../network/machine.ts';
import { toJson } from '../network/sim-http.ts';
import { Violation } from '../violation.ts';
import type { ConnectionEnd, WebProcess } from './connection-end.ts';
import { SimHttpCaller } from './sim-http-caller.ts';
import type { SimWeb } from './sim-web.ts';

export interface SimEtcdNetworkParts
  extends Pick<EtcdPeerNetworkOptions, 'clock' | 'random' | 'log' | 'electionMs'> {
  readonly web: SimWeb;
  readonly machine: Machine;
  readonly self: NetworkIdentity;
  /** This member's own URLs. */
  readonly peerUrls: readonly string[];
  /** Used to respond to requests about the cluster; undefined before the member participates. */
  readonly state: () => StateMachine | undefined;
  /** Serves the requests that do not belong to the network, and makes requests of its own. */
  readonly others?: { readonly serveOthers: WebProcess['serve']; readonly routes: Routes } | undefined;
  /** False for a member that stands in for etcd, which takes no batches of renewals. */
  readonly announcesBatches: boolean;
  /** Sees all messages that the member sends. */
  readonly eavesdrop: (message: Message) => void;
}

class ServingProcess implements WebProcess {
  readonly machine: Machine;
  readonly ends = new Set<ConnectionEnd>();
  serve: (request: IncomingRequest, respond: Respond) => void = () => {};

  constructor(machine: Machine) {
    this.machine = machine;
  }
}

function withoutFeatures(respond: Respond): Respond {
  return (response) => {
    const { 'x-quoin-features': _, ...headers } = response.headers;
    respond({ ...response, headers });
  };
}

export class SimEtcdNetwork extends EtcdPeerNetwork {
  readonly #web: SimWeb;
  readonly #process: WebProcess;
  readonly #accepted = new Map<bigint, { readonly index: number; readonly term: number }>();
  readonly #counts: FaultCounts;
  readonly #memberId: bigint;
  #removed: ReadonlySet<bigint> = new Set();
  readonly #eavesdrop: (message: Message) => void;

  constructor({ web, machine, self, peerUrls, state, eavesdrop, others, ...options }: SimEtcdNetworkParts) {
    const process = new ServingProcess(machine);
    const { clusterId, memberId, remotes, incarnation, etcdVersion: version } = self;
    const http = new SimHttpCaller(web, process);
    const forwardingPool = new SimHttpCaller(web, process, Number.POSITIVE_INFINITY);
    super({
      ...options,
      self: { clusterId, memberId, peerUrls },
      remotes,
      incarnation,
      version,
      http,
      forwardingPool,
      routes: others?.routes,
    });
    this.#web = web;
    this.#memberId = memberId;
    this.#process = process;
    this.#counts = web.network.counts;
    this.#eavesdrop = eavesdrop;
    const view: ClusterView = {
      members: () => toJson(state()?.cluster.list() ?? []),
      // As in a server, a cluster that has not decided on its version reports 3.0 to a joining autopilot.
      clusterVersion: () => state()?.version.text || (others === undefined ? '' : '3.0.0'),
      // Every caller may promote in the simulator.
      judgeAdmin: (_token, done) => done(undefined),
    };
    process.serve = (request, respond) => {
      if (this.serve(request, options.announcesBatches ? respond : withoutFeatures(respond), view)) return;
      if (others === undefined) respond({ status: 404, headers: {}, body: '' });
      else others.serveOthers(request, respond);
    };
    web.listen(process);
    web.shown.learn(memberId, machine.address);
  }

  override start(receiver: PeerReceiver): void {
    const { leases, answers, repairs, failover } = receiver;
    this.#process.failover = failover;
    const { deliveries } = this.#web;
    deliveries.started(this.#memberId);
    super.start({
      receive: (message) => {
        this.#guard(() => deliveries.received(message, this.#memberId, this.#removed));
        if (message.kind === 'propose' && message.boundTerm !== undefined && failover === undefined)
          this.#web.network.fail(new Violation('a bound proposal reached a member that would relay it'));
        this.#web.shown.received(message);
        receiver.receive(message);
      },
      unreachable: (peer) => {
        deliveries.reported(this.#memberId, peer);
        receiver.unreachable(peer);
      },
      beginSnapshot: (message) => receiver.beginSnapshot(message),
      admitsInstance: (message, instance) => receiver.admitsInstance?.(message, instance) ?? true,
      removed: () => receiver.removed(),
      failover,
      ...(leases !== undefined && { leases }),
      ...(answers !== undefined && { answers }),
      ...(repairs !== undefined && { repairs }),
    });
  }

  override setRemoved(ids: ReadonlySet<bigint>): void {
    this.#removed = ids;
    super.setRemoved(ids);
  }

  /** A violation is not the member's own error. */
  #guard(check: () => void): void {
    try {
      check();
    } catch (error) {
      this.#web.network.fail(error as Error);
    }
  }

  override send(message: Message): void {
    this.#counts.messages++;
    this.#eavesdrop(message);
    // etcd's protocol cannot encode this response, so the requester retries.
    const isUnspoken = message.kind === 'read-index-response' && message.reject;
    if (!isUnspoken && !this.#isRepetition(message)) {
      this.#web.deliveries.sent(message, this.#web.network.queue.now);
      this.#web.shown.sent(this.#process.machine.address, message);
    }
    super.send(message);
  }

  /** A stream may skip a repeated response, but not after a heartbeat, when the leader may be asking for it again. */
  #isRepetition(message: Message): boolean {
    if (message.kind === 'heartbeat-response') this.#accepted.delete(message.to);
    if (message.kind !== 'append-response' || message.reject) return false;
    const last = this.#accepted.get(message.to);
    this.#accepted.set(message.to, message);
    return last?.index === message.index && last.term === message.term;
  }

  override sendSnapshot(message: SnapshotMessage, body: SnapshotReader, done: (ok: boolean) => void): void {
    this.#counts.snapshotsSent++;
    // Any member may send a snapshot for a repair.
    if (!('ticket' in message)) this.#eavesdrop(message);
    super.sendSnapshot(message, body, (ok) => {
      if (ok) this.#counts.snapshotsDelivered++;
      else this.#counts.snapshotsBroken++;
      done(ok);
    });
  }

  /** Called when the process dies. Without power, its operating system dies too. */
  die(hasPower: boolean): void {
    this.#web.deliveries.forget(this.#memberId);
    this.#web.end(this.#process, hasPower);
  }
}
