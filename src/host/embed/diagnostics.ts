/** Opens tracing and profiling. Their code is loaded only if they are on. */

import type { LogSink } from '../../base/platform/index.ts';
import { withoutPassword } from '../../base/stdx/index.ts';
import type { Closing } from '../../member/lifecycle/index.ts';
import type { Member } from '../../member/server/index.ts';
import { shownCommandLine } from '../config/secrets.ts';
import type { ServerConfig } from '../config/server-config.ts';
import { serverClock } from '../node/clock.ts';
import { systemRandom } from '../node/random.ts';
import type { Profiling } from '../profiling/index.ts';
import type { Tracing } from '../tracing/index.ts';

/** As in etcd, a bad address does not prevent the start. */
export async function startTracing(
  { tracing: options }: ServerConfig,
  member: Member,
  log: LogSink,
  closing: Closing,
): Promise<Tracing | undefined> {
  if (options === undefined) return undefined;
  const { openTracing } = await import('../tracing/index.ts');
  try {
    const tracing = openTracing(options, { member, clock: serverClock, random: systemRandom, log });
    closing.add(() => tracing.close());
    log.log('info', 'distributed tracing setup enabled', { address: withoutPassword(options.address) });
    return tracing;
  } catch (error) {
    log.log('error', 'failed to set up distributed tracing', {
      address: withoutPassword(options.address),
      error: (error as Error).message,
    });
    return undefined;
  }
}

/** The cluster cannot lose its leader or its majority by the pause of a learner or of its only voter. */
function mayPause({ machine, options }: Member): boolean {
  const { voters } = machine.confState;
  return voters.length === 1 || !voters.includes(options.memberId);
}

/** Call it before the store is loaded, because a heap profile covers only what is allocated afterwards. */
export async function startProfiling(
  config: ServerConfig,
  member: () => Member,
  log: LogSink,
): Promise<Profiling | undefined> {
  if (!config.enablePprof) return undefined;
  try {
    const { Profiling } = await import('../profiling/index.ts');
    const profiling = new Profiling({
      pauseMsMax: () => (mayPause(member()) ? Number.POSITIVE_INFINITY : config.electionMs / 2),
      commandLine: shownCommandLine([process.argv[1] ?? process.execPath, ...process.argv.slice(2)]),
    });
    log.log('info', 'pprof is enabled', { path: '/debug/pprof' });
    return profiling;
  } catch (error) {
    // Node.js can be built or started without its inspector.
    log.log('error', 'failed to enable pprof', { error: (error as Error).message });
    return undefined;
  }
}
