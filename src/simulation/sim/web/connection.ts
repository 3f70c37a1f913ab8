/**
 * A connection between two machines. A fault may cut it, which each end may or may not notice. A process that
 * exits closes it, whereas a power failure leaves the other end waiting.
 */
import { CONNECTION_CLOSED, type Failure } from '../../../base/platform/index.ts';
import type { SimNetwork } from '../network/sim-network.ts';
import { ByteFlow, type FlowOwner } from './byte-flow.ts';
import { type ConnectionEnd, FAILURES, type WebProcess } from './connection-end.ts';
import type { BrokenLinks } from './link-faults.ts';

/** How long the ends take to notice that it was cut. */
const NOTICE_MS_MAX = 100;
/** A server's TCP keepalive settings: the idle time plus ten unanswered probes. */
const CLIENT_KEEP_ALIVE_MS = 15_000;
const SERVER_KEEP_ALIVE_MS = 40_000;
/** A close that overtakes what was sent before it. */
const RESET_CHANCE = 0.3;
/** The fraction of lost packets that cut the connection. The others are retransmitted. */
const CUT_CHANCE = 0.25;
const REPEAT_MS_MAX = 400;

/** The machines that a connection may reach. */
export interface Machines {
  readonly network: SimNetwork;
  readonly brokenLinks: BrokenLinks;
  /** True without power. */
  isDark(address: number): boolean;
  /** The process that accepts connections there. */
  processAt(address: number): WebProcess | undefined;
}

export class Connection implements FlowOwner {
  readonly network: SimNetwork;
  readonly client: ConnectionEnd;
  readonly server: ConnectionEnd;
  /** From the client to the server. */
  readonly up: ByteFlow;
  readonly down: ByteFlow;
  readonly #machines: Machines;
  /** The error with which a broken link has rejected the connection. */
  #rejection: keyof typeof FAILURES | undefined;

  constructor(machines: Machines, client: WebProcess, server: number) {
    this.#machines = machines;
    this.network = machines.network;
    this.client = this.#end(client.machine.address, server, client);
    this.server = this.#end(server, client.machine.address, undefined);
    this.up = new ByteFlow(this, this.client, this.server);
    this.down = new ByteFlow(this, this.server, this.client);
    client.ends.add(this.client);
  }

  #end(address: number, peerAddress: number, process: WebProcess | undefined): ConnectionEnd {
    const end: ConnectionEnd = {
      address,
      peerAddress,
      process,
      isClosed: false,
      onLost: undefined,
      reset: () => this.#reset(),
      hang: () => this.#hang(),
      abandon: (hasPower) => {
        if (hasPower) return this.close(end);
        this.#leave(end);
        this.#loseLate(this.#otherThan(end));
      },
    };
    return end;
  }

  /** Sends bytes from one end to the other, through the faults that the seed has drawn for messages. */
  send(from: ConnectionEnd, bytes: number, arrive: () => void, delayMs = 0): void {
    const { prng, options, counts, isHealthy } = this.network;
    const flow = from === this.client ? this.up : this.down;
    const isLost = !isHealthy && options.lossChance > 0 && prng.chance(options.lossChance);
    if (isLost) counts.messagesLost++;
    if (isLost && prng.chance(CUT_CHANCE)) this.cut();
    flow.send(bytes, arrive, delayMs + (isLost ? prng.float() * REPEAT_MS_MAX : 0));
  }

  /** Nothing passes any more. Each end learns of it soon, or has to find out. */
  cut(): void {
    const { prng, options } = this.network;
    this.up.break();
    this.down.break();
    for (const end of [this.client, this.server]) {
      if (prng.chance((1 + options.reportChance) / 2)) {
        end.process?.machine.later(prng.float() * NOTICE_MS_MAX, 'reset', () =>
          this.lose(end, FAILURES.ECONNRESET),
        );
      } else {
        this.#loseLate(end);
      }
    }
  }

  /** Nothing passes any more, and both ends learn of it at once. */
  #reset(): void {
    this.up.break();
    this.down.break();
    for (const end of [this.client, this.server])
      end.process?.machine.later(0, 'reset', () => this.lose(end, FAILURES.ECONNRESET));
  }

  #hang(): void {
    this.up.break();
    this.down.break();
    for (const end of [this.client, this.server]) this.#loseLate(end);
  }

  /** TCP keepalive detects the loss, if the process has not by then. */
  #loseLate(end: ConnectionEnd): void {
    if (end.isClosed) return;
    const ms = end === this.client ? CLIENT_KEEP_ALIVE_MS : SERVER_KEEP_ALIVE_MS;
    end.process?.machine.later(ms, 'keep-alive', () => this.lose(end, FAILURES.ETIMEDOUT));
  }

  #otherThan(end: ConnectionEnd): ConnectionEnd {
    return end === this.client ? this.server : this.client;
  }

  /** Closes one end. The other end sees the close after the earlier data, or instead of it. */
  close(end: ConnectionEnd): void {
    if (!this.#leave(end)) return;
    const other = this.#otherThan(end);
    const flow = end === this.client ? this.up : this.down;
    if (other.isClosed) return;
    if (this.network.prng.chance(RESET_CHANCE)) flow.drop();
    if (other.process !== undefined || end === this.client) {
      flow.send(0, () => this.lose(other, CONNECTION_CLOSED));
    }
  }

  /** Both ends are done with it. */
  finish(): void {
    this.#leave(this.client);
    this.#leave(this.server);
    this.up.break();
    this.down.break();
  }

  /** An end learns that the connection is lost. */
  lose(end: ConnectionEnd, failure: Failure): void {
    if (this.#leave(end)) end.onLost?.(failure);
  }

  #leave(end: ConnectionEnd): boolean {
    if (end.isClosed) return false;
    end.isClosed = true;
    end.process?.ends.delete(end);
    return true;
  }

  isPassable(from: ConnectionEnd, to: ConnectionEnd): boolean {
    const { network } = this;
    if (network.isCut(from.address, to.address) || this.#machines.isDark(to.address)) return false;
    if (to.process !== undefined) return true;
    // Establishing a connection needs both directions.
    if (network.isCut(to.address, from.address) || this.loses(to, from, 0)) return false;
    this.#rejection = this.#machines.brokenLinks.rejection(from.address, to.address);
    if (this.#rejection !== undefined) return true;
    to.process = this.#machines.processAt(to.address);
    to.process?.ends.add(to);
    return true;
  }

  loses(from: ConnectionEnd, to: ConnectionEnd, bytes: number): boolean {
    return this.#machines.brokenLinks.loses(from.address, to.address, bytes);
  }

  onUnexpected(from: ConnectionEnd): void {
    const code = this.#rejection ?? (this.server.process === undefined ? 'ECONNREFUSED' : 'ECONNRESET');
    const ms = this.network.transitMs(this.#otherThan(from).address, from.address, 0);
    from.process?.machine.later(ms, 'reset', () => this.lose(from, FAILURES[code]));
  }
}
