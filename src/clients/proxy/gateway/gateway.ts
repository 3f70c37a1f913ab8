/**
 * Forwards connections to a cluster's members unchanged, so protocol and TLS are between client and member.
 * An unreachable member is skipped, and retried periodically.
 */
import type { ByteStream, Clock, LogSink, Random, Timer } from '../../../base/platform/index.ts';
import { joinStreams } from './join-streams.ts';
import { DIAL_TIMEOUT_MS } from './limits.ts';
import { type Target, Targets } from './targets.ts';

export interface GatewayOptions {
  readonly targets: readonly Target[];
  /** The interval between retries of failed targets. */
  readonly retryMs: number;
}

export interface GatewayPorts {
  readonly clock: Clock;
  readonly random: Random;
  readonly log: LogSink;
  /** Rejects if the target cannot be reached. */
  connect(target: Target, signal: AbortSignal): Promise<ByteStream>;
}

export class Gateway {
  readonly #ports: GatewayPorts;
  readonly #targets: Targets;
  readonly #retryMs: number;
  readonly #open = new Set<ByteStream>();
  #looking: Timer | undefined;
  #isClosed = false;

  constructor({ targets, retryMs }: GatewayOptions, ports: GatewayPorts) {
    this.#ports = ports;
    this.#targets = new Targets(targets, ports.random);
    this.#retryMs = retryMs;
  }

  /** Connections that are forwarded. */
  get connectionCount(): number {
    return this.#open.size;
  }

  /** Takes a client's connection, and closes it if no member can be reached. */
  async serve(client: ByteStream): Promise<void> {
    const member = await this.#reach();
    if (member === undefined || this.#isClosed) {
      member?.destroy();
      client.destroy();
      return;
    }
    this.#open.add(client);
    joinStreams(client, member, () => this.#open.delete(client));
  }

  async #reach(): Promise<ByteStream | undefined> {
    const tried = new Set<Target>();
    for (;;) {
      const target = this.#targets.pick(tried);
      if (target === undefined) return undefined;
      tried.add(target);
      try {
        const member = await this.#dial(target);
        this.#noteReached(target);
        return member;
      } catch (error) {
        this.#noteFailed(target, error as Error);
      }
    }
  }

  async #dial(target: Target): Promise<ByteStream> {
    const late = new AbortController();
    const timer = this.#ports.clock.setTimer(DIAL_TIMEOUT_MS, () => late.abort(new Error('i/o timeout')));
    try {
      return await this.#ports.connect(target, late.signal);
    } finally {
      timer.cancel();
    }
  }

  #noteReached(target: Target): void {
    if (!this.#targets.noteReached(target)) return;
    this.#ports.log.log('info', 'activated', { address: addressOf(target) });
  }

  #noteFailed(target: Target, { message }: Error): void {
    if (!this.#targets.noteFailed(target)) return;
    const fields = { address: addressOf(target), interval: `${this.#retryMs / 1000}s`, error: message };
    this.#ports.log.log('warn', 'deactivated endpoint', fields);
    this.#looking ??= this.#ports.clock.setTimer(this.#retryMs, () => void this.#lookAgain());
  }

  async #lookAgain(): Promise<void> {
    await Promise.all(
      [...this.#targets.failed].map(async (target) => {
        try {
          (await this.#dial(target)).destroy();
          this.#noteReached(target);
        } catch {
          // The target stays marked as failed until the next retry.
        }
      }),
    );
    this.#looking = undefined;
    if (this.#targets.failed.size === 0 || this.#isClosed) return;
    this.#looking = this.#ports.clock.setTimer(this.#retryMs, () => void this.#lookAgain());
  }

  /** Ends all connections. */
  close(): void {
    this.#isClosed = true;
    this.#looking?.cancel();
    for (const client of this.#open) client.end();
  }
}

export function addressOf({ host, port }: Pick<Target, 'host' | 'port'>): string {
  return `${host.includes(':') ? `[${host}]` : host}:${port}`;
}
