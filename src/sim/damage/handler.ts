import type { LogSink, Random } from '../../platform/index.js';
import type { RaftStatus } from '../../raft/index.js';
import type { DamageError } from '../../stdx/index.js';
import type { MemberProcess } from '../member-process.js';

/** What a machine does about damaged files. Without it, a member that finds any has failed. */
export interface DamageHandler {
  /** Rejects with the damage that an earlier process has found. */
  refuseMarked(): Promise<void>;
  beforeJoining(status: RaftStatus): void;
  scrub(process: MemberProcess, sink: LogSink): void;
  stopScrub(): Promise<void>;
  mark(damage: DamageError): Promise<void>;
  /** The process exits afterwards, whatever the outcome. */
  repair(damage: DamageError, random: Random, sink: LogSink): Promise<void>;
  die(hasPower: boolean): void;
}
