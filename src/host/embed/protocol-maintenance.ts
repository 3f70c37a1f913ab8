/** Starts the leader's monitors of the cluster's peer protocol and version. */

import type { LogSink } from '../../base/platform/index.js';
import { ProtocolMonitor } from '../../member/legacy/index.js';
import { type MemberRequests, VersionMonitor } from '../../member/server/index.js';
import type { ServerConfig } from '../config/server-config.js';
import { systemClock } from '../node/clock.js';
import { NodeHttpClient } from '../node/http/http-client.js';
import type { ReloadingFiles } from '../node/tls/reloading-files.js';
import type { OpenMember } from './open-member.js';

/** Returns a function that stops the monitors. */
export function startProtocolMaintenance(
  { peerProtocol }: ServerConfig,
  { member, network, etcdVersion }: OpenMember,
  tls: ReloadingFiles,
  log: LogSink,
): () => void {
  // Peers cannot be asked for their versions until the cluster uses etcd's protocol.
  const questions: Pick<MemberRequests, 'versions'> = {
    versions: (peer, done) =>
      network.questions === undefined ? done(undefined) : network.questions.versions(peer, done),
  };
  const versions = new VersionMonitor(member, questions, { clock: systemClock, sink: log }, etcdVersion);
  versions.start();
  if (peerProtocol !== 'etcd') return () => versions.stop();
  const http = new NodeHttpClient(tls);
  const protocol = new ProtocolMonitor(member, { clock: systemClock, http, sink: log });
  protocol.start();
  return () => {
    versions.stop();
    protocol.stop();
  };
}
