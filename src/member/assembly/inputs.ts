/** What a member is assembled from. An optional port or limit that is absent leaves out the part that needs it. */
import type { Memory } from '../../base/memory/index.ts';
import type { HttpClient, Refusals, TemporaryFiles } from '../../base/platform/index.ts';
import type { DamageError } from '../../base/stdx/index.ts';
import type { ReplaceableBackend } from '../../store/mvcc/index.ts';
import type { IndexImageFile } from '../../store/storage/index.ts';
import type { Digest, RateLimits } from '../api/index.ts';
import type { BootstrapOptions, BootstrapPorts, Closing, NetworkIdentity } from '../lifecycle/index.ts';
import type {
  AutoCompaction,
  AutomaticActions,
  LoginOptions,
  Logins,
  MemoryHolder,
  PeerNetwork,
} from '../server/index.ts';

export interface MemberSettings extends BootstrapOptions {
  /** Where the backend is kept, for the log. */
  readonly backendPath: string;
  /** A secret 32-bit number for the key index. */
  readonly hashSeed: number;
  readonly maxTxnOps: number;
  readonly watchProgressNotifyMs: number;
  readonly rateLimits?: RateLimits | undefined;
  readonly autoCompaction?: AutoCompaction | undefined;
  /** Without an interval, the scrub chooses one. */
  readonly scrub?: { readonly intervalMs: number | undefined } | undefined;
  /** Locks the database in memory while it fits. */
  readonly locksDatabase?: boolean;
  /** A start defragments a backend that has this many free bytes, unless it is 0. */
  readonly defragmentAboveBytes?: number | undefined;
  /** Compares the data with the peers' before serving, as etcd's `InitialCorruptCheck` does. */
  readonly comparesAtStart?: boolean;
}

export interface MemberLimits {
  /** The memory and the heap, from which every budget follows. It is asked again from time to time. */
  readonly readMemory?: (() => Memory) | undefined;
  /** Lower the sizes of the record cache and of the event log, whatever the memory. */
  readonly ringBytes?: number;
  readonly eventLogBytes?: number;
  /** See `StoreOptions`. */
  readonly sliceKeys?: number | undefined;
  readonly unimagedRecordsMax?: number | undefined;
}

/** A backend is opened before the member that these refer to exists. */
export interface BackendHooks {
  /** Called with damage before the read that met it throws. */
  readonly onDamage: (error: DamageError) => void;
}

export interface AssemblyPorts<B extends ReplaceableBackend, N extends PeerNetwork>
  extends Omit<BootstrapPorts, 'backend' | 'store' | 'openNetwork' | 'onLogOpened'> {
  /** The assembly adds what it opens. */
  readonly closing: Closing;
  readonly actions?: Pick<AutomaticActions, 'record'> | undefined;
  readonly logins: Omit<LoginOptions, 'random'>;
  /** The caller closes the backend. */
  openBackend(hooks: BackendHooks): Promise<B>;
  openNetwork(self: NetworkIdentity): N;
  /** Closes the peer port. It is called after the member has stopped, and before its log is closed. */
  closePeerPort(): void | Promise<void>;
  /** Where the member notes when it was last up to date. Without it, a login counts as new whenever it is applied. */
  readonly memberDir?: string | undefined;
  /** Saves a start from reading the whole backend. */
  readonly image?: IndexImageFile | undefined;
  /** For responses that do not fit into memory. */
  readonly temporaryFiles?: TemporaryFiles | undefined;
  /** The clients' connections, which count against the memory. */
  readonly connections?: MemoryHolder | undefined;
  /** Shared with the listeners, which refuse connections. */
  readonly refusals?: Refusals | undefined;
  /** For the snapshots that clients download. */
  readonly newSha256?: ((fileBytes: number) => Digest) | undefined;
  /** For the maintenance of the cluster's version. */
  readonly peerHttp?: HttpClient | undefined;
  /** The simulator replaces this class, to identify callers by name. */
  readonly Logins?: typeof Logins;
}
