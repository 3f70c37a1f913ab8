/** What a process knows of its place in the cluster. The metrics and `doctor` read it, also while the member does not serve. */

/** Another process with which this member must not work. IDs are in hexadecimal. */
export interface Conflict {
  /**
   * `history`: the peer has the same cluster ID, but belongs to another cluster incarnation. `cluster`: the address of
   * a desired member belongs to another cluster. `twin`: two processes use one member's ID or name.
   * `replaced`: the archive records that a restore has replaced this cluster.
   */
  readonly kind: 'history' | 'cluster' | 'twin' | 'replaced';
  /** A sentence that names the process. */
  readonly text: string;
}

export interface Condition {
  readonly name: string;
  /** `starting` includes a member that has its data and waits for a quorum. */
  readonly phase: 'starting' | 'waiting' | 'repairing' | 'serving';
  /** Why the member waits or repairs, or what its autopilot cannot do, with the remedies. Empty if there is nothing to say. */
  readonly reason: string;
  readonly clusterId: string | undefined;
  readonly memberId: string | undefined;
  /** Undefined while the member has none. */
  readonly history: string | undefined;
  /** The members that the autopilot wants, as `NAME=URL`. Undefined without the autopilot. */
  readonly wanted: readonly string[] | undefined;
  /** True if this process was started with `--force-new-cluster`. */
  readonly isForced: boolean;
  /** The conflicts of the last minute. */
  readonly conflicts: readonly Conflict[];
  /** The preserved data directories. */
  readonly copies: { readonly count: number; readonly bytes: number };
  /** How many repairs and new IDs the member has needed in short succession. Each makes the pause before the next longer. */
  readonly recoveries: number;
  /** The memory that the member needs in order to serve again. Undefined unless it has stopped serving for lack of memory. */
  readonly memoryNeededBytes?: number | undefined;
  /** The step of an unfinished rotation of the secret that the member has taken, or `contradicted` if its cluster file has other secrets. Otherwise empty. */
  readonly rotation?: string;
}
