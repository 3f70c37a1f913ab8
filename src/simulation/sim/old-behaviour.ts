/**
 * Released links of the Raft Lab must replay event by event, so their members behave as they did when the links were made. Only
 * the version of a link selects this. Everything else simulates the member that ships.
 */
import type { StandIns } from '../../member/assembly/index.js';
import { OldPacing } from './old-pacing.js';
import { OldWatchableStore } from './old-watchable-store.js';

/** Links of versions 1 and 2 were made by releases up to 0.3, and those of version 3 by release 0.4. */
export type LinkVersion = 1 | 2 | 3 | 4;
export const LINK_VERSION = 4;

export interface OldBehaviour {
  readonly behavesAsRelease04: true;
  readonly standIns: StandIns;
  /** Without the supervisor a member has no history, and does not wait for its peers to start. */
  readonly isUnsupervised?: true;
  readonly leavesUnmarked?: true;
  readonly retriesSnapshotsSteadily?: true;
  readonly waitsForTimeouts?: true;
  readonly savesNoWakeUps?: boolean;
  readonly writesEachAcknowledgement?: boolean;
}

const RELEASE_04: OldBehaviour = {
  behavesAsRelease04: true,
  standIns: {
    WatchableStore: OldWatchableStore,
    newPacing: (clock, counters) => new OldPacing(clock, counters),
  },
};

/** `kind` says whether the link holds a script of the Lab or a seed of the simulator. */
export function oldBehaviourOf(kind: 'script' | 'sim', version: LinkVersion): OldBehaviour | undefined {
  if (version === LINK_VERSION) return undefined;
  if (version === 3) return RELEASE_04;
  const isScript = kind === 'script';
  return {
    ...RELEASE_04,
    isUnsupervised: true,
    leavesUnmarked: true,
    retriesSnapshotsSteadily: true,
    waitsForTimeouts: true,
    savesNoWakeUps: isScript,
    writesEachAcknowledgement: isScript && version === 1,
  };
}
