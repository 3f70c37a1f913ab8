/** A simulated machine as its program sees it. */
import type { LogSink, Random } from '../../../base/platform/index.ts';
import type { DamageError } from '../../../base/stdx/index.ts';
import type { RaftStatus } from '../../../raft/index.ts';
import type { MemoryBackend, MemoryDisk } from '../../../store/storage/index.ts';
import type { Extras, FirstStart, SharedParts } from '../host-parts.ts';
import type { MemberProcess } from '../member-process.ts';
import type { MemoryCopies } from '../memory-copies.ts';
import type { Machine } from '../network/machine.ts';
import type { SimClock } from '../sim-clock.ts';
import type { OpeningPorts } from './opening-ports.ts';

/** Reported in addition to the member's own actions when a snapshot for a repair begins to arrive. */
export const REPAIR_TRANSFER = 'receive-repair';

/** Compares the damage that a member finds with the damage that was injected. */
export interface DamageCheck {
  /** True from the finding of damage until its repair. */
  readonly isUnrepaired: boolean;
  beforeJoining(status: RaftStatus): void;
  noteServing(): void;
  noteFinding(damage: DamageError): void;
  noteRepair(hasReplacedLog: boolean): void;
  noteExit(): void;
}

export interface ProgramHost extends Machine {
  readonly name: string;
  readonly parts: SharedParts;
  readonly extras: Extras;
  readonly clock: SimClock;
  readonly random: Random;
  readonly sink: LogSink;
  readonly disk: MemoryDisk;
  backend: MemoryBackend;
  readonly copies: MemoryCopies;
  readonly process: MemberProcess | undefined;
  readonly damage: DamageCheck | undefined;
  readonly mayFail: boolean;
  fatal: Error | undefined;
  readonly onAction: ((action: string) => void) | undefined;
  /** Opens what the disks hold. Resolves with undefined if the process has died meanwhile. */
  openMember(flags: FirstStart, ports: OpeningPorts): Promise<MemberProcess | undefined>;
  /** Starts the background tasks, and opens the client port. */
  serve(): void;
  /** Closes the ports of a member that has stopped, while the process lives on. */
  closeMember(): void;
  /** Each of these ends the process. */
  failStart(error: Error, flags: FirstStart): void;
  fail(error: Error): void;
  exitRemoved(): void;
}
