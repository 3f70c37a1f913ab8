/** What a running standby tells `quoinutl standby promote`, through a file in its directory. */
import type { Point } from '../../../member/backup/index.ts';

export interface StandbyStatus extends Omit<Point, 'index'> {
  readonly timeline: string;
  readonly completeUntil: number;
  readonly lagMs: number;
  /** How long ago the standby last saw the archive grow. Undefined if it has not seen that since its start. */
  readonly quietMs: number | undefined;
  /** A running cluster can be silent for this long. */
  readonly silenceMsMax: number;
  readonly isForked: boolean;
  /** Why the last poll of the archive failed. */
  readonly error: string | undefined;
}
