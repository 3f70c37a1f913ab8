/** The objects of an archive that are JSON. Readers ignore fields that they do not know. */
import type { Position } from './names.ts';

export const FORMAT_VERSION = 1;

/** Identifies a log entry. A request contains a unique ID, so equal fingerprints mean equal logs up to there. */
export interface Fingerprint {
  readonly index: number;
  readonly term: number;
  readonly crc: number;
}

/** The timeline that another one was restored or forked from. */
export interface Parent {
  readonly timeline: string;
  /** The restored revision, if it is known. */
  readonly revision?: number;
  /** The flags that chose the state, if a member was started with any. */
  readonly flags?: string | undefined;
}

/** How far a timeline had been written: its highest entry, and the time in its head. Any later write changes one of them. */
export interface End {
  readonly index: number;
  readonly time: number;
}

/** The backup of one incarnation of one cluster. */
export interface Timeline {
  readonly format: number;
  readonly id: string;
  /** In hexadecimal. */
  readonly clusterId: string;
  readonly createdAt: number;
  readonly parent?: Parent | undefined;
  /** An entry from the time of its creation. */
  readonly anchor?: Fingerprint | undefined;
  /** The identity of the cluster incarnation, if it had one. */
  readonly history?: string | undefined;
  /** The timelines whose place it takes, as they were at its creation. Release 0.3 does not record this. */
  readonly follows?: Readonly<Record<string, End>> | undefined;
  /** A position in the other cluster's log, if the cluster left the parent because another one wrote there too. */
  readonly rival?: Position | undefined;
  /** True if that log had a later term, as the clone of a member has after its start. */
  readonly isDisplaced?: boolean | undefined;
  /** The last state in the parent that is known to be this cluster's, if it was displaced or had no proof. */
  readonly shared?: { readonly index: number; readonly revision: number } | undefined;
  /** The cluster's previous timeline, if that had vanished from the archive. */
  readonly lost?: string | undefined;
  /** Never stored. True if only the ID is known, because the record is in cold storage. */
  readonly isCold?: boolean;
}

/** Written after the parts of a base snapshot, which it completes. */
export interface BaseManifest {
  readonly parts: number;
  /** The size of the snapshot file. */
  readonly bytes: number;
  /** The link of the base snapshot, if its name must not show that. */
  readonly link?: string;
}

/** What the cluster's state was after an entry. */
export interface RecordedHash {
  readonly index: number;
  readonly revision: number;
  readonly compactRevision: number;
  /** etcd's HashKV. */
  readonly hash: number;
  readonly leases: number;
  readonly authRevision: number;
}

export interface Verification {
  readonly time: number;
  readonly isIntact: boolean;
}

/** The heartbeat, and the only object that is overwritten. Each version stays true, so any of them may win. */
export interface Head {
  /** The archive has all entries up to `index`, and these include everything committed before `time`. */
  readonly index: number;
  readonly time: number;
  readonly writer: string;
  /** The last scheduled verification. */
  readonly verification?: Verification | undefined;
  /** Release 0.3 writes none of the following. The link is that of the entry `index`. */
  readonly link?: string | undefined;
  /** For how long the timeline has been written, by monotonic clocks and without its gaps. */
  readonly ageMs?: number | undefined;
  /** The time between two polls, within which an idle uploader responds to a new timeline with a new head. */
  readonly lookMs?: number | undefined;
  /** A copy of the timeline's record, which is written once, so that a lifecycle rule sooner or later makes it cold. */
  readonly timeline?: Timeline | undefined;
}
