/** Stages the snapshots that arrive for one repair, until one is complete. */

import type { Clock, LogSink } from '../../../base/platform/index.ts';
import { type ReplaceableBackend, Store } from '../../../store/mvcc/index.ts';
import type { Identity } from '../../../store/state-machine/index.ts';
import type {
  OpenSpool,
  RepairSnapshotMessage,
  SnapshotSink,
  SnapshotWriter,
  StagedState,
} from '../../server/index.ts';
import { EtcdSnapshots } from '../../server/index.ts';

export interface RepairIntakeParts {
  readonly identity: Identity;
  readonly backend: ReplaceableBackend;
  readonly clock: Clock;
  readonly sink: LogSink;
  readonly openSpool: OpenSpool;
  /** Called when a transfer has ended, whatever the outcome. */
  onEnd(): void;
}

export interface ReceivedState extends StagedState {
  readonly from: bigint;
  /** The sender's term. */
  readonly term: number;
}

export class RepairIntake {
  readonly #parts: RepairIntakeParts;
  #current: SnapshotSink | undefined;
  #ended: Promise<void> = Promise.resolve();
  /** When the sender last sent something; Infinity once it has sent everything. */
  #heardAt = 0;
  received: ReceivedState | undefined;

  constructor(parts: RepairIntakeParts) {
    this.#parts = parts;
  }

  get isBusy(): boolean {
    return this.#current !== undefined;
  }

  begin({ snapshot, from, term }: RepairSnapshotMessage): SnapshotWriter | undefined {
    if (this.#current !== undefined || this.received !== undefined) return undefined;
    const { identity, backend, clock, sink, openSpool, onEnd } = this.#parts;
    const { promise, resolve: ended } = Promise.withResolvers<void>();
    this.#ended = promise;
    const end = (): void => {
      this.#current = undefined;
      ended();
      onEnd();
    };
    const current = new EtcdSnapshots(openSpool).sink({
      snapshot,
      identity,
      clock,
      builder: new Store(backend, { ringBytes: 0 }).builder(),
      stage: () => backend.stage(),
      onComplete: (state) => {
        this.received = { ...state, from, term };
        end();
      },
      onDropped: (error) => {
        const reason = error?.message ?? 'the transfer was interrupted';
        sink.log('warn', 'a snapshot was dropped', { 'remote-snapshot-sender-id': from, reason });
        end();
      },
    });
    this.#current = current;
    this.#heardAt = clock.now();
    return {
      write: (chunk) => {
        this.#heardAt = clock.now();
        return current.write(chunk);
      },
      finish: () => {
        this.#heardAt = Number.POSITIVE_INFINITY;
        return current.finish();
      },
      abort: () => current.abort(),
    };
  }

  /** A sender that loses power never closes its connection. */
  abortIfSilentFor(ms: number): void {
    if (this.#parts.clock.now() - this.#heardAt > ms) this.#current?.abort();
  }

  stop(): Promise<void> {
    this.#current?.abort();
    return this.#ended;
  }
}
