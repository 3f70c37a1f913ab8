/** `quoin gateway start`. */

import { createServer, type Socket } from 'node:net';
import type { LogSink } from '../../../base/platform/index.ts';
import { refuseCredentials } from '../../../clients/client/index.ts';
import { addressOf, Gateway, type Target } from '../../../clients/proxy/index.ts';
import { systemClock } from '../../../host/node/clock.ts';
import { bind } from '../../../host/node/net/bind-address.ts';
import { dial } from '../../../host/node/net/dial.ts';
import { addressesOf } from '../../../host/node/net/host-resolver.ts';
import { OpenConnections } from '../../../host/node/net/open-connections.ts';
import { SocketStream } from '../../../host/node/net/socket-stream.ts';
import { CLIENT_KEEPALIVE } from '../../../host/node/net/tcp-keepalive.ts';
import { systemRandom } from '../../../host/node/random.ts';
import { followPlan } from '../../../host/node/runtime/memory-limit.ts';
import { fileDescriptorLimit } from '../../../host/node/runtime/runtime-metrics.ts';
import { CommandLineError, type Settings } from './command-line.ts';
import { discoveredMembers } from './discovered-members.ts';
import { type HostPort, parseHostPort, withoutScheme } from './host-port.ts';
import { noteIgnored } from './ignored-flags.ts';

/** A socket is paused while about this much of its input waits to be written to the other one. */
const UNRELAYED_BYTES = 96 * 1024;

/**
 * Resolves with a stop function once it listens. Rejects with {@link CommandLineError} for invalid settings.
 */
export async function runGateway(settings: Settings, log: LogSink): Promise<() => Promise<void>> {
  if (settings.text('discovery-srv') === '' || settings.isOn('insecure-discovery'))
    noteIgnored(
      settings,
      ['trusted-ca-file'],
      'the gateway uses it only to verify the members of --discovery-srv',
      log,
    );
  const discovered = await discoveredMembers(settings, settings.text('trusted-ca-file'), log);
  if (discovered.length === 0) settings.list('endpoints').forEach(refuseCredentials);
  const targets = discovered.length > 0 ? discovered : settings.list('endpoints').map(targetOf);
  if (targets.length === 0) throw new CommandLineError('no endpoints found');
  const address = settings.text('listen-addr');
  const listen = parseHostPort(address);
  if (listen === undefined) throw new CommandLineError(`failed to validate listen address: ${address}`);
  await checkNotItself(listen, targets, address);
  // The client loses its connection with either of the two.
  const connections = new OpenConnections(fileDescriptorLimit() / 2, log, followPlan());
  const streamOf = (socket: Socket): SocketStream => {
    connections.meter(socket).measure = () => (socket.isPaused() ? UNRELAYED_BYTES : 0);
    return new SocketStream(socket.setKeepAlive(CLIENT_KEEPALIVE));
  };
  const gateway = new Gateway(
    { targets, retryMs: settings.number('retry-delay') },
    {
      clock: systemClock,
      random: systemRandom,
      log,
      connect: async (target, signal) => streamOf(await dial(target, signal)),
    },
  );
  const server = createServer({ noDelay: true, pauseOnConnect: true }, (socket) => {
    if (connections.admit(socket, 'client')) void gateway.serve(streamOf(socket));
  });
  await bind(server, { host: listen.host === '' ? '0.0.0.0' : listen.host, port: listen.port });
  server.on('error', () => {});
  log.log('info', 'ready to proxy client requests', { endpoints: targets.map(addressOf) });
  return async () => {
    server.close();
    gateway.close();
  };
}

function targetOf(endpoint: string): Target {
  const address = parseHostPort(withoutScheme(endpoint));
  if (address === undefined) throw new CommandLineError(`error parsing endpoint ${JSON.stringify(endpoint)}`);
  return { ...address, priority: 0, weight: 0 };
}

/** A gateway that forwards to itself would loop until it runs out of resources. */
async function checkNotItself(
  listen: HostPort,
  targets: readonly Target[],
  listenText: string,
): Promise<void> {
  const resolve = async (host: string, what: string): Promise<readonly string[]> => {
    try {
      return await addressesOf(host);
    } catch {
      throw new CommandLineError(`failed to resolve ${what} host: ${host}`);
    }
  };
  const own = listen.host === '' ? [] : await resolve(listen.host, 'listen');
  for (const target of targets) {
    const found = await resolve(target.host, 'endpoint');
    if (target.port !== listen.port) continue;
    const same = found.find((address) => own.includes(address));
    if (same === undefined) continue;
    const way = `${addressOf(target)}->${same}:${target.port}`;
    throw new CommandLineError(
      `SRV or endpoint (${way}) should not resolve to the gateway listen addr (${listenText})`,
    );
  }
}
