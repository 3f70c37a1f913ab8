/**
 * A copy is data that a member no longer uses: all its files after it has joined under a new ID, or the files that a repair has
 * replaced. No copy is ever overwritten. This is the port through which the life cycle makes and deletes them.
 */

/** What is known of a copy when it is made. IDs are in hexadecimal. A field is undefined if the files did not tell. */
export interface CopyNote {
  /** A sentence that says why the data is no longer used. */
  readonly reason: string;
  /** Milliseconds since the Unix epoch. It is shown to people, and decides nothing. */
  readonly wallTime: number;
  readonly clusterId?: string | undefined;
  readonly memberId?: string | undefined;
  readonly history?: string | undefined;
  /** The last entry that the member knew to be committed. */
  readonly index?: number | undefined;
  readonly term?: number | undefined;
  /** True if only a person may delete the copy, because the cluster may lack some of its writes. */
  readonly isKept?: boolean | undefined;
}

export interface Copy extends CopyNote {
  /** Names the copy in commands. */
  readonly name: string;
  readonly bytes: number;
}

export interface CopyStore {
  /** Oldest first. It includes what release 0.3 has set aside, whose history is unknown. */
  list(): Promise<readonly Copy[]>;
  /** Moves all the member's closed files into a new copy, and returns its name. After a crash, the next start completes it. */
  setAside(note: CopyNote): Promise<string>;
  /** Creates an empty copy, to which a repair adds files, and returns its name. */
  create(note: CopyNote): Promise<string>;
  /** Moves the closed database into the copy, so that the next one that is opened is empty. */
  moveDatabase(name: string): Promise<void>;
  /** Adds the open database to the copy and leaves it in place. Nothing may write to it until it is replaced. */
  keepDatabase(name: string): Promise<void>;
  /** Moves the closed log into the copy, oldest segment first, so that a crash cannot leave its beginning in use. */
  moveLog(name: string): Promise<void>;
  remove(name: string): Promise<void>;
  /** The free space on the fullest of the member's volumes. */
  freeBytes(): Promise<number>;
}
