/** What the handler of a call is given. */
import type { CallOptions } from '../../clients/client/index.ts';
import type { Inspector, UsageSum } from '../inspect/index.ts';
import type { Fields } from './fields.ts';
import type { Masks } from './masks.ts';
import type { Picture } from './picture.ts';
import type { PlannedUndos } from './planned-undos.ts';
import type { Calls, ResponseOf } from './protocol.ts';
import type { RevisionClock } from './revision-clock.ts';
import type { ConsoleRpcs, Source } from './source.ts';

/** What a session keeps between calls. */
export interface Workspace {
  readonly source: Source;
  readonly rpc: ConsoleRpcs;
  readonly inspector: Inspector;
  /** The measurement in progress. */
  usage?: {
    readonly prefix: string;
    readonly sum: UsageSum;
    readonly total: number;
    readonly revision: number;
    next: Uint8Array;
  };
}

export interface Context extends Pick<Workspace, 'source' | 'rpc' | 'inspector'> {
  readonly workspace: Workspace;
  readonly planned: PlannedUndos;
  readonly user: string | undefined;
  readonly picture: Picture;
  readonly masks: Masks;
  readonly clock: RevisionClock;
  /** True while keys are read from one member's local replica. */
  readonly serializable: boolean;
  /** The options of a read. It is cancelled when the page stops waiting. */
  readonly options: CallOptions;
  /** Logs an action with the user and the address. */
  audit(action: string, fields: Readonly<Record<string, unknown>>): void;
}

export type Handlers<Names extends keyof Calls> = {
  readonly [Name in Names]: (context: Context, request: Fields) => Promise<ResponseOf<Name>>;
};
