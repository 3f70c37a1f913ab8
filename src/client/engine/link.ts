/** The connection to one endpoint: made when it is needed, and again after it was lost. */
import type { ByteStream, Timer } from '../../platform/index.js';
import { ClientConnection, type FlushQueue } from '../../transport/index.js';
import {
  DIAL_TIMEOUT_MS,
  PING_INTERVAL_MS,
  PING_TIMEOUT_MS,
  REDIAL_MS_MAX,
  REDIAL_MS_MIN,
} from '../limits.js';
import type { Endpoint } from './endpoint.js';
import type { ClientPorts } from './ports.js';

export interface LinkOptions {
  readonly dialTimeoutMs?: number;
  readonly pingIntervalMs?: number;
  readonly pingTimeoutMs?: number;
  readonly userAgent?: string;
  /** Ask whether the server is there without open calls, too; it must allow that. Default: no. */
  readonly pingsWhenIdle?: boolean;
  /** Largest answer that is taken. Default: any. */
  readonly maxRecvMessageBytes?: number;
}

export class Link {
  readonly endpoint: Endpoint;
  /** The member has said that it has no leader, or that it is a learner: others are preferred until then. */
  restsUntil = 0;
  /** Why there is no connection, as last seen. */
  problem = 'not connected yet';
  readonly #ports: ClientPorts;
  readonly #options: LinkOptions;
  readonly #flushQueue: FlushQueue;
  /** Called when a connection stands, and when an attempt has failed. */
  readonly #onChange: () => void;
  #connection: ClientConnection | undefined;
  #isDialling = false;
  #failures = 0;
  #redial: Timer | undefined;
  #closed = false;

  constructor(
    endpoint: Endpoint,
    ports: ClientPorts,
    options: LinkOptions,
    flushQueue: FlushQueue,
    onChange: () => void,
  ) {
    this.endpoint = endpoint;
    this.#ports = ports;
    this.#options = options;
    this.#flushQueue = flushQueue;
    this.#onChange = onChange;
  }

  /** The connection if it takes calls; without one, begins to make it. */
  get connection(): ClientConnection | undefined {
    const connection = this.#connection;
    if (connection?.usable === true) return connection;
    this.wake();
    return undefined;
  }

  /** An attempt has failed, and none has succeeded since. */
  get hasFailed(): boolean {
    return this.#failures > 0;
  }

  /** Connects, unless it is connected, at it, or in the pause after a failure. */
  wake(): void {
    if (this.#isDialling || this.#redial !== undefined || this.#closed) return;
    if (this.#connection?.usable === true) return;
    this.#isDialling = true;
    void this.#dial();
  }

  async #dial(): Promise<void> {
    let isLate = false;
    const timeoutMs = (this.#options.dialTimeoutMs ?? DIAL_TIMEOUT_MS) || Number.POSITIVE_INFINITY;
    let giveUp: (reason: string) => void = () => {};
    const late = this.#ports.clock.setTimer(timeoutMs, () => {
      isLate = true;
      giveUp(`no answer in ${timeoutMs} ms`);
    });
    try {
      const stream = await new Promise<ByteStream>((resolve, reject) => {
        giveUp = (reason) => reject(new Error(reason));
        this.#ports.connect(this.endpoint).then((connected) => {
          if (isLate || this.#closed) connected.destroy();
          else resolve(connected);
        }, reject);
      });
      const connection = await new Promise<ClientConnection>((resolve, reject) => {
        giveUp = (reason) => {
          stream.destroy();
          reject(new Error(reason));
        };
        const made = this.#converse(
          stream,
          () => resolve(made),
          (reason) => reject(new Error(reason)),
        );
      });
      this.#dialled(connection);
    } catch (error) {
      this.#failed((error as Error).message);
    } finally {
      late.cancel();
    }
  }

  #converse(stream: ByteStream, onReady: () => void, onClose: (reason: string) => void): ClientConnection {
    const { endpoint } = this;
    const { pingIntervalMs, pingTimeoutMs, userAgent, pingsWhenIdle, maxRecvMessageBytes } = this.#options;
    return new ClientConnection(stream, {
      clock: this.#ports.clock,
      authority: 'path' in endpoint.address ? 'localhost' : endpoint.name,
      scheme: endpoint.isSecure ? 'https' : 'http',
      flushQueue: this.#flushQueue,
      keepsDeadlines: true,
      keepalive: {
        restsWhenIdle: pingsWhenIdle !== true,
        intervalMs: pingIntervalMs ?? PING_INTERVAL_MS,
        timeoutMs: pingTimeoutMs ?? PING_TIMEOUT_MS,
      },
      ...(userAgent === undefined ? {} : { userAgent }),
      ...(maxRecvMessageBytes === undefined ? {} : { maxRecvMessageBytes }),
      onReady,
      onClose: (reason) => {
        this.problem = reason;
        onClose(reason);
      },
    });
  }

  #dialled(connection: ClientConnection): void {
    this.#isDialling = false;
    if (this.#closed) {
      connection.close();
      return;
    }
    this.#failures = 0;
    this.restsUntil = 0;
    this.#connection = connection;
    this.#onChange();
  }

  #failed(problem: string): void {
    this.#isDialling = false;
    this.problem = problem;
    if (this.#closed) return;
    this.#failures++;
    const pauseMs = Math.min(REDIAL_MS_MAX, REDIAL_MS_MIN * 2 ** (this.#failures - 1));
    this.#redial = this.#ports.clock.setTimer(pauseMs * (0.5 + this.#ports.random.float()), () => {
      this.#redial = undefined;
      this.#onChange();
    });
    this.#onChange();
  }

  /** Calls still open end with UNAVAILABLE. */
  close(): void {
    this.#closed = true;
    this.#redial?.cancel();
    this.#redial = undefined;
    this.#connection?.close();
    this.#connection = undefined;
  }
}
