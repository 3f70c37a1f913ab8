import { v2ClientRequestOf } from '../entry/cluster-entries.ts';
import type { EtcdLog } from './wal-reader.ts';

/**
 * The number of keys that clients have stored through the v2 API, which Quoin does not serve. It is an estimate: conditions and
 * expiry are not evaluated.
 */
export function v2KeysOf({ snapFile, clusterEntries }: EtcdLog): number {
  const keys = new Set(snapFile?.store?.keys);
  for (const entry of clusterEntries) {
    const request = entry.index > (snapFile?.index ?? 0) ? v2ClientRequestOf(entry) : undefined;
    if (request === undefined) continue;
    const { method, path, isDirectory } = request;
    if (method === 'PUT' && !isDirectory) keys.add(path);
    else if (method === 'POST' && !isDirectory) keys.add(`${path}/${entry.index}`);
    else if (method === 'DELETE' && !keys.delete(path)) {
      for (const key of keys) if (key.startsWith(`${path}/`)) keys.delete(key);
    }
  }
  return keys.size;
}
