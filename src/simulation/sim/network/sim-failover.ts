/** The failover port of one process on the whole-message network. It imitates what `EtcdLink` learns from its streams. */
import type {
  FailoverNetwork,
  FailoverReceiver,
  PeerNotice,
  ProposalRoute,
} from '../../../member/server/index.ts';
import type { Machine } from './machine.ts';
import type { Listener, SimNetwork } from './sim-network.ts';

/** The size of a packet that opens, closes or refuses a connection. */
const PACKET_BYTES = 40;

export interface SimFailoverParts {
  readonly network: SimNetwork;
  readonly machine: Machine;
  readonly clusterId: bigint;
  addressOf(peer: bigint): number | undefined;
  /** Undefined once the process has stopped. */
  receiver(): FailoverReceiver | undefined;
}

export class SimFailover implements FailoverNetwork {
  readonly #parts: SimFailoverParts;
  /** The processes whose connections this one has seen close, by address. */
  readonly #closed = new Map<number, Listener>();

  constructor(parts: SimFailoverParts) {
    this.#parts = parts;
  }

  /** A power failure or a cut closes no connection, so the route stays as it was. */
  routeTo(peer: bigint): ProposalRoute {
    const address = this.#parts.addressOf(peer);
    const process = address === undefined ? undefined : this.#parts.network.lastListenerAt(address);
    if (process?.knowsFailover !== true) return 'unbound';
    return this.#closed.get(process.machine.address) === process ? 'wait' : 'bound';
  }

  priorityOf(peer: bigint): number | undefined {
    const address = this.#parts.addressOf(peer);
    return address === undefined ? undefined : this.#parts.network.lastListenerAt(address)?.priority;
  }

  hidesStalls(peer: bigint): boolean {
    return this.routeTo(peer) !== 'unbound';
  }

  notify(notice: PeerNotice): void {
    const { network, machine, clusterId, addressOf, receiver } = this.#parts;
    if (receiver() === undefined || this.routeTo(notice.to) !== 'bound') return;
    network.transmit(addressOf(notice.to)!, { clusterId, from: machine.address, notice }, true, true);
  }

  /** Called when a message from the address has arrived. It may be a late one from the process that has exited. */
  noteHeard(address: number): void {
    const closed = this.#closed.get(address);
    if (closed === undefined || closed === this.#parts.network.lastListenerAt(address)) return;
    this.#closed.delete(address);
    this.#parts.receiver()?.rerouted();
  }

  /** The peer's system closes its connections. This process then tries a new one, which is refused after a round trip. */
  noteExit(process: Listener, peer: bigint): void {
    const { network, machine, receiver } = this.#parts;
    const [here, there] = [machine.address, process.machine.address];
    this.#travel(there, here, 'closed', () => {
      const closedAt = machine.localTime();
      this.#closed.set(there, process);
      this.#travel(here, there, 'connect', () => {
        if (network.listenerAt(there) !== undefined) return;
        this.#travel(there, here, 'refused', () => {
          network.observer?.refused(here, there);
          receiver()?.refused(peer, closedAt);
        });
      });
    });
  }

  /** TCP repeats a lost packet, so only a cut stops it. */
  #travel(from: number, to: number, label: string, arrive: () => void): void {
    const { network, machine, receiver } = this.#parts;
    if (network.isCut(from, to)) return;
    machine.later(network.transitMs(from, to, PACKET_BYTES), label, () => {
      if (receiver() !== undefined && !network.isCut(from, to)) arrive();
    });
  }
}
