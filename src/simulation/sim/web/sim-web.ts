/** The machines of a run as HTTP/1.1 reaches them, over the links of the simulated network and with their faults. */
import { Deliveries } from '../check/deliveries.ts';
import type { SimNetwork } from '../network/sim-network.ts';
import { Connection, type Machines } from './connection.ts';
import type { WebProcess } from './connection-end.ts';
import { BrokenLinks, type LinkFault } from './link-faults.ts';
import { ShownMessages } from './shown-messages.ts';

export class SimWeb implements Machines {
  readonly network: SimNetwork;
  readonly deliveries = new Deliveries();
  readonly brokenLinks = new BrokenLinks();
  readonly shown: ShownMessages;
  readonly #processes = new Map<number, WebProcess>();
  /** Machines without power: they do not even refuse. */
  readonly #dark = new Set<number>();

  constructor(network: SimNetwork) {
    this.network = network;
    this.shown = new ShownMessages(network);
  }

  listen(process: WebProcess): void {
    this.#processes.set(process.machine.address, process);
  }

  processAt(address: number): WebProcess | undefined {
    return this.#processes.get(address);
  }

  isDark(address: number): boolean {
    return this.#dark.has(address);
  }

  /** The machine has power again. */
  lightUp(address: number): void {
    this.#dark.delete(address);
  }

  /** Undefined if there is no such host. */
  dial(client: WebProcess, url: string): Connection | undefined {
    const address = this.network.addressOf(url);
    return address === undefined ? undefined : new Connection(this, client, address);
  }

  /** Resets the connections of a machine, as a proxy in front of it would. */
  reset(address: number): void {
    for (const end of [...(this.#processes.get(address)?.ends ?? [])]) end.reset();
  }

  /** Breaks the link between two machines, and returns the function that mends it. */
  breakLink(from: number, to: number, fault: LinkFault): () => void {
    const ends = [from, to].flatMap((address) => [...(this.#processes.get(address)?.ends ?? [])]);
    for (const end of ends) {
      if (end.peerAddress !== (end.address === from ? to : from)) continue;
      if (fault === 'reset' || fault === 'refuse') end.reset();
      else if (fault === 'forget') end.hang();
    }
    this.network.counts.brokenLinks++;
    return this.brokenLinks.add({ fault, from, to });
  }

  /** Called when a process dies. Its kernel closes its connections, unless the power has failed. */
  end(process: WebProcess, hasPower: boolean): void {
    const { address } = process.machine;
    if (this.#processes.get(address) === process) this.#processes.delete(address);
    if (!hasPower) this.#dark.add(address);
    for (const end of [...process.ends]) end.abandon(hasPower);
  }
}
