/** Wires the background work that keeps a member's files verifiable: the scrub, and the conversion of old databases. */

import type { LogSink } from '../../base/platform/index.js';
import { type AutomaticActions, FormatConverter, Scrubber } from '../../member/server/index.js';
import { FORMAT_VERSION, VerifiedBackend } from '../../store/storage/index.js';
import type { ServerConfig } from '../config/server-config.js';
import { systemClock } from '../node/clock.js';
import { NodeHttpClient } from '../node/http/http-client.js';
import type { ReloadingFiles } from '../node/tls/reloading-files.js';
import type { OpenMember } from './open-member.js';
import { FORMAT_PATH } from './peer-endpoints.js';

const ASK_FORMAT_MS = 2000;

/** Returns the function that stops the work. */
export function startIntegrityMaintenance(
  config: ServerConfig,
  { member, backend, wal, network }: OpenMember,
  peerTls: ReloadingFiles,
  sink: LogSink,
  actions: AutomaticActions,
): () => Promise<void> {
  if (!(backend instanceof VerifiedBackend)) return async () => {};
  const shared = { backend, clock: systemClock, sink, fail: (error: Error) => member.fail(error) };
  const scrubber = new Scrubber({
    ...shared,
    store: member.machine.store,
    wal,
    pace: member.maintenance.pacing.paceOf('scrub'),
    intervalMs: config.stateComparisonMs,
    releaseLog: (marker) => member.maintenance.releaseLog(marker),
    onRepaired: (reason) => actions.record('release-damaged-log', reason),
  });
  const http = new NodeHttpClient(peerTls);
  const knowsFormat = (url: string): Promise<boolean> =>
    http.get(url + FORMAT_PATH, ASK_FORMAT_MS).then(
      ({ status, body }) => status === 200 && Number(body) >= FORMAT_VERSION,
      () => false,
    );
  const converter = new FormatConverter({
    ...shared,
    quotaBytes: member.guard.quota.bytes,
    peers: () => member.machine.cluster.list().filter(({ id }) => id !== member.options.memberId),
    isUpgraded: async ({ id, peerUrls }) =>
      network.programOf?.(id) === 'etcd' || (await Promise.all(peerUrls.map(knowsFormat))).includes(true),
  });
  scrubber.start();
  converter.start();
  return async () => void (await Promise.all([scrubber.stop(), converter.stop()]));
}
