/** Finds out which protocol a running cluster uses before a member joins it. */
import type { HttpClient } from '../../../base/platform/index.js';
import { ASK_TO_JOIN_MS } from '../../server/index.js';

/**
 * A member reports here which protocol its operator wants, as long as its log may contain legacy entries. Release 0.1 and
 * etcd do not serve this path.
 */
export const WANTED_PROTOCOL_PATH = '/quoin/peer-protocol';

/** Rejects if the member at `peerUrl` does not respond. */
export async function usesLegacyProtocol(peerUrl: string, http: HttpClient): Promise<boolean> {
  // A new member may receive entries from before the switch, and must be able to read them.
  if ((await http.get(`${peerUrl}${WANTED_PROTOCOL_PATH}`, ASK_TO_JOIN_MS)).status === 200) return true;
  const { status } = await http.get(`${peerUrl}/raft/probing`, ASK_TO_JOIN_MS);
  if (status === 200) return false;
  if (status === 404) return true;
  throw new Error(`${peerUrl}/raft/probing: status ${status}`);
}
