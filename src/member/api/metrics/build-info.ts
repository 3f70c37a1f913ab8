/** The release of this program. `etcd_server_version` cannot tell it, because etcd's tools read the version of the API there. */
import { QUOIN_VERSION } from '../../../rpc/wire/index.ts';
import type { Exposition } from './exposition.ts';

export function writeBuildInfo(out: Exposition): void {
  out.series('quoin_build_info', 'gauge', "Always 1; the label is Quoin's release.", [
    [{ version: QUOIN_VERSION }, 1],
  ]);
}
