import { createHash } from 'node:crypto';
import type { LogSink } from '../../../base/platform/index.ts';
import { type Origin, tokenFor } from '../../../member/backup/index.ts';
import { type FirstStart, firstStart } from '../../../member/lifecycle/index.ts';
import type { ServerConfig } from '../../config/server-config.ts';
import { systemClock } from '../../node/clock.ts';
import { resolveHost } from '../../node/net/host-resolver.ts';
import { followSize } from '../size-file.ts';

export const sha1 = (bytes: Uint8Array): Uint8Array => createHash('sha1').update(bytes).digest();

/** The IDs and members of the cluster that begins at `origin`. No peer is asked. Rejects if the settings are invalid. */
export function foundingFrom(
  config: ServerConfig,
  origin: Origin | undefined,
  sink: LogSink,
): Promise<FirstStart> {
  const token = config.initialClusterToken;
  const { autopilot } = config;
  const wanted = autopilot && [...autopilot.candidates].slice(0, followSize(autopilot, sink)?.());
  const options = {
    ...config,
    initialCluster: wanted === undefined ? config.initialCluster : new Map(wanted),
    initialClusterState: 'new',
    initialClusterToken: origin === undefined ? token : tokenFor(token, origin),
  } as const;
  return firstStart(options, { sha1, clock: systemClock, sink, resolveHost });
}
