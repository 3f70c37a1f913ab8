/** The peer port, which serves the other members' streams and HTTP requests. */
import type { Server } from 'node:http';
import type { HttpResponse, LogSink } from '../../../base/platform/index.js';
import type { ServiceTable } from '../../../rpc/transport/index.js';
import type { MemberUrl } from '../../config/urls.js';
import { createHttpServer } from '../../node/http/http-server.js';
import type { OpenConnections } from '../../node/net/open-connections.js';
import type { ReloadingFiles } from '../../node/tls/reloading-files.js';
import { HeldListeners } from './held-listeners.js';

/** Two lanes and a snapshot are one stream each, on connections of their own; questions are short calls on a fourth. */
const STREAMS_MAX = 100;

/**
 * The members of a new cluster ask one another for information that none has yet, so they get this instead of waiting.
 */
const NOT_STARTED: HttpResponse = {
  status: 503,
  headers: { 'Content-Type': 'text/plain; charset=utf-8', Connection: 'close' },
  body: 'the member has not started yet\n',
};

/** A peer's connection is pinged after this many election timeouts of silence. */
const PING_FACTOR = 5;

export interface PeerListenersConfig {
  readonly reusePort?: boolean;
  readonly listenPeerUrls: readonly MemberUrl[];
  readonly electionMs: number;
}

export interface PeerServing {
  readonly services: ServiceTable;
  readonly http: Server;
  /** Largest message of another member. */
  readonly messageBytesMax: number;
  readonly onHandlerError: (error: unknown) => void;
}

export class PeerListeners {
  readonly #listeners: HeldListeners;

  constructor(
    config: PeerListenersConfig,
    tls: ReloadingFiles | undefined,
    log: LogSink,
    connections?: OpenConnections,
    reportHeaders?: () => Readonly<Record<string, string>>,
  ) {
    this.#listeners = new HeldListeners({
      urls: config.listenPeerUrls,
      reusePort: config.reusePort === true,
      log,
      tls,
      side: 'peer',
      connections,
      note: 'listening for peers',
      maxConcurrentStreams: STREAMS_MAX,
      keepalive: {
        // Members ping one another as often as they like.
        minTimeMs: 0,
        permitWithoutStream: true,
        intervalMs: PING_FACTOR * config.electionMs,
        timeoutMs: PING_FACTOR * config.electionMs,
      },
    });
    this.#listeners.respondEarly(
      createHttpServer(
        (_request, respond) =>
          respond({ ...NOT_STARTED, headers: { ...NOT_STARTED.headers, ...reportHeaders?.() } }),
        { closesIdle: true },
      ),
    );
  }

  /** Listens on every peer URL. Rejects if an address is unavailable. */
  bind(): Promise<void> {
    return this.#listeners.bind();
  }

  /** Starts serving, with the oldest connections first. */
  serve(serving: PeerServing): void {
    this.#listeners.serve({
      options: {
        servesMembers: true,
        services: serving.services,
        maxRecvMessageBytes: serving.messageBytesMax,
        // Members do not compress.
        gunzip: () => undefined,
        onHandlerError: serving.onHandlerError,
      },
      http: serving.http,
    });
  }

  /** Closes everything immediately. The network has already sent its last messages. */
  close(): Promise<void> {
    return this.#listeners.close(0);
  }
}
