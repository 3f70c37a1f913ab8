import type { Scope } from '../../../src/admin/console/protocol.js';
import { call } from '../shell/api.js';
import { cluster } from '../shell/live.js';
import { load } from '../shell/load.js';

export interface WriteRights {
  readonly all: () => boolean;
  readonly some: () => boolean;
}

/** Which keys of a scope the user may write. If that cannot be found out, the cluster decides when they try. */
export function writeRights(scope: () => Scope): WriteRights {
  const isLimited = (): boolean => cluster().session.mayWrite && !cluster().session.isRoot;
  const rights = load(
    () => isLimited() && scope(),
    async (request, signal) => (request ? call('rights', request, signal) : undefined),
  );
  const isOpen = (): boolean => !isLimited() || rights.failure() !== undefined;
  return {
    all: () => isOpen() || rights.value()?.writesAll === true,
    some: () => isOpen() || rights.value()?.writesSome === true,
  };
}
