import type { BackendReader } from '../../mvcc/index.js';
import { AgreedVersion } from '../../state-machine/index.js';

/**
 * The version of the cluster whose state `view` is, as etcd is to read it. Without an agreement it is the first one: a higher
 * would keep etcd 3.5 from starting, and newer versions raise it by themselves.
 */
export function clusterVersionOf(view: BackendReader): string {
  const version = new AgreedVersion(() => true);
  version.restore(view);
  return version.orOf('');
}
