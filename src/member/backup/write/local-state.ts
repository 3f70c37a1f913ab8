/** What a member remembers about its backup, in a file next to its data. Losing it costs at most a new timeline. */
import type { Position } from '../format/names.ts';
import type { Parent } from '../format/records.ts';
import type { Jump } from './clock-monitor.ts';
import type { Mark } from './recorder.ts';

export interface Lineage {
  /** The timeline that the member has found to belong to its own cluster incarnation. */
  readonly timeline?: string | undefined;
  /** The archive that has this timeline. Release 0.3 does not record it. */
  readonly url?: string | undefined;
  /** The timeline that had vanished when this one began. */
  readonly lost?: string | undefined;
  /** The retention period in force. */
  readonly retentionMs?: number | undefined;
  /** Set by a restore. */
  readonly parent?: Parent | undefined;
  /** Set by the restore of a snapshot file, if its operator or `quoinutl restore --output` has chosen a revision. */
  readonly chosenRevision?: number | undefined;
  /** Timelines with this cluster's ID that the member has found to belong to another incarnation. */
  readonly foreign?: readonly string[] | undefined;
}

/** A position in the member's own log. It has a revision if it was found at the end of the archive. */
export interface Pin extends Position {
  readonly revision?: number;
}

export interface Progress {
  readonly safeTime: number;
  readonly marks: readonly Mark[];
  /** Release 0.3 records neither of the following. */
  readonly jumps?: readonly Jump[];
  readonly pins?: readonly Pin[];
}

export interface LocalState {
  readonly lineage: Lineage;
  /** As the previous run left it. */
  readonly progress: Progress | undefined;
  /** Stores the lineage durably. */
  saveLineage(lineage: Lineage): Promise<void>;
  /** Stores the progress without waiting for the disk. It never fails, and may do nothing. */
  saveProgress(progress: Progress): void;
}
