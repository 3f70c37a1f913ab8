/**
 * Tells the network's observer about the Raft messages inside the byte streams, so that the Raft Lab can draw them. It draws no
 * random number and schedules nothing, so a run is the same with and without an observer.
 */
import type { Message, NodeId } from '../../../raft/index.ts';
import { markOf } from '../check/deliveries.ts';
import { encodeMessage } from '../network/peer-network.ts';
import type { Flight, SimNetwork } from '../network/sim-network.ts';

/** A message that has not arrived after this long is shown as lost. */
const LOST_AFTER_MS = 3000;

export class ShownMessages {
  readonly #network: SimNetwork;
  readonly #addresses = new Map<NodeId, number>();
  /** In the order of sending. */
  readonly #open = new Map<Flight, Message>();
  #count = 0;

  constructor(network: SimNetwork) {
    this.#network = network;
  }

  learn(member: NodeId, address: number): void {
    this.#addresses.set(member, address);
  }

  sent(from: number, message: Message): void {
    const { observer, queue, options } = this.#network;
    const to = this.#addresses.get(message.to);
    if (observer === undefined || to === undefined) return;
    for (const flight of this.#open.keys()) {
      if (flight.sentAt > queue.now - LOST_AFTER_MS) break;
      this.#end(flight, true);
    }
    const parcel = { clusterId: 0n, from, bytes: encodeMessage(message) };
    // The time of arrival is an estimate: the connection decides it later.
    const times = { sentAt: queue.now, arrivesAt: queue.now + options.delayMsMean };
    const flight = { id: ++this.#count, to, parcel, ...times, isLost: false, hasLanded: false };
    this.#open.set(flight, message);
    observer.sent(flight);
  }

  received(message: Message): void {
    const { kind, from, to } = message;
    for (const [flight, sent] of this.#open) {
      const isSame = sent.kind === kind && sent.from === from && sent.to === to;
      if (isSame && markOf(sent) === markOf(message)) return this.#end(flight, false);
    }
  }

  #end(flight: Flight, isLost: boolean): void {
    this.#open.delete(flight);
    flight.isLost = isLost;
    flight.hasLanded = true;
    this.#network.observer?.landed(flight);
  }
}
