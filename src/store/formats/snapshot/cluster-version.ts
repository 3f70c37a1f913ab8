import type { BackendReader } from '../../mvcc/index.ts';
import { AgreedVersion } from '../../state-machine/index.ts';

/**
 * Returns the cluster version of `view` for etcd. If none is decided, it is the initial version, because a higher one
 * would keep etcd 3.5 from starting and newer versions raise it themselves.
 */
export function clusterVersionOf(view: BackendReader): string {
  const version = new AgreedVersion(() => true);
  version.restore(view);
  return version.orOf('');
}
