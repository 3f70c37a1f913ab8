/** A healthy cluster on a healthy network, with the means to make one thing go wrong. */

import type { Prng } from '../../../../src/base/stdx/index.ts';
import { AppliedLog } from '../../../../src/simulation/sim/check/applied-log.ts';
import { ProposalCheck } from '../../../../src/simulation/sim/check/proposal-check.ts';
import { RaftTraffic } from '../../../../src/simulation/sim/check/raft-traffic.ts';
import { EventHash } from '../../../../src/simulation/sim/event-hash.ts';
import { EventQueue } from '../../../../src/simulation/sim/event-queue.ts';
import { noFaults } from '../../../../src/simulation/sim/fault-counts.ts';
import { type HostParts, SimHost, SimNetwork } from '../../../../src/simulation/sim/index.ts';
import { urlOf } from '../../../../src/simulation/sim/mistakes/site.ts';
import { drawNetwork } from '../../../../src/simulation/sim/network/options.ts';
import { drawOptions, TINY_SEGMENTS } from '../../../../src/simulation/sim/options.ts';
import type { Connection } from '../../../../src/simulation/sim/web/connection.ts';
import type { WebProcess } from '../../../../src/simulation/sim/web/connection-end.ts';
import { SimWeb } from '../../../../src/simulation/sim/web/sim-web.ts';
import { environment } from '../environment.ts';

/** Has a proxy in front of each peer port, which can reset and refuse connections. */
class ProxiedWeb extends SimWeb {
  readonly refusing = new Set<number>();
  readonly #connections: Connection[] = [];

  override dial(client: WebProcess, url: string): Connection | undefined {
    const connection = super.dial(client, url);
    if (connection !== undefined) this.#connections.push(connection);
    return connection;
  }

  override processAt(address: number): WebProcess | undefined {
    return this.refusing.has(address) ? undefined : super.processAt(address);
  }

  /** Delays the responses of the host on its open connections, which include its entries, and the close behind them. */
  delayIncoming(address: number, ms: number): void {
    for (const { server, down } of this.#connections) {
      if (server.address !== address) continue;
      const send = down.send.bind(down);
      down.send = (bytes, arrive) => send(bytes, arrive, ms);
      down.drop = () => {};
    }
  }

  resetIncoming(address: number): void {
    for (const { server } of this.#connections)
      if (server.address === address && !server.isClosed) server.reset();
  }
}

export interface ClusterOptions {
  readonly size: number;
  readonly roundTripMs: number;
  readonly preVote: boolean;
  /** Keeps so little of the log that a follower which misses a few entries needs a snapshot. */
  readonly hasShortLog: boolean;
  readonly appendBytesMax?: number;
}

export class FailoverCluster {
  readonly hash = new EventHash();
  readonly queue = new EventQueue(this.hash);
  readonly counts = noFaults();
  readonly traffic = new RaftTraffic();
  readonly prng: Prng;
  readonly network: SimNetwork;
  readonly web: ProxiedWeb;
  readonly hosts: readonly SimHost[];
  readonly roundTripMs: number;
  violation: Error | undefined;

  constructor(prng: Prng, { size, roundTripMs, preVote, hasShortLog, appendBytesMax }: ClusterOptions) {
    const { queue, counts, fail } = this;
    this.prng = prng;
    this.roundTripMs = roundTripMs;
    const options = { ...drawNetwork(prng), lossChance: 0, snapshotBreakChance: 0, snapshotStallChance: 0 };
    const transit = (): number => roundTripMs * (0.35 + 0.3 * prng.float());
    const network = new SimNetwork({ queue, prng, counts, options, fail, transit });
    this.network = network;
    this.web = new ProxiedWeb(network);
    const kept = hasShortLog ? 5 : 5000;
    const tuning = {
      snapshotCount: kept,
      snapshotCatchupEntries: kept,
      backendBatchMs: 100,
      segments: TINY_SEGMENTS,
    };
    const parts: HostParts = {
      ...{ queue, network, prng, counts, fail, preVote, sha1: environment.sha1, web: this.web },
      hostAt: (address) => this.hosts[address],
      checks: { traffic: this.traffic, applied: new AppliedLog() },
      options: { member: { ...drawOptions(prng).member, backendBatchLimit: 1000, ...tuning }, writeMsMax: 2 },
      raft: appendBytesMax === undefined ? {} : { bytesPerMessageMax: appendBytesMax },
      wrappers: {},
    };
    const names = Array.from({ length: size }, (_, i) => `m${i + 1}`);
    const initialCluster = new Map(names.map((name) => [name, [urlOf(name)]]));
    this.hosts = names.map((name) => {
      const host = new SimHost(parts, { name, address: network.addAddress() });
      network.addName(urlOf(name), host.address);
      host.firstStart = () => ({ initialCluster, initialClusterState: 'new' });
      host.onOpened = (opened) =>
        void new ProposalCheck(name, opened, fail, () => counts.repeatedProposals++);
      host.isAbsent = false;
      return host;
    });
  }

  readonly fail = (error: Error): void => {
    this.violation ??= error;
  };

  /** The leader of the highest term. */
  get leader(): SimHost | undefined {
    const termOf = ({ process }: SimHost): number => process!.member.term;
    return this.hosts
      .filter(({ process }) => process?.member.isLeader)
      .sort((a, b) => termOf(b) - termOf(a))[0];
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => this.queue.after(ms, 'sleep', resolve));
  }

  cut(a: SimHost, b: SimHost): void {
    this.network.cut(a.address, b.address);
    this.network.cut(b.address, a.address);
  }
}
