/** Connections for the load generator and for scripts: the transport's client half on Node's sockets. */

import type { LogSink } from '../../base/platform/index.ts';
import type { Endpoint, LoadConnection, LoadTls } from '../../clients/bench/index.ts';
import { systemClock } from '../../host/node/clock.ts';
import { connected, connectedByTls } from '../../host/node/net/connector.ts';
import { ReloadingFiles } from '../../host/node/tls/reloading-files.ts';
import { settingsToConnect } from '../../host/node/tls/settings.ts';
import { ClientConnection, FlushQueue } from '../../rpc/transport/index.ts';

/**
 * All connections share this queue, so their writes are sent together at the end of each event-loop
 * iteration.
 */
const flushQueue = new FlushQueue(systemClock);

/** Changes of the TLS files are of no interest to a run. */
const SILENT: LogSink = { log: () => {} };

/** Rejects with the system's error, which names the address. */
export async function connectForLoad({ host, port }: Endpoint, tls?: LoadTls): Promise<LoadConnection> {
  const address = { host, port };
  const stream =
    tls === undefined
      ? await connected(address)
      : await connectedByTls({ address, serverName: host }, filesOf(tls));
  return new ClientConnection(stream, { clock: systemClock, authority: `${host}:${port}`, flushQueue });
}

/** Parsing the files costs more than a handshake, so connections share them. */
const opened = new Map<string, ReloadingFiles>();

function filesOf(tls: LoadTls): ReloadingFiles {
  const key = JSON.stringify(tls);
  const files = opened.get(key) ?? new ReloadingFiles(settingsToConnect(tls), SILENT);
  opened.set(key, files);
  return files;
}
