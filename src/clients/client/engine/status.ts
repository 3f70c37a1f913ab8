/** The state of a client's connections as a whole. */
import { onAbort } from '../abort.ts';
import { Emitter } from '../emitter.ts';
import type { CallOptions } from './call-options.ts';
import { Deadline } from './deadline.ts';
import type { Engine } from './engine.ts';
import { waitForLink } from './link-wait.ts';

/**
 * - `idle`: the client has not needed a connection yet.
 * - `connecting`: it is making its first connection.
 * - `ready`: it is connected to at least one endpoint. That does not imply that the cluster has a leader.
 * - `reconnecting`: it has lost all its connections.
 * - `closed`: `close()` was called.
 */
export type ClientStatus = 'idle' | 'connecting' | 'ready' | 'reconnecting' | 'closed';

/** The events of a client. Each change of status emits `status` and the event with the name of the new status. */
export interface ClientEvents {
  status: [status: ClientStatus];
  connecting: [];
  ready: [];
  reconnecting: [];
  closed: [];
}

export class StatusTracker {
  readonly events: Emitter<ClientEvents>;
  status: ClientStatus = 'idle';
  /** Called when the first connection has been made. */
  onFirstConnection: (() => void) | undefined;
  readonly #engine: Engine;

  constructor(engine: Engine) {
    this.#engine = engine;
    this.events = new Emitter(engine.ports.clock, [
      'status',
      'connecting',
      'ready',
      'reconnecting',
      'closed',
    ]);
    engine.links.onChange = () => this.update();
    onAbort(engine.closing, () => this.update());
  }

  update(): void {
    const before = this.status;
    const status = this.#current();
    // Otherwise only a request would connect, and a listener would never hear that the cluster is back.
    if (this.events.hasListeners && (status === 'connecting' || status === 'reconnecting')) {
      for (const link of this.#engine.links.all) link.wake();
    }
    if (status === before || status === 'idle') return;
    this.status = status;
    this.events.emit('status', status);
    this.events.emit(status);
    if (status === 'ready' && before !== 'reconnecting') this.onFirstConnection?.();
  }

  #current(): ClientStatus {
    const { links, isClosed } = this.#engine;
    if (isClosed) return 'closed';
    if (links.all.some((link) => link.isConnected)) return 'ready';
    if (this.status === 'ready') return 'reconnecting';
    return this.status === 'idle' && links.hasWaiters ? 'connecting' : this.status;
  }

  /** Connects, and resolves when the status is `ready`. */
  ready(options: CallOptions): Promise<void> {
    const { signal, timeoutMs = this.#engine.timeoutMs } = options;
    const engine = this.#engine;
    const connect = (deadline: Deadline): Promise<void> =>
      new Promise((resolve, reject) => {
        if (engine.links.pick() !== undefined) return resolve();
        const wait = waitForLink(
          engine,
          undefined,
          options,
          timeoutMs || Number.POSITIVE_INFINITY,
          (error) => {
            if (engine.isClosed) reject(engine.closedError());
            else if (error === undefined) resolve();
            else reject(error);
          },
        );
        onAbort(deadline.signal, () => {
          wait.cancel();
          reject(deadline.signal.reason);
        });
      });
    return Deadline.run(engine, 'a connection', { signal }, (deadline) =>
      engine.busy('a connection', connect(deadline)),
    );
  }
}
