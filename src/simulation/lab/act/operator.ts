/** The cluster's operator: bootstraps it, and adds, promotes and removes machines through the API of a member. */

import { encodeUtf8 } from '../../../base/stdx/index.ts';
import type { ConfChange } from '../../../raft/index.ts';
import {
  MemberAddRequest,
  MemberChange,
  MemberPromoteRequest,
  MemberRemoveRequest,
  MoveLeaderRequest,
} from '../../../rpc/wire/index.ts';
import { encodeMemberJson } from '../../../store/formats/index.ts';
import { foundingStart, joiningStart, type SimHost } from '../../sim/index.ts';
import { TOO_MANY_MACHINES } from '../view/refusal.ts';
import type { LabWorld } from '../world/lab-world.ts';

const PATHS = {
  add: '/etcdserverpb.Cluster/MemberAdd',
  promote: '/etcdserverpb.Cluster/MemberPromote',
  remove: '/etcdserverpb.Cluster/MemberRemove',
  move: '/etcdserverpb.Maintenance/MoveLeader',
} as const;

/** For as long as a request may take. */
const START_ATTEMPTS = 1000;
const START_RETRY_MS = 10;
const PROMOTION_ATTEMPTS = 50;
const PROMOTION_RETRY_MS = 200;

export class Operator {
  /** The error with which a request failed since the last action; empty if none did. */
  refusal = '';
  readonly #world: LabWorld;
  readonly #retired = new Set<SimHost>();

  constructor(world: LabWorld) {
    this.#world = world;
  }

  /** Starts the cluster. */
  found(): void {
    const { hosts } = this.#world;
    const foundation = foundingStart(hosts.map((host) => [host.name, this.#name(host)]));
    for (const host of hosts) {
      host.isAbsent = false;
      host.firstStart = () => foundation;
      host.start();
    }
  }

  /** True once the machine's member was removed. */
  isRetired(host: SimHost): boolean {
    return this.#retired.has(host);
  }

  add(via: SimHost, learner: boolean): void {
    if (via.state !== 'up') return;
    const host = this.#world.addHost();
    if (host === undefined) {
      this.refusal = TOO_MANY_MACHINES;
      return;
    }
    const url = this.#name(host);
    host.isAbsent = false;
    host.firstStart = () => joiningStart(host, url, this.#world.hosts);
    const request = MemberAddRequest.toBytes({ peerUrls: [url], isLearner: learner });
    const refused = (error: string): void => {
      host.isAbsent = true;
      this.refusal = error;
    };
    this.#call(via, PATHS.add, request, () => {}, refused);
    // The machine may be a member even if the response is lost.
    this.#startWhenListed(host, START_ATTEMPTS);
  }

  /** A learner that lacks too much of the log is refused; the operator asks again for a while. */
  promote(via: SimHost, host: SimHost, attempts = PROMOTION_ATTEMPTS): void {
    const request = MemberPromoteRequest.toBytes({ id: this.#idOf(host) });
    const again = (): void =>
      this.#world.queue.after(PROMOTION_RETRY_MS, 'promote', () => this.promote(via, host, attempts - 1));
    this.#call(via, PATHS.promote, request, () => {}, attempts > 1 ? again : undefined);
  }

  remove(via: SimHost, host: SimHost): void {
    const id = this.#idOf(host);
    this.#call(via, PATHS.remove, MemberRemoveRequest.toBytes({ id }), () => this.#retired.add(host));
  }

  transferLeader(to: SimHost): void {
    const leader = this.#world.leader;
    if (leader === undefined) return;
    const request = MoveLeaderRequest.toBytes({ targetId: this.#idOf(to) });
    this.#call(leader, PATHS.move, request, () => {});
  }

  /** Members change one at a time, but even a single change may go through a joint configuration. */
  joint(change: 'remove' | 'promote', host: SimHost, stay: boolean): void {
    const id = this.#idOf(host);
    const isPromotion = change === 'promote';
    const context = MemberChange.create({ id, isPromotion });
    this.#propose({
      transition: stay ? 'explicit' : 'implicit',
      changes: [{ type: isPromotion ? 'add-voter' : 'remove', nodeId: id }],
      context: encodeUtf8(encodeMemberJson(context)),
    });
    if (!isPromotion) this.#retired.add(host);
  }

  leaveJoint(): void {
    this.#propose({ transition: 'auto', changes: [], context: new Uint8Array(0) });
  }

  #propose(change: ConfChange): void {
    this.#world.leader?.process?.node.step({ kind: 'propose-conf-change', change, v1: false });
  }

  /**
   * Starts the machine once it is listed, because a cluster that counts on it may be unable to respond
   * without it.
   */
  #startWhenListed(host: SimHost, attempts: number): void {
    this.#world.queue.after(START_RETRY_MS, 'join', () => {
      if (host.isAbsent || host.state !== 'down') return;
      if (host.firstStart() !== undefined) host.start();
      else if (attempts > 1) this.#startWhenListed(host, attempts - 1);
    });
  }

  /** A machine's member; 0n if it never had one. */
  #idOf(host: SimHost): bigint {
    return host.memberId ?? this.#world.lastIdOf(host);
  }

  #name(host: SimHost): string {
    const url = `http://${host.name}:2380`;
    this.#world.network.addName(url, host.address);
    return url;
  }

  #call(
    via: SimHost,
    path: string,
    request: Uint8Array,
    done: () => void,
    refused = (error: string): void => {
      this.refusal = error;
    },
  ): void {
    if (via.state !== 'up') return;
    via.call(path, request, {
      message: (bytes) => {
        this.#world.hash.bytes(bytes);
        return true;
      },
      end: (code, error) => {
        if (code === 0) done();
        else refused(error);
      },
      lost: () => {},
    });
  }
}
