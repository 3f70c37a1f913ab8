/** The ports for callers of the gRPC proxy, and for its monitoring. */

import type { LogSink, Refusals } from '../../../base/platform/index.ts';
import { type MemberUrl, parseMemberUrl } from '../../../host/config/urls.ts';
import { HeldListeners, type Serving } from '../../../host/embed/listeners/held-listeners.ts';
import { OpenConnections } from '../../../host/node/net/open-connections.ts';
import { followPlan } from '../../../host/node/runtime/memory-limit.ts';
import { fileDescriptorLimit } from '../../../host/node/runtime/runtime-metrics.ts';
import type { ReloadingFiles } from '../../../host/node/tls/reloading-files.ts';
import { CommandLineError, type Settings } from './command-line.ts';
import { parseHostPort } from './host-port.ts';

const UINT32_MAX = 2 ** 32 - 1;
/** How long a shutdown waits for outstanding responses, as in etcd. */
const GRACE_MS = 7000;

function listenUrl(settings: Settings, isSecure: boolean): MemberUrl {
  const text = settings.text('listen-addr');
  const address = parseHostPort(text);
  if (address === undefined) throw new CommandLineError(`failed to validate listen address: ${text}`);
  const scheme = isSecure ? 'https' : 'http';
  return { text: `${scheme}://${text}`, scheme, path: '', ...address, host: address.host || '0.0.0.0' };
}

export class ProxyListeners {
  readonly refusals: Refusals;
  readonly #callers: HeldListeners;
  /** The listeners for `--metrics-addr`. */
  readonly #watchers: HeldListeners | undefined;

  constructor(settings: Settings, tls: ReloadingFiles | undefined, log: LogSink) {
    const common = {
      log,
      tls,
      side: 'client',
      keepalive: {
        minTimeMs: settings.number('grpc-keepalive-min-time'),
        permitWithoutStream: false,
        intervalMs: settings.number('grpc-keepalive-interval'),
        timeoutMs: settings.number('grpc-keepalive-timeout'),
      },
      connections: new OpenConnections(fileDescriptorLimit(), log, followPlan()),
      maxConcurrentStreams: settings.number('max-concurrent-streams') || UINT32_MAX,
    } as const;
    this.refusals = common.connections.refusals;
    this.#callers = new HeldListeners({
      ...common,
      urls: [listenUrl(settings, tls !== undefined)],
      answersAllByHttp2: true,
      note: 'listening for gRPC proxy client requests',
    });
    const url = settings.text('metrics-addr');
    if (url === '') return;
    const note = 'gRPC proxy listening for metrics';
    this.#watchers = new HeldListeners({ ...common, urls: [parseMemberUrl(url)], note });
  }

  async bind(): Promise<void> {
    await this.#callers.bind();
    await this.#watchers?.bind();
  }

  serve(serving: Serving): void {
    this.#callers.serve(serving);
    this.#watchers?.serve({ ...serving, options: { ...serving.options, services: new Map() } });
  }

  /** `onGoodbye` is called once callers have been asked to go elsewhere. */
  async close(onGoodbye: () => void): Promise<void> {
    await this.#callers.close(GRACE_MS, onGoodbye);
    await this.#watchers?.close(0);
  }
}
